package io.borough.impl.client.bus;

import io.borough.error.BoroughException;
import io.borough.impl.async.Ticker;
import io.borough.impl.text.EscapingLog;
import io.borough.impl.text.LogLimiter;
import io.vertx.core.eventbus.Message;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Counts and logs the failures of messages whose senders wait for no reply. Thread: any. */
final class SendFailures {
  private static final EscapingLog LOG = new EscapingLog(SendFailures.class);
  private static final int MAX_TEXT = 500;

  private final AtomicLong count = new AtomicLong();
  private final LogLimiter lines = new LogLimiter(20, Duration.ofSeconds(10));
  private final RecentLosses recent;

  SendFailures(Ticker ticker) {
    this.recent = new RecentLosses(ticker);
  }

  /** Logs one line for each address and error code in ten seconds. */
  void add(Message<?> send, BoroughException failure) {
    long total = count.incrementAndGet();
    recent.add(send.address(), failure.code());
    if (lines.allowsDistinct(send.address() + " " + failure.code())) {
      String partition = send.headers().get(BusRequest.PARTITION);
      String text = (partition == null ? "" : ", for partition " + partition) + ": " + failure.getMessage();
      LOG.warn("A send to the address " + send.address() + " has failed with " + failure.code()
          + text.substring(0, Math.min(text.length(), MAX_TEXT)) + " (" + total + " failed so far)");
    }
  }

  long count() {
    return count.get();
  }

  RecentLosses recent() {
    return recent;
  }
}
