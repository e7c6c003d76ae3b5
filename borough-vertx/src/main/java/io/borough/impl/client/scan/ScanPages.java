package io.borough.impl.client.scan;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Fetches a scan page by page: opens it on the shard's leader and continues on the same node, which has the snapshot.
 * An actor's scan is opened on this node's replica, without a read barrier, as its other reads are.
 *
 * <p>Thread: as {@link PageSource} says.
 */
public final class ScanPages implements PageSource {
  /** The last page of a scan without entries. */
  static final ScanPage NOTHING = new ScanPage(0, List.of(), true);

  private final Vertx vertx;
  private final Supplier<Messenger> messenger;
  private final Supplier<RequestRouter> router;
  private final SizeLimits limits;
  private final String partition;
  private final ScanOptions options;
  private final boolean hold;
  private final LongSupplier timeoutMs;
  private final Ticker ticker;
  private ShardId localShard; // null unless the scan is an actor's
  private Function<ShardId, WireMessage> opener = this::opening;
  private BusId busId; // of the node with the snapshot, after the scan was opened
  private long scanId;
  private int standbyEntries;
  private boolean asItIs;
  private boolean closed;

  /**
   * Makes a scan that is not open yet.
   *
   * @param messenger returns that of the node's present run, as {@code router} does; throws while the node is stopped
   * @param hold whether the snapshot is kept after the last page, until {@link #close}
   * @param timeoutMs returns the time that a page may take which is asked for now
   */
  public ScanPages(Vertx vertx, Supplier<Messenger> messenger, Supplier<RequestRouter> router, SizeLimits limits,
      String partition, ScanOptions options, boolean hold, LongSupplier timeoutMs, Ticker ticker) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.router = router;
    this.limits = limits;
    this.partition = partition;
    this.options = options;
    this.hold = hold;
    this.timeoutMs = timeoutMs;
    this.ticker = ticker;
  }

  /** Makes a scan that is not open yet read this node's replica of a shard as it is. Returns this. */
  public ScanPages onOwnReplica(ShardId shard) {
    localShard = shard;
    return this;
  }

  /** Makes a scan that is not open yet wait {@linkplain ScanOpen on standby} after so many entries. Returns this. */
  public ScanPages onStandby(int firstEntries) {
    standbyEntries = firstEntries;
    return this;
  }

  /** Makes a scan that is not open yet read a part of an import instead of waiting for its end. Returns this. */
  public ScanPages asItIs() {
    asItIs = true;
    return this;
  }

  /** Makes a scan that is not open yet send another request than a {@link ScanOpen} to the leader. Returns this. */
  public ScanPages openedBy(Function<ShardId, WireMessage> request) {
    opener = request;
    return this;
  }

  @Override
  public Future<ScanPage> next(Buffer seek) {
    return nextLarge(seek, 0);
  }

  @Override
  public Future<ScanPage> nextLarge(Buffer seek, int entries) {
    try {
      return page(seek, entries, Deadline.after(ticker, timeoutMs.getAsLong()));
    } catch (BoroughException e) { // the node was stopped meanwhile
      return Future.failedFuture(Failures.received(e));
    }
  }

  private Future<ScanPage> page(Buffer seek, int largeEntries, Deadline deadline) {
    if (closed) {
      return Future.failedFuture(ErrorCode.SCAN_EXPIRED.failure("the scan was closed"));
    }
    if (deadline.hasPassed()) {
      return Future.failedFuture(noPageInTime());
    }
    if (busId == null) {
      return seek == null ? open(deadline) : open(deadline)
          .compose(page -> busId == null ? Future.succeededFuture(page) : page(seek, largeEntries, deadline));
    }
    return nextOf(seek, largeEntries, deadline, 1);
  }

  /** Asks an overloaded node again, for an ordinary page: it refuses before it reads, so the scan has not moved. */
  private Future<ScanPage> nextOf(Buffer seek, int largeEntries, Deadline deadline, int attempt) {
    long remainingMs = Math.max(1, deadline.remainingMs());
    return messenger.get().<ScanPage>request(busId, new ScanNext(scanId, seek, largeEntries), remainingMs)
        .recover(cause -> {
          BoroughException failure = Failures.of(cause);
          long waitMs = RetryPolicy.waitMs(attempt, failure.code(), 1, ticker.environment().random());
          if (failure.code() != ErrorCode.OVERLOADED || waitMs >= remainingMs || closed) {
            return Future.failedFuture(asRead(failure));
          }
          return vertx.timer(waitMs, TimeUnit.MILLISECONDS)
              .compose(waited -> nextOf(seek, 0, deadline, attempt + 1));
        });
  }

  private Future<ScanPage> open(Deadline deadline) {
    KeyRange range = options.getRange();
    BoroughException bad = limits.ofRange(range);
    if (bad != null) {
      return Future.failedFuture(Failures.received(bad));
    }
    if (range.isEmpty() || options.getLimit() == 0) {
      return Future.succeededFuture(NOTHING);
    }
    long remainingMs = Math.max(1, deadline.remainingMs());
    if (localShard != null) {
      BusId self = messenger.get().busId();
      return messenger.get().<ScanPage>request(self, opening(localShard), remainingMs)
          .recover(cause -> Future.failedFuture(asRead(Failures.of(cause))))
          .map(page -> opened(self, page));
    }
    return router.get()
        .<ScanPage>call(partition, (shard, target) -> opener.apply(shard), RetryPolicy.READ, null, remainingMs)
        .map(answer -> opened(answer.busId(), answer.reply()));
  }

  private ScanOpen opening(ShardId shard) {
    KeyRange range = options.getRange();
    return new ScanOpen(shard, localShard != null, partition, range.startInclusive(), range.endExclusive(),
        options.isReverse(), hold ? -1 : options.getLimit(), options.isKeys(), options.isValues(), pageEntries(), hold,
        standbyEntries, asItIs);
  }

  @Override
  public int pageEntries() {
    return options.getLimit() < 0 ? options.getPageSize() : (int) Math.min(options.getPageSize(), options.getLimit());
  }

  @Override
  public long limit() {
    return options.getLimit();
  }

  private ScanPage opened(BusId holder, ScanPage first) {
    busId = holder;
    scanId = first.scanId();
    if (closed) {
      release(); // closed while the first page was being fetched
    }
    return first;
  }

  /** Returns a page's failure as that of a read. */
  private static BoroughException asRead(BoroughException failure) {
    return switch (failure.code()) {
      case TIMEOUT -> noPageInTime();
      case CONNECTION_LOST, NODE_UNREACHABLE ->
          ErrorCode.SCAN_EXPIRED.failure("the connection to the node with the scan's snapshot was lost");
      default -> Failures.received(failure);
    };
  }

  private static BoroughException noPageInTime() {
    return ErrorCode.READ_TIMEOUT.failure("no page came in time");
  }

  @Override
  public void standBy() {
    try {
      if (!closed && busId != null) {
        messenger.get().send(busId, new ScanClose(scanId, true));
      }
    } catch (BoroughException e) {
      return; // a stopped node sends nothing
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      if (busId != null) {
        release();
      }
    }
  }

  private void release() {
    try {
      messenger.get().send(busId, new ScanClose(scanId));
    } catch (BoroughException e) {
      return; // a stopped node sends nothing: the other node frees the snapshot after scanIdleMs
    }
  }

  static Entry entry(ScanEntry entry) {
    return new Entry(entry.key(), entry.value(), entry.revision(), instant(entry.expiresMs()));
  }

  /** Returns the time of an expiry, or null when there is none. */
  public static Instant instant(long expiresMs) {
    return expiresMs == 0 ? null : Instant.ofEpochMilli(expiresMs);
  }
}
