package io.borough.verticles.access;

import io.borough.impl.async.Ticker;
import io.borough.impl.log.Escapes;
import io.borough.impl.log.LogLimiter;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records who changed the cluster and who was refused: a line of JSON for each event, in the logger {@code
 * borough.audit}.
 *
 * <p>Unauthenticated peers cause events, so each kind has a bound: 60 lines at once, and then one a second. A later
 * line of the kind says how many were omitted. Nothing that is logged here may be a key, a value or a credential.
 *
 * <p>Thread: any. A part of a node has an instance of its own, with bounds of its own.
 */
public final class AuditLog {
  /** What has happened. */
  public enum Event {
    /** Somebody asked to change the cluster. */
    OPERATOR_CALL,
    /** A node became a member of the cluster. */
    NODE_JOINED,
    /** A node has left the cluster for good. */
    NODE_LEFT,
    /** Somebody without the credentials or the right to do something was refused. */
    REFUSED
  }

  private static final int MAX_LINES_AT_ONCE = 60;
  private static final int MAX_TEXT = 200;

  private final Consumer<String> lines;
  private final Ticker ticker;
  private final Map<Event, LogLimiter> limiters = new EnumMap<>(Event.class); // filled by the constructor

  /** Creates a log that writes to the logger. */
  public AuditLog(Ticker ticker) {
    this(EscapingLogger.of("borough.audit")::info, ticker);
  }

  /** Creates a log that writes its lines to another place. */
  public AuditLog(Consumer<String> lines, Ticker ticker) {
    this.lines = lines;
    this.ticker = ticker;
    for (Event event : Event.values()) {
      limiters.put(event, new LogLimiter(1, Duration.ofSeconds(1), MAX_LINES_AT_ONCE));
    }
  }

  /**
   * Writes a line, or counts it as omitted.
   *
   * @param details the fields after the time and the event; texts are cut off after 200 characters
   */
  public void record(Event event, JsonObject details) {
    long omitted = limiters.get(event).tryAcquire(ticker.nanos());
    if (omitted == LogLimiter.NO_LINE) {
      return;
    }
    JsonObject line = new JsonObject().put("time", Instant.now().toString()).put("event", event.name());
    details.forEach(field -> line.put(field.getKey(), shown(field.getValue())));
    lines.accept(Escapes.line((omitted == 0 ? line : line.put("omittedBefore", omitted)).encode()));
  }

  private static Object shown(Object value) {
    return value instanceof String text && text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "..." : value;
  }
}
