package io.borough.impl.client.call;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.routing.ClientSessions;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.message.RaftMessages.BundleRequest;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gathers the small writes without conditions that an event loop makes in one tick into a {@link WriteBundle} for each
 * shard. A write goes alone, and at once, if this node has no other write open with its shard.
 *
 * <p>Thread: any; a tick belongs to its event loop. Bound: one bundle for each event loop and shard.
 *
 * @see "docs/internals/decisions/0019-bundles.md"
 */
final class WriteBundles {
  private static final int MAX_COMMAND_BYTES = 1_024; // a larger write costs more by its bytes than by its call

  private final RequestRouter router;
  private final ClientSessions sessions;
  private final Map<Object, Tick> ticks = new ConcurrentHashMap<>(); // by the event loop

  /** The bundles that wait for the end of a tick. They all follow one ring, so that a partition has one bundle. */
  private record Tick(Ring ring, Map<ShardId, WriteBundle> bundles) {
    void send(ShardId shard) {
      WriteBundle bundle = bundles.remove(shard);
      if (bundle != null) {
        bundle.send();
      }
    }

    void sendAll() {
      while (!bundles.isEmpty()) {
        send(bundles.keySet().iterator().next());
      }
    }
  }

  WriteBundles(RequestRouter router, ClientSessions sessions) {
    this.router = router;
    this.sessions = sessions;
  }

  /** Sends a write that has no conditions, now or at the end of the tick. Completes with its revision. */
  Future<Long> send(WriteBundle.Write write) {
    Context context = Vertx.currentContext();
    Ring known = router.routes().ring();
    if (known == null || !isEventLoop(context) || write.command().length > MAX_COMMAND_BYTES
        || router.hasLine(write.partition())) {
      return write.send();
    }
    Tick tick = ticks.get(Contexts.eventLoop(context));
    Ring ring = tick == null ? known : tick.ring;
    ShardId shard = ring.shardAt(PartitionHash.of(write.partition())).shard();
    WriteBundle bundle = tick == null ? null : tick.bundles.get(shard);
    if (bundle == null ? !sessions.hasOpenWrites(shard) : bundle.timeoutMs() != write.timeoutMs()) {
      return write.send(); // which sends the bundle first
    }
    tick = tick != null ? tick : begin(context, ring);
    if (tick == null) {
      return write.send();
    } else if (bundle == null) {
      bundle = new WriteBundle(router, sessions, shard, write.timeoutMs());
      tick.bundles.put(shard, bundle);
    }
    Future<Long> revision = bundle.add(write, context);
    if (bundle.size() == BundleRequest.MAX_WRITES) {
      tick.send(shard);
    }
    return revision;
  }

  private static boolean isEventLoop(Context context) {
    return context != null && context.isEventLoopContext() && Contexts.inThread(context);
  }

  /** Begins a tick, or returns null when the event loop takes no more tasks. */
  private Tick begin(Context context, Ring ring) {
    Object loop = Contexts.eventLoop(context);
    Tick tick = new Tick(ring, new LinkedHashMap<>());
    boolean willEnd = CallerContext.runLater(context, () -> {
      ticks.remove(loop); // first, or a caller that repeats a refused write at once would keep the event loop for ever
      tick.sendAll();
    });
    Tick other = willEnd ? ticks.put(loop, tick) : null;
    assert other == null || broken("an event loop begins a tick before its last one has ended");
    return willEnd ? tick : null;
  }

  /** Sends what this event loop has gathered for the shard of a point, so that no later call overtakes it. */
  void sendBefore(long point) {
    Tick tick = ownTick();
    if (tick != null) {
      tick.send(tick.ring.shardAt(point).shard());
    }
  }

  /** Sends all that this event loop has gathered. */
  void sendAll() {
    Tick tick = ownTick();
    if (tick != null) {
      tick.sendAll();
    }
  }

  private Tick ownTick() {
    Context context = ticks.isEmpty() ? null : Vertx.currentContext();
    return isEventLoop(context) ? ticks.get(Contexts.eventLoop(context)) : null;
  }
}
