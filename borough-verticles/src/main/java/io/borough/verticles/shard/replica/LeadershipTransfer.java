package io.borough.verticles.shard.replica;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.transport.Messenger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Transfers a leadership so that no write has an unknown outcome: refuses new requests and writes, which callers may
 * safely send again, waits until the open ones have ended, and then transfers the leadership.
 *
 * <p>Thread: the event loop.
 */
public final class LeadershipTransfer {
  private static final long PAUSE_MS = 14_000; // open requests get half: their default deadline, and the grace period
  private static final Backoff PAUSES = new Backoff(PAUSE_MS, 16 * PAUSE_MS);
  private static final long DRAIN_MS = 2_000;
  private static final long LOOK_MS = 5;

  private final Vertx vertx;
  private final Messenger messenger;
  private final long electionTimeoutMs;
  private final Consumer<Replica> changed;
  /** How many transfers in a row open requests have prevented. Weak, so that a record ends with its group. */
  private final Map<Replica, Integer> failedPauses = new WeakHashMap<>();
  /** The end of each open transfer. A group has one at a time, because the end of a transfer ends the shard's pause. */
  private final Map<Replica, Future<Void>> open = new HashMap<>();

  /**
   * Creates the transfers of a node.
   *
   * @param changed called for each group after its transfer
   */
  public LeadershipTransfer(Vertx vertx, Messenger messenger, long electionTimeoutMs, Consumer<Replica> changed) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.electionTimeoutMs = electionTimeoutMs;
    this.changed = changed;
  }

  /**
   * Transfers a group's leadership. The future completes when the transferee leads.
   *
   * <p>It fails with {@code UNAVAILABLE} at once when another transfer of the group is open or Raft does not reach the
   * transferee, and later when requests or writes do not end in time, or the transferee does not take over in time.
   * This node then stays the leader.
   */
  public Future<Void> to(Replica replica, String transferee, long timeoutMs) {
    if (!open.containsKey(replica) && !replica.log().hasReplied(transferee, electionTimeoutMs)) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.failure(
          transferee + " does not reply to the leader of shard " + replica.shard()));
    }
    return endTerm(replica, true, () -> replica.log().transfer(transferee, timeoutMs));
  }

  /**
   * Runs the last step of a leader's term when the shard has no open write, and only long requests. This node is to
   * lead the next term too, in which those requests continue. Fails as {@link #to} does.
   *
   * @param last completes when the term has ended; the shard takes requests again after that, or after its failure
   */
  public Future<Void> endTerm(Replica replica, Supplier<Future<Void>> last) {
    return endTerm(replica, false, last);
  }

  private Future<Void> endTerm(Replica replica, boolean awaitsLong, Supplier<Future<Void>> last) {
    if (open.containsKey(replica)) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.failure("shard " + replica.shard() + " is being handed over"));
    }
    Promise<Void> ended = Promise.promise();
    open.put(replica, ended.future());
    replica.batcher().setHurried(true);
    return pause(replica, pauseMs(failedPauses.getOrDefault(replica, 0)), awaitsLong)
        .onSuccess(idle -> failedPauses.remove(replica))
        .onFailure(busy -> failedPauses.merge(replica, 1, Integer::sum))
        .compose(paused -> drain(replica))
        .compose(idle -> last.get())
        .andThen(done -> {
          changed.accept(replica); // before the pause ends: a request must not begin in a term that has passed
          replica.setRetiring(false);
          replica.batcher().setHurried(false);
          pause(replica, 0, false);
          open.remove(replica);
          ended.complete();
        });
  }

  /** Completes when the group's open transfer has ended, whatever its outcome; at once when it has none. */
  public Future<Void> awaitOpen(Replica replica) {
    return open.getOrDefault(replica, Future.succeededFuture());
  }

  /**
   * Returns for how long requests are paused before a transfer. The time doubles after each transfer that open requests
   * have prevented, so that a shard whose requests always take long is transferred too.
   *
   * @param failures how many transfers in a row open requests have prevented
   */
  static long pauseMs(int failures) {
    return PAUSES.delayMs(failures);
  }

  /**
   * Transfers a leadership to the first voter that takes it over.
   *
   * @param transferees the voters in the order in which they are tried
   * @param transfer transfers it to one of them; fails when that voter does not take over
   * @return fails when no voter takes over
   */
  public static Future<Void> toFirstOf(List<String> transferees, Function<String, Future<Void>> transfer) {
    if (transferees.isEmpty()) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.failure("no voter takes the leadership over"));
    }
    return transfer.apply(transferees.get(0))
        .recover(failure -> toFirstOf(transferees.subList(1, transferees.size()), transfer));
  }

  /**
   * Pauses a shard's new requests for a time; 0 ends the pause. Fails only when requests are still open. A node without
   * handlers has no requests.
   */
  private Future<Void> pause(Replica replica, long forMs, boolean awaitsLong) {
    return messenger.<Ack>request(messenger.busId(), new PauseRequests(replica.shard(), forMs, awaitsLong),
            Math.max(forMs, PAUSE_MS))
        .<Void>mapEmpty()
        .recover(cause -> Failures.of(cause).code() == ErrorCode.UNAVAILABLE
            ? Future.failedFuture(cause) : Future.succeededFuture());
  }

  private Future<Void> drain(Replica replica) {
    pause(replica, PAUSE_MS, false); // again: open requests may have used the time that writes and the election need
    replica.setRetiring(true);
    replica.log().hurry();
    replica.batcher().endTurns(replica::refuse); // they have written nothing, and are sent to the next leader
    if (replica.awaitsTime()) { // a retiring leader records no lag, so these writes would wait in vain
      replica.batcher().failQueued(replica::refuse);
    }
    Promise<Void> idle = Promise.promise();
    awaitIdle(replica, messenger.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(DRAIN_MS), idle);
    return idle.future();
  }

  private void awaitIdle(Replica replica, long untilNanos, Promise<Void> idle) {
    if (replica.batcher().isIdle()) {
      idle.complete();
    } else if (messenger.ticker().nanos() - untilNanos >= 0) {
      idle.fail(ErrorCode.UNAVAILABLE.failure("writes of shard " + replica.shard() + " have not ended yet"));
    } else {
      vertx.setTimer(LOOK_MS, poll -> awaitIdle(replica, untilNanos, idle));
    }
  }
}
