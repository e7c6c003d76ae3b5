package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The log backups in a target, and their files. Threads and failures are those of {@link BackupTarget}. A parameter
 * {@code any} is any id of the cluster that is meant.
 */
public final class TargetLog {
  private final BackupTarget target;

  TargetLog(BackupTarget target) {
    this.target = target;
  }

  /** Returns a cluster's log backups by their numbers. */
  List<MomentId> ids(BackupId any) {
    return target.list(MomentId.prefixLike(any)).keySet().stream().map(MomentId::ofManifest).filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(MomentId::number)).toList();
  }

  /**
   * Lists the log backups, and then the backups. A cleanup deletes a backup before the log backups that follow it. In
   * the other order a reader could see the backup, miss those log backups, and report them as lost.
   */
  public Chain chain(BackupId any) {
    List<MomentId> moments = ids(any);
    return new Chain(target, any, target.idsLike(any), moments);
  }

  /**
   * Returns the newest log backup, or null if it cannot be continued. That is so when its manifest is damaged, or when
   * a slow write of the manifest has arrived after the coordinator gave up and deleted the files. It is also so when a
   * later backup has no log backup of its own, because a restore begins with the newest backup.
   */
  public Moment newest(BackupId any) {
    long backup = target.idsLike(any).stream().mapToLong(BackupId::number).max().orElse(0);
    List<MomentId> ids = ids(any);
    Moment newest = ids.isEmpty() ? null : intactMoment(ids.get(ids.size() - 1));
    if (newest == null || newest.number() < backup) {
      return null;
    }
    Map<String, Long> stored = target.list(newest.id().attempt().logFile(""));
    boolean hasFiles = newest.files().stream().allMatch(file -> BackupTarget.isIn(stored, file));
    return hasFiles || newest.number() == backup ? newest : null;
  }

  /** Returns a log backup, or null when its manifest is damaged or gone. */
  public Moment intactMoment(MomentId id) {
    return BackupTarget.ifIntact(() -> moment(id));
  }

  /**
   * Reads a log backup's manifest.
   *
   * @throws BoroughException also {@code NOT_FOUND}, {@code CORRUPT_DATA} or {@code FORMAT_TOO_NEW}
   */
  public Moment moment(MomentId id) {
    return Moment.read(target.read(id.manifest(), () -> target.deleted("moment " + id, null)), id,
        target.describe(id.manifest()));
  }

  /**
   * Opens the entries of a shard, which must have a file in this log backup.
   *
   * @throws BoroughException also {@code CORRUPT_DATA} when the file is missing; {@code NOT_FOUND} when it was pruned
   */
  public LogFile.Reader open(Moment moment, Moment.Cut cut) {
    try {
      return new LogFile.Reader(target.open(cut.log()), target.describe(cut.log()), cut);
    } catch (BoroughException e) {
      if (e.code() == ErrorCode.CORRUPT_DATA
          && target.idsLike(moment.id().attempt()).stream().allMatch(id -> id.number() >= moment.number())) {
        throw target.deleted("moment " + moment.id(), e);
      }
      throw e;
    }
  }

  /** Writes a log backup's manifest, provided that the store has its files. Lists only the files of that attempt. */
  public void complete(Moment moment) {
    Map<String, Long> stored = target.list(moment.id().attempt().logFile(""));
    for (Moment.Cut cut : moment.cuts()) {
      BackupFile file = cut.log();
      if (file != null) {
        target.requireIn(stored, file, cut.node());
      }
    }
    target.put(moment.id().manifest(), moment.toBytes());
  }

  /** Deletes the files of a failed attempt, unless its manifest was written after all. */
  public void discard(BackupId attempt) {
    Set<String> files = target.list(attempt.logFile("")).keySet();
    if (!files.isEmpty() && ids(attempt).stream().noneMatch(id -> id.attempt().equals(attempt))) {
      target.deleteAll(files);
    }
  }

  /**
   * Deletes what precedes the oldest backup, and what attempts before the newest backup have left unfinished. The
   * log backup of the oldest backup keeps its manifest and loses its files, because that backup has their entries.
   */
  void prune(BackupId oldest, BackupId newest) {
    Set<String> manifests = new HashSet<>();
    Set<String> files = new HashSet<>();
    Set<Long> needed = new HashSet<>();
    for (String name : target.list(MomentId.prefixLike(oldest)).keySet()) {
      MomentId id = MomentId.ofManifest(BackupId.intended(name));
      boolean isComplete = id != null && id.manifest().equals(name);
      if (id != null && id.number() < (isComplete ? oldest : newest).number()) {
        manifests.add(name);
      } else if (isComplete) {
        needed.addAll(List.of(id.number(), id.previous())); // an operator may put a lost manifest back
      }
    }
    for (String name : target.list(oldest.logs()).keySet()) {
      BackupId owner = BackupId.ofLog(BackupId.intended(name));
      if (owner != null && (owner.number() <= oldest.number()
          || owner.number() < newest.number() && !needed.contains(owner.number()))) {
        files.add(name);
      }
    }
    target.deleteAll(files);
    target.deleteAll(manifests); // last, because they tell an erasure that files may remain
    target.deleteUnfinished(newest.logs(), segment -> BackupId.parse(newest.cluster() + "-" + segment), newest);
  }
}
