package io.borough.impl.client.scan;

import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.Listing;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads a scan into a list. The list belongs to the scan's context until the future has completed. */
public final class ScanList {
  /** The most entries of a list. */
  static final int MAX_ENTRIES = 10_000;

  private final Promise<List<Entry>> read;
  private final EntryStream scan;
  private final SizeLimits limits;
  private final int limit;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private boolean cut;

  private ScanList(Promise<List<Entry>> read, EntryStream scan, int limit, SizeLimits limits) {
    this.read = read;
    this.limit = limit;
    this.scan = scan;
    this.limits = limits;
  }

  /**
   * Reads at most {@link #MAX_ENTRIES} into a {@link Listing}. One more entry tells whether the list is cut.
   *
   * @param scans opens the scan
   * @param read gets the entries, or {@code BATCH_TOO_LARGE} when they are larger together than a batch, or more
   *     than a list holds without a limit of the caller's
   */
  public static Future<List<Entry>> of(Promise<List<Entry>> read, Function<ScanOptions, EntryStream> scans,
      ScanOptions options, SizeLimits limits) {
    int limit = limit(options.getLimit());
    EntryStream scan = scans.apply(new ScanOptions(options).setLimit(limit + 1));
    boolean bounded = isBounded(options.getLimit());
    ScanList list = new ScanList(read, scan, limit, limits);
    scan.exceptionHandler(read::tryFail).endHandler(end -> list.end(bounded)).handler(list::add);
    return read.future();
  }

  /** Returns the limit of a scan for a list. */
  public static int limit(long asked) {
    return (int) (asked < 0 ? MAX_ENTRIES : Math.min(MAX_ENTRIES, asked));
  }

  /** Returns whether it is {@link #MAX_ENTRIES} that would cut a list, and not the limit that its caller has given. */
  public static boolean isBounded(long asked) {
    return asked < 0 || asked > MAX_ENTRIES;
  }

  /** Returns the failure of a list that {@link #MAX_ENTRIES} would cut. */
  public static BoroughException tooLong() {
    return Failures.received(ErrorCode.BATCH_TOO_LARGE.failure("a list has at most " + MAX_ENTRIES
        + " entries, and the range has more: set a limit of at most that many, or read a scan"));
  }

  private void end(boolean bounded) {
    if (cut && bounded) {
      read.tryFail(tooLong());
    } else {
      read.tryComplete(new Listing<>(entries, cut));
    }
  }

  private void add(Entry entry) {
    if (entries.size() == limit) {
      cut = true;
      return;
    }
    bytes += (entry.key() == null ? 0 : entry.key().length()) + (entry.value() == null ? 0 : entry.value().length());
    BoroughException tooLarge = limits.ofBatch(bytes);
    if (tooLarge == null || entries.isEmpty()) { // the largest entry is no batch
      entries.add(entry);
    } else if (read.tryFail(Failures.received(ErrorCode.BATCH_TOO_LARGE.failure(
        "the entries of a list are larger together than maxBatchBytes: set a limit, or read a scan")))) {
      scan.close();
    }
  }
}
