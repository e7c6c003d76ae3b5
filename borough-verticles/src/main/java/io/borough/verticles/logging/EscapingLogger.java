package io.borough.verticles.logging;

import io.borough.impl.log.EscapedLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Writes {@link EscapedLine}s to SLF4J, which a node and its libraries log to whichever backend Vert.x has. Its callers
 * pass the names, ids and failures of users as they are.
 */
public final class EscapingLogger extends LegacyAbstractLogger {
  private static final long serialVersionUID = 1L;

  private final transient Logger target;

  private EscapingLogger(String name) {
    this.name = name;
    this.target = LoggerFactory.getLogger(name);
  }

  /** Returns the logger of a class. */
  public static Logger of(Class<?> owner) {
    return of(owner.getName());
  }

  /** Returns the logger of a name. */
  public static Logger of(String name) {
    return new EscapingLogger(name);
  }

  @Override
  protected void handleNormalizedLoggingCall(Level level, Marker marker, String pattern, Object[] arguments,
      Throwable cause) {
    EscapedLine line = new EscapedLine(MessageFormatter.basicArrayFormat(pattern, arguments), cause);
    if (target instanceof LocationAwareLogger located) { // it can name the caller's class and line
      located.log(marker, getFullyQualifiedCallerName(), level.toInt(), line.text(), null, line.cause());
    } else {
      target.atLevel(level).setCause(line.cause()).log("{}", line.text());
    }
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return AbstractLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return target.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return target.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return target.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return target.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return target.isErrorEnabled();
  }
}
