package io.borough.verticles.simulation.log;

import io.borough.impl.async.Deadline;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.topology.RingMoments;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Purges a replica in the stages of {@code ReplicaPurge}. By chance it is slow, and during a run's faults it may
 * fail, so that an erasure which does not wait for it leaves bytes behind.
 */
final class MemoryPurge implements ShardStore.Purge {
  private static final int MAX_DELAY_MS = 2_000;
  private static final int MAX_REAL_WAITS = 10_000;
  private static final long PATIENCE_MS = 90_000;
  private static final PurgeWait DELETING = new PurgeWait(PurgeReason.REPLACED_TABLES);

  private final MemoryLogVerticle host;
  private final RaftMember member;
  private final ReplicaFiles files;
  private final Collection<String> partitions;
  private final long index;
  private final UUID groupId;
  private final Deadline delay;
  private final Deadline patience;
  private final Deque<ShardStore.Purge> stages = new ArrayDeque<>(
      List.of(this::awaitEntry, this::awaitRoom, this::purgeStore, this::awaitMoment, this::awaitUploads));
  private ShardStore.Purge store;
  private List<Path> uploads;
  private boolean leavesGap;

  MemoryPurge(MemoryLogVerticle host, RaftMember member, ReplicaFiles files, Collection<String> partitions,
      long index) {
    this.host = host;
    this.member = member;
    this.files = files;
    this.partitions = partitions;
    this.index = index;
    this.groupId = host.routes.ring().shard(member.group.shard).groupId();
    this.delay = Deadline.after(host.config.ticker(),
        member.group.random.nextInt(4) == 0 ? member.group.random.nextInt(MAX_DELAY_MS) : 0);
    this.patience = Deadline.after(host.config.ticker(), PATIENCE_MS);
  }

  @Override
  public PurgeWait advance() throws IOException {
    for (; !stages.isEmpty(); stages.remove()) {
      PurgeWait waitsFor = member.isRunning() ? stages.element().advance() : new PurgeWait(PurgeReason.NOT_OPEN);
      if (waitsFor != null) {
        return waitsFor;
      }
    }
    return null;
  }

  @Override
  public void leaveGap() {
    leavesGap = true;
  }

  private PurgeWait awaitEntry() {
    return member.appliedIndex() > index ? null : new PurgeWait(PurgeReason.NEEDS_ENTRY);
  }

  private PurgeWait awaitRoom() throws IOException {
    if (!delay.hasPassed()) {
      return new PurgeWait(PurgeReason.NO_ROOM);
    } else if (host.logs.failsPurges && member.group.random.nextInt(16) == 0) {
      throw new IOException("the disk has refused a file");
    }
    return null;
  }

  private PurgeWait purgeStore() throws IOException {
    if (store == null) {
      store = files.store.purge(partitions);
    }
    PurgeWait waitsFor = store.advance();
    // A thread of RocksDB deletes the replaced files, and a flush or a compaction may return before it has done so.
    for (int waits = 0; DELETING.equals(waitsFor) && waits < MAX_REAL_WAITS; waits++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      waitsFor = store.advance();
    }
    if (waitsFor == null) {
      files.snapshot(0);
    }
    return waitsFor;
  }

  private PurgeWait awaitMoment() {
    if (leavesGap) {
      files.dropKept(index);
      return null;
    }
    boolean isKept = host.config.keptLogBytes() > 0 && !member.group.shard.isSystem()
        && (!patience.hasPassed() || RingMoments.crossesSplits(host.routes.ring()))
        && host.routes.ring().moments().positions().stream()
            .noneMatch(position -> position.groupId().equals(groupId) && position.index() >= index);
    return isKept ? new PurgeWait(PurgeReason.KEPT_FOR_BACKUP) : null;
  }

  private PurgeWait awaitUploads() throws IOException {
    if (uploads == null) {
      uploads = new ArrayList<>(DurableFiles.listIfPresent(host.config.folder().resolve(ShardStores.BACKUP_FOLDER)));
      uploads.addAll(DurableFiles.listIfPresent(host.config.folder().resolve(ShardStores.MOMENT_FOLDER)));
    }
    return uploads.stream().allMatch(Files::notExists) ? null : new PurgeWait(PurgeReason.UPLOAD);
  }
}
