package io.borough.impl.client.routing;

import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.Messenger;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Gets a newer ring at once when a shard refuses a partition that this node's ring gives to it. Asks one node at a
 * time. Thread: any.
 */
final class RingRefresher {
  private static final long TIMEOUT_MS = 3_000;

  private final Messenger messenger;
  private final RoutingTable routes;
  private final AtomicBoolean asking = new AtomicBoolean();

  RingRefresher(Messenger messenger, RoutingTable routes) {
    this.messenger = messenger;
    this.routes = routes;
  }

  /** Asks the node that has refused the partition, unless another node is being asked. */
  void ask(BusId busId) {
    Ring known = routes.ring();
    if (known != null && asking.compareAndSet(false, true)) {
      messenger.<RingReply>request(busId, new GetNewerRing(known.epoch()), TIMEOUT_MS).onComplete(reply -> {
        asking.set(false);
        if (reply.succeeded() && reply.result().ring() != null) {
          routes.setRing(reply.result().ring());
        }
      });
    }
  }
}
