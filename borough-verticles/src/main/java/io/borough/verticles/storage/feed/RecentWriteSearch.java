package io.borough.verticles.storage.feed;

import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.RecentWrite;
import io.borough.impl.message.feed.FeedMessages.RecentWrites;
import io.borough.impl.message.feed.FeedMessages.RecentWritesRequest;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Finds the last writes of one partition in a window, from its newest record backwards. One thread. */
final class RecentWriteSearch {
  /** The writes and expired keys of all partitions after which a search ends. */
  private static final int MAX_EXAMINED = 200_000;
  /** The bytes of changes after which a search ends. */
  private static final int MAX_BYTES = 512 << 10;
  /** A larger write is found without its values. */
  private static final int MAX_WRITE_BYTES = 128 << 10;

  private final RecentWritesRequest request;
  private final ErasedPartitions erased;
  private final Deque<RecentWrite> found = new ArrayDeque<>();
  private int bytes;

  private RecentWriteSearch(RecentWritesRequest request, ErasedPartitions erased) {
    this.request = request;
    this.erased = erased;
  }

  static RecentWrites in(FeedWindow window, RecentWritesRequest request) {
    SavedWindow newest = window.newest(MAX_EXAMINED);
    RecentWriteSearch search = new RecentWriteSearch(request, newest.erased());
    Long sinceMs = null;
    int examined = 0;
    for (int at = newest.records().size() - 1; at >= 0 && examined < MAX_EXAMINED && !search.isFull(); at--) {
      FeedRecord record = newest.records().get(at);
      search.add(record);
      sinceMs = record.timeOfDayMs();
      examined += record.writeCount() + record.expired().size();
    }
    return new RecentWrites(List.copyOf(search.found), sinceMs);
  }

  private void add(FeedRecord record) {
    if (record.expired().stream().anyMatch(each -> isWanted(each.partition(), record.revision()))) {
      add(PageBuilder.expiryOf(scope(false), erased, record));
    }
    for (int write = record.writeCount() - 1; write >= 0 && !isFull(); write--) {
      if (isWanted(record.partitionOf(write), record.revisionOf(write))) {
        add(PageBuilder.writeOf(scope(record.commandOf(write).length() <= MAX_WRITE_BYTES), erased, record, write));
      }
    }
  }

  private void add(RecentWrite write) {
    if (write.changes().length() > 0) { // a clear of an empty range is no change
      found.addFirst(write);
      bytes += write.changes().length();
    }
  }

  private boolean isWanted(String partition, long revision) {
    return partition.equals(request.partition()) && !erased.hides(partition, revision);
  }

  private boolean isFull() {
    return found.size() >= request.limit() || bytes >= MAX_BYTES;
  }

  private FeedScope scope(boolean values) {
    return new FeedScope(request.shard(), 0, -1, request.partition(), false, Buffer.buffer(), null, values, true);
  }
}
