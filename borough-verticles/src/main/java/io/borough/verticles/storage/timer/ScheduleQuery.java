package io.borough.verticles.storage.timer;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.message.timer.ScheduleMessages.CronTimer;
import io.borough.impl.message.timer.ScheduleMessages.SchedulesPage;
import io.borough.impl.message.timer.ScheduleMessages.SchedulesRequest;
import io.borough.impl.message.timer.ScheduleMessages.TimerPlace;
import io.borough.impl.topology.Arc;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Finds the timers by cron among one page of a store's timers. Thread: any. */
final class ScheduleQuery {
  private static final long PAGE_MS = 10;
  private static final int PAGE_TIMERS = 200; // each has less than 5 KiB

  private ScheduleQuery() {}

  /** Reads the next timers, at least one. */
  static SchedulesPage page(ReadableStore store, SchedulesRequest request, Ticker ticker) {
    return PartitionQueries.withinArc(store, request.shard(), request.point(), arc -> store.onCurrent(
        current -> current.use("list schedules", db -> read(db, request, arc, Deadline.after(ticker, PAGE_MS)))));
  }

  private static SchedulesPage read(ReadableDb db, SchedulesRequest request, Arc arc, Deadline pageEnd)
      throws RocksDBException {
    TimerPlace after = request.after();
    byte[] from = after == null ? KeySpace.TIMER.key(KeyLayout.from(request.point()))
        : KeyLayout.after(KeyLayout.timer(KeyLayout.prefix(after.partition()), after.id()));
    Long end = arc == null ? null : arc.last();
    List<CronTimer> found = new ArrayList<>();
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, from)) {
      RocksIterator timers = range.first();
      for (; timers.isValid(); timers.next()) {
        byte[] key = timers.key();
        if (KeyLayout.isBehind(arc, key)) {
          break;
        }
        TimerPlace place = new TimerPlace(KeyLayout.partition(key), KeyLayout.userKey(key));
        if (place.partition().startsWith(request.prefix()) && (arc == null || KeyLayout.isWithin(arc, key))) {
          addIfCron(found, place, timers.value());
        }
        if (found.size() >= Math.min(request.limit(), PAGE_TIMERS) || pageEnd.hasPassed()) {
          return new SchedulesPage(request.shard(), found, place, end);
        }
      }
      timers.status(); // throws after a failure, which looks like the end
    }
    return new SchedulesPage(request.shard(), found, null, end);
  }

  private static void addIfCron(List<CronTimer> found, TimerPlace place, byte[] value) {
    long atMs = KeyLayout.expiresMs(value);
    StoredTimer timer = atMs == ImportFlag.AT_MS ? null : StoredTimer.of(KeyLayout.userValue(value));
    if (timer != null && timer.cron() != null) {
      found.add(
          new CronTimer(place, timer.cron().expression(), timer.cron().zone(), timer.dueMs(atMs), timer.lastFailure()));
    }
  }
}
