package io.borough.verticles.offline.history;

import io.borough.ServiceActor;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.text.Escapes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Base64;
import java.util.Locale;

/** One thing that a write has done, or that a rewind would do. Each field is added to its text and to its JSON. */
public final class Event {
  /** The kinds, whose {@link #word}s are printed. */
  enum Kind {
    PUT, DELETE, CLEAR, EXPIRE, DROP, ERASE, SET_TIMER, CANCEL_TIMER, END_TIMER,
    SEND, RETURN, RECEIVE, DEAD_LETTER, RETRY_LETTER, DROP_LETTER, START_TASK, CANCEL_TASK, END_TASK,
    OVERDUE_TIMER, OMITTED_TIMER, EXPIRED_ENTRY, OPEN_TASKS, LOST_TASKS, NOT_ATOMIC, UNKNOWN;

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether such an event concerns another partition or the outside world. */
    boolean reachesOutside() {
      return switch (this) {
        case SEND, RETURN, RECEIVE, RETRY_LETTER, START_TASK, CANCEL_TASK, END_TASK -> true;
        default -> false;
      };
    }
  }

  private final Kind kind;
  private final StringBuilder text;
  private final JsonObject json;

  Event(Kind kind) {
    this.kind = kind;
    text = new StringBuilder(kind.word());
    json = JsonObject.of("kind", kind.word());
  }

  Kind kind() {
    return kind;
  }

  /** Adds words to the text alone. */
  Event say(String words) {
    text.append(' ').append(words);
    return this;
  }

  Event text(String field, String value) {
    json.put(field, value);
    return say(value);
  }

  Event number(String field, long value) {
    json.put(field, value);
    return say(Long.toString(value));
  }

  /** Adds a time behind the name of its field, unless the time is 0. */
  Event time(String field, long timeMs) {
    return timeMs == 0 ? this : say(field).text(field, Instant.ofEpochMilli(timeMs).toString());
  }

  Event key(String field, Buffer key) {
    return bytes(field, key).say(ShownBytes.key(key));
  }

  Event value(String field, Buffer value) {
    return bytes(field, value).say(ShownBytes.value(value));
  }

  /** Adds the method and the body of a payload, as far as it has them. */
  Event payload(PayloadParts payload) {
    payload.headers().stream().filter(header -> header.name().equalsIgnoreCase(ServiceActor.METHOD)).findFirst()
        .ifPresent(header -> say("calling").text("method", header.value()));
    return payload.body().length() == 0 ? this : say("with").value("body", payload.body());
  }

  Event timer(ExportLine.Timer timer) {
    text("id", timer.id()).time("due", timer.dueMs());
    if (timer.everyMs() != 0) {
      say("every").number("everyMs", timer.everyMs()).say("ms");
    } else if (timer.cron() != null) {
      say("by").text("cron", timer.cron().expression()).say("in").text("zone", timer.cron().zone());
    }
    return payload(timer.payload());
  }

  private Event bytes(String field, Buffer bytes) {
    String plain = ExportWriter.textOf(bytes.getBytes());
    if (plain == null) {
      json.put(field + "Base64", Base64.getEncoder().encodeToString(bytes.getBytes()));
    } else {
      json.put(field, plain);
    }
    return this;
  }

  public JsonObject toJson() {
    return json;
  }

  /** Returns the text as one escaped line. */
  @Override
  public String toString() {
    return Escapes.line(text.toString());
  }
}
