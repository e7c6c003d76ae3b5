package io.borough.verticles.raft.folder;

import io.borough.error.ErrorCode;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.GuardedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Records the largest entry size that was ever allowed in a data folder.
 *
 * <p>Ratis reads no entry above its limit, so a smaller {@code maxEntryBytes} after a restart would make older logs
 * unreadable.
 */
public final class MaxEntrySizeFile {
  private static final String FILE = "max-entry-bytes";

  private MaxEntrySizeFile() {}

  /**
   * Returns the larger of the recorded size and the wanted one, and records it. Creates the folder if it is missing.
   * Blocks.
   */
  public static int of(Path folder, int wanted) {
    GuardedFile file = new GuardedFile(folder.resolve(FILE));
    try {
      DurableFiles.createFolders(folder);
      int size = Math.max(before(file), wanted);
      if (sizeIn(file.bytes()) != size) {
        DurableFiles.replace(file.path(), Integer.toString(size).getBytes(StandardCharsets.US_ASCII));
      }
      file.copy();
      return size;
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("the folder " + folder + " cannot be used: " + e.getMessage(), e);
    }
  }

  /** Returns the larger size of the file and its copy: an earlier version of Borough raises it in the file alone. */
  private static int before(GuardedFile file) throws IOException {
    if (file.bytes() == null) {
      return 0;
    }
    int before = Math.max(sizeIn(file.bytes()), sizeIn(file.copied()));
    if (before == 0) {
      throw ErrorCode.CORRUPT_DATA.failure("the file " + file.path() + " is damaged: write the largest maxEntryBytes"
          + " into it that this node ever had");
    }
    return before;
  }

  private static int sizeIn(byte[] bytes) {
    try {
      return bytes == null ? 0 : Integer.parseInt(new String(bytes, StandardCharsets.US_ASCII).strip());
    } catch (NumberFormatException e) { // damaged
      return 0;
    }
  }
}
