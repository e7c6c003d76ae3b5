package io.borough.verticles.shard.outbox;

import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.routing.RoutedReply;
import io.borough.impl.message.outbox.OutboxMessages.Deliver;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.FloorPage;
import io.borough.impl.message.outbox.OutboxMessages.FloorRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * Brings messages to the leader of their receiver's shard, and asks the leader of their sender's shard for its floor,
 * whichever nodes those are or become. The futures complete on the caller's context.
 */
public interface Courier {
  /** The time of a delivery: to wait for other turns of the receiver, and to run for 30 s. */
  long DELIVER_MS = 60_000;
  /** The time for a page of a floor, which outlasts an election. */
  long FLOOR_MS = 5_000;

  /** Delivers messages. */
  Future<Delivered> deliver(String receiver, List<QueuedMessage> messages);

  /** Asks the shard that holds a point. */
  Future<FloorPage> floorAt(long point, Function<ShardId, FloorRequest> request);

  /** Returns the courier that retries deliveries as writes are: the receiver's marks make a second copy harmless. */
  static Courier of(RequestRouter router) {
    return new Courier() {
      @Override
      public Future<Delivered> deliver(String receiver, List<QueuedMessage> messages) {
        return router.<Delivered>call(receiver,
            (shard, busId) -> new Deliver(shard, receiver, messages), RetryPolicy.WRITE, null, DELIVER_MS)
            .map(RoutedReply::reply);
      }

      @Override
      public Future<FloorPage> floorAt(long point, Function<ShardId, FloorRequest> request) {
        return router.<FloorPage>callAt(point, (shard, busId) -> request.apply(shard), RetryPolicy.LONG_READ, FLOOR_MS)
            .map(RoutedReply::reply);
      }
    };
  }
}
