package io.borough.verticles.shard.outbox;

import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.routing.RoutedReply;
import io.borough.impl.message.OutboxMessages.Deliver;
import io.borough.impl.message.OutboxMessages.Delivered;
import io.borough.impl.message.OutboxMessages.QueuedMessage;
import io.vertx.core.Future;
import java.util.List;

/** Brings messages to the leader of their receiver's shard, whichever node that is or becomes. */
@FunctionalInterface
public interface Courier {
  /** The time of a delivery: to wait for other turns of the receiver, and to run for 30 s. */
  long DELIVER_MS = 60_000;

  /** Delivers messages. The future completes on the caller's context. */
  Future<Delivered> deliver(String receiver, List<QueuedMessage> messages);

  /** Returns the courier that retries as writes do: the receiver's marks make a second copy harmless. */
  static Courier of(RequestRouter router) {
    return (receiver, messages) -> router.<Delivered>call(receiver,
        (shard, busId) -> new Deliver(shard, receiver, messages), RetryPolicy.WRITE, null, DELIVER_MS)
        .map(RoutedReply::reply);
  }
}
