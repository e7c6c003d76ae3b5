package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.flow.Sources;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.RefusalLog;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * What addresses and senders need of a running node or client.
 *
 * @param maxInFlight the option {@code maxRequestsInFlight}, which leaders are assumed to share, or the most open calls
 *     of this node if those are fewer
 */
public record BusHost(Vertx vertx, String clusterName, BusHost.Requester requester, Membership membership,
    RoutingTable routes, ByteBudget budget, RefusalLog refusals, HandlerTraffic traffic, Ticker ticker, int maxInFlight,
    long stopTimeoutMs) {
  /** Sends a request to the handler of a partition, with its place in a run or null. Throws nothing. */
  @FunctionalInterface
  public interface Requester {
    Future<Payload> request(String partition, Payload payload, RequestOptions options, RunPlace place);
  }

  /** Sends a request, and gives up the streams of its reply, which no message can carry. */
  Future<Payload> request(BusRequest request) {
    return request(request, null);
  }

  /** Sends a request in this way, with its place in a run or null. */
  Future<Payload> request(BusRequest request, RunPlace place) {
    return requester.request(request.partition(), request.payload(), request.options(), place)
        .andThen(done -> {
          if (done.succeeded()) {
            done.result().streamNames().forEach(name ->
                Sources.release(done.result().stream(name), ErrorCode.STREAM_RESET.failure("the bus has no streams")));
          }
        });
  }

  RunPlace newRun() {
    return RunPlace.first(ticker.environment().random());
  }

  boolean hasTurns(String partition) {
    return membership.turnsOf(partition) != null;
  }

  boolean knowsLeader(String partition) {
    Ring ring = routes.ring();
    return ring != null && routes.leaderOf(ring.shardOf(partition).shard()) != null;
  }
}
