package io.borough.impl.client.bus;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.Breaks;
import io.borough.impl.error.Failures;
import io.borough.impl.message.HandlerMessages.RunPlace;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The sends in flight to one partition's idempotent handler, which are repeated by go-back-N. When one must be repeated
 * the run is broken: it takes no more sends, waits for the open ones, and gives that send back with all later ones. The
 * leader takes the sends of a run only in their order. It takes a repetition only when the handler has ended the sends
 * that are repeated, which the sender cannot know after a lost connection.
 *
 * <p>So a send that has succeeded is kept while an earlier one is open, but only until its memory is needed. The open
 * sends before it then leave the run. They are not repeated any more, because they would take effect after it.
 *
 * <p>Thread: the endpoint's.
 *
 * @param <T> a send
 */
final class SendRun<T> {
  private final Supplier<RunPlace> newRun;
  private final Consumer<T> finished;
  private final Set<Attempt> unfinished = new LinkedHashSet<>(); // the bytes of the address's sends bound it
  private RunPlace last;
  private boolean isRepeating; // from a break until a send succeeds, so that all sends of the broken run wait
  private int leavers; // the open attempts that have left their run, and for which a repetition must not wait
  private int open; // of the unfinished attempts, as the next fields
  private long endedBytes;
  private long bytesFromBreak; // those of the ended attempts that will be repeated
  private Attempt firstBreak; // null unless the run is broken
  private Deadline advancing; // the latest of the finished attempts; null before the first

  private enum State { OPEN, SUCCEEDED, INTERRUPTED, LEFT }

  /** One attempt of a send. */
  final class Attempt {
    private final T send;
    private final long bytes;
    private final RunPlace place;
    private State state = State.OPEN;
    private Deadline recent; // until then its success counts as progress; null without one

    private Attempt(T send, long bytes, RunPlace place) {
      this.send = send;
      this.bytes = bytes;
      this.place = place;
    }

    RunPlace place() {
      return place;
    }

    /** Returns whether the open attempt's send can still be repeated in its order. */
    boolean isRepeatable() {
      return state == State.OPEN;
    }

    /**
     * Notes that the attempt has succeeded. Its send is finished when no earlier one can be repeated.
     *
     * @param recentUntil for how long this success shows that the run {@link #isAdvancing}
     */
    void succeed(Deadline recentUntil) {
      recent = recentUntil;
      if (state == State.LEFT) {
        leavers--;
        passOn(this);
      } else {
        isRepeating = false;
        end(State.SUCCEEDED);
        bytesFromBreak += isBehindBreak() ? bytes : 0;
      }
    }

    /** Notes that the attempt has failed, and that its send must be repeated. */
    void interrupt() {
      end(State.INTERRUPTED);
      if (isBehindBreak()) {
        bytesFromBreak += bytes;
      } else {
        firstBreak = this;
        bytesFromBreak = unfinished.stream().filter(each -> each.state != State.OPEN && each.isBehindBreak())
            .mapToLong(each -> each.bytes).sum();
      }
    }

    private boolean isBehindBreak() {
      return firstBreak != null && place.position() >= firstBreak.place.position();
    }

    /** Notes that the send has failed for good. The run forgets it. */
    void fail() {
      if (state == State.LEFT) {
        leavers--;
      } else {
        end(State.LEFT);
        unfinished.remove(this);
        endedBytes -= bytes;
      }
    }

    private void end(State result) {
      assert state == State.OPEN || broken("an attempt that is " + state + " ends as " + result);
      state = result;
      open--;
      endedBytes += bytes;
    }
  }

  /**
   * Creates a run without sends.
   *
   * @param finished takes each send that has succeeded, and will not be repeated
   */
  SendRun(Supplier<RunPlace> newRun, Consumer<T> finished) {
    this.newRun = newRun;
    this.finished = finished;
  }

  /** Returns whether an attempt has failed for lack of a leader, a handler or room, and not by the handler's doing. */
  static boolean isInterruption(Throwable cause) {
    BoroughException failure = Failures.of(cause);
    return Breaks.isBreak(failure) || failure.code() == ErrorCode.NO_HANDLER;
  }

  boolean isBroken() {
    return firstBreak != null;
  }

  /** Returns whether a finished send has succeeded lately. It may have been finished much later than that. */
  boolean isAdvancing() {
    return advancing != null && !advancing.hasPassed();
  }

  /** Returns the number of the open attempts that have not left the run. */
  int open() {
    return open;
  }

  /** Returns the bytes of the sends that the run keeps although their attempts have ended. */
  long endedBytes() {
    return endedBytes;
  }

  /** Returns the bytes that {@link #releaseSucceeded} would release. */
  long succeededBytes() {
    return endedBytes - bytesFromBreak;
  }

  /** Begins an attempt, which starts a new run if all earlier sends are finished or were given back. */
  Attempt begin(T send, long bytes) {
    assert !isBroken() || broken("a send joins a broken run, and would pass one that is to be repeated");
    if (unfinished.isEmpty()) {
      last = isRepeating && leavers == 0 ? last.repetition() : newRun.get();
    } else {
      last = last.next();
    }
    Attempt attempt = new Attempt(send, bytes, last);
    unfinished.add(attempt);
    open++;
    return attempt;
  }

  /** Finishes the sends that have succeeded and are not yet known to be repeated, although earlier ones are open. */
  void releaseSucceeded() {
    Iterator<Attempt> attempts = unfinished.iterator();
    while (succeededBytes() > 0) {
      Attempt first = attempts.next();
      attempts.remove();
      assert first != firstBreak || broken("a send is released behind one that is to be repeated");
      if (first.state == State.OPEN) {
        first.state = State.LEFT;
        leavers++;
        open--;
      } else {
        finish(first);
      }
    }
  }

  /** Passes on the finished sends, and those that must be repeated. Returns whether any must be repeated. */
  boolean settle(Consumer<T> repeated) {
    for (Iterator<Attempt> attempts = unfinished.iterator(); attempts.hasNext();) {
      Attempt first = attempts.next();
      if (first.state != State.SUCCEEDED) {
        break;
      }
      attempts.remove();
      finish(first);
    }
    assert open >= 0 && (endedBytes == 0) == (open == unfinished.size())
        || broken(open + " of a run's " + unfinished.size() + " sends are open, and the others have " + endedBytes
            + " bytes");
    if (!isBroken() || open > 0) {
      return false;
    }
    assert unfinished.iterator().next() == firstBreak || broken("a run goes back beyond its first break");
    unfinished.forEach(attempt -> repeated.accept(attempt.send));
    unfinished.clear();
    isRepeating = true;
    firstBreak = null;
    endedBytes = 0;
    bytesFromBreak = 0;
    return true;
  }

  private void finish(Attempt succeeded) {
    endedBytes -= succeeded.bytes;
    passOn(succeeded);
  }

  private void passOn(Attempt succeeded) {
    if (advancing == null || succeeded.recent.nanos() - advancing.nanos() > 0) {
      advancing = succeeded.recent;
    }
    finished.accept(succeeded.send);
  }
}
