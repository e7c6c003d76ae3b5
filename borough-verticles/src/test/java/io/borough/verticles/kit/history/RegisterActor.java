package io.borough.verticles.kit.history;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads, puts and compares keys by its memory alone: a history shows when that memory is old. The headers {@code key}
 * and {@code expected} say what is meant, and the body is the new value.
 */
public final class RegisterActor extends PartitionActor {
  /** The partitions of {@link Registers}. */
  public static final String PATTERN = "p*";

  private final Map<String, String> values = new HashMap<>();

  @Override
  public Future<Void> activate(ReadTurn state) {
    return state.list(new ScanOptions()).map(entries -> {
      entries.forEach(entry -> values.put(entry.key().toString(), entry.value().toString()));
      return null;
    });
  }

  /** Answers "true" when it has written. */
  @Override
  public Future<Payload> turn(Turn turn) {
    String key = turn.payload().headers().get("key");
    String expected = turn.payload().headers().get("expected");
    boolean writes = expected == null || expected.equals(String.valueOf(values.get(key)));
    if (writes) {
      String value = turn.payload().body();
      values.put(key, value);
      turn.put(Buffer.buffer(key), Buffer.buffer(value));
    }
    return Future.succeededFuture(Payload.of(Boolean.toString(writes)));
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    return Future.succeededFuture(Payload.of(values.get(read.payload().headers().get("key"))));
  }
}
