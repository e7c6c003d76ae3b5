package io.borough.verticles.shard;

import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.message.RaftMessages.ClockLagReply;
import io.borough.impl.message.RaftMessages.ClockLagRequest;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.LeadershipClaim;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.message.Service;
import io.borough.impl.message.ShardRead;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.metrics.BusyPartitions.Work;
import io.borough.verticles.shard.read.ReadIndexBarrier;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes reads to the storage: local ones at once, the others when this node is confirmed as the shard's leader.
 * Confirms the terms of other nodes' leaders as a voter.
 *
 * <p>Thread: the event loop.
 */
final class ReadHandler {
  private final Messenger messenger;
  private final Replicas replicas;
  private final NodeClock clock;
  private final RaftMetrics metrics;
  private final ReadIndexBarrier barrier;
  private final ShardQueueLimit limit;

  /**
   * Creates a handler.
   *
   * @param clock is told to other nodes
   * @param maxReads how many reads of one shard may wait for the barrier
   * @param limit of the reads of all shards that wait for it
   * @param callTimeoutMs how long a voter's reply is awaited
   */
  ReadHandler(Messenger messenger, PeerDirectory peers, Replicas replicas, NodeClock clock,
      RaftMetrics metrics, int maxReads, ShardQueueLimit limit, long callTimeoutMs) {
    this.messenger = messenger;
    this.replicas = replicas;
    this.clock = clock;
    this.metrics = metrics;
    this.limit = limit;
    this.barrier = new ReadIndexBarrier(messenger, peers::busIdOf, maxReads, callTimeoutMs, this::serve);
  }

  /** Returns the barrier, in which reads that are not local wait. */
  ReadIndexBarrier barrier() {
    return barrier;
  }

  void read(Inbound<? extends ShardRead> message) {
    ShardId shard = message.message().shard();
    Replica replica = replicas.held(message, shard); // the barrier asks once for many reads whether this node leads
    if (replica == null) {
      return;
    }
    if (!message.message().local()) {
      confirm(replica, message);
    } else if (replica.isClosed()) {
      message.fail(ErrorCode.UNAVAILABLE.failure("this node's replica of shard " + shard + " has stopped"));
    } else {
      messenger.forward(Service.STORAGE, List.of(message));
    }
  }

  private void confirm(Replica replica, Inbound<?> read) {
    if (limit.isReached(barrier.waiting(replica), replicas.all().size(), barrier::waiting)) {
      read.fail(ErrorCode.OVERLOADED.failure(barrier.waiting() + " reads are waiting for this node's shards already"));
    } else {
      barrier.add(replica, read);
    }
  }

  /** Takes the reads that have passed the barrier. */
  private void serve(List<Inbound<?>> reads) {
    metrics.readAfterRound(reads.size());
    reads.removeIf(read -> isConfirmation(read) || isForClockLag(read));
    reads.forEach(this::count);
    if (!reads.isEmpty()) {
      messenger.forward(Service.STORAGE, reads);
    }
  }

  private void count(Inbound<?> read) {
    if (read.message() instanceof ReadRequest get && !get.keys().isEmpty() && !get.shard().isSystem()) {
      metrics.busy().count(get.partition(), Work.READ);
    } else if (read.message() instanceof ScanOpen scan && !scan.shard().isSystem()) {
      metrics.busy().count(scan.partition(), Work.READ);
    }
  }

  /** Returns whether a read asked for no more than the barrier, and was answered. */
  private boolean isConfirmation(Inbound<?> read) {
    if (!(read.message() instanceof ConfirmReads confirm)) {
      return false;
    }
    Replica replica = replicas.led(read, confirm.shard());
    if (replica != null && replica.role().term() != confirm.term()) {
      replica.refuse(read);
    } else if (replica != null) {
      read.reply(new ReadsConfirmed(replica.batcher().directWrites(confirm.partitions())));
    }
    return true;
  }

  /** Returns whether a read asked for the lag of the log's clock, and was answered. */
  private boolean isForClockLag(Inbound<?> read) {
    if (!(read.message() instanceof ClockLagRequest request)) {
      return false;
    }
    Replica replica = replicas.led(read, request.shard());
    if (replica != null && !replica.clockAllows(FeatureLevel.MESSAGES)) {
      read.fail(ErrorCode.UNAVAILABLE.failure("the shard's new leader does not know the time of a majority yet"));
    } else if (replica != null) {
      read.reply(new ClockLagReply(replica.importLagMs()));
    }
    return true;
  }

  /**
   * Answers as a voter, and tells this node's clock. Confirms a claim only when its group is open here, has this node
   * as a member and is in exactly that term.
   */
  void confirmTerms(Inbound<ConfirmTerms> message) {
    List<LeadershipClaim> claims = message.message().claims();
    List<Boolean> confirmed = new ArrayList<>(claims.size());
    for (LeadershipClaim claim : claims) {
      Replica replica = replicas.of(claim.groupId());
      confirmed.add(replica != null && replica.isMember() && replica.role().term() == claim.term());
    }
    message.reply(new TermsConfirmed(confirmed, clock.wallMs()));
  }
}
