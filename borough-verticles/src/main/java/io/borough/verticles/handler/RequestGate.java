package io.borough.verticles.handler;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.RequestOptions;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Pauses the requests of shards, so that open requests can end before this node ends a shard's term.
 *
 * <p>While a pause waits for long requests, it refuses only their partitions, so that short calls to the others do not
 * wait for seconds. A long request may be a short one that has stalled, so its refusals end with it, unless it has
 * lasted a second: its caller's next one would then take long too. If others begin such requests, it refuses all.
 *
 * <p>Thread: the dispatcher's event loop. Has at most one pause for each shard.
 */
final class RequestGate {
  private static final long POLL_MS = 5;
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(100); // from this age on a request is long
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(1);
  /** Only an upload with an idle timeout gets older. It may never end, so no pause waits for it. */
  private static final long ENDLESS_NANOS = TimeUnit.MILLISECONDS.toNanos(RequestOptions.MAX_TIMEOUT_MS);
  /** A caller of long requests may be between two of them when a pause begins. So those of this time are tolerated. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Vertx vertx;
  private final Ticker ticker;
  private final OpenRequests requests;
  private final RoutingTable routes;
  private final Map<ShardId, Pause> pauses = new HashMap<>();

  private static final class Pause {
    private final long beganNanos;
    private final long forNanos;
    private final Set<String> lastingPartitions = new HashSet<>(); // which have had a lasting request during the pause
    private Set<String> slowPartitions = Set.of(); // which have an open long request
    private boolean overtaken; // a late request has become a lasting one
    private boolean refusesAll;

    Pause(long beganNanos, long forMs) {
      this.beganNanos = beganNanos;
      this.forNanos = TimeUnit.MILLISECONDS.toNanos(forMs);
    }

    boolean isLate(OpenRequest request) {
      return request.beganNanos() - beganNanos > GRACE_NANOS;
    }

    boolean refuses(String partition) {
      return refusesAll || slowPartitions.contains(partition) || lastingPartitions.contains(partition);
    }
  }

  RequestGate(Vertx vertx, Ticker ticker, OpenRequests requests, RoutingTable routes) {
    this.vertx = vertx;
    this.ticker = ticker;
    this.requests = requests;
    this.routes = routes;
  }

  boolean isPaused(ShardId shard, String partition) {
    Pause pause = pauses.get(shard);
    if (pause != null && ticker.nanos() - pause.beganNanos >= pause.forNanos) {
      pauses.remove(shard);
      return false;
    }
    return pause != null && pause.refuses(partition);
  }

  /** Begins or ends a pause. Replies when the awaited requests have ended, or fails after half the pause. */
  void pause(Inbound<PauseRequests> inbound) {
    PauseRequests asked = inbound.message();
    if (asked.forMs() == 0) {
      pauses.remove(asked.shard());
      inbound.reply(new Ack());
      return;
    }
    Pause pause = new Pause(ticker.nanos(), asked.forMs());
    pauses.put(asked.shard(), pause);
    awaitIdle(inbound, pause);
  }

  private void awaitIdle(Inbound<PauseRequests> inbound, Pause pause) {
    PauseRequests asked = inbound.message();
    long now = ticker.nanos();
    List<OpenRequest> open = requests.all()
        .filter(request -> shardOf(request).equals(asked.shard()) && now - request.beganNanos() < ENDLESS_NANOS)
        .toList();
    List<OpenRequest> slow = open.stream().filter(request -> now - request.beganNanos() >= LONG_NANOS).toList();
    for (OpenRequest request : slow) {
      if (now - request.beganNanos() >= LASTING_NANOS) {
        pause.lastingPartitions.add(request.partition());
        pause.overtaken |= pause.isLate(request);
      }
    }
    pause.slowPartitions = slow.stream().map(OpenRequest::partition).collect(Collectors.toSet());
    // Requests are admitted only while an early one is open, so late ones cannot prolong the pause one after another.
    pause.refusesAll = !asked.awaitsLong() || pause.overtaken || slow.stream().allMatch(pause::isLate);
    if (open.size() == (asked.awaitsLong() ? 0 : slow.size())) {
      inbound.reply(new Ack());
    } else if (now - pause.beganNanos >= pause.forNanos / 2) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("shard " + asked.shard() + " still has open requests"));
    } else {
      vertx.setTimer(POLL_MS, look -> awaitIdle(inbound, pause));
    }
  }

  /** A split may have moved the request's partition since the request began. */
  private ShardId shardOf(OpenRequest request) {
    Ring ring = routes.ring();
    return ring == null ? request.message().shard() : ring.shardOf(request.partition()).shard();
  }
}
