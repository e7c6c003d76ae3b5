package io.borough.impl.client.routing;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable.OwnTerms;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Sends a request to the node that {@link RoutingTable#replicaFor} names, usually the leader of the partition's shard,
 * and retries it, also on other nodes, while that is safe and its deadline has not passed. Sends an open call also to a
 * new leader, or to another replica when its node is silent.
 *
 * <p>Thread: any. Futures complete on the caller's context.
 */
public final class RequestRouter {
  private static final long CHECK_MS = 500;

  final WaitingCalls waiting; // for their next attempt
  final RetryScheduler retries;
  private final CallLines lines = new CallLines();
  private final Membership membership;
  private final RoutingTable routes;
  private final Set<RoutedCall<?>> asking; // calls that may be sent to another node
  private final RoutedCall.Shared shared;
  private final Vertx vertx;
  private final Ticker ticker;
  private final int maxWaiting;
  private final Context clock; // the node's context: a verticle's timers end with the verticle
  private final AtomicBoolean checking = new AtomicBoolean(); // true while the timer of checkOpen is set
  private volatile LongConsumer beforeCalls = point -> { };

  /**
   * Makes a router.
   *
   * @param maxWaiting how many calls may wait for another attempt before new calls fail; the messenger bounds the calls
   *     that are sent
   */
  public RequestRouter(Vertx vertx, Messenger messenger, Membership membership, RoutingTable routes, int maxWaiting) {
    this.vertx = vertx;
    this.membership = membership;
    this.routes = routes;
    this.maxWaiting = maxWaiting;
    this.ticker = messenger.ticker();
    this.asking = ticker.environment().newConcurrentSet();
    this.waiting = new WaitingCalls(ticker);
    this.clock = CallerContext.ofNode(vertx);
    this.retries = new RetryScheduler(clock, waiting, maxWaiting);
    this.shared = new RoutedCall.Shared(messenger, membership, routes, new RingRefresher(messenger, routes), waiting,
        retries, new UnreachedLeaders(membership, routes, ticker), lines, asking::remove);
    routes.onLeader(this::redirectTo);
    routes.onRing(newer -> waiting.wake(ShardId.SYSTEM));
  }

  /** Sets what takes the point of each new call, except a plain read, on the caller's thread before it is sent. */
  public void beforeCalls(LongConsumer taker) {
    beforeCalls = taker;
  }

  /** Returns whether a call of the caller's context to a partition waits in a line: see {@link CallLines}. */
  public boolean hasLine(String partition) {
    return !lines.isEmpty() && lines.has(CallerContext.of(vertx), PartitionHash.of(partition));
  }

  /** Returns whether a node with a replica of the partition is live. Only live nodes tell what they have deployed. */
  public boolean reaches(String partition) {
    Ring ring = routes.ring();
    return ring != null && routes.replicaFor(ring.shardOf(partition), 1, false, membership) != null;
  }

  /**
   * Sends a message to the leader of the partition's shard. {@code request} makes the message from the shard and the
   * bus id of the receiver.
   *
   * <p>Fails by the deadline as {@link RetryPolicy} says, or at once with {@code OVERLOADED} when too many calls wait.
   *
   * @param request may throw {@link ClientSessions.PendingException}
   * @param fence for a handler's write, the only leadership that may take it (see {@link OwnTerms}); otherwise null
   * @param timeoutMs 1 or more
   */
  public <R extends WireMessage> Future<RoutedReply<R>> call(String partition,
      BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, LeaderHint fence, long timeoutMs) {
    return send(partition, PartitionHash.of(partition), request, kind, fence, null, timeoutMs, null);
  }

  /**
   * Sends a request whose deadline may move while an attempt is open, otherwise as {@link #call} does.
   *
   * @param movingNanos returns the present deadline on any thread; null for a fixed one
   */
  public <R extends WireMessage> Future<RoutedReply<R>> request(String partition,
      BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, long timeoutMs, LongSupplier movingNanos) {
    return send(partition, PartitionHash.of(partition), request, kind, null, null, timeoutMs, movingNanos);
  }

  /**
   * Sends a write with an id, otherwise as {@link #call} does. The write stays with the shard that has numbered it
   * until that shard's log refuses the partition, and is then a new one for the shard that the ring names.
   *
   * @param request returns {@link ClientSessions.Write#attempt}
   */
  public <R extends WireMessage> Future<RoutedReply<R>> write(String partition, ClientSessions.Write write,
      BiFunction<ShardId, BusId, WireMessage> request, long timeoutMs) {
    return send(partition, PartitionHash.of(partition), request, RetryPolicy.WRITE, null, write, timeoutMs, null);
  }

  /** Sends a bundle of writes or a question about one: once, and only until another node leads. */
  public <R extends WireMessage> Future<RoutedReply<R>> callOnce(String partition,
      BiFunction<ShardId, BusId, WireMessage> request, long timeoutMs) {
    return begin(partition, PartitionHash.of(partition), request, RetryPolicy.RUN_REST, null, null, timeoutMs, null,
        null);
  }

  /** Goes on as {@link #write} does after a first attempt, which has failed in a bundle. */
  public <R extends WireMessage> Future<RoutedReply<R>> resume(String partition, ClientSessions.Write write,
      BiFunction<ShardId, BusId, WireMessage> request, long timeoutMs, BoroughException inBundle) {
    return begin(partition, PartitionHash.of(partition), request, RetryPolicy.WRITE, null, write, timeoutMs, null,
        inBundle);
  }

  private <R extends WireMessage> Future<RoutedReply<R>> send(String partition, long point,
      BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, LeaderHint fence, ClientSessions.Write write,
      long timeoutMs, LongSupplier movingNanos) {
    if (partition != null && kind != RetryPolicy.READ && kind != RetryPolicy.LOCAL_READ) {
      beforeCalls.accept(point);
    }
    return begin(partition, point, request, kind, fence, write, timeoutMs, movingNanos, null);
  }

  private <R extends WireMessage> Future<RoutedReply<R>> begin(String partition, long point,
      BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, LeaderHint fence, ClientSessions.Write write,
      long timeoutMs, LongSupplier movingNanos, BoroughException inBundle) {
    Context context = CallerContext.of(vertx);
    if (waiting() >= maxWaiting && !RetryPolicy.isUnknown(inBundle)) {
      return CallerContext.failed(vertx, Failures.metIn(RoutedCall.describe(partition, kind),
          ErrorCode.OVERLOADED.failure(maxWaiting + " calls of this node wait for a leader (stream.maxPendingCalls)")));
    }
    RoutedCall<R> call = new RoutedCall<>(shared, context, partition, point, request, kind, fence, write, timeoutMs);
    call.moveDeadline(movingNanos);
    if (fence == null && kind.mayRedirect()) {
      asking.add(call); // until it completes
      checkLater();
    }
    if (inBundle == null) {
      call.attempt();
    } else {
      call.resumeAfter(inBundle);
    }
    return call.future();
  }

  /**
   * Sends a message to the leader of the shard whose arc contains a point, otherwise as {@link #call} does.
   *
   * @param point a hash, as partitions' names have
   */
  public <R extends WireMessage> Future<RoutedReply<R>> callAt(
      long point, BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, long timeoutMs) {
    return send("", point, request, kind, null, null, timeoutMs, null);
  }

  /** Sends a message to the leader of the system shard, otherwise as {@link #call} does. */
  public <R extends WireMessage> Future<R> callCoordinator(WireMessage request, RetryPolicy kind, long timeoutMs) {
    return this.<R>send(null, 0, (shard, busId) -> request, kind, null, null, timeoutMs, null).map(RoutedReply::reply);
  }

  /**
   * Sends a call as {@link #call} does, for the node itself: it ends also when the verticle that needed it is
   * undeployed.
   */
  public <R extends WireMessage> Future<RoutedReply<R>> callForNode(
      String partition, BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, long timeoutMs) {
    Promise<RoutedReply<R>> ended = Promise.promise();
    clock.runOnContext(now -> this.<R>call(partition, request, kind, null, timeoutMs).onComplete(ended));
    return ended.future();
  }

  /**
   * Sends the calls of a shard to its new leader at once: those that wait for their next attempt, and open ones,
   * because the former leader may hang.
   */
  private void redirectTo(LeaderHint leader) {
    NodeAnnouncement node = membership.byNodeId(leader.nodeId());
    if (node != null && !retries.isClosed()) {
      waiting.wake(leader.shard());
      asking.forEach(call -> call.redirectTo(leader.shard(), node.busId()));
    }
  }

  /** Sets a timer while a call is open that may be sent to another node. */
  private void checkLater() {
    if (checking.compareAndSet(false, true)) {
      try {
        Contexts.setTimer(clock, CHECK_MS, timer -> checkOpen());
      } catch (RejectedExecutionException e) { // the Vert.x was closed, and open calls end with it
        checking.set(false);
      }
    }
  }

  private void checkOpen() {
    checking.set(false);
    if (retries.isClosed()) {
      return;
    }
    long now = ticker.nanos();
    asking.forEach(call -> call.checkOpen(now));
    if (!asking.isEmpty()) {
      checkLater();
    }
  }

  /** Ends all retries: calls that wait for another attempt, and later ones, fail with {@code STOPPED}. */
  public void close() {
    retries.close();
  }

  public Ticker ticker() {
    return ticker;
  }

  public RoutingTable routes() {
    return routes;
  }

  /** Returns how many reads, writes and requests to turns have not completed. */
  public int openCalls() {
    return asking.size();
  }

  /** Returns how many calls wait for their next attempt. */
  int waiting() {
    return waiting.size() + lines.following();
  }
}
