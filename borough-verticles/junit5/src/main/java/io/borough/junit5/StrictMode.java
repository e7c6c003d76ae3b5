package io.borough.junit5;

import io.borough.PartitionActor;
import io.borough.impl.log.Escapes;
import io.borough.impl.recording.RecordingWarnings;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.transport.Messenger;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The strict mode of a cluster: wraps its actors, and collects what they find. Thread: any. */
final class StrictMode {
  private static final int MAX_FINDINGS = 20;

  private final BoroughTest settings;
  private final Set<String> findings = new LinkedHashSet<>(); // guarded by this

  StrictMode(BoroughTest settings) {
    this.settings = settings;
  }

  /** Returns what a node makes of its application's actors. */
  UnaryOperator<Supplier<? extends PartitionActor>> wrapper(Supplier<Messenger> node) {
    return actors -> settings.strict() ? () -> new StrictActor(actors, node, this) : actors;
  }

  /**
   * Collects the doubtful functions that the calling thread or the cluster runs. Other tests may share the JVM.
   *
   * @return what ends the collection
   */
  Runnable watchRecordings(Predicate<Vertx> ofCluster) {
    Thread test = Thread.currentThread();
    return !settings.strict() ? () -> { } : RecordingWarnings.watch(warning -> {
      Context context = Vertx.currentContext();
      if (Thread.currentThread() == test || context != null && ofCluster.test(context.owner())) {
        add(warning);
      }
    });
  }

  boolean checks(String partition) {
    return !NamePattern.isOfSchedule(partition) && NamePattern.longest(List.of(settings.lenient()), partition) == null;
  }

  synchronized void add(String finding) {
    if (findings.size() < MAX_FINDINGS) {
      findings.add(Escapes.line(finding));
    }
  }

  synchronized List<String> takeFindings() {
    List<String> taken = List.copyOf(findings);
    findings.clear();
    return taken;
  }
}
