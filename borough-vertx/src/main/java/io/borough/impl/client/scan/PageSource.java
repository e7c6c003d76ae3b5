package io.borough.impl.client.scan;

import io.borough.impl.message.StorageMessages.ScanPage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * The pages that a scan's stream or iterator gives out.
 *
 * <p>Thread: one caller at a time, one page at a time. A held scan that is open may fetch several pages that each seek.
 */
public interface PageSource {
  /**
   * Fetches the next page, which may be empty without being the last. The first call opens the scan.
   *
   * @param seek a key to go to first, or null
   */
  Future<ScanPage> next(Buffer seek);

  /** Fetches a large page of at most so many entries from a key on. A source may give an ordinary page instead. */
  default Future<ScanPage> nextLarge(Buffer seek, int entries) {
    return next(seek);
  }

  /** Returns how many entries are fetched at a time. */
  int pageEntries();

  /**
   * Returns the largest number of entries to give, or -1. The reader of a held scan counts them itself, because it may
   * skip entries.
   */
  long limit();

  /** Lets an open scan keep its snapshot without counting as open, until its next page. No page is being fetched. */
  void standBy();

  /** Frees the snapshot if the scan was opened. */
  void close();
}
