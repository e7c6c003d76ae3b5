package io.borough.verticles.actor;

import io.borough.impl.async.Ticker;
import io.borough.impl.log.LogLimiter;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Logs what the code of a node's actors throws, at a limited rate. The lines above the limit have the level
 * {@code DEBUG}, and the next warning counts them. Timers, messages and tasks fail again by themselves, so they have a
 * lower limit of their own, and hide no failure of a request.
 *
 * <p>Thread: any.
 */
final class ActorFailureLog {
  private final LogLimiter ofTriggers = new LogLimiter(1, Duration.ofSeconds(1), 20);
  private final LogLimiter ofOthers = new LogLimiter(10, Duration.ofSeconds(1), 20);
  private final Ticker ticker;

  ActorFailureLog(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Logs a failure with its stack.
   *
   * @param text has one placeholder, for the partition
   */
  void warn(Logger log, boolean ofTrigger, String text, String partition, Throwable cause) {
    if (!(ofTrigger ? ofTriggers : ofOthers).write(ticker.nanos(), more -> log.warn(text + more, partition, cause))) {
      log.debug(text, partition, cause);
    }
  }
}
