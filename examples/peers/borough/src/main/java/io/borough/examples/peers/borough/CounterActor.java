package io.borough.examples.peers.borough;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** A counter in its partition: each turn reads it, writes the next value and replies with that. */
public final class CounterActor extends PartitionActor {
  static final Buffer KEY = Buffer.buffer("count");

  /** Called by the node for each partition. */
  public CounterActor() {}

  /** Returns the count of a stored value, which is null before the first turn. */
  static long countOf(Buffer stored) {
    return stored == null ? 0 : stored.getLong(0);
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    return turn.get(KEY).map(stored -> {
      Buffer next = Buffer.buffer(Long.BYTES).appendLong(countOf(stored) + 1);
      turn.put(KEY, next);
      return Payload.of(next);
    });
  }
}
