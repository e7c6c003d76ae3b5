package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.topology.BusId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a feed's entries in one shard from one snapshot, on the node that led the shard when the scan began. Fails the
 * feed with {@code SCAN_EXPIRED} when the snapshot is lost, which a split does not cause. The shard's changes are read
 * meanwhile, and follow the last entry.
 *
 * <p>Thread: the feed's context.
 */
final class ShardSnapshot extends ShardSource {
  /** How many shards of a feed are scanned at once: each scan holds a page here, and a snapshot on its node. */
  static final int OPEN_SCANS = 4;

  /** A page may pass over millions of deleted entries, and a time-out would begin the whole snapshot again. */
  static final long PAGE_TIMEOUT_MS = 60_000;

  private final Permits scans;
  private final ReadAhead changes;
  private final Runnable onEnd;
  private BusId holder; // null unless the scan is open
  private long scanId;
  private long revision;
  private String partition; // of the next entries
  private boolean readsAhead;
  private boolean awaitsReader; // whether the scan has more pages after one that is not delivered yet
  private Future<?> keptOpen = Future.succeededFuture(); // the last call of keepOpen

  /**
   * Creates a scan that has not begun.
   *
   * @param scans shared by the feed's scans
   * @param changes has not begun
   * @param onEnd called when every entry was delivered
   */
  ShardSnapshot(Feeds node, Context context, Sink sink, FeedScope scope, int arc, Permits scans, ReadAhead changes,
      Runnable onEnd) {
    super(node, context, sink, scope, arc);
    this.scans = scans;
    this.changes = changes;
    this.onEnd = onEnd;
  }

  void begin() {
    scans.acquire(this::open);
  }

  private void open() {
    if (isStopped()) {
      return;
    } else if (hasMoved()) {
      scans.release();
      sink.scanParts(arc);
      return;
    }
    node.<ScanPage>askLeader(scope, new FeedSnapshotOpen(scope, null, null)).onComplete(answer -> {
      if (answer.succeeded()) {
        opened(answer.result().busId(), answer.result().reply());
      } else if (!isStopped()) {
        scans.release(); // an unavailable shard must not hold up the others
        retry(Failures.of(answer.cause()), this::begin);
      }
    });
  }

  private void opened(BusId busId, ScanPage first) {
    holder = busId;
    scanId = first.scanId();
    revision = first.entries().get(0).revision();
    if (isStopped()) {
      release();
    } else {
      next();
    }
  }

  /** Resets the scan's idle time while its page waits for the reader. The next page tells of a scan that is lost. */
  void keepOpen() {
    if (awaitsReader && !isStopped() && keptOpen.isComplete()) {
      keptOpen = node.messenger().request(holder, new ScanNext(scanId, Buffer.buffer(0)), PAGE_TIMEOUT_MS);
    }
  }

  private void next() {
    awaitsReader = false;
    if (isStopped()) {
      return;
    }
    node.messenger().<ScanPage>request(holder, new ScanNext(scanId, null), PAGE_TIMEOUT_MS).onComplete(answer -> {
      if (isStopped()) {
        return;
      }
      if (answer.succeeded()) {
        take(answer.result());
      } else {
        failed(Failures.of(answer.cause()));
      }
    });
  }

  private void failed(BoroughException failure) {
    if (failure.code() == ErrorCode.OVERLOADED) { // refused before the page was read, so the scan is where it was
      retry(failure, this::next);
    } else {
      sink.fail(ErrorCode.SCAN_EXPIRED.failure("the snapshot of shard " + scope.shard() + " is lost", failure));
    }
  }

  private void take(ScanPage page) {
    succeeded();
    List<Change> entries = new ArrayList<>(page.entries().size());
    for (ScanEntry item : page.entries()) {
      if (item.key() == null) {
        partition = item.value().toString();
      } else {
        entries.add(putOf(partition, item));
      }
    }
    if (!readsAhead) {
      readsAhead = true;
      changes.beginAfterRead(revision);
    }
    awaitsReader = !page.last();
    if (page.last()) {
      holder = null; // the node has closed the scan
    }
    sink.add(new Page(arc, entries.iterator(), revision, true, page.last() ? this::end : this::next));
  }

  /** Returns the item of a feed for an entry of a scan. */
  static Change putOf(String partition, ScanEntry entry) {
    return new Change(Change.Kind.PUT, partition, entry.key(), entry.value(), null, entry.revision(), null,
        ScanPages.instant(entry.expiresMs()), null, true);
  }

  private void end() {
    scans.release();
    onEnd.run();
    changes.passAll();
  }

  @Override
  void stop() {
    super.stop();
    release();
  }

  private void release() {
    if (holder != null) {
      node.messenger().send(holder, new ScanClose(scanId));
      holder = null;
    }
  }
}
