package io.borough.impl.service;

import io.borough.Principal;
import io.borough.ReadTurn;
import io.borough.impl.spi.ContextOfCall;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Tells whether the code on a call's context can be that of a call for another principal. A future runs all its
 * continuations on the context of the call that has made it, also those that other calls of the actor have added.
 *
 * <p>Thread: the actor's. Bound: the calls since the oldest open one.
 */
public final class ActorCallers {
  private Visit oldest; // the visits are linked in the order in which they have begun
  private Visit newest;

  /** The calls that have begun one after another for one principal, which may be null. */
  private static final class Series {
    private final Principal principal;
    private volatile boolean isFollowed; // by a call for another principal

    Series(Principal principal) {
      this.principal = principal;
    }
  }

  /** One call of the actor. */
  static final class Visit {
    private final Series series;
    private final boolean beganBesideOthers;
    private volatile ReadTurn open; // null when the method's future is complete
    private Thread own; // runs the method now. Other threads only find that it is not theirs
    private Visit next;

    private Visit(Series series, boolean beganBesideOthers, ReadTurn turn) {
      this.series = series;
      this.beganBesideOthers = beganBesideOthers;
      this.open = turn;
    }

    /** Calls the method. The visit is open until the method's future is complete. */
    <T> Future<T> call(Supplier<Future<T>> method) {
      Future<T> result = null;
      own = Thread.currentThread();
      try {
        result = method.get();
        return result;
      } finally {
        own = null;
        if (result == null || result.isComplete()) {
          open = null;
        } else {
          result.onComplete((value, failure) -> open = null);
        }
      }
    }

    /** Returns whether the code that asks may belong to a call for another principal. */
    boolean isAmbiguous() {
      return (beganBesideOthers || series.isFollowed) && own != Thread.currentThread();
    }

    private boolean isOpen() {
      ReadTurn turn = open;
      return turn != null && !(turn instanceof ContextOfCall call && call.hasEnded());
    }
  }

  /** For a new actor. */
  public ActorCallers() {}

  Visit begin(ReadTurn turn) {
    Principal principal = turn.principal();
    Series series = newest == null ? null : newest.series;
    if (series != null && !Objects.equals(series.principal, principal)) {
      series.isFollowed = true;
      series = null;
    }
    while (oldest != null && !oldest.isOpen()) {
      Visit ended = oldest;
      oldest = ended.next;
      ended.next = null; // a future that the actor keeps holds its context, and so this visit
    }
    Visit visit =
        new Visit(series == null ? new Series(principal) : series, oldest != null && oldest.series != series, turn);
    if (oldest == null) {
      oldest = visit;
    } else {
      newest.next = visit;
    }
    newest = visit;
    return visit;
  }
}
