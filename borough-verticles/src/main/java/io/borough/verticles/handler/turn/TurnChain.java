package io.borough.verticles.handler.turn;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.UnavailableException;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.Overlay;
import io.borough.impl.client.StoredTimer;
import io.borough.impl.client.TurnView;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation.StoreReply;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.message.StorageMessages.StoredTimerRequest;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Turns of one partition that follow each other while the partition is kept from direct writes. Each sees the writes of
 * those before, which are on their way to the log.
 *
 * <p>Sound because a turn's write has a condition that the log checks: the stored reply of the turn before. If that is
 * missing, the write changes nothing, nor does any that builds on it. A reply that only reads is sent when all former
 * writes are applied and this node was found to lead in the same term.
 *
 * <p>Thread: the context of the partition's actor.
 */
final class TurnChain {
  private static final Logger LOG = EscapingLogger.of(TurnChain.class);
  private static final int MAX_TURNS = 256;
  private static final long MAX_BYTES = 4 << 20;
  private static final long MAX_NANOS = 250_000_000;

  private final ClientRuntime client;
  private final String partition;
  private final LeaderHint leader;
  private final long turn; // its number at the Raft group
  private final TurnBegun start;
  private final long begunNanos = System.nanoTime();
  private final Overlay pending = new Overlay();
  private final Map<Buffer, Written> replies = new HashMap<>(); // of the turns that have written, by request
  private Buffer last; // the request of the last turn that has written
  private Future<WriteReply> lastWrite = Future.succeededFuture();
  private long replyBytes;

  private record Written(StoreReply reply, Future<WriteReply> applied) {}

  private TurnChain(ClientRuntime client, String partition, LeaderHint leader, TurnBegun begun) {
    this.client = client;
    this.partition = partition;
    this.leader = leader;
    this.turn = begun.turn();
    this.start = begun;
  }

  /** Begins a chain when every former write to the partition is applied. */
  static Future<TurnChain> begin(ClientRuntime client, TurnRequest request) {
    LeaderHint leader = request.leader();
    String partition = request.message().partition();
    BeginTurn begin = new BeginTurn(leader.shard(), partition, leader.term(), request.read(), request.openMs());
    return TurnChain.<TurnBegun>ask(client, request, begin)
        .map(begun -> new TurnChain(client, partition, leader, begun));
  }

  private static <R extends WireMessage> Future<R> ask(ClientRuntime client, TurnRequest request, WireMessage asked) {
    return client.messenger().request(client.messenger().busId(), asked, Math.max(1, request.inbound().remainingMs()));
  }

  private Future<WriteReply> log(TurnRequest request, byte[] command, long nextMs) {
    return client.messenger().request(client.messenger().busId(),
        new WriteRequest(leader.shard(), null, command, turn, nextMs), request.workMs());
  }

  TurnBegun start() {
    return start;
  }

  LeaderHint leader() {
    return leader;
  }

  /** Returns the number of the last direct write to the partition: what an actor has read before is no longer all. */
  long directWrite() {
    return start.directWrite();
  }

  /** Returns the writes of the chain's turns. */
  Overlay pending() {
    return pending;
  }

  /** Returns whether the next write must end the chain, so that direct writes get their time. */
  boolean isFull() {
    return replies.size() >= MAX_TURNS - 1 || pending.bytes() + replyBytes >= MAX_BYTES
        || System.nanoTime() - begunNanos > MAX_NANOS;
  }

  /** Returns when this node leads, and has applied what was committed before. */
  Future<Void> confirm(TurnRequest request) {
    return ask(client, request, new ReadRequest(leader.shard(), false, partition, List.of())).mapEmpty();
  }

  /** Returns the reply that the store or a turn of the chain has for a request, or null. */
  Future<HandlerReply> storedReply(TurnRequest request) {
    Written waiting = replies.get(request.message().requestId());
    if (waiting != null) { // its write is on its way
      return waiting.applied()
          .recover(cause -> Future.failedFuture(failureOf(partition, cause)))
          .map(applied -> StoredReply.replay(request.message(), waiting.reply().reply(), applied.revision()));
    }
    return TurnChain.<ReadReply>ask(client, request,
        new StoredReplyRequest(leader.shard(), partition, request.message().requestId()))
        .map(reply -> {
          ReadResult found = reply.found().get(0);
          return found.value() == null ? null
              : StoredReply.replay(request.message(), found.value(), found.revision());
        });
  }

  /**
   * Proposes a turn's writes.
   *
   * @param nextMs how long the partition is kept for the next turn; 0 ends the chain
   */
  Future<WriteReply> write(TurnRequest request, TurnView view, StoreReply reply, long nextMs) {
    byte[] command = view.command(reply, lastWrite.succeeded() ? null : last).toBytes();
    view.addTo(pending);
    last = reply.requestId();
    replyBytes += reply.reply().length();
    lastWrite = log(request, command, nextMs);
    replies.put(last, new Written(reply, lastWrite));
    return lastWrite;
  }

  /**
   * Returns a timer that is due, or null when it was removed or replaced. The chain has no writes yet, so that the
   * store knows.
   */
  Future<StoredTimer> storedTimer(FireTimer due, TurnRequest request) {
    return TurnChain.<ReadReply>ask(client, request, new StoredTimerRequest(leader.shard(), partition, due.id()))
        .map(reply -> {
          ReadResult found = reply.found().get(0);
          return found.value() == null || found.expiresMs() != due.atMs() ? null : StoredTimer.of(found.value());
        });
  }

  /** Returns a write of one change, which counts in the chain's Raft term alone. */
  Command command(Command.Mutation mutation) {
    return Command.of(partition, mutation).withTerm(leader.term());
  }

  /** Proposes a write that ends the chain. */
  Future<WriteReply> writeLast(TurnRequest request, Command command) {
    return log(request, command.toBytes(), 0);
  }

  /** Ends the chain without another write. Completes when all that its turns have read is known to be current. */
  Future<Void> end(TurnRequest request) {
    return lastWrite
        .recover(cause -> Future.failedFuture(failureOf(partition, cause)))
        .compose(written -> confirm(request))
        .compose(current -> ask(client, request, new EndTurn(leader.shard(), partition, turn)))
        .onFailure(cause -> abandon())
        .mapEmpty();
  }

  /** Ends the chain without waiting; does nothing when it has ended. */
  void abandon() {
    try {
      client.messenger().send(client.messenger().busId(), new EndTurn(leader.shard(), partition, turn));
    } catch (UnavailableException e) { // the node was stopped, and its turns ended with it
      LOG.debug("partition {}: {}", partition, e.getMessage());
    }
  }

  static BoroughException over(String partition) {
    return ErrorCode.UNAVAILABLE.failure("a former turn of partition " + partition
        + " was not applied, so that this one has written nothing");
  }

  /** Returns what the failure of a turn's write means for its caller. */
  static BoroughException failureOf(String partition, Throwable cause) {
    BoroughException failure = Failures.of(cause);
    return failure.code() == ErrorCode.REVISION_MISMATCH ? over(partition) : failure;
  }
}
