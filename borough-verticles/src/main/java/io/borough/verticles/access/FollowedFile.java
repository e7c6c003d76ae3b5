package io.borough.verticles.access;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.file.TextFiles;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A small file whose content is used, and used again when it has changed. Call its methods from one thread at a time;
 * they block on the disk.
 */
final class FollowedFile {
  private static final Logger LOG = EscapingLogger.of(FollowedFile.class);

  private final String option;
  private final String path;
  private final Consumer<byte[]> use;
  private byte[] used; // the content that was used or refused last
  private byte[] seen; // the content at the last poll

  /**
   * Uses a file for the first time.
   *
   * @param option the option that names the file
   * @param use throws IllegalArgumentException when it cannot use the content
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  FollowedFile(String option, String path, Consumer<byte[]> use) {
    this.option = option;
    this.path = path;
    this.use = use;
    try {
      used = TextFiles.read(Path.of(path));
      seen = used;
      use.accept(used);
    } catch (IOException | RuntimeException e) {
      throw refused(e);
    }
  }

  private BoroughException refused(Exception why) {
    return ErrorCode.INVALID_OPTION.failure(option + ": " + path + " cannot be used: "
        + (why instanceof IllegalArgumentException ? why.getMessage() : why), why);
  }

  /**
   * Polls the file, and uses it when it has changed and is the same as at the last poll: it may be half written the
   * first time. While it cannot be used, the content from before stays in use, and the log says so.
   */
  void reload() {
    byte[] before = seen;
    try {
      seen = TextFiles.read(Path.of(path));
    } catch (IOException e) {
      seen = null;
    }
    if (Arrays.equals(seen, used) || !Arrays.equals(seen, before)) {
      return;
    }
    used = seen;
    try {
      Grant.that(used != null, "it cannot be read, or is longer than " + TextFiles.MAX_BYTES + " bytes");
      use.accept(used);
      LOG.info("The changed file {} is in use", path);
    } catch (IllegalArgumentException e) {
      LOG.error("{}. What it had before stays in use", refused(e).getMessage());
    }
  }
}
