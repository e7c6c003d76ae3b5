package io.borough.impl.node;

import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.borough.info.Health;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs a node's starts and stops one after the other, so that a node never runs twice and never after its last stop.
 *
 * <p>Thread: any.
 */
public final class NodeLifecycle {
  private final Supplier<Run> runs;
  private Run run; // guarded by this, as all below
  private Future<Void> started;
  private Future<Void> stopped = Future.succeededFuture();

  /** The work between a start and a stop. */
  public interface Run {
    /** Opens everything. Called once. After a failure {@link #stop} closes what is open. */
    Future<Void> start();

    /**
     * Closes what is open. May be called before and during the start, which then fails with {@code STOPPED}, and
     * repeatedly.
     */
    Future<Void> stop();

    /** Does what {@link io.borough.Borough#readiness()} says; returns null while the node has nothing to check. */
    default Future<Health> readiness() {
      return null;
    }
  }

  /** Makes the lifecycle of a node that was not started. */
  public NodeLifecycle(Supplier<Run> runs) {
    this.runs = runs;
  }

  /** Does what {@link io.borough.Borough#start()} says. */
  public Future<Void> start() {
    return start(runs);
  }

  /** Starts the node as {@link #start()} does, with the given run. Ignores the run when a start has begun. */
  public synchronized Future<Void> start(Supplier<Run> special) {
    if (started == null) {
      Run next;
      try {
        next = special.get();
      } catch (LinkageError e) {
        return CallerContext.returning(Future.failedFuture(JvmModules.explain(e).orElseThrow(() -> e)));
      }
      run = next;
      started = CallerContext.awaited(stopped.transform(before -> next.start()).recover(cause -> next.stop()
          .transform(undone -> Future.failedFuture(Failures.metIn("the start of the node",
              JvmModules.explain(cause).orElseGet(() -> Failures.of(cause)))))));
    }
    return CallerContext.returning(started);
  }

  /** Does what {@link io.borough.Borough#stop()} says. */
  public synchronized Future<Void> stop() {
    if (run != null) {
      Future<Void> ending = run.stop(); // at once, so that a start that is under way goes no further
      stopped = stopped.transform(before -> ending);
      run = null;
      started = null;
    }
    return CallerContext.returning(stopped);
  }

  /** Returns the outcome of the current start, or {@code STOPPED} when there is none. */
  public synchronized Future<Void> started() {
    return started != null ? started : Future.failedFuture(ErrorCode.STOPPED.failure("the node was stopped"));
  }

  /** Returns the run of a node that was started and has neither failed nor been stopped. */
  public synchronized Optional<Run> running() {
    return isBegun() ? Optional.of(run) : Optional.empty();
  }

  /** Returns whether the node was started and has neither failed nor been stopped. */
  public synchronized boolean isBegun() {
    return started != null && !started.failed();
  }
}
