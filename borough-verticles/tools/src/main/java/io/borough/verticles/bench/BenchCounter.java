package io.borough.verticles.bench;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/**
 * The actor of a benchmark's nodes: counts the requests to its partition in an entry, and answers reads by its memory.
 */
public final class BenchCounter extends PartitionActor {
  public static final String PATTERN = "bench-count-*";
  static final Buffer KEY = Buffer.buffer("count");

  private Buffer count; // null before the first request

  /** Called by the node for each partition. */
  public BenchCounter() {}

  /** Returns the name of a counter's partition. */
  static String partition(int counter) {
    return "bench-count-" + counter;
  }

  /** Returns the count after a stored one, which is null before the first. */
  static Buffer next(Buffer stored) {
    return Buffer.buffer(Long.BYTES).appendLong(stored == null ? 1 : stored.getLong(0) + 1);
  }

  @Override
  public Future<Void> activate(ReadTurn state) {
    return state.get(KEY).map(stored -> {
      count = stored;
      return null;
    });
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    return turn.get(KEY).map(stored -> {
      Buffer next = next(stored);
      turn.put(KEY, next);
      count = next;
      return Payload.of(next);
    });
  }

  @Override
  public Future<Payload> read(ReadTurn read) {
    return Future.succeededFuture(Payload.of(count));
  }
}
