package io.borough.verticles.raft.log;

import io.borough.verticles.io.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;

/** For tests that tear thousands of random records, of which a few look like a changed byte by chance. */
public final class Tears {
  private Tears() {}

  /** Returns whether one changed byte explains the checksum of a bad record. */
  public static boolean looksLikeAChangedByte(FileProblem record) throws IOException {
    byte[] log = Files.readAllBytes(record.file());
    return record.offset() > 0
        && TornTail.hasChangedByte(Arrays.copyOfRange(log, (int) record.offset(), log.length), record.offset());
  }
}
