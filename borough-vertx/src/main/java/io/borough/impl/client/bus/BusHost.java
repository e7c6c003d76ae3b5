package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.request.OrderedRequests.Requester;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.flow.Sources;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.RefusalLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * What addresses and senders need of a running node or client.
 *
 * @param maxInFlight the option {@code maxRequestsInFlight}, which leaders are assumed to share
 */
public record BusHost(Vertx vertx, String clusterName, Requester requester, Membership membership, RoutingTable routes,
    ByteBudget budget, RefusalLog refusals, Ticker ticker, int maxInFlight, long stopTimeoutMs) {
  /** Sends a request, and gives up the streams of its reply, which no message can carry. */
  Future<Payload> request(BusRequest request) {
    return requester.request(request.partition(), request.payload(), request.options())
        .andThen(done -> {
          if (done.succeeded()) {
            done.result().streamNames().forEach(name ->
                Sources.release(done.result().stream(name), ErrorCode.STREAM_RESET.failure("the bus has no streams")));
          }
        });
  }

  boolean hasTurns(String partition) {
    return membership.turnsOf(partition) != null;
  }

  boolean knowsLeader(String partition) {
    Ring ring = routes.ring();
    return ring != null && routes.leaderOf(ring.shardOf(partition).shard()) != null;
  }
}
