package io.borough.verticles.release;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A line of {@code requests.txt} or {@code commands.txt}: a call, and after {@code " ~ "} markers that say how to read
 * its answer. A name in braces within the call is a placeholder ({@link ReleasedProgram}).
 *
 * <ul>
 *   <li>{@code head}: the body is not described.
 *   <li>{@code events}: the lines are events, whose number and positions may differ between runs.
 *   <li>{@code until=TEXT}: as {@code events}, for a response without an end. It is read up to a line with the text.
 *   <li>{@code again}: the command is run until its answer is not {@code UNAVAILABLE}. A slow machine abandons splits.
 *   <li>After {@code GET /metrics?...}: the names of the metrics that are described.
 *   <li>Any other marker names a field of JSON whose value differs between runs. Only its presence is described.
 * </ul>
 *
 * <p>{@link TableFacts} has the markers of {@code table-commands.txt}.
 */
record ScriptLine(String call, List<String> markers) {
  private static final String UNTIL = "until=";

  static ScriptLine parse(String line) {
    String[] callAndMarkers = line.split(" ~ ", 2);
    return new ScriptLine(callAndMarkers[0],
        callAndMarkers.length == 1 ? List.of() : List.of(callAndMarkers[1].split(" ")));
  }

  /** Returns a part of a call with the texts of its placeholders. */
  static String fill(String part, Map<String, String> placeholders) {
    String filled = part;
    for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
      filled = filled.replace("{" + placeholder.getKey() + "}", placeholder.getValue());
    }
    return filled;
  }

  boolean describesBody() {
    return !markers.contains("head") && !call.equals("GET /metrics");
  }

  boolean awaitsCluster() {
    return markers.contains("again");
  }

  boolean hasEvents() {
    return markers.contains("events") || until().isPresent();
  }

  Optional<String> until() {
    return markers.stream().filter(marker -> marker.startsWith(UNTIL)).map(marker -> marker.substring(UNTIL.length()))
        .findAny();
  }

  boolean varies(String field) {
    return markers.contains(field);
  }
}
