package io.borough.verticles.shard.write;

import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.ImportFlag;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps turns and direct writes out of the partitions that have a part of an import, on the leader of their shard. It
 * is closed from the moment at which an import's first command is queued, so nothing follows that command in the log.
 *
 * <p>Thread: the event loop. Bound: one name for each first command that was not applied when the last one was queued.
 */
final class ImportGate {
  private final Map<String, Long> beginning = new HashMap<>(); // the numbers of the imports' first writes
  private final Predicate<String> isFlagged;
  private final LongSupplier oldestWrite;

  /**
   * Creates the gate of a shard.
   *
   * @param isFlagged tells whether the store has a partition's {@link ImportFlag}
   * @param oldestWrite returns the number of the oldest write that is not applied
   */
  ImportGate(Predicate<String> isFlagged, LongSupplier oldestWrite) {
    this.isFlagged = isFlagged;
    this.oldestWrite = oldestWrite;
  }

  /** Notes a direct write that was queued, with its number. */
  void queued(EncodedCommand command, String partition, long number) {
    if (command.beginsImport()) {
      forgetApplied();
      beginning.put(partition, number);
    }
  }

  /** Returns whether a partition has a part of an import, or is about to get one. */
  boolean isClosed(String partition) {
    if (!beginning.isEmpty()) {
      forgetApplied();
    }
    return !beginning.isEmpty() && beginning.containsKey(partition) || isFlagged.test(partition);
  }

  private void forgetApplied() {
    long oldest = oldestWrite.getAsLong();
    beginning.values().removeIf(number -> number < oldest);
  }
}
