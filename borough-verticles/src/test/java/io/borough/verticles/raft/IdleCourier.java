package io.borough.verticles.raft;

import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.FloorPage;
import io.borough.impl.message.outbox.OutboxMessages.FloorRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.shard.outbox.Courier;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/** The courier of a {@link TestNode}, on which no turns run. */
final class IdleCourier implements Courier {
  @Override
  public Future<Delivered> deliver(String receiver, List<QueuedMessage> messages) {
    return Future.failedFuture("no turns run here");
  }

  @Override
  public Future<FloorPage> floorAt(long point, Function<ShardId, FloorRequest> request) {
    return Future.failedFuture("no turns run here");
  }
}
