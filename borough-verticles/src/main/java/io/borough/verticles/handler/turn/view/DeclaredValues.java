package io.borough.verticles.handler.turn.view;

import io.borough.KeyRange;
import io.borough.ReadTurn;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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

  /** Reads the values of an actor that is being activated. */
  public static Future<DeclaredValues> load(ReadTurn state, List<Buffer> keys) {
    return read(state, keys).map(stored -> new DeclaredValues(keys, stored));
  }

  /** Turns may have written more than one read returns. Then the values are read in halves, one after the other. */
  private static Future<List<Buffer>> read(ReadTurn state, List<Buffer> keys) {
    return state.getMany(keys).recover(cause -> {
      if (keys.size() == 1 || Failures.of(cause).code() != ErrorCode.BATCH_TOO_LARGE) {
        return Future.failedFuture(cause);
      }
      int half = keys.size() / 2;
      return read(state, keys.subList(0, half)).compose(first -> read(state, keys.subList(half, keys.size()))
          .map(second -> Stream.concat(first.stream(), second.stream()).toList()));
    });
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
