package io.borough.impl.topology;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What the ring knows of log backups, which the formats call moments. Log backups and backups share one sequence of
 * numbers, and an attempt at a backup also makes the log backup of its own number.
 *
 * @param begun the number of the last attempt at a log backup that is not part of a backup
 * @param first the chain begins at this number or later; earlier log backups must not be continued
 * @param ended the last log backup that was completed or has failed for good
 * @param complete the last log backup that was completed
 * @param positions how far the target has each log
 * @param changes how often log backups have raised the ring's epoch. A restore also raises the epoch, by a large
 *     amount, and {@link Ring#mayBeRestored} subtracts this count to tell the two apart
 */
public record RingMoments(long begun, long first, Outcome ended, Outcome complete, List<LogPosition> positions,
    long changes) implements RecordMessage {
  /** The state of a cluster that has never backed up its log. */
  public static final RingMoments NONE = new RingMoments(0, Long.MAX_VALUE, Outcome.NONE, Outcome.NONE, List.of(), 0);

  /**
   * The last entry of a group that the backup does not need any more. A child's first log position is the entry of its
   * split.
   *
   * @param replicas those that have the later entries, since a move adds a replica from a snapshot; none below level 12
   */
  public record LogPosition(UUID groupId, long index, @Added List<NodeId> replicas) {
    /** Returns the log position of a shard, at an entry that is not older than its replicas. */
    public static LogPosition of(Ring ring, ShardId shard, long index) {
      RingShard row = ring.shard(shard);
      return new LogPosition(row.groupId(), index, row.replicas());
    }
  }

  /** Returns a group's log position, or null. */
  public LogPosition positionOf(UUID groupId) {
    return positions.stream().filter(position -> position.groupId().equals(groupId)).findFirst().orElse(null);
  }

  /** Returns whether a ring has a chain that can be restored, and that a split must not end. */
  public static boolean crossesSplits(Ring ring) {
    return ring.moments().hasBase(ring.backups());
  }

  /** Gives the child of the split that a ring has just committed its first log position, within the same epoch. */
  public static Ring addChild(Ring ring, long splitIndex) {
    if (!crossesSplits(ring)) {
      return ring;
    }
    RingMoments now = ring.moments();
    List<LogPosition> positions = new ArrayList<>(now.positions);
    positions.add(LogPosition.of(ring, ring.split().child(), splitIndex));
    return ring.withMoments(new RingMoments(now.begun, now.first, now.ended, now.complete, positions, now.changes))
        .withEpoch(ring.epoch());
  }

  /**
   * Returns the shards that one more move could leave without a replica that has the entries after their log positions.
   */
  public static Set<ShardId> atRisk(Ring ring) {
    Map<UUID, List<NodeId>> holders = new HashMap<>();
    if (crossesSplits(ring)) {
      ring.moments().positions.forEach(position -> holders.put(position.groupId(), position.replicas()));
    }
    return ring.shards().stream().filter(row -> {
      List<NodeId> holding = holders.getOrDefault(row.groupId(), List.of());
      long left = row.replicas().stream().filter(holding::contains).count();
      return !holding.isEmpty() && left <= 1 && left < row.replicas().size();
    }).map(RingShard::shard).collect(Collectors.toSet());
  }

  /** Returns whether there is a log backup that the next one may continue. */
  public boolean hasChain() {
    return complete.number() >= first;
  }

  /** Returns whether the chain has a complete backup, without which none of its log backups can be restored. */
  public boolean hasBase(RingBackups backups) {
    return hasChain() && backups.complete().number() >= first;
  }

  /** Returns the age of the last log backup that can be restored, in milliseconds; -1 while the chain has none. */
  public long ageMs(RingBackups backups, long nowMs) {
    return hasBase(backups) ? Math.max(0, nowMs - complete.timeMs()) : -1;
  }

  /**
   * Gives the next number to an attempt at a log backup. Ends the chain if a shard has no log position, as the child of
   * a split below level 12.
   *
   * @throws io.borough.error.BoroughException {@code STALE_EPOCH} while a split is open
   */
  public static Ring begin(Ring ring) {
    requireNoObstacle(Job.LOG_BACKUP, ring);
    RingMoments now = ring.moments();
    long number = ring.lastAttempt() + 1;
    return ring.withMoments(new RingMoments(number, lacksShards(ring) ? number + 1 : now.first, now.ended, now.complete,
        now.positions, now.changes + 1));
  }

  /** The coordinator has asked the same question of its copy of the ring, which may have been old. */
  private static void requireNoObstacle(Job job, Ring ring) {
    Activity obstacle = job.obstacle(Activity.in(ring));
    if (obstacle != null) {
      throw ErrorCode.STALE_EPOCH.failure(obstacle.clause(ring));
    }
  }

  private static boolean lacksShards(Ring ring) {
    return ring.moments().hasChain()
        && ring.moments().positions.size() < ring.shards().size() - 1; // but the system shard
  }

  /**
   * Gives a number to an attempt at a backup. A number that skips others ends the chain: the target then has attempts
   * which this ring has forgotten, so the logs may have forgotten their entries. So does a shard without a log
   * position.
   *
   * @throws io.borough.error.BoroughException {@code STALE_EPOCH} when the number is taken, no backup is wanted, or a
   *     split is open
   */
  public static Ring beginBackup(Ring ring, long number) {
    requireNoObstacle(Job.BACKUP, ring);
    RingMoments now = ring.moments();
    if (number <= now.begun) {
      throw ErrorCode.STALE_EPOCH.failure("the number of backup " + number + " was taken by a moment");
    }
    Ring next = ring.withBackups(ring.backups().begin(number));
    return now.equals(NONE) || number == ring.lastAttempt() + 1 && !lacksShards(ring) ? next
        : next.withMoments(new RingMoments(now.begun, number, now.ended, now.complete, now.positions, now.changes + 1));
  }

  /**
   * Ends the log backup of the last attempt.
   *
   * @param first where the chain begins from now on
   * @param positions ignored after a failure. The child of a split that was committed after the cut keeps its log
   *     position
   * @throws io.borough.error.BoroughException {@code STALE_EPOCH} when a later attempt has begun
   */
  public static Ring end(Ring ring, Outcome outcome, long first, List<LogPosition> positions) {
    if (outcome.number() != ring.lastAttempt()) {
      throw ErrorCode.STALE_EPOCH.failure("moment " + outcome.number() + " was replaced by " + ring.lastAttempt());
    }
    RingMoments now = ring.moments();
    Set<UUID> uncut = ring.shards().stream().map(RingShard::groupId).collect(Collectors.toSet());
    positions.forEach(position -> uncut.remove(position.groupId()));
    List<LogPosition> next = new ArrayList<>(positions);
    now.positions.stream().filter(position -> uncut.contains(position.groupId())).forEach(next::add);
    return ring.withMoments(new RingMoments(now.begun, first, outcome, outcome.hasFailed() ? now.complete : outcome,
        outcome.hasFailed() ? now.positions : next, now.changes + 1));
  }
}
