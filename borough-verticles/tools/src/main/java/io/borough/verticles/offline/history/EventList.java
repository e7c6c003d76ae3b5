package io.borough.verticles.offline.history;

import io.borough.verticles.offline.history.Event.Kind;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts events, and keeps the first of each kind, so that a thousand messages do not hide one task. */
final class EventList {
  private final int limit;
  private final List<Event> first = new ArrayList<>();
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

  EventList(int limit) {
    this.limit = limit;
  }

  void add(Event event) {
    if (counts.merge(event.kind(), 1L, Long::sum) <= limit) {
      first.add(event);
    }
  }

  boolean isEmpty() {
    return counts.isEmpty();
  }

  Set<Kind> kinds() {
    return counts.keySet();
  }

  JsonObject toJson() {
    JsonObject byKind = new JsonObject();
    counts.forEach((kind, count) -> byKind.put(kind.word(), count));
    return JsonObject.of("counts", byKind, "first", new JsonArray(first.stream().map(Event::toJson).toList()));
  }

  /** Returns the heading and the indented events, or nothing when there are none. */
  String toText(String heading) {
    StringBuilder text = new StringBuilder(isEmpty() ? "" : heading + ":\n");
    first.forEach(event -> text.append("  ").append(event).append('\n'));
    counts.forEach((kind, count) ->
        text.append(count <= limit ? "" : "  and " + (count - limit) + " more of the kind " + kind.word() + "\n"));
    return text.toString();
  }
}
