package io.borough.verticles.raft;

import io.borough.verticles.raft.folder.DiskSpaceGuard;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.monitor.ConsistencyChecker;
import io.borough.verticles.raft.snapshot.SnapshotRateLimiter;
import io.borough.verticles.raft.snapshot.SnapshotResumer;
import io.borough.verticles.raft.time.TimerDriver;
import io.borough.verticles.raft.time.TimerStats;
import java.util.Collection;
import java.util.concurrent.atomic.LongAdder;

/** What a node's Raft part counts. Written by the event loop; any thread may read. */
public final class RaftMetrics {
  private final DiskSpaceGuard space;
  private final SnapshotRateLimiter rate;
  private final SnapshotResumer resumer;
  private final ConsistencyChecker audit;
  private final TimerDriver timers;
  private final LongAdder failedReplicas = new LongAdder();
  private final LongAdder writes = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder readRounds = new LongAdder();
  private volatile int led;
  private volatile int held;
  private volatile int waitingWrites;

  RaftMetrics(DiskSpaceGuard space, SnapshotRateLimiter rate, SnapshotResumer resumer, ConsistencyChecker audit,
      TimerDriver timers) {
    this.space = space;
    this.rate = rate;
    this.resumer = resumer;
    this.audit = audit;
    this.timers = timers;
  }

  void replicaFailed() {
    failedReplicas.increment();
  }

  void wrote() {
    writes.increment();
  }

  void readAfterRound(int count) {
    reads.add(count);
    readRounds.increment();
  }

  /** Counts the groups and what waits in them. */
  void poll(Collection<HostedGroup> groups) {
    int leading = 0;
    int waiting = 0;
    for (HostedGroup group : groups) {
      leading += group.role().ready() ? 1 : 0;
      waiting += group.batcher().waiting();
    }
    held = groups.size();
    led = leading;
    waitingWrites = waiting;
  }

  /** Returns how many writes this node was asked for as a leader, since it started. */
  public long writes() {
    return writes.sum();
  }

  /** Returns how many reads and scans a majority has let this node answer as the leader, since it started. */
  public long reads() {
    return reads.sum();
  }

  /** Returns how many times a majority has let this node answer reads. */
  public long readRounds() {
    return readRounds.sum();
  }

  /** Returns how many shards this node leads; at most a second old. */
  public long led() {
    return led;
  }

  /** Returns how many shards this node has a replica of; at most a second old. */
  public long held() {
    return held;
  }

  /** Returns how many writes wait for a place in the log, or for a turn of their partition; at most a second old. */
  public long waitingWrites() {
    return waitingWrites;
  }

  /** Returns the free bytes of the folder's disk, read about once a second. */
  public long freeBytes() {
    return space.bytes();
  }

  /** Returns how many replicas of this node have stopped because of a failure since it started. */
  public long failedReplicas() {
    return failedReplicas.sum();
  }

  /** Returns the bytes of snapshots that this node has sent since it started. */
  public long snapshotBytesSent() {
    return rate.bytesSent();
  }

  /** Returns the bytes of snapshots that this node did not send, because their receivers had them. */
  public long snapshotBytesSpared() {
    return resumer.spared();
  }

  /** Returns what is known of the timers of the shards that this node leads. */
  public TimerStats timers() {
    return timers.stats();
  }

  /** Returns how often the replicas of a shard that this node leads were found to differ. */
  public long differing() {
    return audit.differing();
  }
}
