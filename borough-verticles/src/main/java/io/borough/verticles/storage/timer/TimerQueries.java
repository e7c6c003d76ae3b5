package io.borough.verticles.storage.timer;

import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.timer.ScheduleMessages.SchedulesRequest;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.OldestTimers;
import io.borough.impl.message.timer.TimerMessages.OldestTimersRequest;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.message.timer.TimerMessages.TimersRequest;
import io.borough.verticles.storage.batch.AddedTimers.Taken;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads the timers of a store: by time those that are due, by their ids those of a partition. Any thread. */
public final class TimerQueries {
  private static final int PAGE_BYTES = 1 << 20;
  /** How many bytes of a partition's timers are searched for its oldest ones: some milliseconds of work. */
  private static final int SEARCHED_BYTES = 8 << 20;
  private static final int LEAST_TIMER_BYTES = 512; // what a small timer counts as

  private TimerQueries() {}

  /** A store with timers. */
  public interface Store extends ReadableStore {
    /** Returns the timers by the time at which they run next. */
    ExpiryIndex timers();
  }

  /** Adds the queries of timers and schedules. */
  public static void addTo(QueryTable<? extends Store> table) {
    table.add(DueTimersRequest.class, DueTimersRequest::shard, Effort.LOOKUP, TimerQueries::due);
    table.add(OldestTimersRequest.class, OldestTimersRequest::shard, Effort.LOOKUP, TimerQueries::oldest);
    table.add(StoredTimerRequest.class, StoredTimerRequest::shard, Effort.LOOKUP, TimerQueries::firstStored);
    table.add(TimersRequest.class, TimersRequest::shard, Effort.PAGE, (store, request) -> {
      ScanPage page = list(store, request);
      store.ensureHeld(KeyLayout.prefix(request.partition()));
      return page;
    });
    table.add(SchedulesRequest.class, SchedulesRequest::shard, Effort.WALK,
        (store, request) -> ScheduleQuery.page(store, request, table.ticker()));
  }

  /** Returns a page of the timers that are due, the oldest first. */
  public static DueTimers due(Store store, DueTimersRequest request) {
    ExpiryIndex index = store.timers();
    Taken added = request.watches() ? index.added().take(request.upToMs()) : Taken.NOTHING; // before the read
    byte[] asked = pointerOf(request.from());
    byte[] oldest = index.from();
    byte[] first = Arrays.compareUnsigned(asked, oldest) < 0 ? oldest : asked;
    DueTimer end = DueTimer.firstAt(request.upToMs() + 1);
    List<DueTimer> due = store.onCurrent(current -> current.use("read due timers",
        db -> read(db, first, pointerOf(end), request.limit() + 1)));
    DueTimer next = due.size() > request.limit() ? due.remove(request.limit()) : end;
    return new DueTimers(due, next, added.ranges(), added.missedMs());
  }

  private static List<DueTimer> read(ReadableDb db, byte[] first, byte[] end, int limit) throws RocksDBException {
    List<DueTimer> due = new ArrayList<>();
    if (Arrays.compareUnsigned(first, end) < 0) {
      try (RangeIterator range = new RangeIterator(db, first, end, null)) {
        RocksIterator pointers = range.first();
        for (; due.size() < limit && pointers.isValid(); pointers.next()) {
          due.add(KeyLayout.timerOf(pointers.key()));
        }
        pointers.status(); // throws after a failure, which looks like the end
      }
    }
    return due;
  }

  private static byte[] pointerOf(DueTimer position) {
    if (position.partition().isEmpty()) {
      return Expiring.TIMERS.pointersFrom(position.atMs());
    }
    byte[] timer = KeyLayout.timer(KeyLayout.prefix(position.partition()), position.id());
    return Expiring.TIMERS.pointer(position.atMs(), timer);
  }

  /** Finds the oldest due timers of partitions among their own records, and so reads past no other partition's. */
  public static OldestTimers oldest(Store store, OldestTimersRequest request) {
    return store.onCurrent(current -> current.use("read the oldest timers", db -> {
      List<DueTimer> found = new ArrayList<>();
      int partitions = 0;
      for (long bytes = 0; partitions < request.partitions().size() && bytes < SEARCHED_BYTES; partitions++) {
        bytes += addOldest(db, request.partitions().get(partitions), request, found);
      }
      return new OldestTimers(found, partitions);
    }));
  }

  /** Adds nothing unless it has seen all timers of the partition. Returns the bytes that it has searched. */
  private static long addOldest(ReadableDb db, String partition, OldestTimersRequest request, List<DueTimer> found)
      throws RocksDBException {
    byte[] prefix = KeySpace.TIMER.key(KeyLayout.prefix(partition));
    TreeSet<DueTimer> oldest = new TreeSet<>();
    long bytes = 0;
    try (RangeIterator range = new RangeIterator(db, prefix, KeyLayout.afterAll(prefix), null)) {
      RocksIterator timers = range.first();
      for (; timers.isValid() && bytes < SEARCHED_BYTES; timers.next()) {
        byte[] timer = timers.value();
        bytes += Math.max(LEAST_TIMER_BYTES, timer.length);
        long atMs = KeyLayout.expiresMs(timer);
        if (atMs >= 0 && atMs <= request.upToMs()) { // the times that a page of the index can have
          oldest.add(new DueTimer(partition, KeyLayout.userKey(timers.key()), atMs));
        }
        if (oldest.size() > request.limit()) {
          oldest.pollLast();
        }
      }
      timers.status();
      if (!timers.isValid()) {
        found.addAll(oldest);
      }
    }
    return bytes;
  }

  /** Returns what {@link StoredTimerRequest} asks for. */
  static ReadReply firstStored(Store store, StoredTimerRequest request) {
    byte[] prefix = KeyLayout.prefix(request.partition());
    List<ReadResult> found = store.onCurrent(current -> current.use("read a timer", db -> {
      List<ReadResult> read = new ArrayList<>();
      for (DueTimer due : request.timers()) {
        byte[] stored = db.get(KeyLayout.timer(prefix, due.id()));
        boolean isCurrent = stored != null && KeyLayout.expiresMs(stored) == due.atMs();
        read.add(KeyLayout.found(isCurrent ? stored : null));
        if (isCurrent) {
          break;
        }
      }
      return read;
    }));
    store.ensureHeld(prefix);
    return new ReadReply(found);
  }

  /** Returns the next timers of a partition, as many as fit into a page. */
  public static ScanPage list(Store store, TimersRequest request) {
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
