package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.info.BackupSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads every byte of a cluster's log in a target, and checks that each file continues the one before it. It holds two
 * manifests and one entry at a time. One thread; blocks; verifies once.
 */
public final class ChainVerifier {
  private final BackupTarget target;
  private final Consumer<String> progress;
  private final List<String> problems = new ArrayList<>();
  private Moment last; // that was read; null for none
  private long entries;
  private long bytes;

  /**
   * What was read.
   *
   * @param problems each names its file
   */
  public record Found(int moments, long entries, long bytes, List<BackupSpan> spans, List<String> problems) {}

  /**
   * Creates a verifier.
   *
   * @param progress is told a line before each log backup
   */
  public ChainVerifier(BackupTarget target, Consumer<String> progress) {
    this.target = target;
    this.progress = progress;
  }

  /**
   * Verifies the log and the records of erasures, and that the backups within that log have their files.
   *
   * @param verified a backup whose files the caller verifies
   * @param withEarlier whether to begin at the cluster's oldest backup, and not at that one
   * @throws BoroughException when the target cannot be read, or has a later format: that is no damage
   */
  public Found verify(BackupId verified, boolean withEarlier) {
    Chain chain = target.log().chain(verified);
    Map<String, Long> stored = target.list(BackupId.FILES);
    long first = withEarlier && !chain.backups().isEmpty() ? chain.backups().first() : verified.number();
    List<MomentId> moments = List.copyOf(chain.moments().tailMap(first).values());
    problems.addAll(chain.losses().tailMap(first, false).values());
    for (int i = 0; i < moments.size(); i++) {
      MomentId id = moments.get(i);
      progress.accept("verifying the log: moment " + (i + 1) + " of " + moments.size());
      if (chain.backups().contains(id.number()) && id.number() != verified.number()) {
        check(() -> verifyFiles(id.attempt(), stored));
      }
      check(() -> {
        Moment moment = target.log().moment(id);
        if (id.number() > first) { // the backup has the entries of its own log backup
          Moment previous = read(chain.moments().get(id.previous()));
          moment.cuts().forEach(cut -> check(() -> verifyCut(previous, moment, cut)));
        }
        last = moment;
      });
    }
    check(() -> target.erasures().list(verified));
    return new Found(moments.size(), entries, bytes, chain.spans(), problems);
  }

  /** Returns null for a log backup that is missing or damaged, which is named elsewhere. */
  private Moment read(MomentId id) {
    return id == null ? null
        : last != null && last.id().equals(id) ? last : BackupTarget.ifIntact(() -> target.log().moment(id));
  }

  /**
   * Lists the files, and then reads the manifest. A cleanup deletes a manifest before its files. So if a file is
   * missing and the manifest is still there afterwards, the file was lost and not pruned.
   */
  private void verifyFiles(BackupId backup, Map<String, Long> stored) {
    for (BackupFile file : target.manifest(backup).files()) {
      if (!BackupTarget.isIn(stored, file)) {
        problems.add(target.describe(file) + " of backup " + backup + " is missing, or has another size");
      }
    }
  }

  private void verifyCut(Moment previous, Moment moment, Moment.Cut cut) {
    long count = 0;
    if (cut.log() != null) {
      try (LogFile.Reader reader = target.log().open(moment, cut)) {
        while (reader.next() != null) {
          count++;
        }
      }
      entries += count;
      bytes += cut.log().bytes();
    }
    if (previous == null) {
      return;
    }
    Moment.Split origin =
        moment.splits().stream().filter(split -> split.child().equals(cut.shard())).findFirst().orElse(null);
    long before = origin != null ? origin.index() : previous.cut(cut.shard()).index();
    String named = target.describe(moment.id().manifest()) + " does not continue shard " + cut.shard() + ": ";
    if (origin == null && !previous.cut(cut.shard()).groupId().equals(cut.groupId())) {
      problems.add(named + "its entries are of another group");
    } else if (cut.index() - count > before) {
      problems.add(named + "it lacks the entries " + (before + 1) + " to " + (cut.index() - count));
    }
  }

  /** Notes damage, and passes over what the cleanup has deleted meanwhile. */
  private void check(Runnable step) {
    try {
      step.run();
    } catch (BoroughException e) {
      if (e.code() == ErrorCode.CORRUPT_DATA) {
        problems.add(e.getMessage());
      } else if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }
}
