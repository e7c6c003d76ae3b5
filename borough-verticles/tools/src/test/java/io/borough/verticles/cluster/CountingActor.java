package io.borough.verticles.cluster;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.vertx.core.Future;

/** Counts the turns of its partition under the key {@code count}. Runs on the previous release as well. */
public final class CountingActor extends PartitionActor {
  @Override
  public Future<Payload> turn(Turn turn) {
    return turn.as(Codec.string(), Codec.string())
        .update("count", count -> count == null ? "1" : Long.toString(Long.parseLong(count) + 1)).map(Payload::of);
  }

  @Override
  public Future<Void> timer(Turn turn, Timer timer) {
    return turn(turn).mapEmpty();
  }
}
