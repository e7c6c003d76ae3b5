package io.borough.impl.message;

import io.borough.impl.command.WriteId;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** The messages by which nodes find turns that wait for one another in a circle, and break the circle. */
public sealed interface DeadlockMessages extends RecordMessage {
  /**
   * Asks the leader of a shard which turns a call waits for; answered with {@link WaitReport}.
   *
   * @param caller the partition whose turn has made the call
   */
  record WaitProbe(ShardId shard, String caller, OpenCall call) implements DeadlockMessages {}

  /**
   * Tells which turns a call waits for. Lists only turns that have open calls themselves.
   *
   * @param queued true when the call waits until the turns have ended; false when they are answering it
   */
  record WaitReport(boolean queued, List<WaitingTurn> turns) implements DeadlockMessages {
    /** The report on a call that waits for no such turn, has not arrived, or has ended. */
    public static final WaitReport NONE = new WaitReport(false, List.of());
  }

  /**
   * Makes the leader of a shard fail calls with {@code WOULD_DEADLOCK} if they are still queued; answered with
   * {@link Ack}.
   *
   * @param caller the partition whose turn has made the calls
   * @param partition the partition that they were sent to
   * @param reason the text of the failure
   */
  record WithdrawCalls(ShardId shard, String caller, String partition, List<OpenCall> calls, String reason)
      implements DeadlockMessages {}

  /**
   * Asks this node's Raft group whether a direct write is held back for a turn; answered with {@link HeldWriteReply}.
   *
   * @param id null for any write
   * @param withdrawal null to ask only; otherwise the text with which the write fails as {@code WOULD_DEADLOCK}
   */
  record HeldWriteRequest(ShardId shard, String partition, @Nullable WriteId id, @Nullable String withdrawal)
      implements DeadlockMessages {}

  /** Tells whether a direct write was held back when the {@link HeldWriteRequest} came. */
  record HeldWriteReply(boolean held) implements DeadlockMessages {}

  /**
   * A turn, a read or an activation with calls that have not been answered.
   *
   * @param number random; identifies the turn for as long as it has an open call
   * @param begunMs the shard's time when the turn began
   */
  record WaitingTurn(String partition, long number, long begunMs, List<OpenCall> calls) {}

  /**
   * A request or a direct write that a turn has sent to a partition. It has exactly one of the two ids.
   *
   * @param writeId its {@code firstOpen} is 0, because that number differs between attempts
   */
  record OpenCall(String partition, @Nullable Buffer requestId, @Nullable WriteId writeId) {
    /** Returns whether a request is this call, made by a turn of the partition {@code caller}. */
    public boolean isRequest(HandlerRequest request, String caller) {
      List<String> callStack = request.callStack();
      return request.requestId().equals(requestId) && !callStack.isEmpty()
          && callStack.get(callStack.size() - 1).equals(caller);
    }
  }
}
