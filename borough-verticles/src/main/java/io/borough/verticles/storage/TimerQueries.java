package io.borough.verticles.storage;

import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.message.StorageMessages.DueTimers;
import io.borough.impl.message.StorageMessages.DueTimersRequest;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StorageMessages.TimersRequest;
import io.borough.verticles.storage.KeyLayout.Expiring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksIterator;

/** Reads the timers of a store: by time those that are due, by their ids those of a partition. Any thread. */
final class TimerQueries {
  private static final int PAGE_BYTES = 1 << 20;

  private TimerQueries() {}

  /** Returns timers that are due, the oldest first. */
  static DueTimers due(RocksStore store, DueTimersRequest request) {
    return store.onCurrent(current -> current.use("read due timers", db -> {
      List<DueTimer> due = new ArrayList<>();
      try (RangeIterator range = RangeIterator.toEndOfSpace(db, store.timersFrom())) {
        RocksIterator pointers = range.first();
        while (due.size() < request.limit() && pointers.isValid()) {
          byte[] pointer = pointers.key();
          long atMs = Expiring.TIMERS.pointerMs(pointer);
          if (atMs > request.nowMs()) {
            break;
          }
          byte[] timer = Expiring.TIMERS.pointedTo(pointer);
          due.add(new DueTimer(KeyLayout.partition(timer), KeyLayout.userKey(timer), atMs));
          pointers.next();
        }
        pointers.status(); // throws after a failure, which looks like the end
      }
      return new DueTimers(due);
    }));
  }

  /** Returns the next timers of a partition, as many as fit into a page. */
  static ScanPage list(RocksStore store, TimersRequest request) {
    byte[] prefix = KeyLayout.timer(KeyLayout.prefix(request.partition()), request.after());
    byte[] first = request.after().length() == 0 ? prefix : KeyLayout.after(prefix);
    byte[] end = KeyLayout.afterAll(Arrays.copyOf(prefix, prefix.length - request.after().length()));
    return store.onCurrent(current -> current.use("read timers", db -> {
      List<ScanEntry> found = new ArrayList<>();
      int bytes = 0;
      try (RangeIterator range = new RangeIterator(db, first, end, null)) {
        RocksIterator timers = range.first();
        while (timers.isValid() && found.size() < request.limit() && bytes < PAGE_BYTES) {
          byte[] timer = timers.value();
          bytes += timer.length;
          found.add(new ScanEntry(KeyLayout.userKey(timers.key()), KeyLayout.userValue(timer),
              KeyLayout.revision(timer), KeyLayout.expiresMs(timer)));
          timers.next();
        }
        timers.status();
        return new ScanPage(0, found, !timers.isValid());
      }
    }));
  }
}
