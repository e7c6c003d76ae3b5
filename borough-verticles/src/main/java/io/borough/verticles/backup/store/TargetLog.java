package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.BackupMessages.BackupFile;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The moments in a target, and their files. Threads and failures are those of {@link BackupTarget}. A parameter
 * {@code any} is any id of the cluster that is meant.
 */
public final class TargetLog {
  private final BackupTarget target;

  TargetLog(BackupTarget target) {
    this.target = target;
  }

  /** Returns a cluster's moments by their numbers. */
  List<MomentId> ids(BackupId any) {
    return target.list(MomentId.prefixLike(any)).keySet().stream().map(MomentId::ofManifest).filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(MomentId::number)).toList();
  }

  /** Lists the moments first, so that one which is pruned meanwhile is not taken for a lost one. */
  public Chain chain(BackupId any) {
    List<MomentId> moments = ids(any);
    return new Chain(target, any, target.idsLike(any), moments);
  }

  /**
   * Lists all moments and returns the newest, or null unless it can be continued. It may be damaged, or its manifest
   * may have arrived after its files were discarded. A later backup that has no moment ends the log too, because a
   * restore begins with the newest backup.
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

  /** Returns a moment, or null when its manifest is damaged or gone. */
  public Moment intactMoment(MomentId id) {
    return BackupTarget.ifIntact(() -> moment(id));
  }

  /**
   * Reads a moment's manifest.
   *
   * @throws BoroughException also {@code NOT_FOUND}, {@code CORRUPT_DATA} or {@code FORMAT_TOO_NEW}
   */
  public Moment moment(MomentId id) {
    return Moment.read(target.read(id.manifest(), () -> target.deleted("moment " + id, null)), id,
        target.describe(id.manifest()));
  }

  /**
   * Opens the entries of a cut that has a file.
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

  /** Writes a moment's manifest, provided that the store has its files. Lists only those. */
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
   * oldest backup's moment keeps its manifest and loses its files, whose entries that backup has.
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
        needed.addAll(List.of(id.number(), id.previous())); // a lost manifest may be put back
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
