package io.borough.verticles.raft.monitor;

import io.borough.impl.memory.MemoryPlan;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.log.CopyRoom;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import java.util.Collection;

/**
 * Tells each replica its {@link CopyRoom}. A log may be as large as the room that is left on the disk, so the logs
 * together never fill the disk. The groups that have copies share the heap. Thread: the event loop.
 */
public final class CopyKeeper implements GroupMonitor {
  /** So many times the entries between two snapshots take an eighth of the heap. */
  private static final int SNAPSHOT_INTERVALS = 6;

  private final DiskSpaceGuard space;
  private final long entries;

  public CopyKeeper(DiskSpaceGuard space, MemoryPlan memory) {
    this.space = space;
    this.entries = SNAPSHOT_INTERVALS * memory.entriesBetweenSnapshots();
  }

  @Override
  public void poll(Collection<HostedGroup> open) {
    long copied = open.stream().filter(group -> group.stateMachine().isBeingCopied()).count();
    CopyRoom room = new CopyRoom(space.isNearlyFull() ? 0 : space.roomBytes(), entries / Math.max(1, copied));
    open.forEach(group -> group.stateMachine().setCopyRoom(room));
  }
}
