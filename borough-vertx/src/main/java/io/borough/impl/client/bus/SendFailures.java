package io.borough.impl.client.bus;

import io.borough.error.BoroughException;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.vertx.core.Context;
import io.vertx.core.eventbus.Message;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;

/**
 * Counts and logs the failures of messages whose senders wait for no reply. The last line has the total: omitted lines
 * are followed by one that sums them up. Thread: any.
 */
final class SendFailures {
  private static final EscapingLog LOG = new EscapingLog(SendFailures.class);
  private static final int MAX_TEXT = 500;
  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final String REMEDY =
      "; an address with BusOptions.setIdempotent(true) repeats the sends that an election or a deployment interrupts";

  private final Ticker ticker;
  private final LogLimiter lines = new LogLimiter(20, PERIOD);
  private final RecentLosses recent;
  private volatile long count; // changed under this object's lock, which guards the next fields
  private long logged; // the total of the last line
  private boolean summing; // a timer is set

  SendFailures(Ticker ticker) {
    this.ticker = ticker;
    this.recent = new RecentLosses(ticker);
  }

  /**
   * Logs one line for each address and error code in ten seconds.
   *
   * @param sentOnce whether the send was for a handler, at an address that is not idempotent
   * @param timers a context that outlives the application's verticles
   */
  synchronized void add(Message<?> send, BoroughException failure, boolean sentOnce, Context timers) {
    count++;
    recent.add(send.address(), failure.code());
    if (lines.allowsDistinct(send.address() + " " + failure.code(), ticker.nanos())) {
      String partition = send.headers().get(BusRequest.PARTITION);
      String text = (partition == null ? "" : ", for partition " + partition) + ": " + failure.getMessage();
      logged = count;
      LOG.warn("A send to the address " + send.address() + " has failed with " + failure.code()
          + text.substring(0, Math.min(text.length(), MAX_TEXT)) + " (" + count + " failed so far)"
          + (sentOnce && mayBeInterrupted(failure) ? REMEDY : ""));
    } else if (!summing) {
      try {
        Contexts.setTimer(timers, PERIOD.toMillis(), over -> logTotal());
        summing = true;
      } catch (RejectedExecutionException e) { // the Vert.x is closed
        logTotal();
      }
    }
  }

  private static boolean mayBeInterrupted(BoroughException failure) {
    return switch (failure.code()) {
      case HANDLER_FAILED, LEADERSHIP_LOST, CONNECTION_LOST, TIMEOUT, NO_HANDLER -> true;
      default -> false;
    };
  }

  /** Logs the total, unless the last line has it. */
  synchronized void logTotal() {
    summing = false;
    if (count > logged) {
      LOG.warn(count + " sends have failed in total, " + (count - logged) + " of them since the last line");
      logged = count;
    }
  }

  long count() {
    return count;
  }

  RecentLosses recent() {
    return recent;
  }
}
