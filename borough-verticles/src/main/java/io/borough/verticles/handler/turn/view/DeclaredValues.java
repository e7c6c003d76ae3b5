package io.borough.verticles.handler.turn.view;

import io.borough.KeyRange;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The bytes of the values that one actor has declared. They follow every write of its turns, also those by raw keys.
 * They are as current as the actor's fields: a turn that has written and does not take effect ends the actor.
 *
 * <p>Thread: the actor's context.
 */
public final class DeclaredValues {
  /** Of an actor without values; ignores writes. */
  public static final DeclaredValues NONE = new DeclaredValues(List.of(), List.of());

  private final Map<Buffer, Buffer> values = new HashMap<>(); // null for an absent key

  public DeclaredValues(List<Buffer> keys, List<Buffer> stored) {
    for (int i = 0; i < keys.size(); i++) {
      values.put(keys.get(i), stored.get(i));
    }
  }

  boolean has(Buffer key) {
    return !values.isEmpty() && values.containsKey(key);
  }

  Buffer get(Buffer key) {
    return values.get(key);
  }

  /** Notes a put, or a deletion when the value is null. */
  void put(Buffer key, Buffer value) {
    if (has(key)) {
      values.put(key, value);
    }
  }

  void clear(KeyRange range) {
    if (!values.isEmpty()) {
      values.replaceAll((key, value) -> range.contains(key) ? null : value);
    }
  }
}
