package io.borough.verticles.storage.inventory;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.message.ExportItem;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.BusId;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.query.SnapshotCursor;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.borough.verticles.storage.task.TaskLayout;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** One open export: gives the {@link ExportItem}s of a partition, all from one snapshot. It cannot seek. */
public final class ExportCursor extends SnapshotCursor {
  private final Deque<KeySpace> spaces = new ArrayDeque<>(KeySpace.where(space -> space.is(Trait.EXPORTED))); // unread
  private final int pageEntries;
  private final int pageBytes;
  private final boolean readsCron;
  private boolean summarized;
  private byte[] from; // the next stored key, in the first of the unread spaces

  /** Opens an export of the current state of the database; the parameters are those of a {@code ScanCursor}. */
  public ExportCursor(GuardedRocksDb database, ExportOpen request, int pageBytes, BusId owner,
      Function<StorageException, BoroughException> onFailure) {
    super(database, request.partition(), owner, onFailure);
    this.pageEntries = Math.max(1, request.pageEntries());
    this.pageBytes = pageBytes;
    this.readsCron = request.readsCron();
    this.from = prefix();
  }

  @Override
  public boolean held() {
    return false;
  }

  @Override
  protected ScanPage read(ReadableDb db, long id, Buffer seek) throws RocksDBException {
    if (seek != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("an export cannot seek");
    }
    try (ReadOptions options = new ReadOptions().setSnapshot(snapshot())) {
      Page page = new Page(db, options);
      if (!summarized) {
        summarized = true;
        page.items.add(page.summary().toItem());
      }
      while (!spaces.isEmpty() && page.addRestOf(spaces.element())) {
        spaces.remove();
        from = prefix();
      }
      return new ScanPage(id, page.items, spaces.isEmpty());
    }
  }

  /** Collects the items of one page. */
  private final class Page {
    private final ReadableDb db;
    private final ReadOptions options;
    private final List<ScanEntry> items = new ArrayList<>();
    private long bytes;

    Page(ReadableDb db, ReadOptions options) {
      this.db = db;
      this.options = options;
    }

    ExportItem.Summary summary() throws RocksDBException {
      byte[] lag = db.get(options, KeyLayout.CLOCK_LAG_KEY);
      return new ExportItem.Summary(lag == null ? 0 : LogEntry.mostLagMs(KeyLayout.int64(lag)),
          OutboxLayout.numberOf(db.get(options, OutboxLayout.count(prefix()))),
          OutboxLayout.numberOf(db.get(options, TaskLayout.count(prefix()))));
    }

    /** Adds the next records of the partition in one key space, and returns whether the page had space for all. */
    boolean addRestOf(KeySpace space) throws RocksDBException {
      byte[] end = KeyLayout.afterAll(space.key(prefix()));
      try (RangeIterator range = new RangeIterator(db, space.key(from), end, snapshot())) {
        RocksIterator records = range.first();
        for (; records.isValid() && items.size() < pageEntries; records.next()) {
          byte[] key = records.key();
          ScanEntry item = item(space, key, records.value());
          if (bytes > 0 && bytes + bytes(item) > pageBytes) { // a page has at least one record, however large
            break;
          }
          bytes += bytes(item);
          items.add(item);
          from = KeyLayout.after(key);
        }
        records.status(); // throws after a failure, which looks like the end of the range
        return !records.isValid();
      }
    }

    private ScanEntry item(KeySpace space, byte[] key, byte[] stored) throws RocksDBException {
      Buffer value = KeyLayout.userValue(stored);
      long atMs = KeyLayout.expiresMs(stored);
      ExportItem kind = switch (space) {
        case ENTRY -> atMs != 0 && value.length() == 0 && isAnchor(key, atMs) ? ExportItem.ANCHOR : ExportItem.ENTRY;
        case TIMER -> ExportItem.TIMER;
        default -> throw new IllegalStateException("an export has no item for the space " + space);
      };
      if (kind == ExportItem.TIMER && !readsCron && StoredTimer.of(value).cron() != null) {
        throw ErrorCode.UNSUPPORTED.failure("the partition has a timer by a cron expression, which this client's "
            + "version cannot export");
      }
      return kind.item(KeyLayout.userKey(key), value, atMs);
    }

    /** Only its pointer tells an anchor from another empty value that expires. */
    private boolean isAnchor(byte[] key, long expiresMs) throws RocksDBException {
      return ExpiryIndex.isAnchor(db.get(options, KeyLayout.Expiring.ENTRIES.pointer(expiresMs, key)));
    }
  }
}
