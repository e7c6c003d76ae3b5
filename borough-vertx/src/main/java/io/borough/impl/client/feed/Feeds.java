package io.borough.impl.client.feed;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.routing.RoutedReply;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The open feeds of a running node, and the parts by which they reach replicas. Bounds the shards that they follow,
 * tells them of new leaders, and ends them when the node stops.
 *
 * <p>Thread: any.
 */
public final class Feeds {
  /** The changes that all feeds may hold during their snapshots, besides a page for each shard. */
  private static final long READ_AHEAD_BYTES = 8 << 20;

  private final Messenger messenger;
  private final Membership membership;
  private final RequestRouter router;
  private final long timeoutMs;
  private final int maxShards;
  private final Semaphore shards;
  private final Set<Listener> open;
  private final AtomicLong readAheadBytes = new AtomicLong();
  private final LogLimiter warnings = new LogLimiter(1, Duration.ofSeconds(10));
  private volatile boolean closed;

  /** An open feed. Its methods are called on any thread. */
  interface Listener {
    void leaderChanged(ShardId shard);

    void nodeStopped();
  }

  /**
   * Creates the feeds of a node.
   *
   * @param timeoutMs of a call that does not wait for changes
   * @param maxCalls how many calls of the node may be open; each followed shard has one, and feeds may take half
   */
  public Feeds(Messenger messenger, Membership membership, RequestRouter router, long timeoutMs, int maxCalls) {
    this.messenger = messenger;
    this.membership = membership;
    this.router = router;
    this.open = messenger.ticker().environment().newConcurrentSet();
    this.timeoutMs = timeoutMs;
    this.maxShards = maxCalls / 2;
    this.shards = new Semaphore(maxShards);
    router.routes().onLeader(hint -> open.forEach(feed -> feed.leaderChanged(hint.shard())));
  }

  /** Adds a feed. Throws {@code STOPPED} after {@link #close}. */
  void add(Listener feed) {
    open.add(feed);
    ensureOpen(); // after the addition, so that one of the two threads sees the other's write
  }

  /** Throws {@code STOPPED} after {@link #close}. */
  void ensureOpen() {
    if (closed) {
      throw stopped();
    }
  }

  void remove(Listener feed) {
    open.remove(feed);
  }

  /** Counts the shards that a feed follows. Throws {@code OVERLOADED} when they are too many. */
  void reserve(int count) {
    if (!shards.tryAcquire(count)) {
      throw ErrorCode.OVERLOADED.failure(
          "the feeds of this node may follow " + maxShards + " shards together, half of stream.maxPendingCalls");
    }
  }

  void release(int count) {
    shards.release(count);
  }

  /** Counts the bytes by which a feed has read further ahead; negative for those that it has delivered. */
  void countReadAhead(long bytes) {
    readAheadBytes.addAndGet(bytes);
  }

  boolean mayReadAhead() {
    return readAheadBytes.get() < READ_AHEAD_BYTES;
  }

  /** Returns whether a feed may warn that it starts over, as thousands may do at once. */
  boolean mayWarn() {
    return warnings.tryAcquire(messenger.ticker().nanos()) != LogLimiter.NO_LINE;
  }

  /** Fails every feed with {@code STOPPED}. */
  public void close() {
    closed = true;
    open.forEach(Listener::nodeStopped);
  }

  static BoroughException stopped() {
    return ErrorCode.STOPPED.failure("the node has stopped");
  }

  Messenger messenger() {
    return messenger;
  }

  long timeoutMs() {
    return timeoutMs;
  }

  /** Returns the newest known ring, or null. */
  Ring ring() {
    return router.routes().ring();
  }

  /** Returns the live node that is known to lead a shard, or null. */
  BusId leaderOf(ShardId shard) {
    LeaderHint hint = router.routes().leaderOf(shard);
    return hint == null ? null : busIdOf(hint.nodeId());
  }

  /** Returns a node's bus id, or null when the node is not live. */
  BusId busIdOf(NodeId nodeId) {
    NodeAnnouncement node = membership.byNodeId(nodeId);
    return node == null ? null : node.busId();
  }

  /** Sends a linearizable read to the leader of a feed's shard, until the ring gives a part to another shard. */
  <R extends WireMessage> Future<RoutedReply<R>> askLeader(FeedScope scope, WireMessage request) {
    return router.callAt(scope.firstPoint(), (shard, busId) -> {
      if (!scope.agreesWith(ring())) {
        throw scope.moved();
      }
      return request;
    }, RetryPolicy.READ, timeoutMs);
  }
}
