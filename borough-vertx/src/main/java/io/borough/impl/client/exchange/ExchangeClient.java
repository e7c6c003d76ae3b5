package io.borough.impl.client.exchange;

import io.borough.Exchange;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.client.request.OrderedRequests;
import io.borough.impl.client.request.OrderedRequests.Requester;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.stream.StreamRoom;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.options.RequestOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Set;

/** Opens the exchanges of a running node, and ends them when the node stops. Thread: any. */
public final class ExchangeClient {
  private final Vertx vertx;
  private final RequestRouter router;
  private final ByteBudget.Account lender;
  private final Requester requester;
  private final Membership membership;
  private final StreamRoom room;
  private final HandlerTraffic traffic;
  private final Set<ExchangeStream<?, ?>> open;
  private volatile boolean closed;

  /** Makes a client without exchanges. */
  public ExchangeClient(Vertx vertx, RequestRouter router, ByteBudget.Account lender, Requester requester,
      Membership membership, StreamRoom room, HandlerTraffic traffic) {
    this.vertx = vertx;
    this.router = router;
    this.lender = lender;
    this.requester = requester;
    this.membership = membership;
    this.room = room;
    this.traffic = traffic;
    this.open = router.ticker().environment().newConcurrentSet();
  }

  /** Does what {@link io.borough.Borough#exchange(String, Class, Class, RequestOptions)} says. */
  public <I, A> Exchange<I, A> open(String partition, Class<I> items, Class<A> answers, RequestOptions given) {
    RequestOptions options = new OrderedRequests(vertx, router.ticker(), requester, partition, given).options();
    if (items == null || answers == null) {
      throw invalid("an exchange needs the classes of its items and of its answers");
    } else if (Buffer.class.isAssignableFrom(items) || Buffer.class.isAssignableFrom(answers)) {
      throw invalid("a stream of buffers has no boundaries, so an exchange cannot count them: send a record that has"
          + " the bytes");
    }
    requireHandler(partition);
    Context context = CallerContext.of(vertx);
    ExchangeStream<I, A> exchange = new ExchangeStream<>(context,
        (delayMs, task) -> Contexts.setTimer(context, delayMs, timer -> task.run()), router.ticker().environment(),
        lender, new RoutedTarget(partition, options), items, answers);
    if (Contexts.isDeployment(context)) {
      Contexts.addCloseHook(context, exchange);
    }
    traffic.exchange(partition, exchange.outcome());
    open.add(exchange);
    exchange.outcome().onComplete(over -> {
      open.remove(exchange);
      Contexts.removeCloseHook(context, exchange);
    });
    if (closed) {
      close();
    }
    return exchange;
  }

  private void requireHandler(String partition) {
    if (membership.turnsOf(partition) != null) {
      throw invalid("actors serve partition " + partition + ", and an exchange needs a request handler: a sink streams"
          + " into a service");
    }
  }

  private static BoroughException invalid(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(why));
  }

  /** Fails every exchange with {@code STOPPED}, also one that has no request. */
  public void close() {
    closed = true;
    open.forEach(exchange -> exchange.failLater(ErrorCode.STOPPED.failure("the node of the exchange has stopped")));
  }

  private final class RoutedTarget implements ExchangeStream.Target {
    private final String partition;
    private final RequestOptions options;

    RoutedTarget(String partition, RequestOptions options) {
      this.partition = partition;
      this.options = options;
    }

    @Override
    public String partition() {
      return partition;
    }

    @Override
    public long timeoutMs() {
      return options.getTimeoutMs();
    }

    @Override
    public Future<Payload> request(Payload payload) {
      requireHandler(partition); // actors may have taken the partition since
      return requester.request(partition, payload, options);
    }

    @Override
    public void resends(ErrorCode cause) {
      traffic.resent(partition, cause);
    }

    @Override
    public NodeId leader() {
      Ring ring = router.routes().ring();
      LeaderHint hint = ring == null ? null : router.routes().leaderOf(ring.shardOf(partition).shard());
      return hint == null ? null : hint.nodeId();
    }

    @Override
    public boolean isLocal() {
      NodeAnnouncement self = membership.self();
      return self != null && self.node().nodeId().equals(leader());
    }

    @Override
    public StreamRoom room() {
      return room;
    }
  }
}
