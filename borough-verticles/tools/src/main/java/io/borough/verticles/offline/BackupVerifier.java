package io.borough.verticles.offline;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.stopped.StoreVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Reads every byte of a backup, and opens and reads the store of each shard. It copies one shard at a time into a
 * scratch folder. One thread; blocks.
 */
public final class BackupVerifier {
  private final BackupTarget target;
  private final Path scratch;
  private final LongConsumer progress;

  /**
   * What was found in a shard.
   *
   * @param entries how many keys of users it holds; -1 when its store was not read
   * @param problems each names its file
   */
  public record Found(Manifest.Shard shard, long entries, List<String> problems) {}

  /**
   * Creates a verifier.
   *
   * @param progress is told the size of each file that was read
   */
  public BackupVerifier(BackupTarget target, Path scratch, LongConsumer progress) {
    this.target = target;
    this.scratch = scratch;
    this.progress = progress;
  }

  /**
   * Verifies a backup.
   *
   * @throws io.borough.error.BoroughException when the target cannot be read, or the backup is too new or deleted: that
   *     is no damage
   */
  public List<Found> verify(Manifest backup) throws IOException {
    Restore.requireReadable(backup);
    List<Found> found = new ArrayList<>();
    for (Manifest.Shard shard : backup.shards()) {
      Path copy = Files.createTempDirectory(scratch, "borough-verify-");
      try {
        found.add(verify(backup, shard, copy));
      } finally {
        DurableFiles.delete(copy);
      }
    }
    return found;
  }

  private Found verify(Manifest backup, Manifest.Shard shard, Path copy) throws IOException {
    List<String> problems = new ArrayList<>();
    for (BackupFile file : shard.files()) {
      try {
        target.download(backup.id(), file, copy.resolve(file.name()));
      } catch (StorageException e) {
        if (e.code() != ErrorCode.CORRUPT_DATA) {
          throw e;
        }
        problems.add(e.getMessage());
      }
      progress.accept(file.bytes());
    }
    if (!problems.isEmpty()) {
      return new Found(shard, -1, problems);
    }
    String ofShard = " of shard " + shard.shard() + ": ";
    StoreVerifier.Content store = new StoreVerifier(problem -> problems.add(
        (problem.file().equals(copy) ? "the store" : problem.file().getFileName()) + ofShard + problem.problem()),
        file -> true).verify(copy);
    if (store != null && store.index() < shard.applied().index()) {
      problems.add("the store" + ofShard + "it has entry " + store.index() + ", and the manifest says "
          + shard.applied().index());
    }
    String mismatch = store == null ? null : store.arc().mismatch(backup.arcOf(shard));
    if (mismatch != null) {
      problems.add("the store" + ofShard + mismatch);
    }
    return new Found(shard, store == null ? -1 : store.entries(), problems);
  }
}
