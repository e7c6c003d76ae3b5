package io.borough.cluster.impl.lock;

import io.borough.cluster.impl.ContextInternals;
import io.borough.cluster.impl.Deployed;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Ends a singleton's verticle and all its descendants within a time limit, whatever their code does.
 *
 * <p>Vert.x waits without a limit for each start and stop, and never stops the parent of a verticle whose stop has
 * failed. So this class takes the children from their parents, and undeploys each verticle by itself: after its
 * children, or when half of the time has passed. At the limit it closes the timers, consumers, servers and clients of
 * those that are left, and goes on closing what they open until they have stopped.
 *
 * <p>Thread: any; the fields belong to a context of its own, which outlasts the verticles.
 */
final class Teardown {
  private static final long POLL_MS = 20; // Vert.x does not tell when a child has started
  private static final long OVERDUE_POLL_MS = 1_000;

  private final Vertx vertx;
  private final Context loop;
  private final Future<?> started;
  private final BiConsumer<String, Throwable> report;
  private final Map<Deployed, Deployed> parents = new LinkedHashMap<>(); // of the verticles that have not ended
  private final Set<Deployed> told = new HashSet<>(); // those among them that have been told to stop
  private final List<Long> limits = new ArrayList<>(); // timers
  private final Promise<Boolean> ended = Promise.promise();
  private boolean hurried;
  private boolean overdue;
  private long poll = -1;

  /**
   * Creates a teardown that has not begun.
   *
   * @param started completes when the root's own start has ended in any way
   * @param report takes what has gone wrong, and its cause or null
   */
  Teardown(Vertx vertx, Deployed root, Future<?> started, BiConsumer<String, Throwable> report) {
    this.vertx = vertx;
    this.loop = ContextInternals.detached(vertx);
    this.started = started;
    this.report = report;
    parents.put(root, null);
  }

  /** Completes with true when all verticles have stopped, or with false when the limit has closed what they hold. */
  Future<Boolean> ended() {
    return ended.future();
  }

  /** Begins, unless it has begun. The earliest of the limits counts. */
  void endWithin(long limitMs) {
    loop.runOnContext(now -> {
      if (!ended().isComplete()) {
        limits.add(vertx.setTimer(limitMs / 2, half -> {
          hurried = true;
          advance();
        }));
        limits.add(vertx.setTimer(limitMs, whole -> {
          overdue = true;
          advance();
        }));
        advance();
      }
    });
  }

  private void advance() {
    vertx.cancelTimer(poll);
    adoptChildren();
    parents.keySet().removeIf(Deployed::hasEnded);
    told.retainAll(parents.keySet());
    for (Deployed each : List.copyOf(parents.keySet())) {
      if ((hurried || started.isComplete() && !parents.containsValue(each)) && each.hasStarted() && told.add(each)) {
        undeploy(each);
      }
    }
    if (overdue) {
      parents.keySet().forEach(Deployed::closeResources);
    }
    if ((overdue || parents.isEmpty()) && !ended().isComplete()) {
      if (!parents.isEmpty()) {
        report.accept("has not stopped in time, so its timers, consumers, servers and clients are closed", null);
      }
      limits.forEach(vertx::cancelTimer);
      ended.complete(parents.isEmpty());
    }
    if (!parents.isEmpty()) {
      poll = vertx.setTimer(overdue ? OVERDUE_POLL_MS : POLL_MS, timer -> advance());
    }
  }

  private void adoptChildren() {
    List<Deployed> all = Deployed.all(vertx);
    List<Deployed> family = new ArrayList<>(parents.keySet());
    for (int i = 0; i < family.size(); i++) {
      for (Deployed other : all) {
        if (family.get(i).takeChild(other) && !parents.containsKey(other)) {
          parents.put(other, family.get(i));
          family.add(other);
        }
      }
    }
  }

  private void undeploy(Deployed verticle) {
    verticle.undeploy(loop).onComplete(undeployed -> {
      if (undeployed.failed()) {
        report.accept("has not stopped cleanly", undeployed.cause());
        told.remove(verticle); // the failure may be that of a child which has started at the last moment
      }
      loop.runOnContext(now -> advance());
    });
  }
}
