package io.borough.impl.log;

import io.vertx.core.internal.logging.Logger;
import io.vertx.core.internal.logging.LoggerFactory;

/**
 * Writes {@link EscapedLine}s to the backend that Vert.x logs to, because this module depends on vertx-core alone.
 *
 * <p>Only Vert.x's internal factory knows that backend. Vert.x chooses it once, by a system property and the class
 * loader of its first caller, so repeating the choice with the public {@code LogDelegateFactory} may give another one.
 * {@link System.Logger} reaches SLF4J or Log4j 2 only if the application adds a bridge.
 */
public final class EscapingLog {
  private final Logger logger;

  /** Creates the log of a class. */
  public EscapingLog(Class<?> owner) {
    logger = LoggerFactory.getLogger(owner);
  }

  /** Logs a line and a stack trace at the level DEBUG. */
  public void debug(String message, Throwable cause) {
    EscapedLine line = new EscapedLine(message, cause);
    logger.debug(line.text(), line.cause());
  }

  /** Logs a line at the level INFO. */
  public void info(String message) {
    logger.info(new EscapedLine(message).text());
  }

  /** Logs a line at the level WARN. */
  public void warn(String message) {
    logger.warn(new EscapedLine(message).text());
  }

  /** Logs a line and a stack trace at the level WARN. */
  public void warn(String message, Throwable cause) {
    EscapedLine line = new EscapedLine(message, cause);
    logger.warn(line.text(), line.cause());
  }

  /** Logs a line at the level ERROR. */
  public void error(String message) {
    logger.error(new EscapedLine(message).text());
  }
}
