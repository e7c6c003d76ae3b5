package io.borough.impl.client.admin;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.SplitMessages.SplitRequest;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.OptionalInt;
import java.util.UUID;

/** Asks the coordinator for a split, and follows the ring until the split has ended. Thread: any. */
public final class SplitClient {
  /** The deadline of each question while a split is open, and the default of a request that waits for its end. */
  public static final long PATIENCE_MS = 60_000;

  private static final long POLL_MS = 100;

  private final ClientState state;
  private final long timeoutMs;

  public SplitClient(ClientState state, long timeoutMs) {
    this.state = state;
    this.timeoutMs = timeoutMs;
  }

  Future<Integer> split(int shard) {
    try {
      ClientState.Parts parts = state.parts();
      if (shard < 0) {
        throw ErrorCode.NOT_FOUND.failure("the ring has no shard " + shard);
      }
      SplitRequest request = new SplitRequest(ShardId.of(shard), state.ticker().environment().uuid());
      Promise<Integer> ended = CallerContext.promise(parts.vertx());
      parts.router().<RingReply>callCoordinator(request, RetryPolicy.DECISION, timeoutMs)
          .onComplete(begun -> follow(parts, request, begun.ring(), ended), ended::fail);
      return ended.future();
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  /** Ends with the split, which the coordinator abandons after a time limit. */
  private void follow(ClientState.Parts parts, SplitRequest request, Ring ring, Promise<Integer> ended) {
    parts.routes().setRing(ring);
    try {
      OptionalInt child = childIn(ring, request.shard(), request.groupId());
      if (child.isPresent()) {
        ended.complete(child.getAsInt());
        return;
      }
    } catch (BoroughException abandoned) {
      ended.fail(Failures.received(abandoned));
      return;
    }
    state.pause(POLL_MS)
        .compose(due -> parts.router().<RingReply>callCoordinator(
            new GetNewerRing(ring.epoch()), RetryPolicy.READ, PATIENCE_MS))
        .onComplete(newer -> follow(parts, request, newer.ring() == null ? ring : newer.ring(), ended),
            cause -> ended.fail(Failures.received(ErrorCode.TIMEOUT.failure("the split of shard " + request.shard()
                + " has begun, and its end is not known: " + cause.getMessage(), cause))));
  }

  /**
   * Returns the number of a split's child, or nothing while the split is open. Throws {@code UNAVAILABLE} when the
   * split was abandoned.
   *
   * @param ring the one that has begun the split, or a later one
   */
  static OptionalInt childIn(Ring ring, ShardId parent, UUID groupId) {
    for (RingShard row : ring.shards()) {
      if (row.groupId().equals(groupId)) {
        return OptionalInt.of(row.shard().number());
      }
    }
    RingSplit last = ring.split();
    boolean isReplaced = !last.groupId().equals(groupId);
    if (last.isOpen() && !isReplaced) {
      return OptionalInt.empty();
    }
    throw ErrorCode.UNAVAILABLE.failure(
        "the split of shard " + parent + " was abandoned" + (isReplaced ? "" : ": " + last.failure()));
  }
}
