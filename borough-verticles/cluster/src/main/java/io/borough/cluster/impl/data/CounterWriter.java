package io.borough.cluster.impl.data;

import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * Writes one node's changes of one counter, and lives while there are some. A round reads the counter, applies all
 * changes that wait, and writes the result if the counter is still as it was read. Only a mismatch, which proves that
 * nothing was written, repeats a write; so no change is applied twice.
 *
 * <p>The node nearest to the leader would win every race. So a node that has lost one takes a ticket, and while there
 * are tickets only the holder of the oldest writes. Tickets decide nothing but the order.
 *
 * <p>Thread: the context of {@link SharedValues}.
 */
final class CounterWriter {
  private static final int MAX_WAITING = 100_000;
  /** With the longest pause some ten seconds, in which the tickets of dead nodes expire. */
  private static final int MAX_ROUNDS = 500;
  private static final long MAX_PAUSE_MS = 20;
  private static final Duration TICKET_TTL = Duration.ofSeconds(2);

  private final Vertx vertx;
  private final Partition partition;
  private final Supplier<UUID> ids;
  private final Runnable onIdle;
  private final Promise<Void> ended = Promise.promise();
  private final List<Change> waiting = new ArrayList<>();
  private Buffer ticket; // null unless this node may have one in the partition
  private boolean running;
  private boolean stopped;

  private record Change(LongUnaryOperator function, Promise<Long> before) {}

  CounterWriter(Vertx vertx, Partition partition, Supplier<UUID> ids, Runnable onIdle) {
    this.vertx = vertx;
    this.partition = partition;
    this.ids = ids;
    this.onIdle = onIdle;
  }

  /** Queues a change; the promise gets the value to which the function was applied. */
  void add(LongUnaryOperator function, Promise<Long> before) {
    if (waiting.size() >= MAX_WAITING) {
      before.fail(ErrorCode.OVERLOADED.failure(MAX_WAITING + " changes wait for the counter " + partition.name()));
      return;
    }
    waiting.add(new Change(function, before));
    if (!running) {
      running = true;
      round(1);
    }
  }

  /** Begins no further round, and completes when every change has its result. */
  Future<Void> stop() {
    stopped = true;
    return ended.future();
  }

  private void round(int number) {
    // A change that comes after the read has begun must not be answered from that read.
    List<Change> changes = List.copyOf(waiting);
    Future<Boolean> settled = stopped ? SharedValues.refuseAsClosed()
        : partition.list(new ScanOptions()).map(CounterState::of).compose(state -> apply(changes, state));
    settled.onComplete(result -> {
      if (result.failed()) {
        end(changes, result.cause());
      } else if (result.result()) {
        end(changes, null);
      } else if (number == MAX_ROUNDS) {
        end(changes, ErrorCode.UNAVAILABLE.failure(
            "others have kept the counter " + partition.name() + " busy for " + MAX_ROUNDS + " attempts"));
      } else {
        vertx.setTimer(Math.min(number, MAX_PAUSE_MS), id -> round(number + 1));
      }
    });
  }

  /** Returns true when the changes have their results, and false when nothing was written and they must wait. */
  private Future<Boolean> apply(List<Change> changes, CounterState state) {
    long[] values = new long[changes.size() + 1];
    values[0] = state.value();
    for (int i = 0; i < changes.size(); i++) {
      values[i + 1] = changes.get(i).function().applyAsLong(values[i]);
    }
    long last = values[changes.size()];
    return (last == state.value() ? Future.succeededFuture(true) : write(last, state)).map(settled -> {
      for (int i = 0; settled && i < changes.size(); i++) {
        changes.get(i).before().complete(values[i]);
      }
      return settled;
    });
  }

  private Future<Boolean> write(long value, CounterState state) {
    if (!state.tickets().isEmpty() && !state.tickets().get(0).equals(ticket)) {
      return queue(state);
    }
    WriteBatch batch = partition.batch().expect(CounterState.valueKey(), state.revision())
        .put(CounterState.valueKey(), CounterState.encode(value));
    return (ticket == null ? batch : batch.delete(ticket)).write().transform(written -> {
      if (written.succeeded()) {
        ticket = null;
        return Future.succeededFuture(true);
      }
      return written.cause() instanceof BoroughException failure && failure.code() == ErrorCode.REVISION_MISMATCH
          ? queue(state) : Future.failedFuture(written.cause());
    });
  }

  /** Takes a ticket, unless this node has one. */
  private Future<Boolean> queue(CounterState state) {
    if (ticket != null && state.tickets().contains(ticket)) {
      return Future.succeededFuture(false);
    }
    ticket = ticket != null ? ticket : CounterState.ticketKey(ids.get());
    // Whatever has become of the ticket, the counter is unchanged: the callers' outcome is known.
    return partition.put(ticket, CounterState.ticketValue(), TICKET_TTL).map(false).recover(failure ->
        Future.failedFuture(ErrorCode.UNAVAILABLE.failure(
            "cannot queue for the counter " + partition.name() + ": " + failure.getMessage(), failure)));
  }

  private void end(List<Change> changes, Throwable failure) {
    waiting.subList(0, changes.size()).clear();
    if (failure != null) {
      changes.forEach(change -> change.before().tryFail(failure));
    }
    if (ticket != null) {
      partition.delete(ticket); // if this fails, the ticket expires
      ticket = null;
    }
    if (waiting.isEmpty()) {
      onIdle.run();
      ended.complete();
    } else {
      round(1);
    }
  }
}
