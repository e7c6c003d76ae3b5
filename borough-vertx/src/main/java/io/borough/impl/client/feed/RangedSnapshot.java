package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.ScanStart;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.BusId;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Reads a feed's entries in one shard for an interleaved snapshot. Each <i>range</i> is one page of a scan of its own,
 * and is delivered after the arc's changes up to that scan's revision. So every entry is current at its place in the
 * feed, and the reader needs no history that is older than one range. No scan stays open, and a range that fails is
 * read again.
 *
 * <p>The changes include those of entries that are still unread. They do no harm, and keep each write whole. Thread:
 * the feed's context.
 */
final class RangedSnapshot extends ShardSource {
  private final Permits scans;
  private final ReadAhead changes;
  private final Listener listener;
  private ScanStart unread;
  private boolean follows; // whether the reader gets the arc's changes
  private boolean hasPermit;

  /** Takes the progress. */
  interface Listener {
    /**
     * Notes how far the reader is, before it gets an entry beyond that.
     *
     * @param unread null when every entry was delivered
     */
    void reached(long revision, ScanStart unread);
  }

  /**
   * Creates a snapshot that has not begun.
   *
   * @param scans shared by the feed's scans
   * @param changes has not begun
   */
  RangedSnapshot(Feeds node, Context context, Sink sink, FeedScope scope, int arc, Permits scans, ReadAhead changes,
      Listener listener) {
    super(node, context, sink, scope, arc);
    this.scans = scans;
    this.changes = changes;
    this.listener = listener;
  }

  /** Begins for a reader that has the changes up to a revision, or has nothing of the arc if that is 0. */
  void begin(long revision, ScanStart from) {
    unread = from;
    follows = revision > 0;
    if (follows) {
      Probes.reached("an interleaved snapshot continues within an arc");
      changes.follow(revision);
    }
    awaitTurn();
  }

  private void awaitTurn() {
    scans.acquire(() -> {
      hasPermit = true;
      open();
    });
  }

  private void open() {
    if (isStopped()) {
      releasePermit();
    } else if (!hasMoved()) {
      long followed = follows ? changes.hold() : 0;
      node.<ScanPage>askLeader(scope, unread.request(scope)).onComplete(answer -> {
        if (answer.succeeded()) {
          new Range(answer.result().busId(), answer.result().reply()).begin(followed);
        } else {
          failed(Failures.of(answer.cause()));
        }
      });
    } else if (follows) {
      releasePermit();
      changes.passAll(); // its poller has the arc divided
    } else {
      releasePermit();
      sink.scanParts(arc);
    }
  }

  private void failed(BoroughException failure) {
    if (!isStopped()) {
      releasePermit(); // an unavailable shard must not hold up the others
      retry(failure, this::awaitTurn);
      if (follows) {
        changes.passAll();
      }
    }
  }

  private void delivered(long revision, ScanStart next) {
    unread = next;
    listener.reached(revision, next);
    if (next != null) {
      open();
    } else {
      releasePermit();
      changes.passAll();
    }
  }

  /** Stops, and lets another arc of the feed be read. */
  void abandon() {
    stop();
    releasePermit();
  }

  private void releasePermit() {
    if (hasPermit) {
      hasPermit = false;
      scans.release();
    }
  }

  /** One scan, which is read until it has got beyond its start. */
  private final class Range {
    private final BusId holder;
    private final long scanId;
    private final long revision;
    private String partition; // of the next entries

    Range(BusId holder, ScanPage first) {
      this.holder = holder;
      this.scanId = first.scanId();
      this.revision = first.entries().get(0).revision();
    }

    void begin(long followed) {
      if (revision < followed) {
        close();
        failed(ErrorCode.INVALID_CURSOR.failure("the snapshot has reached revision " + followed + " of shard "
            + scope.shard() + ", whose last revision is " + revision));
      } else {
        read();
      }
    }

    private void read() {
      if (isStopped()) {
        close();
        return;
      }
      node.messenger().<ScanPage>request(holder, new ScanNext(scanId, null), ShardSnapshot.PAGE_TIMEOUT_MS)
          .onComplete(answer -> {
            if (answer.succeeded() && !isStopped()) {
              take(answer.result());
            } else {
              close();
              failed(ErrorCode.SCAN_EXPIRED.failure("a range of shard " + scope.shard() + " is lost", answer.cause()));
            }
          });
    }

    private void take(ScanPage page) {
      List<Change> entries = new ArrayList<>(page.entries().size());
      for (ScanEntry item : page.entries()) {
        if (item.key() == null) {
          partition = item.value().toString();
        } else if (!entries.isEmpty() || unread.precedes(partition, item.key())) { // an older node begins at the hash
          entries.add(ShardSnapshot.putOf(partition, item));
        }
      }
      Change last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
      ScanStart next = page.last() ? null : last != null ? ScanStart.after(last.partition(), last.key())
          : partition != null ? unread.reaching(partition) : unread;
      if (Objects.equals(next, unread)) {
        read();
        return;
      }
      succeeded();
      if (!page.last()) {
        close();
      }
      if (!follows) {
        follows = true;
        listener.reached(revision, unread);
        changes.beginAfterRead(revision);
      }
      changes.passThrough(revision,
          () -> sink.add(new Page(arc, entries.iterator(), revision, true, () -> delivered(revision, next))));
    }

    private void close() {
      node.messenger().send(holder, new ScanClose(scanId));
    }
  }
}
