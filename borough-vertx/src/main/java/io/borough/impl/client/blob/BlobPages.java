package io.borough.impl.client.blob;

import io.borough.impl.async.Deadline;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.memory.SpareBytes;
import io.borough.impl.memory.SpareBytes.Loan;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.probe.Probes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Fetches the chunks of a {@link BlobReader}, and gives them out in small pages.
 *
 * <p>While the reader keeps up, further pages are fetched ahead. If they come quickly too, large pages follow: on a
 * slow line these would use up each other's time. Both are reserved in the node's budget, and dropped when the reader
 * pauses. So a slow reader holds one small page. Each request names its first chunk, so their order does not matter.
 *
 * <p>Thread: the reader's context.
 */
final class BlobPages {
  private static final int PAGES_AHEAD = 3;
  private static final int FLUENT_PAGES = 4; // a reader that takes so many without waiting gets pages ahead
  private static final int LARGE_CHUNKS = 15; // with their keys, they fit into 1 MiB
  private static final int MAX_PAGES_BEFORE_LARGE = 128; // a pause then drops a sixth of what was read, at most
  private static final int QUICK_PAGES_PER_TIMEOUT = 32;

  private final IntFunction<Buffer> keys;
  private final Supplier<Deadline> deadlines;
  private final SpareBytes spare;
  private final Context context;
  private final int pagesBeforeAhead = Probes.limit("the pages of a blob before those ahead", FLUENT_PAGES, 0);
  private final NavigableMap<Integer, Fetch> ahead = new TreeMap<>(); // by their first chunks
  private Fetch awaited; // or null
  private int fluentPages; // since the reader last wanted nothing
  private int pagesBeforeLarge = 2 * pagesBeforeAhead;
  private int smallChunks = BlobClient.PAGE_CHUNKS; // the leader's version and options decide both sizes
  private int largeChunks = LARGE_CHUNKS;
  private volatile boolean quick; // the last page came so

  /**
   * A page that was asked for.
   *
   * @param chunks how many are expected
   * @param loan null for the small page that every reader may hold
   */
  private record Fetch(Future<ScanPage> page, int chunks, boolean large, Loan loan) {
    void release() {
      if (loan != null) {
        page.onComplete(arrived -> loan.release());
      }
    }
  }

  /**
   * Makes the pages of a reader that has fetched nothing yet.
   *
   * @param keys returns the key of a chunk
   * @param deadlines returns the deadline of a read that begins now
   */
  BlobPages(IntFunction<Buffer> keys, Supplier<Deadline> deadlines, SpareBytes spare, Context context) {
    this.keys = keys;
    this.deadlines = deadlines;
    this.spare = spare;
    this.context = context;
  }

  /**
   * Returns the page that begins at a chunk. The reader passes it to {@link #cut}, or calls {@link #drop}.
   *
   * @param missingBytes of the reader's range, from that chunk on
   */
  Future<ScanPage> next(PageSource scan, int chunk, long missingBytes) {
    long end = chunk + (missingBytes - 1) / BlobClient.CHUNK_BYTES + 1;
    if (++fluentPages % MAX_PAGES_BEFORE_LARGE == 0) { // a leader gives small pages also while its memory is scarce
      largeChunks = LARGE_CHUNKS;
    }
    if (ahead.isEmpty() || ahead.firstKey() != chunk) { // also after a page of another size
      dropAhead();
      Fetch large = tryLarge(scan, chunk, end);
      ahead.put(chunk, large != null ? large : small(scan, chunk, null));
    }
    while (fluentPages > pagesBeforeAhead && ahead.size() <= PAGES_AHEAD) {
      int first = ahead.lastKey() + ahead.lastEntry().getValue().chunks();
      Fetch further = first < end ? tryAhead(scan, first, end) : null;
      if (further == null) {
        break;
      }
      ahead.put(first, further);
    }
    awaited = ahead.remove(chunk);
    return awaited.page();
  }

  private Fetch tryAhead(PageSource scan, int first, long end) {
    Fetch large = tryLarge(scan, first, end);
    if (large != null) {
      return large;
    }
    Loan loan = reserve(BlobClient.PAGE_CHUNKS);
    return loan == null ? null : small(scan, first, loan);
  }

  private Fetch tryLarge(PageSource scan, int first, long end) {
    int chunks = (int) Math.min(largeChunks, end - first);
    Loan loan =
        fluentPages > pagesBeforeLarge && quick && chunks > BlobClient.PAGE_CHUNKS ? reserve(chunks) : null;
    return loan == null ? null
        : new Fetch(timed(scan.nextLarge(keys.apply(first), chunks)), chunks, true, loan);
  }

  private Fetch small(PageSource scan, int first, Loan loan) {
    return new Fetch(timed(scan.next(keys.apply(first))), smallChunks, false, loan);
  }

  private Loan reserve(int chunks) {
    return spare.tryLoan((long) chunks * BlobClient.CHUNK_BYTES, context);
  }

  private Future<ScanPage> timed(Future<ScanPage> page) {
    Deadline deadline = deadlines.get();
    long timeoutMs = deadline.remainingMs();
    return page.andThen(arrived -> quick = timeoutMs - deadline.remainingMs() <= timeoutMs / QUICK_PAGES_PER_TIMEOUT);
  }

  /** Returns a small page from the beginning of the awaited one, which begins at a chunk, and keeps the rest ahead. */
  ScanPage cut(ScanPage page, int chunk) {
    Fetch fetch = awaited;
    awaited = null;
    List<ScanEntry> entries = page.entries();
    if (!fetch.large()) {
      smallChunks = Math.max(1, entries.size());
    } else if (entries.size() < fetch.chunks()) {
      largeChunks = entries.size();
    }
    int count = Math.min(BlobClient.PAGE_CHUNKS, entries.size());
    if (count < entries.size() && entries.get(count).key().equals(keys.apply(chunk + count))) {
      Probes.reached("a blob is read in a large page");
      ScanPage rest = new ScanPage(page.scanId(), entries.subList(count, entries.size()), page.last());
      ahead.put(chunk + count,
          new Fetch(Future.succeededFuture(rest), rest.entries().size(), true, fetch.loan()));
    } else {
      fetch.release();
    }
    return count == entries.size() ? page : new ScanPage(page.scanId(), entries.subList(0, count), false);
  }

  /** Drops what was fetched ahead. A reader that pauses again and again waits ever longer for large pages. */
  void paused() {
    if (fluentPages > pagesBeforeLarge) {
      pagesBeforeLarge = Math.min(MAX_PAGES_BEFORE_LARGE, 4 * pagesBeforeLarge);
    }
    fluentPages = 0;
    dropAhead();
  }

  /** Drops all pages, because their scan has ended. */
  void drop() {
    fluentPages = 0;
    largeChunks = LARGE_CHUNKS;
    dropAhead();
    if (awaited != null) {
      awaited.release();
      awaited = null;
    }
  }

  private void dropAhead() {
    ahead.values().forEach(Fetch::release);
    ahead.clear();
  }
}
