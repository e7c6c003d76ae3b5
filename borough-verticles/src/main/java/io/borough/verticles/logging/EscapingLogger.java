package io.borough.verticles.logging;

import io.borough.impl.text.EscapedFailure;
import io.borough.impl.text.Escapes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * An SLF4J logger that {@linkplain Escapes escapes} each message and stack trace before the application's logger gets
 * it. Its callers pass the names, ids and failures of users as they are.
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
    String line = Escapes.logged(MessageFormatter.basicArrayFormat(pattern, arguments));
    Throwable shown = EscapedFailure.of(cause);
    if (target instanceof LocationAwareLogger located) { // it can name the caller's class and line
      located.log(marker, getFullyQualifiedCallerName(), level.toInt(), line, null, shown);
    } else {
      target.atLevel(level).setCause(shown).log("{}", line);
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
