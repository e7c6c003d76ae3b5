package io.borough.verticles.io;

import java.io.IOException;
import java.nio.file.Path;

/** Reads files of a Raft log, for those who do not know their format. Thread: any that may block. */
@FunctionalInterface
public interface LogEntries {
  /** Takes entries in their order. */
  @FunctionalInterface
  interface Sink {
    /** Takes an entry, whose content is null if the entry is Raft's own. */
    void add(long term, long index, byte[] content) throws IOException;
  }

  /**
   * Reads the entries from one index through another.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when one is damaged or missing
   */
  void read(Path folder, long first, long last, Sink entries) throws IOException;
}
