package io.borough.verticles.handler;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the open requests of each shard and pauses shards, so that open requests can end before this node transfers a
 * shard's leadership.
 *
 * <p>Thread: the dispatcher's event loop, except {@link #ended}. Has at most one entry for each shard.
 */
final class RequestGate {
  private static final long POLL_MS = 5;

  private final Vertx vertx;
  private final Ticker ticker;
  private final Map<ShardId, AtomicInteger> open = new ConcurrentHashMap<>();
  private final Map<ShardId, Long> pausedUntil = new HashMap<>();

  RequestGate(Vertx vertx, Ticker ticker) {
    this.vertx = vertx;
    this.ticker = ticker;
  }

  void begun(ShardId shard) {
    countOf(shard).incrementAndGet();
  }

  /** Any thread. */
  void ended(ShardId shard) {
    countOf(shard).decrementAndGet();
  }

  private AtomicInteger countOf(ShardId shard) {
    return open.computeIfAbsent(shard, first -> new AtomicInteger());
  }

  boolean isPaused(ShardId shard) {
    Long end = pausedUntil.get(shard);
    if (end != null && ticker.nanos() - end >= 0) {
      pausedUntil.remove(shard);
      end = null;
    }
    return end != null;
  }

  /** Begins or ends a pause. Replies when no request is open, or fails when requests are open after half the pause. */
  void pause(Inbound<PauseRequests> inbound) {
    PauseRequests pause = inbound.message();
    if (pause.forMs() == 0) {
      pausedUntil.remove(pause.shard());
      inbound.reply(new Ack());
      return;
    }
    long now = ticker.nanos();
    pausedUntil.put(pause.shard(), now + TimeUnit.MILLISECONDS.toNanos(pause.forMs()));
    awaitIdle(inbound, pause.shard(), now + TimeUnit.MILLISECONDS.toNanos(pause.forMs() / 2));
  }

  private void awaitIdle(Inbound<PauseRequests> inbound, ShardId shard, long untilNanos) {
    if (countOf(shard).get() == 0) {
      inbound.reply(new Ack());
    } else if (ticker.nanos() - untilNanos >= 0) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("shard " + shard + " still has open requests"));
    } else {
      vertx.setTimer(POLL_MS, look -> awaitIdle(inbound, shard, untilNanos));
    }
  }
}
