package io.borough.impl.client.bus;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.message.StatusMessages.SendLoss;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Remembers which addresses have lost sends lately, for the status of the cluster.
 *
 * <p>Thread: any. Bound: the {@link Affected#MAX_NAMED} addresses with the latest losses.
 */
final class RecentLosses {
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(SendLoss.PERIOD_MS);

  private final Ticker ticker;
  private final Map<String, Series> byAddress = new LinkedHashMap<>(); // the latest last; guarded by this

  private record Series(long count, long lastNanos, ErrorCode lastCode) {
    boolean isOver(long nowNanos) {
      return nowNanos - lastNanos >= PERIOD_NANOS;
    }
  }

  RecentLosses(Ticker ticker) {
    this.ticker = ticker;
  }

  synchronized void add(String address, ErrorCode code) {
    long nowNanos = ticker.nanos();
    Series before = byAddress.remove(address);
    byAddress.put(address,
        new Series(before == null || before.isOver(nowNanos) ? 1 : before.count() + 1, nowNanos, code));
    if (byAddress.size() > Affected.MAX_NAMED) {
      byAddress.remove(byAddress.keySet().iterator().next());
    }
  }

  /** Returns the losses, the latest first. */
  synchronized List<SendLoss> all() {
    long nowNanos = ticker.nanos();
    byAddress.values().removeIf(series -> series.isOver(nowNanos));
    List<SendLoss> losses = new ArrayList<>();
    byAddress.forEach((address, series) -> losses.add(0, new SendLoss(ApplicationFigures.shortened(address),
        series.count(), TimeUnit.NANOSECONDS.toMillis(nowNanos - series.lastNanos()), series.lastCode().name())));
    return losses;
  }
}
