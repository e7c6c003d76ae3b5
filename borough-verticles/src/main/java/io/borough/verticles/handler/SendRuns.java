package io.borough.verticles.handler;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.HandlerMessages.RunPlace;
import io.vertx.core.Future;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The last request that this node's handlers have taken of each recent run. A request is refused unless it is the next
 * one, so none passes a request that was refused, or that went to another node. The instance that has taken a run's
 * first request takes them all, because two instances have no order. A run that has been repeated is refused. A
 * forgotten run only costs its sender a repetition.
 *
 * <p>Thread: any.
 */
final class SendRuns {
  private static final int MAX_RUNS = 8_192;

  private final Map<Long, Run> runs = new LinkedHashMap<>(16, 0.75f, true); // by series, least recent first; guarded

  private static final class Run {
    private final RunPlace first;
    private WeakReference<HandlerPool.Instance> instance; // a run is remembered beyond an undeployment
    private Future<Void> passed = Future.succeededFuture(); // of its last request on a strand
    private long taken;
    private long firstRefused = Long.MAX_VALUE; // of the requests that were taken

    Run(RunPlace first) {
      this.first = first;
    }

    boolean allows(HandlerPool.Instance taker) {
      return instance.refersTo(taker);
    }
  }

  /** Returns whether a request may be taken now. The place may be null, as in the other methods. */
  boolean isNext(RunPlace place) {
    if (place == null || !place.isOrdered()) {
      return true;
    }
    synchronized (this) {
      if (place.position() == 0) {
        Run latest = runs.get(place.series());
        return latest == null || !latest.first.repeats(place);
      }
      Run run = runOf(place);
      return run != null && run.taken == place.position() - 1;
    }
  }

  private Run runOf(RunPlace place) {
    Run latest = runs.get(place.series());
    return latest != null && latest.first.run() == place.run() ? latest : null;
  }

  /** Returns which instances may take a request that {@link #isNext} allows. */
  Predicate<HandlerPool.Instance> takersOf(RunPlace place) {
    if (place == null || !place.isOrdered() || place.position() == 0) {
      return any -> true;
    }
    synchronized (this) {
      Run run = runOf(place);
      return each -> run != null && run.allows(each);
    }
  }

  /** Notes that a request was passed to an instance's context. */
  void taken(RunPlace place, HandlerPool.Instance instance) {
    if (place != null && place.isOrdered()) {
      synchronized (this) {
        Run run = runs.compute(place.series(),
            (series, latest) -> latest == null || place.repeats(latest.first) ? new Run(place) : latest);
        if (place.position() == 0) { // the router may send it again, after an instance has refused it
          run.instance = new WeakReference<>(instance);
        }
        assert run.allows(instance) || broken("two instances take the sends of one run");
        run.taken = place.position();
        if (runs.size() > MAX_RUNS) {
          runs.remove(runs.keySet().iterator().next());
        }
      }
    }
  }

  /**
   * Puts a request that was just taken behind the former one of its run, because strands have no order once one blocks.
   *
   * @param passed completes when the next request may begin
   * @return completes when this request may begin; null if it has no order
   */
  Future<Void> follow(RunPlace place, Future<Void> passed) {
    if (place == null || !place.isOrdered()) {
      return null;
    }
    synchronized (this) {
      Run run = runOf(place);
      if (run == null) {
        return null;
      }
      Future<Void> earlier = run.passed;
      run.passed = passed;
      return earlier;
    }
  }

  /** Notes that a request was taken, and that its handler will not be called. */
  void refused(RunPlace place) {
    if (place != null && place.isOrdered()) {
      synchronized (this) {
        Run run = runOf(place);
        if (run != null) {
          run.firstRefused = Math.min(run.firstRefused, place.position());
        }
      }
    }
  }

  /** Returns whether a request that was taken may reach its handler: no earlier one was refused meanwhile. */
  boolean mayBegin(RunPlace place) {
    if (place == null || !place.isOrdered() || place.position() == 0) {
      return true;
    }
    synchronized (this) {
      Run run = runOf(place);
      return run != null && run.firstRefused > place.position();
    }
  }
}
