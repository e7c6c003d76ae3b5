package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.error.StorageException;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.BusId;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.query.SnapshotCursor;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** One open scan: a position in a range of a snapshot. */
final class ScanCursor extends SnapshotCursor {
  private static final int PAGES_PER_LARGE_PAGE = 4;

  private final ScanOpen request;
  private final int pageBytes;
  private final byte[] first; // stored keys: the whole range, first included, end not
  private final byte[] end;
  private byte[] from; // the rest of the range
  private byte[] to;
  private int pageEntries; // of the next page
  private long left; // entries until the limit

  /**
   * Opens a scan over the current state of the database.
   *
   * @param onFailure called when a page could not be read; returns the failure for the reader
   */
  ScanCursor(GuardedRocksDb database, ScanOpen request, int pageBytes, BusId owner,
      Function<StorageException, BoroughException> onFailure) {
    super(database, request.partition(), owner, onFailure);
    this.request = request;
    this.pageBytes = pageBytes;
    pageEntries = request.standbyEntries() > 0 ? request.standbyEntries() : request.pageEntries();
    first = KeyLayout.key(prefix(), request.from());
    end = KeyLayout.end(prefix(), request.to());
    begin(first, end);
  }

  private void begin(byte[] nextFrom, byte[] nextTo) {
    from = nextFrom;
    to = nextTo;
    left = request.limit() < 0 ? Long.MAX_VALUE : request.limit();
  }

  @Override
  public boolean held() {
    return request.hold();
  }

  @Override
  protected ScanPage read(ReadableDb db, long id, Buffer seek) throws RocksDBException {
    return read(db, id, seek, pageEntries, false);
  }

  @Override
  protected ScanPage readLarge(ReadableDb db, long id, Buffer seek, int entries) throws RocksDBException {
    return request.keys() && request.values() ? read(db, id, seek, entries, true) : read(db, id, seek);
  }

  private ScanPage read(ReadableDb db, long id, Buffer seek, int maxEntries, boolean large) throws RocksDBException {
    if (seek != null) {
      seek(KeyLayout.key(prefix(), seek));
    }
    return left == 0 || Arrays.compareUnsigned(from, to) >= 0 ? new ScanPage(id, List.of(), true)
        : read(db, id, maxEntries, large);
  }

  private void seek(byte[] key) {
    if (request.reverse()) {
      byte[] behind = KeyLayout.after(key); // so that the range contains the key itself
      begin(first, Arrays.compareUnsigned(behind, end) < 0 ? behind : end);
    } else {
      begin(Arrays.compareUnsigned(key, first) > 0 ? key : first, end);
    }
  }

  private ScanPage read(ReadableDb db, long id, int maxEntries, boolean large) throws RocksDBException {
    List<ScanEntry> entries = new ArrayList<>();
    int maxBytes = large ? PAGES_PER_LARGE_PAGE * pageBytes : pageBytes;
    try (RangeIterator range =
        large ? RangeIterator.uncached(db, from, to, snapshot()) : new RangeIterator(db, from, to, snapshot())) {
      RocksIterator iterator = request.reverse() ? range.last() : range.first();
      byte[] last = null;
      long bytes = 0;
      while (iterator.isValid() && entries.size() < Math.max(1, maxEntries)) {
        byte[] key = iterator.key();
        ScanEntry entry = large ? entryView(key, iterator) : entry(key, iterator, request.keys(), request.values());
        bytes += bytes(entry);
        if (bytes > maxBytes && last != null) { // a page has at least one entry, however large
          break;
        }
        entries.add(entry);
        last = key;
        if (--left == 0) {
          break; // the way to the next key may lead over many removed ones
        } else if (request.reverse()) {
          iterator.prev();
        } else {
          iterator.next();
        }
      }
      iterator.status(); // throws after a failure, which looks like the end of the range
      boolean more = iterator.isValid() && left > 0;
      moveBehind(last, more);
      pageEntries = request.pageEntries();
      return new ScanPage(id, entries, !more);
    }
  }

  private void moveBehind(byte[] last, boolean more) {
    if (!more) {
      from = to; // nothing is left
    } else if (request.reverse()) {
      to = last;
    } else {
      from = KeyLayout.after(last);
    }
  }
}
