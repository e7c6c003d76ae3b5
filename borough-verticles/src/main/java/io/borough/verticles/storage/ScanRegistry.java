package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.BusId;
import io.borough.options.StorageOptions;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.SnapshotCursor;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the node's open scans: limits their number, and closes scans without a request for a long time, or that have
 * been open for a day: each keeps a snapshot, and with it all that was deleted since.
 *
 * <p>A scan {@linkplain ScanOpen on standby} gives its place back after its first page, and takes one for its second.
 * While none is free it is read on standby, since a download that has begun cannot be refused any more. Such scans have
 * a limit of their own, beyond which the oldest is closed. A scan whose reader has left goes on standby too.
 *
 * <p>Any thread; a method that reads or closes a scan may wait for a page that is being read.
 */
final class ScanRegistry {
  private static final long MAX_AGE_NANOS = TimeUnit.DAYS.toNanos(1); // what is deleted meanwhile stays on the disk
  private static final int STANDBY_PER_PLACE = 8; // each costs a snapshot and its keys

  private final Map<Long, SnapshotCursor> open = new ConcurrentHashMap<>();
  private final Set<Long> standby = new LinkedHashSet<>(); // those without a place, oldest first; guarded by this
  private final AtomicLong ids = new AtomicLong();
  private final int maxOpen;
  private final Semaphore places;
  private final int pageBytes;
  private final long idleNanos;
  private final Ticker ticker;

  /** Creates a registry without scans. */
  ScanRegistry(StorageOptions options, Ticker ticker) {
    maxOpen = options.getMaxOpenScans();
    places = new Semaphore(maxOpen);
    pageBytes = options.getScanPageBytes();
    idleNanos = TimeUnit.MILLISECONDS.toNanos(options.getScanIdleMs());
    this.ticker = ticker;
  }

  /**
   * Opens a scan and reads its first page.
   *
   * @param owner the reader's bus id
   * @throws io.borough.error.UnavailableException {@code OVERLOADED} when too many are open
   */
  ScanPage open(RocksStore store, ScanOpen request, BusId owner) {
    ScanPage first = open(() -> store.reads().scan(request, pageBytes, owner));
    if (request.standbyEntries() > 0) {
      putOnStandby(first.scanId()).ifPresent(SnapshotCursor::close);
    }
    return first;
  }

  /** Opens an export, which counts as a scan from then on, and reads its first page. */
  ScanPage open(RocksStore store, ExportOpen request, BusId owner) {
    return open(() -> store.export(request, pageBytes, owner));
  }

  /** Opens the cursor of a feature, which counts as a scan from then on, and reads its first page. */
  <M> ScanPage open(QueryTable.Opening<RocksStore, M> opening, RocksStore store, M request, BusId owner) {
    return open(() -> opening.open(store, request, pageBytes, owner));
  }

  /** Frees a scan's place, and returns the scan that was removed to make room on standby. */
  private synchronized Optional<SnapshotCursor> putOnStandby(long id) {
    if (open.containsKey(id) && standby.add(id)) {
      places.release();
    }
    return standby.size() > STANDBY_PER_PLACE * maxOpen ? remove(standby.iterator().next()) : Optional.empty();
  }

  private synchronized void endStandby(long id) {
    if (standby.remove(id) && !places.tryAcquire()) {
      standby.add(id); // as the newest
    }
  }

  private synchronized Optional<SnapshotCursor> remove(long id) {
    SnapshotCursor scan = open.remove(id);
    if (scan != null && !standby.remove(id)) {
      places.release();
    }
    return Optional.ofNullable(scan);
  }

  private ScanPage open(Supplier<SnapshotCursor> opening) {
    if (!places.tryAcquire()) {
      throw ErrorCode.OVERLOADED.failure(maxOpen + " scans are open on this node");
    }
    SnapshotCursor scan;
    try {
      scan = opening.get();
    } catch (BoroughException e) {
      places.release();
      throw e;
    }
    long id = ids.incrementAndGet();
    scan.opened(ticker.nanos());
    open.put(id, scan);
    return page(id, scan, null, 0);
  }

  /**
   * Reads the next page of a scan.
   *
   * @throws io.borough.error.UnavailableException {@code SCAN_EXPIRED} when the scan is not open any more
   */
  ScanPage next(ScanNext request) {
    SnapshotCursor scan = open.get(request.scanId());
    if (scan == null) {
      throw expired();
    }
    long now = ticker.nanos();
    if (isOver(scan, now)) {
      close(request.scanId());
      throw expired();
    }
    endStandby(request.scanId());
    scan.used(now);
    try {
      return page(request.scanId(), scan, request.seek(), request.largeEntries());
    } catch (UnavailableException e) {
      throw e.code() == ErrorCode.NOT_LEADER ? expired() : e; // its database was closed
    }
  }

  /** Returns whether a scan is open for another node than this one, which must not move or close it. */
  boolean isOfAnother(long id, BusId asker) {
    SnapshotCursor scan = open.get(id);
    return scan != null && !scan.owner().equals(asker);
  }

  private ScanPage page(long id, SnapshotCursor scan, Buffer seek, int largeEntries) {
    ScanPage page = null;
    try {
      page = scan.page(id, seek, largeEntries);
    } finally {
      if (page == null || page.last() && !scan.held()) {
        close(id);
      }
    }
    if (page == null) {
      throw expired();
    }
    scan.used(ticker.nanos());
    return page;
  }

  private static BoroughException expired() {
    return ErrorCode.SCAN_EXPIRED.failure(
        "the scan was closed: paused for too long, open for a day, or its database was closed");
  }

  /** Frees the place of a reader's own scan without waiting. The caller must close the scan that is returned. */
  Optional<SnapshotCursor> withdraw(ScanClose request, BusId reader) {
    long id = request.scanId();
    return isOfAnother(id, reader) ? Optional.empty() : request.standby() ? putOnStandby(id) : remove(id);
  }

  /** Closes a scan. Does nothing when it is closed already. */
  void close(long id) {
    remove(id).ifPresent(SnapshotCursor::close);
  }

  /** Closes the scans without a request for longer than the idle time, and those that have been open for a day. */
  void closeIdle() {
    long now = ticker.nanos();
    closeThose(scan -> isOver(scan, now));
  }

  private boolean isOver(SnapshotCursor scan, long now) {
    return now - scan.usedNanos() > idleNanos || now - scan.openedNanos() > MAX_AGE_NANOS;
  }

  /** Closes the scans of a reader that has left the bus or does not respond. */
  void closeOf(BusId owner) {
    closeThose(scan -> scan.owner().equals(owner));
  }

  /** Closes the scans of a closed database. */
  void drop(GuardedRocksDb database) {
    closeThose(scan -> scan.database() == database);
  }

  void closeAll() {
    closeThose(scan -> true);
  }

  private void closeThose(Predicate<SnapshotCursor> which) {
    open.forEach((id, scan) -> {
      if (which.test(scan)) {
        close(id);
      }
    });
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Returns the number of open scans, without those on standby. */
  synchronized int count() {
    return open.size() - standby.size();
  }

  synchronized int standbyCount() {
    return standby.size();
  }
}
