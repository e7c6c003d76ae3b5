package io.borough.verticles.storage.feed;

import io.borough.error.BoroughException;
import io.borough.error.StorageException;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.BusId;
import io.borough.verticles.storage.format.AppliedState;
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
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * One open snapshot of a feed: gives the snapshot's revision, and then the entries of the feed's partitions, as {@link
 * FeedSnapshotOpen} says.
 */
public final class FeedSnapshotCursor extends SnapshotCursor {
  private static final int PAGE_ITEMS = 2_048;
  private static final int PAGE_SEEKS = 10_000; // some hundredths of a second when the tables are in memory

  private final FeedSnapshotOpen request;
  private final FeedScope scope;
  private final int pageBytes;
  private final byte[] end; // stored keys, as the following
  private byte[] from; // null before the first page
  private byte[] partition; // the prefix of the last key that was examined
  private byte[] wantedFrom; // the feed's keys in that partition
  private byte[] wantedTo;
  private boolean named; // whether the reader has the name of that partition

  /** Opens a snapshot of the current state of the database; the parameters are those of a {@code ScanCursor}. */
  public FeedSnapshotCursor(GuardedRocksDb database, FeedSnapshotOpen request, int pageBytes, BusId owner,
      Function<StorageException, BoroughException> onFailure) {
    super(database, request.scope().name(), owner, onFailure);
    this.request = request;
    this.scope = request.scope();
    this.pageBytes = pageBytes;
    this.end = KeyLayout.afterAll(scope.byPrefix() ? KeyLayout.from(scope.lastPoint()) : prefix());
  }

  @Override
  public boolean held() {
    return false;
  }

  @Override
  protected ScanPage read(ReadableDb db, long id, Buffer seek) throws RocksDBException {
    if (seek != null) {
      return new ScanPage(id, List.of(), false);
    }
    if (from == null) {
      from = firstKey();
      return new ScanPage(id, List.of(new ScanEntry(null, null, revision(db))), false);
    }
    try (RangeIterator range = new RangeIterator(db, from, end, snapshot())) {
      RocksIterator keys = range.first();
      List<ScanEntry> items = items(keys);
      keys.status(); // throws after a failure, which looks like the end of the range
      from = keys.isValid() ? keys.key() : end;
      return new ScanPage(id, items, !keys.isValid());
    }
  }

  private byte[] firstKey() {
    byte[] first = scope.byPrefix() ? KeyLayout.from(scope.firstPoint()) : prefix();
    if (request.afterPartition() == null || request.afterKey() == null) {
      return first;
    }
    byte[] next = KeyLayout.after(KeyLayout.key(KeyLayout.prefix(request.afterPartition()), request.afterKey()));
    return Arrays.compareUnsigned(next, first) < 0 ? first : Arrays.compareUnsigned(next, end) < 0 ? next : end;
  }

  /** Reads the revision through the snapshot: the store's own may be later, and changes would be missed. */
  private long revision(ReadableDb db) throws RocksDBException {
    try (ReadOptions options = new ReadOptions().setSnapshot(snapshot())) {
      byte[] applied = db.get(options, KeyLayout.APPLIED_KEY);
      return (applied == null ? AppliedState.NOTHING : AppliedState.read(applied)).revision();
    }
  }

  private List<ScanEntry> items(RocksIterator keys) {
    List<ScanEntry> items = new ArrayList<>();
    long bytes = 0;
    int maxItems = Probes.limit("the items of a page of a feed's snapshot", PAGE_ITEMS, 2);
    int maxSeeks = Probes.limit("the seeks of a page of a feed's snapshot", PAGE_SEEKS, 4);
    for (int seeks = 0; keys.isValid() && items.size() < maxItems && bytes < pageBytes && seeks < maxSeeks;) {
      byte[] key = keys.key();
      enterPartitionOf(key);
      boolean isPast = Arrays.compareUnsigned(key, wantedTo) >= 0;
      if (isPast || Arrays.compareUnsigned(key, wantedFrom) < 0) {
        keys.seek(isPast ? KeyLayout.afterAll(partition) : wantedFrom);
        seeks++;
        continue;
      }
      bytes += name(key, items);
      ScanEntry entry = entry(key, keys, true, scope.values());
      items.add(entry);
      bytes += bytes(entry);
      keys.next();
    }
    if (items.isEmpty() && keys.isValid()) { // a reader in ranges continues from here
      enterPartitionOf(keys.key());
      name(keys.key(), items);
    }
    return items;
  }

  /** Adds the name of a key's partition unless the reader has it, and returns the added bytes. */
  private int name(byte[] key, List<ScanEntry> items) {
    if (named) {
      return 0;
    }
    named = true;
    items.add(new ScanEntry(null, Buffer.buffer(KeyLayout.partition(key)), 0));
    return partition.length;
  }

  private void enterPartitionOf(byte[] key) {
    byte[] own = KeyLayout.prefixOf(key);
    if (!Arrays.equals(own, partition)) {
      partition = own;
      named = false;
      wantedFrom = KeyLayout.key(own, scope.from());
      wantedTo = scope.has(KeyLayout.partition(key)) ? KeyLayout.end(own, scope.to()) : own;
    }
  }
}
