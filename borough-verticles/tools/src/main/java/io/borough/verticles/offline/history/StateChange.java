package io.borough.verticles.offline.history;

import io.borough.verticles.gateway.syntax.JsonDiff;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a write has done to a value or a row of declared state.
 *
 * @param isKnown whether the former value was read
 * @param before null if the key was absent
 * @param after null for a deletion
 * @param fields null unless both values are JSON
 */
record StateChange(boolean isKnown, Buffer before, Buffer after, JsonDiff fields) {
  static StateChange of(boolean isKnown, Buffer before, Buffer after) {
    return new StateChange(isKnown, before, after, JsonDiff.between(before, after));
  }

  /** Returns what follows the key on each line: the whole values, or else each field that has changed. */
  List<String> texts(boolean whole) {
    JsonDiff shown = whole ? null : before == null ? fieldsOfFirstValue() : fields;
    String unknown = isKnown ? "" : " (the former value was not read)";
    if (shown == null || shown.count() == 0) {
      return List.of(text(before, after, whole) + unknown);
    }
    List<String> texts = new ArrayList<>();
    for (JsonDiff.Change field : shown.first()) {
      texts.add((field.path().isEmpty() ? "" : " " + ShownBytes.value(Buffer.buffer(field.path())))
          + (field.after() == null ? " removed" : "") + text(bytesOf(field.before()), bytesOf(field.after()), false)
          + unknown);
    }
    if (shown.count() > texts.size()) {
      texts.add(" and " + (shown.count() - texts.size()) + " more fields, which --whole shows");
    }
    return texts;
  }

  /** Returns the fields of a new object that one line would cut, or null. */
  private JsonDiff fieldsOfFirstValue() {
    return after != null && ShownBytes.isCut(after) && after.getByte(0) == '{'
        ? JsonDiff.between(Buffer.buffer("{}"), after) : null;
  }

  private static Buffer bytesOf(String json) {
    return json == null ? null : Buffer.buffer(json);
  }

  private static String text(Buffer before, Buffer after, boolean whole) {
    return (after == null ? "" : " = " + shown(after, before, whole))
        + (before == null ? "" : before.equals(after) ? " (unchanged)" : " (was " + shown(before, after, whole) + ")");
  }

  private static String shown(Buffer value, Buffer other, boolean whole) {
    return whole ? ShownBytes.whole(value) : other == null ? ShownBytes.value(value) : ShownBytes.value(value, other);
  }
}
