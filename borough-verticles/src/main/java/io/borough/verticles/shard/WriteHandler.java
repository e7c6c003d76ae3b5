package io.borough.verticles.shard;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.LogEntry;
import io.borough.impl.message.Ack;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.ErasureMessages.LogErasureStep;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.metrics.BusyPartitions.Work;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import io.borough.verticles.shard.replica.FullDisks;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.write.RemovalCheck;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes each write to its shard's group, or fails it when this node may not take it.
 *
 * <p>Thread: the event loop.
 */
final class WriteHandler {
  private final RaftConfig config;
  private final Replicas groups;
  private final DiskSpaceGuard space;
  private final FullDisks fullDisks;
  private final RaftMetrics metrics;
  private List<Replica> written = new ArrayList<>(); // groups with writes in the current batch of messages

  WriteHandler(RaftConfig config, Replicas groups, DiskSpaceGuard space, FullDisks fullDisks,
      RaftMetrics metrics) {
    this.config = config;
    this.groups = groups;
    this.space = space;
    this.fullDisks = fullDisks;
    this.metrics = metrics;
  }

  void write(Inbound<WriteRequest> message) {
    ShardId shard = message.message().shard();
    Replica group = serving(message, shard);
    if (group == null) {
      return;
    }
    BoroughException refusal = refusal(group);
    if (refusal != null && !makesRoom(group, refusal, message.message())) {
      message.fail(refusal);
      return;
    }
    if (group.isRetiring()) {
      message.fail(ErrorCode.NOT_LEADER.failure("shard " + shard + " is being handed over"));
      return;
    }
    metrics.wrote();
    String partition = group.batcher().add(message);
    if (partition != null && !shard.isSystem()) {
      metrics.busy().count(partition, Work.WRITE);
    }
    noteWritten(group);
  }

  /** Returns the group of a shard that this node leads and serves, or fails the message and returns null. */
  private Replica serving(Inbound<?> message, ShardId shard) {
    Replica group = groups.led(message, shard);
    if (group != null && group.isExpiring()) {
      group.refuse(message);
      return null;
    }
    return group;
  }

  /** Returns whether a write passes although disks are full: only removals can empty them. */
  private boolean makesRoom(Replica group, BoroughException refusal, WriteRequest write) {
    return refusal.code() == ErrorCode.DISK_FULL && !space.isExhausted() && RemovalCheck.isRemoval(write.command())
        && !fullDisks.blocksRemovals(group.quorum(),
            voter -> group.isLive(voter, config.options().getElectionTimeoutMs()));
  }

  /** Returns why a shard that this node leads takes no writes now, or null. */
  private BoroughException refusal(Replica group) {
    ShardId shard = group.shard();
    if (group.isCutOff()) {
      return ErrorCode.NO_QUORUM.failure("shard " + shard + "'s leader cannot reach a majority");
    } else if (shard.isSystem()) {
      return null; // the ring must stay writable to free space
    } else if (space.isFull()) {
      return ErrorCode.DISK_FULL.failure("the disk of node " + config.nodeId() + " has " + space.bytes()
          + " bytes free, less than storage.minFreeBytes = " + config.minFreeBytes());
    } else if (fullDisks.hasReports() && fullDisks.blocks(group.quorum(),
        voter -> group.isLive(voter, config.options().getElectionTimeoutMs()))) {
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
  void poll(Replica group, boolean resting) {
    group.setWritable(!resting && refusal(group) == null);
  }

  /**
   * Begins a turn, or fails it when this node does not lead the shard in the turn's term, and when the turn's writes
   * would be refused: what its code does outside would happen again with each attempt.
   */
  void begin(Inbound<BeginTurn> message) {
    Replica group = serving(message, message.message().shard());
    if (group == null) {
      return;
    }
    if (group.isRetiring() || group.role().term() != message.message().term()) {
      message.fail(ErrorCode.NOT_LEADER.failure(
          "shard " + group.shard() + " has another term, or is being handed over"));
      return;
    }
    Arc held = group.store().arc();
    if (held != null && !held.contains(message.message().partition())) { // it was queued before a split
      message.fail(ErrorCode.PARTITION_MOVED.failure("the partition does not belong to shard " + group.shard()));
      return;
    }
    BoroughException refusal = message.message().reads() ? null : refusal(group);
    if (refusal != null) {
      message.fail(refusal);
    } else {
      group.batcher().begin(message, () -> nowMs(group), () -> group.store().revision());
    }
  }

  private long nowMs(Replica group) {
    long clockMs = group.clockMs(); // 0 while a new leader does not know the time of a majority
    return clockMs == 0 ? Math.max(group.appliedMs(), config.clock().wallMs())
        : LogEntry.timersMs(clockMs, group.appliedClockLagMs());
  }

  /** Ends a turn that has written nothing. */
  void end(Inbound<EndTurn> message) {
    Replica group = groups.led(message, message.message().shard());
    if (group != null) {
      group.batcher().end(message, group.role().term());
      noteWritten(group);
    }
  }

  /** Tells whether a direct write waits for a turn, and fails it when the request withdraws it. */
  void findHeld(Inbound<HeldWriteRequest> message) {
    Replica group = groups.led(message, message.message().shard());
    if (group != null) {
      group.batcher().findHeld(message);
    }
  }

  /** Tells the outcome of a turn's write, also when this node does not lead the shard any more. */
  void outcome(Inbound<TurnOutcomeRequest> message) {
    Replica group = groups.held(message, message.message().shard());
    if (group != null) {
      group.batcher().outcome(message);
    }
  }

  /** Logs a step of the shard's erasures. Its sender has checked the feature level. */
  void logErasureStep(Inbound<LogErasureStep> message) {
    Replica group = groups.led(message, message.message().shard());
    if (group != null && !group.mayPropose()) {
      group.refuse(message);
    } else if (group != null) {
      int level = config.features().level();
      group.propose(timeMs -> LogEntry.erasure(level, timeMs, message.message().step()),
          () -> message.reply(new Ack()));
    }
  }

  private void noteWritten(Replica group) {
    if (!written.contains(group)) {
      written.add(group);
    }
  }

  /** Proposes the writes of a batch of messages at its end, so that the writes share entries. */
  void flush() {
    List<Replica> due = written;
    written = new ArrayList<>();
    due.forEach(group -> group.batcher().flush());
  }

  /** Fails writes at their deadline. */
  void expire() {
    groups.all().forEach(group -> group.batcher().expire());
  }

  /** Returns whether no write waits. */
  boolean isIdle() {
    return groups.all().stream().allMatch(group -> group.batcher().isIdle());
  }

  /** Refuses the writes of a group that this node has stopped leading, but not those that were proposed. */
  void leaderLost(Replica group) {
    group.batcher().failQueued(group::refuse);
  }

  /** Fails every write of a group that is not open any more. */
  void removed(Replica group) {
    leaderLost(group);
    group.batcher().abandon(ErrorCode.LEADERSHIP_LOST.failure(
        "the replica of shard " + group.shard() + " was closed before the write was committed"));
  }

  /** Fails every write before this node stops. */
  void stop() {
    for (Replica group : groups.all()) {
      group.batcher().failQueued(write -> write.fail(ErrorCode.STOPPED.failure("this node is stopping")));
      group.batcher().abandon(ErrorCode.LEADERSHIP_LOST.failure("this node stopped before the write was committed"));
    }
  }
}
