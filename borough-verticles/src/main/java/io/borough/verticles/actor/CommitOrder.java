package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.probe.Probes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * Reports the applied writes of one partition's turns in the order in which they were proposed.
 *
 * <p>The futures of the writes have no such order. The shard's thread completes the first one, which queues its
 * listener on the runner's context. The runner meanwhile proposes a second write, and loses its processor until that is
 * applied too. A listener of the second future is then called at once, before the queued one.
 *
 * <p>Thread: the runner's context. Bound: the writes that are on their way, and those whose outcome is awaited.
 */
final class CommitOrder {
  /**
   * How long a later turn waits for an unknown outcome. The replica knows that outcome when it has applied a later
   * entry, unless it was closed in between, and then nobody answers.
   */
  private static final long GRACE_MS = 5_000;

  private final Context context;
  private final Runnable proceed;
  private final ArrayDeque<Place> places = new ArrayDeque<>(0);
  private int ready; // the places that have their report, and wait for those before them
  private boolean reporting; // a report runs, whose handlers may end a turn and so add a write

  private static final class Place {
    private Runnable report; // null until the write is known to be applied
    private boolean unknown; // the write has failed, and may be applied nevertheless
    private boolean timed;
  }

  /**
   * Creates an order without writes.
   *
   * @param proceed called when the wait for an unknown outcome has ended
   */
  CommitOrder(Context context, Runnable proceed) {
    this.context = context;
    this.proceed = proceed;
  }

  boolean isEmpty() {
    return places.isEmpty();
  }

  /**
   * Adds a write.
   *
   * @param late asks for the outcome if that is unknown, and returns what reports an applied write; or is null
   * @return succeeds on the context when all former writes are reported; fails as soon as the write does
   */
  Future<WriteReply> add(Future<WriteReply> write, Supplier<Future<Runnable>> late) {
    Probes.reached("a turn's write is complete before an earlier one is reported",
        Probes.isEnabled() && !places.isEmpty() && write.succeeded());
    Promise<WriteReply> reported = Contexts.promise(context);
    Place place = new Place();
    places.add(place);
    write.onComplete(applied -> fill(place, () -> reported.complete(applied)), cause -> {
      place.unknown = late != null && cause instanceof UnknownOutcomeException;
      if (!place.unknown) {
        places.remove(place);
      }
      reported.fail(cause);
      assert places.contains(place) == place.unknown
          || broken("later writes would wait for a failed write, or pass one whose outcome is awaited");
      if (place.unknown) {
        awaitOutcome(place, late);
      }
      report();
    });
    return reported.future();
  }

  /** Completes when every write so far is reported, or has failed. */
  Future<Void> formerWrites() {
    if (places.isEmpty()) {
      return Future.succeededFuture();
    }
    Promise<Void> reported = Contexts.promise(context);
    Place place = new Place();
    places.add(place);
    fill(place, reported::complete);
    return reported.future();
  }

  private void awaitOutcome(Place place, Supplier<Future<Runnable>> late) {
    Future.succeededFuture().compose(now -> late.get()).onComplete(outcome -> {
      if (!place.unknown) { // later turns have stopped waiting for it
        return;
      }
      place.unknown = false;
      if (outcome.succeeded()) {
        fill(place, outcome.result());
      } else {
        places.remove(place);
        report();
      }
      proceed.run();
    });
  }

  private void fill(Place place, Runnable report) {
    assert place.report == null && !place.unknown || broken("a write is reported twice, or without its outcome");
    place.report = report;
    ready++;
    report();
  }

  private void report() {
    if (reporting) {
      return;
    }
    reporting = true;
    try {
      while (!places.isEmpty() && places.peek().report != null) {
        ready--;
        places.poll().report.run();
      }
    } finally {
      reporting = false;
    }
    Place first = places.peek();
    assert ready >= 0 && ready < Math.max(1, places.size())
        || broken(ready + " of " + places.size() + " writes wait for an earlier one");
    if (ready > 0 && first.unknown && !first.timed) {
      first.timed = true;
      Contexts.timer(context, GRACE_MS).onSuccess(over -> skipUnknown(first));
    }
  }

  private void skipUnknown(Place first) {
    if (first.unknown) {
      while (!places.isEmpty() && places.peek().unknown) {
        places.poll().unknown = false;
      }
      report();
      proceed.run();
    }
  }
}
