package io.borough.verticles.access;

import io.borough.impl.text.Escapes;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Records who changed the cluster and who was refused: a line of JSON for each event, in the logger {@code
 * borough.audit}.
 *
 * <p>Strangers cause events, so each kind has a bound: 60 lines at once, and then one a second. A later line of the
 * kind says how many were omitted. Nothing that is logged here may be a key, a value or a credential.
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
  private static final long NANOS_PER_LINE = 1_000_000_000;
  private static final int MAX_TEXT = 200;

  private final Consumer<String> lines;
  private final LongSupplier nanoTime;
  private final Map<Event, Allowance> allowances = new EnumMap<>(Event.class); // guarded by this

  /** How many lines of one kind may be written. */
  private static final class Allowance {
    private long usedUntilNanos;
    private long omitted;
  }

  /** Creates a log that writes to the logger. */
  public AuditLog() {
    this(EscapingLogger.of("borough.audit")::info, System::nanoTime);
  }

  /**
   * Creates a log that writes its lines to another place.
   *
   * @param nanoTime the clock of {@link System#nanoTime}
   */
  public AuditLog(Consumer<String> lines, LongSupplier nanoTime) {
    this.lines = lines;
    this.nanoTime = nanoTime;
    for (Event event : Event.values()) {
      Allowance allowance = new Allowance();
      allowance.usedUntilNanos = nanoTime.getAsLong();
      allowances.put(event, allowance);
    }
  }

  /**
   * Writes a line, or counts it as omitted.
   *
   * @param details the fields after the time and the event; texts are cut off after 200 characters
   */
  public void record(Event event, JsonObject details) {
    long omitted = take(event);
    if (omitted < 0) {
      return;
    }
    JsonObject line = new JsonObject().put("time", Instant.now().toString()).put("event", event.name());
    details.forEach(field -> line.put(field.getKey(), shown(field.getValue())));
    lines.accept(Escapes.line((omitted == 0 ? line : line.put("omittedBefore", omitted)).encode()));
  }

  /** Returns how many lines were omitted since the last one; -1 when this one is to be omitted, too. */
  private synchronized long take(Event event) {
    Allowance allowance = allowances.get(event);
    long now = nanoTime.getAsLong();
    long next = Math.max(0, allowance.usedUntilNanos - now) + NANOS_PER_LINE;
    if (next > MAX_LINES_AT_ONCE * NANOS_PER_LINE) {
      allowance.omitted++;
      return -1;
    }
    allowance.usedUntilNanos = now + next;
    long omitted = allowance.omitted;
    allowance.omitted = 0;
    return omitted;
  }

  private static Object shown(Object value) {
    return value instanceof String text && text.length() > MAX_TEXT ? text.substring(0, MAX_TEXT) + "..." : value;
  }
}
