package io.borough.impl.text;

import io.vertx.core.internal.logging.Logger;
import io.vertx.core.internal.logging.LoggerFactory;

/**
 * The log of the calling side, which {@linkplain Escapes escapes} messages and stack traces. It writes to the internal
 * logger of Vert.x, because this module depends on vertx-core alone.
 */
public final class EscapingLog {
  private final Logger logger;

  /** Creates the log of a class. */
  public EscapingLog(Class<?> owner) {
    logger = LoggerFactory.getLogger(owner);
  }

  /** Logs a line and a stack trace at the level DEBUG. */
  public void debug(String message, Throwable cause) {
    logger.debug(Escapes.logged(message), EscapedFailure.of(cause));
  }

  /** Logs a line at the level INFO. */
  public void info(String message) {
    logger.info(Escapes.logged(message));
  }

  /** Logs a line at the level WARN. */
  public void warn(String message) {
    logger.warn(Escapes.logged(message));
  }

  /** Logs a line and a stack trace at the level WARN. */
  public void warn(String message, Throwable cause) {
    logger.warn(Escapes.logged(message), EscapedFailure.of(cause));
  }

  /** Logs a line at the level ERROR. */
  public void error(String message) {
    logger.error(Escapes.logged(message));
  }
}
