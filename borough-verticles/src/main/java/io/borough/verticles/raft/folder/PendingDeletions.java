package io.borough.verticles.raft.folder;

import io.borough.error.ErrorCode;
import io.borough.verticles.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Deletes folders of groups so that a crash leaves no half-deleted folder under a group's name: a folder is renamed
 * first, and renamed folders are deleted at the next start at the latest. Blocks; one thread at a time for each group.
 */
final class PendingDeletions {
  private static final String PREFIX = ".trash-";

  private final Path folder;

  private PendingDeletions(Path folder) {
    this.folder = folder;
  }

  /** Returns the deletions in a folder of groups, after completing those that a crash interrupted. */
  static PendingDeletions in(Path folder) {
    PendingDeletions trash = new PendingDeletions(folder);
    try {
      trash.empty();
    } catch (IOException e) {
      throw failure(folder, e);
    }
    return trash;
  }

  /** Deletes a group's folder, if it exists. */
  void discard(String group) {
    try {
      Path renamed = folder.resolve(PREFIX + group);
      DurableFiles.delete(renamed); // of an earlier attempt, which failed
      if (Files.exists(folder.resolve(group))) {
        DurableFiles.move(folder.resolve(group), renamed);
        DurableFiles.delete(renamed);
      }
    } catch (IOException e) {
      throw failure(folder.resolve(group), e);
    }
  }

  /** Returns whether the deletion of a group's folder has begun and not ended. */
  boolean has(String group) {
    return Files.exists(folder.resolve(PREFIX + group));
  }

  private void empty() throws IOException {
    for (Path path : DurableFiles.list(folder)) {
      if (path.getFileName().toString().startsWith(PREFIX)) {
        DurableFiles.delete(path);
      }
    }
  }

  private static RuntimeException failure(Path path, IOException cause) {
    return ErrorCode.STORAGE_FAILED.failure("the folder " + path + " cannot be deleted: " + cause.getMessage(), cause);
  }
}
