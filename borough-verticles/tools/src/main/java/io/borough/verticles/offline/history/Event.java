package io.borough.verticles.offline.history;

import io.borough.ServiceActor;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.log.Escapes;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One thing that a write has done, or that a rewind would do. Each field is added to its text and to its JSON. */
public final class Event {
  /** The kinds, whose {@link #word}s are printed. */
  enum Kind {
    PUT, DELETE, CLEAR, EXPIRE, DROP, ERASE, SET_TIMER, CANCEL_TIMER, END_TIMER,
    SEND, RETURN, RECEIVE, DEAD_LETTER, RETRY_LETTER, DROP_LETTER, START_TASK, CANCEL_TASK, END_TASK,
    OVERDUE_TIMER, OMITTED_TIMER, EXPIRED_ENTRY, OPEN_TASKS, LOST_TASKS, UNKNOWN;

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

  /** A piece of the text, with its leading blank. Each of several texts gets a line of its own. */
  private interface Part {
    List<String> texts(boolean whole);
  }

  private final Kind kind;
  private final List<Part> parts = new ArrayList<>();
  private final JsonObject json;

  Event(Kind kind) {
    this.kind = kind;
    json = JsonObject.of("kind", kind.word());
  }

  Kind kind() {
    return kind;
  }

  /** Adds words to the text alone. */
  Event say(String words) {
    parts.add(whole -> List.of(" " + words));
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
    parts.add(whole -> List.of(" " + (whole ? ShownBytes.whole(value) : ShownBytes.value(value))));
    return bytes(field, value);
  }

  Event change(StateChange change) {
    parts.add(change::texts);
    if (change.after() != null) {
      bytes("value", change.after());
    }
    if (change.before() != null) {
      bytes("before", change.before());
    } else if (!change.isKnown()) {
      json.put("beforeUnknown", true);
    }
    if (change.fields() != null) {
      json.put("fields", change.fields().toJson());
    }
    return this;
  }

  /** Adds the method and the body of a payload, as far as it has them. */
  Event payload(PayloadParts payload) {
    return payload(payload, "");
  }

  /** Adds the payload of a task. The text leaves out the method if the task's name ends with it. */
  Event payload(PayloadParts payload, String task) {
    payload.headers().stream().filter(header -> header.name().equalsIgnoreCase(ServiceActor.METHOD)).findFirst()
        .ifPresent(header -> {
          json.put("method", header.value());
          if (!task.endsWith("." + header.value())) {
            say("calling").say(header.value());
          }
        });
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

  /** Returns the text as escaped lines, with whole values or with their beginnings and their changed fields. */
  public List<String> lines(boolean whole) {
    Stream<String> lines = Stream.of(kind.word());
    for (Part part : parts) {
      List<String> texts = part.texts(whole);
      lines = lines.flatMap(line -> texts.stream().map(line::concat));
    }
    return lines.map(Escapes::line).toList();
  }

  /** Returns the text as one escaped line. */
  @Override
  public String toString() {
    return String.join("; ", lines(false));
  }
}
