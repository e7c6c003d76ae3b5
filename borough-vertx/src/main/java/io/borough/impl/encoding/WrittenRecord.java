package io.borough.impl.encoding;

/**
 * A record as the event bus carries it. An exposed address passes it on unread, since its own class of that name may be
 * of another release.
 */
public record WrittenRecord(String className, JsonText json) {
  /** Writes a record, or returns one that is written. Throws {@link IllegalArgumentException} without a JSON form. */
  public static WrittenRecord of(Object body) {
    return body instanceof WrittenRecord written ? written
        : new WrittenRecord(body.getClass().getName(), JsonValues.toText(body));
  }
}
