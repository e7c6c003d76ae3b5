package io.borough.impl.client.call;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.transport.RecentCounts;
import io.borough.impl.transport.RecentCounts.Count;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Counts what conflicts cost a node's transactions, as far as no leader sees it.
 *
 * <p>Thread: any. Bound: the partitions with the latest failures.
 */
public final class ConflictCounts {
  /** A single failure, as beside an import, needs no operator. */
  private static final int MIN_FAILURES = 3;
  private static final long RECENT_MS = 60_000;
  private static final int MAX_PARTITIONS = 100;
  private static final EscapingLog LOG = new EscapingLog(ConflictCounts.class);

  private final Ticker ticker;
  private final RecentCounts<String, ErrorCode> failures;
  private final LogLimiter lines = new LogLimiter(1, Duration.ofMinutes(1));
  private volatile Consumer<String> onYield = partition -> { };

  ConflictCounts(Ticker ticker) {
    this.ticker = ticker;
    this.failures = new RecentCounts<>(ticker, MAX_PARTITIONS);
  }

  /** Sets what counts the runs of {@link #yielded} by their partitions. Only a data node reports them. */
  public void onYield(Consumer<String> counter) {
    onYield = counter;
  }

  /** Counts a run that has not sent its write, because it conflicts with a transaction in line. */
  public void yielded(String partition) {
    onYield.accept(partition);
  }

  /** Counts and logs a transaction whose time conflicts have used up. */
  public void failed(String partition, BoroughException failure) {
    failures.add(partition, 1, failure.code());
    lines.write(ticker.nanos(),
        omitted -> LOG.warn("A transaction has failed by conflicts: " + failure.getMessage() + omitted));
  }

  /** Returns the failures of the partitions that had one in the last minute, unless they are very few. */
  public Affected failing() {
    List<Count<String, ErrorCode>> recent = failures.all().stream().filter(each -> each.ageMs() < RECENT_MS).toList();
    long count = recent.stream().mapToLong(Count::count).sum();
    return Affected.of(count < MIN_FAILURES ? 0 : count, recent.stream().map(Count::key));
  }
}
