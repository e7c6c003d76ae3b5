package io.borough.verticles.shard;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.BundleRequest;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.HeldResultRequest;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.BusyPartitions.Work;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import io.borough.verticles.shard.replica.FullDisks;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.write.BundledWrite;
import io.borough.verticles.shard.write.DelayCheck;
import io.borough.verticles.shard.write.RemovalCheck;
import io.borough.verticles.shard.write.TurnReadings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Passes each write to its shard's group, or fails it when this node may not take it.
 *
 * <p>Thread: the event loop.
 */
final class WriteHandler {
  private static final Logger LOG = EscapingLogger.of(WriteHandler.class);

  private final LogLimiter refusedDelays = new LogLimiter(1, Duration.ofMinutes(1));
  private final RaftConfig config;
  private final Replicas replicas;
  private final DiskSpaceGuard space;
  private final FullDisks fullDisks;
  private final RaftMetrics metrics;
  private final ShardQueueLimit limit;
  private List<Replica> written = new ArrayList<>(); // groups with writes in the current batch of messages

  WriteHandler(RaftConfig config, Replicas replicas, DiskSpaceGuard space, FullDisks fullDisks,
      RaftMetrics metrics, ShardQueueLimit limit) {
    this.config = config;
    this.replicas = replicas;
    this.space = space;
    this.fullDisks = fullDisks;
    this.metrics = metrics;
    this.limit = limit;
  }

  void write(Inbound<WriteRequest> message) {
    ShardId shard = message.message().shard();
    Replica replica = serving(message, shard);
    if (replica == null) {
      return;
    }
    BoroughException refusal = checkWritable(replica);
    if (refusal != null && !makesRoom(replica, refusal, message.message())) {
      message.fail(refusal);
      return;
    }
    if (replica.isRetiring()) {
      message.fail(ErrorCode.NOT_LEADER.failure("shard " + shard + " is being handed over"));
      return;
    }
    if (replica.mayMistimeDelay(message.message().turn()) && DelayCheck.beginsDelay(message.message())) {
      refuseDelay(message, shard);
      return;
    }
    metrics.wrote();
    boolean isCrowded = limit.isReached(replica.batcher().waiting(), replicas.all().size(), this::waiting);
    String partition = replica.batcher().add(message, isCrowded);
    if (partition != null && !shard.isSystem()) {
      metrics.busy().count(partition, Work.WRITE);
    }
    noteWritten(replica);
  }

  /** Takes a bundle apart, unless this node would refuse all of its writes for not serving the shard. */
  void writeAll(Inbound<BundleRequest> message) {
    if (serving(message, message.message().shard()) != null) {
      BundledWrite.unpack(message, this::write);
    }
  }

  /** Answers with the result of a bundled write that waits for a turn. */
  void awaitHeld(Inbound<HeldResultRequest> message) {
    Replica replica = replicas.led(message, message.message().shard());
    if (replica != null) {
      replica.batcher().awaitHeld(message);
    }
  }

  private int waiting() {
    return replicas.all().stream().mapToInt(replica -> replica.batcher().waiting()).sum();
  }

  private void refuseDelay(Inbound<WriteRequest> message, ShardId shard) {
    String why = "the leader of shard " + shard + " begins no delay until it knows the time of a majority; "
        + "if that lasts, start the shard's other nodes or correct the clocks";
    if (refusedDelays.allows()) {
      LOG.info("{}", why);
    }
    message.fail(ErrorCode.UNAVAILABLE.failure(why));
  }

  /** Returns the group of a shard that this node leads and serves, or fails the message and returns null. */
  private Replica serving(Inbound<?> message, ShardId shard) {
    Replica replica = replicas.led(message, shard);
    if (replica != null && replica.isExpiring()) {
      replica.refuse(message);
      return null;
    }
    return replica;
  }

  /** Returns whether a write passes although disks are full: only removals can empty them. */
  private boolean makesRoom(Replica replica, BoroughException refusal, WriteRequest write) {
    return refusal.code() == ErrorCode.DISK_FULL && !space.isExhausted() && RemovalCheck.isRemoval(write.command())
        && !fullDisks.blocksRemovals(replica.quorum(),
            voter -> replica.isLive(voter, config.options().getElectionTimeoutMs()));
  }

  /** Returns why a shard that this node leads takes no writes now, or null. Its turns then have to ask. */
  private BoroughException checkWritable(Replica replica) {
    BoroughException refusal = refusal(replica);
    if (refusal != null) {
      replica.batcher().revokePermits();
    }
    return refusal;
  }

  private BoroughException refusal(Replica replica) {
    ShardId shard = replica.shard();
    if (replica.isCutOff()) {
      return ErrorCode.NO_QUORUM.failure("shard " + shard + "'s leader cannot reach a majority");
    } else if (shard.isSystem()) {
      return null; // the ring must stay writable to free space
    } else if (space.isFull()) {
      return ErrorCode.DISK_FULL.failure("the disk of node " + config.nodeId() + " has " + space.bytes()
          + " bytes free, less than storage.minFreeBytes = " + config.minFreeBytes());
    } else if (fullDisks.hasReports() && fullDisks.blocks(replica.quorum(),
        voter -> replica.isLive(voter, config.options().getElectionTimeoutMs()))) {
      return ErrorCode.DISK_FULL.failure("disks are full, and the replicas of shard " + shard
          + " that have space and can be reached are no majority");
    }
    return null;
  }

  /**
   * Notes whether a group's timers and tasks may write now.
   *
   * @param resting whether the cluster was restored and not resumed
   */
  void poll(Replica replica, boolean resting) {
    replica.setWritable(checkWritable(replica) == null && !resting);
  }

  /**
   * Begins a turn, or fails it when this node does not lead the shard in the turn's term, and when the turn's writes
   * would be refused: what its code does outside would happen again with each attempt.
   */
  void begin(Inbound<BeginTurn> message) {
    Replica replica = serving(message, message.message().shard());
    if (replica == null) {
      return;
    }
    if (replica.isRetiring() || replica.role().term() != message.message().term()) {
      message.fail(ErrorCode.NOT_LEADER.failure(
          "shard " + replica.shard() + " has another term, or is being handed over"));
      return;
    }
    Arc held = replica.store().arc();
    if (held != null && !held.contains(message.message().partition())) { // it was queued before a split
      message.fail(ErrorCode.PARTITION_MOVED.failure("the partition does not belong to shard " + replica.shard()));
      return;
    }
    BoroughException refusal = message.message().reads() ? null : checkWritable(replica);
    if (refusal != null) {
      message.fail(refusal);
    } else {
      replica.batcher().begin(message, new TurnReadings(replica::turnMs,
          () -> Math.max(replica.clockMs(), replica.appliedMs()), () -> replica.store().revision()));
    }
  }

  /** Ends a turn that has written nothing. */
  void end(Inbound<EndTurn> message) {
    Replica replica = replicas.led(message, message.message().shard());
    if (replica != null) {
      replica.batcher().end(message, replica.role().term());
      noteWritten(replica);
    }
  }

  /** Tells whether a direct write waits for a turn, and fails it when the request withdraws it. */
  void findHeld(Inbound<HeldWriteRequest> message) {
    Replica replica = replicas.led(message, message.message().shard());
    if (replica != null) {
      replica.batcher().findHeld(message);
    }
  }

  /** Tells the outcome of a turn's write, also when this node does not lead the shard any more. */
  void outcome(Inbound<TurnOutcomeRequest> message) {
    Replica replica = replicas.held(message, message.message().shard());
    if (replica != null) {
      replica.batcher().outcome(message);
    }
  }

  private void noteWritten(Replica replica) {
    if (!written.contains(replica)) {
      written.add(replica);
    }
  }

  /** Proposes the writes of a batch of messages at its end, so that the writes share entries. */
  void flush() {
    List<Replica> due = written;
    written = new ArrayList<>();
    due.forEach(replica -> replica.batcher().flush());
  }

  /** Fails writes at their deadline. */
  void expire() {
    replicas.all().forEach(replica -> replica.batcher().expire());
  }

  /** Returns whether no write waits. */
  boolean isIdle() {
    return replicas.all().stream().allMatch(replica -> replica.batcher().isIdle());
  }

  /** Refuses the writes of a group that this node has stopped leading, but not those that were proposed. */
  void leaderLost(Replica replica) {
    replica.batcher().failQueued(replica::refuse);
  }

  /** Fails every write of a group that is not open any more. */
  void removed(Replica replica) {
    leaderLost(replica);
    replica.batcher().abandon(ErrorCode.LEADERSHIP_LOST.failure(
        "the replica of shard " + replica.shard() + " was closed before the write was committed"));
  }

  /** Fails every write before this node stops. */
  void stop() {
    for (Replica replica : replicas.all()) {
      replica.batcher().failQueued(write -> write.fail(ErrorCode.STOPPED.failure("this node is stopping")));
      replica.batcher().abandon(ErrorCode.LEADERSHIP_LOST.failure("this node stopped before the write was committed"));
    }
  }
}
