package io.borough.verticles.storage.feed;

import io.borough.impl.topology.Arc;
import io.borough.verticles.storage.feed.history.FeedLog;
import io.borough.verticles.storage.feed.history.FeedLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * All that a window has, as a node without files of the history keeps it from a replica's close to its next opening.
 * Its files are those of a {@link FeedLog}, which are right whatever has happened to the store meanwhile.
 *
 * @param records each record with changes after {@code floor}, up to {@code head}
 */
record SavedWindow(long floor, long head, List<FeedRecord> records, ErasedPartitions erased) {
  /** Returns this window of a split's child with the earlier records that its parent's has. */
  SavedWindow after(SavedWindow parent) {
    return parent.floor >= floor ? this : new SavedWindow(parent.floor, head,
        Stream.concat(parent.records.stream().takeWhile(each -> each.revision() <= floor), records.stream()).toList(),
        erased.and(parent.erased));
  }

  /** Returns the newest part that the files take. */
  SavedWindow newest() {
    long bytes = 0;
    for (int at = records.size() - 1; at >= 0; at--) {
      bytes += records.get(at).heldBytes();
      if (bytes > FeedLogs.SAVED_BYTES) {
        return new SavedWindow(records.get(at).revision(), head, records.subList(at + 1, records.size()), erased);
      }
    }
    return this;
  }

  /**
   * Appends the records to a log that ends at the floor. Blocks.
   *
   * @param held the changes outside it are left out, since no erasure of their partitions comes to this replica
   */
  void writeTo(FeedLog log, Arc held) {
    long at = floor;
    for (FeedRecord record : records) {
      passOver(log, at, record.afterRevision());
      log.append(record.afterRevision(), record.revision(), record.without(erased, held).toBytes());
      at = record.revision();
    }
    passOver(log, at, head);
  }

  private static void passOver(FeedLog log, long after, long last) {
    if (after < last) {
      log.append(after, last, new FeedRecord(0, 0, 0, 0, after, last, new byte[0], new int[0], List.of()).toBytes());
    }
  }

  /** Reads a log that ends at the head, and deletes its files. A damaged one yields no history. Blocks. */
  static SavedWindow takeFrom(FeedLog log, long head) {
    long floor = log.floor();
    List<FeedRecord> read = new ArrayList<>();
    long at = floor;
    for (long before = -1; at < head && at != before;) {
      before = at;
      log.read(at, (after, last, content) -> read.add(FeedRecord.read(after, last, content)));
      at = read.isEmpty() ? at : read.get(read.size() - 1).revision();
    }
    log.restartAt(head);
    return at < head ? new SavedWindow(head, head, List.of(), new ErasedPartitions())
        : new SavedWindow(floor, head, read.stream().filter(FeedRecord::hasChanges).toList(), new ErasedPartitions());
  }
}
