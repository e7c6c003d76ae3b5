package io.borough.workflows;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.engine.SavedRuns;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Replays the open runs of a cluster, a few at a time.
 *
 * <p>Thread: any. A caller without a context may get its callbacks on several threads, so the methods are synchronized.
 */
final class ReplayCheck {
  private static final int AT_ONCE = 16;
  private static final int MAX_CAUSES = 1_000;

  private final Borough borough;
  private final WorkflowDeclaration<?, ?> declaration;
  private final Map<Class<?>, String> storedNames;
  private final ReadStream<String> names;
  private final Promise<ReplayReport> report = Promise.promise();
  private final Map<String, WorkflowFailure> causes = new TreeMap<>();
  private final Map<String, WorkflowFailure> warnings = new TreeMap<>();
  private long replayed;
  private long blocked;
  private int unfinished = 1; // the stream of names, and the partitions that are being read

  ReplayCheck(Borough borough, String prefix, WorkflowDeclaration<?, ?> declaration,
      Map<Class<?>, String> storedNames) {
    this.storedNames = storedNames;
    this.borough = borough;
    this.declaration = declaration;
    this.names = borough.partitions(prefix.endsWith("*") ? prefix.substring(0, prefix.length() - 1) : prefix);
  }

  Future<ReplayReport> run() {
    names.pause().exceptionHandler(report::tryFail).endHandler(end -> finishOne()).handler(this::visit).fetch(AT_ONCE);
    return report.future();
  }

  private void visit(String name) {
    beginOne();
    Partition partition = borough.partition(name);
    partition.get(Buffer.buffer(RunRow.KEY))
        .compose(row -> !mayBeOpen(row) ? Future.<Void>succeededFuture() : SavedRuns.read(partition).map(entries -> {
          if (mayBeOpen(entries.get(RunRow.KEY))) { // it may have ended between the two reads
            count(name, SavedRuns.check(declaration.code(), storedNames, entries));
          }
          return null;
        }))
        .onComplete(done -> {
          names.fetch(1);
          finishOne();
        }, failure -> {
          report.tryFail(failure);
          names.handler(null);
        });
  }

  private static boolean mayBeOpen(Buffer row) {
    try {
      return row != null && !RunRow.read(row).state.hasEnded();
    } catch (RuntimeException e) { // the replay reports it
      return true;
    }
  }

  private synchronized void count(String name, WorkflowFailure cause) {
    replayed++;
    if (cause != null && Blockage.isWarning(cause)) {
      if (warnings.size() < MAX_CAUSES) {
        warnings.put(name, cause);
      }
    } else if (cause != null && ++blocked <= MAX_CAUSES) {
      causes.put(name, cause);
    }
  }

  private synchronized void beginOne() {
    unfinished++;
  }

  private synchronized void finishOne() {
    if (--unfinished == 0) {
      warnings.keySet().stream().limit(MAX_CAUSES - causes.size()).forEach(run -> causes.put(run, warnings.get(run)));
      report.tryComplete(new ReplayReport(replayed, blocked, Collections.unmodifiableMap(causes)));
    }
  }
}
