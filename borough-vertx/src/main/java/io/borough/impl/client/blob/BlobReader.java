package io.borough.impl.client.blob;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.BlobStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.Breaks;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.PullStream;
import io.borough.impl.memory.SpareBytes;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.wire.NettyBuffers;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reads a range of a blob from the snapshot in which it has found the head.
 *
 * <p>The snapshot is lost with its node or its replica, after a long pause, and when the node drops it from standby,
 * where it is until the second page. The reader then opens another on the leader, and goes on if that has the same
 * head: the chunks of an id never change. A revision would not do, since a restored cluster may give it out again.
 *
 * <p>The head lacks the size of the chunks. So a range begins at the chunk that the usual size suggests, which shows
 * the true size.
 *
 * <p>Thread: methods may be called from any thread; the fields belong to the context.
 */
final class BlobReader extends PullStream<Buffer, ReadStream<Buffer>> implements BlobStream {
  private static final int UNKNOWN = -1;
  private static final Backoff REOPENING = new Backoff(50, 1_000);

  private final Context context;
  private final Supplier<PageSource> scans;
  private final Supplier<Deadline> deadlines;
  private final BlobPages fetched;
  private final ScanEntry stored;
  private final BlobHead head;
  private final long offset;
  private final long rangeBytes;
  private final Queue<Buffer> ready = new ArrayDeque<>(); // at most a small page
  private PageSource pages;
  private int nextChunk;
  private int lastChunk = -1; // that was taken
  private int skipBytes; // of the next chunk
  private long missingBytes; // of the range, which no page has brought yet
  private boolean onStandby = true;
  private boolean reading; // a page or the next reopening is awaited
  private BoroughException lost; // why the snapshot is gone, until another one has given a page; otherwise null
  private int reopenings; // since the last page
  private Deadline giveUp; // begins with the first reopening that the reader waits for; otherwise null

  private BlobReader(Context context, Supplier<PageSource> scans, Supplier<Deadline> deadlines, SpareBytes spare,
      PageSource pages, ScanEntry stored, long offset, long length) {
    super(context);
    this.context = context;
    this.scans = scans;
    this.deadlines = deadlines;
    this.fetched = new BlobPages(this::keyOf, deadlines, spare, context);
    this.pages = pages;
    this.stored = stored;
    this.head = BlobHead.of(stored.value());
    this.offset = offset;
    this.nextChunk = (int) Math.min(offset / BlobClient.CHUNK_BYTES, head.chunks() - 1);
    this.skipBytes = offset == 0 ? 0 : UNKNOWN;
    this.rangeBytes = Math.max(0, Math.min(length, head.length() - offset));
    this.missingBytes = rangeBytes;
  }

  /**
   * Reads the head of a blob.
   *
   * @param context the caller's, on which handlers run
   * @param scans returns a new held scan of the key and its chunks
   * @param deadlines returns the deadline of a read that begins now
   * @param spare for large pages, and for pages that are fetched ahead
   * @return null when the key is absent
   */
  static Future<BlobStream> open(Context context, Supplier<PageSource> scans, Supplier<Deadline> deadlines,
      SpareBytes spare, Buffer key, long offset, long length) {
    Promise<BlobStream> opened = CallerContext.promise(context);
    PageSource pages = scans.get();
    pages.next(null)
        .<BlobStream>map(first -> {
          ScanEntry stored = headIn(first, key);
          if (stored == null) {
            pages.close();
            return null;
          }
          BlobReader reader = new BlobReader(context, scans, deadlines, spare, pages, stored, offset, length);
          reader.takeChunks(first);
          return reader;
        })
        .onFailure(cause -> pages.close())
        .onComplete(opened);
    return opened.future();
  }

  private static ScanEntry headIn(ScanPage first, Buffer key) {
    return first.entries().isEmpty() || !first.entries().get(0).key().equals(key) ? null : first.entries().get(0);
  }

  @Override
  protected Buffer poll() {
    return ready.poll();
  }

  @Override
  protected void aborted(BoroughException cause) {
    free();
  }

  @Override
  protected void advance() {
    if (!isWanted()) {
      fetched.paused();
    }
    if (reading || !ready.isEmpty() || !hadHandler()) {
      return;
    }
    if (lost != null) {
      if (isWanted() || onStandby && reopenings == 0) { // a reader gets its first snapshot also while it is paused
        reopen();
      }
    } else if (missingBytes > 0) {
      reading = true;
      fetched.next(pages, nextChunk, missingBytes).onComplete(page -> run(() -> takeFetched(page)));
    } else if (isWanted()) {
      emitEnd();
    }
  }

  private Buffer nextKey() {
    return keyOf(nextChunk);
  }

  private Buffer keyOf(int chunk) {
    return BlobHead.chunksOf(stored.key(), head.id()).appendInt(chunk);
  }

  private void takeFetched(AsyncResult<ScanPage> page) {
    take(page.failed() || isDone() ? page : Future.succeededFuture(fetched.cut(page.result(), nextChunk)));
  }

  private void take(AsyncResult<ScanPage> page) {
    if (isDone()) {
      return;
    }
    if (page.failed()) {
      pageFailed(Failures.of(page.cause()));
    } else if (page.result() == null) {
      fail(lost);
    } else if (takeChunks(page.result())) {
      onStandby = false;
      lost = null;
      reopenings = 0;
      giveUp = null;
      readOn();
    } else {
      fail(ErrorCode.CORRUPT_DATA.failure("a blob lacks chunk " + nextChunk + " of " + head.chunks()));
    }
  }

  private void pageFailed(BoroughException failure) {
    free();
    if (!losesSnapshot(failure, lost != null)) {
      fail(failure);
    } else if (lost == null) {
      lost = failure;
      readOn();
    } else if (!isWanted()) { // a pause does not count against the deadline
      giveUp = null;
      readOn();
    } else {
      reopenLater();
    }
  }

  /** Returns whether another snapshot may help: after a break, with the exceptions that are named here. */
  static boolean losesSnapshot(BoroughException failure, boolean reopened) {
    return switch (failure.code()) {
      case TIMEOUT, CONNECTION_LOST, LEADERSHIP_LOST -> false; // the router has repeated the read until its deadline
      case STOPPED -> !reopened; // the router passes over a leader that stops, so it is the reader's own node
      default -> Breaks.isBreak(failure);
    };
  }

  private void reopenLater() {
    long waitMs = REOPENING.delayMs(reopenings - 1);
    if (giveUp != null && giveUp.remainingMs() <= waitMs) {
      fail(lost);
    } else {
      context.owner().timer(waitMs, TimeUnit.MILLISECONDS)
          .onComplete(waited -> run(this::readOn), cancelled -> run(() -> fail(lost)));
    }
  }

  /** Takes the next page from a new snapshot, or null in its place if the key has no longer this blob. */
  private void reopen() {
    assert !reading && ready.isEmpty() || broken("a blob is reopened beside an open read or unread bytes");
    reading = true;
    reopenings++;
    try {
      if (giveUp == null && isWanted()) {
        giveUp = deadlines.get();
      }
      pages = scans.get();
    } catch (BoroughException e) { // the node was stopped
      fail(e);
      return;
    }
    pages.next(null).compose(first -> {
      ScanEntry now = headIn(first, stored.key());
      return now != null && now.value().equals(stored.value()) ? pages.next(nextKey()) : Future.succeededFuture();
    }).onComplete(page -> run(() -> take(page)));
  }

  private void readOn() {
    reading = false;
    deliver();
  }

  private void fail(BoroughException failure) {
    free();
    emitFailure(failure);
  }

  /** Takes what a page has of the range, and returns whether the page had the next chunk. */
  private boolean takeChunks(ScanPage page) {
    boolean found = false;
    for (ScanEntry entry : page.entries()) {
      if (missingBytes > 0 && entry.key().equals(nextKey())) {
        found = true;
        takeChunk(entry.value());
      }
    }
    if (missingBytes == 0) {
      fetched.drop();
      pages.close();
    }
    return found;
  }

  private void takeChunk(Buffer chunk) {
    if (skipBytes == UNKNOWN) {
      int guessed = nextChunk;
      long chunkBytes = head.chunkBytes(guessed, chunk.length());
      nextChunk = (int) (offset / chunkBytes);
      skipBytes = (int) (offset % chunkBytes);
      if (nextChunk != guessed) {
        return;
      }
    }
    int bytes = (int) Math.min(missingBytes, chunk.length() - skipBytes);
    assert skipBytes == 0 || missingBytes == rangeBytes || broken("a blob's reader skips bytes within its range");
    assert nextChunk > lastChunk || broken("a blob's reader takes chunk " + nextChunk + " after " + lastChunk);
    lastChunk = nextChunk;
    if (bytes > 0) { // a damaged chunk may be too short
      ready.add(bytes == chunk.length() ? NettyBuffers.growable(chunk) : chunk.getBuffer(skipBytes, skipBytes + bytes));
      missingBytes -= bytes;
    }
    skipBytes = 0;
    nextChunk++;
  }

  @Override
  public long length() {
    return head.length();
  }

  @Override
  public long revision() {
    return stored.revision();
  }

  @Override
  public Instant expiresAt() {
    return ScanPages.instant(stored.expiresMs());
  }

  @Override
  public ReadStream<Buffer> handler(Handler<Buffer> reader) {
    if (reader == null) { // nobody reads on, even if the stream is paused: the snapshot is not needed any more
      run(this::closed);
    }
    return super.handler(reader);
  }

  @Override
  protected void readerDetached() {
    closed();
  }

  @Override
  public boolean isReusable() {
    return true; // an unread stream takes none of the node's scans
  }

  private void free() {
    ready.clear();
    fetched.drop();
    pages.close();
  }
}
