package io.borough.verticles.handler;

import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.node.DeployedHandlers;
import io.borough.impl.topology.NamePattern;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.handler.Deployment.Handlers;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * A node's handlers that bring their own patterns. The instances of one class share a pattern, whichever call deployed
 * them, and the last one gives it back. Thread: any.
 */
public final class PatternHandlers implements DeployedHandlers.Node {
  private static final long DRAIN_MS = 30_000; // as HttpServer.shutdown(): a request with a stream may never end
  private static final long STREAMS_MS = 5_000; // less, because many replies are meant to go on for ever
  private static final long POLL_MS = 10;
  private static final Logger LOG = EscapingLogger.of(PatternHandlers.class);

  private final DeploymentRegistry registry;
  private final Ticker ticker;
  private final RequestLimit limit;
  private final BooleanSupplier isRunning;
  private final Function<Predicate<String>, Future<Void>> sends;
  private final List<Member> members = new ArrayList<>(); // guarded by this

  /**
   * Creates the empty set of a node.
   *
   * @param limit of an instance's requests
   * @param isRunning whether the node can still send a reply
   * @param sends awaits the event bus's sends to the partitions that match; throws while the node does not run
   */
  public PatternHandlers(DeploymentRegistry registry, Ticker ticker, RequestLimit limit, BooleanSupplier isRunning,
      Function<Predicate<String>, Future<Void>> sends) {
    this.registry = registry;
    this.ticker = ticker;
    this.limit = limit;
    this.isRunning = isRunning;
    this.sends = sends;
  }

  @Override
  public synchronized DeployedHandlers.Registration serve(String pattern, RequestVerticle handler, Context context) {
    Handlers deployment = members.stream().filter(each -> each.handler.getClass() == handler.getClass())
        .map(each -> each.deployment).filter(each -> each.pattern().equals(pattern)).findAny()
        .orElseGet(() -> registry.addHandlers(pattern));
    Member member = new Member(deployment, handler, context);
    members.add(member);
    deployment.pool().add(member.instance);
    return member;
  }

  private synchronized void forget(Member member) {
    member.deployment.pool().remove(member.instance);
    if (members.remove(member) && members.stream().noneMatch(each -> each.deployment == member.deployment)) {
      registry.remove(member.deployment);
    }
  }

  private final class Member implements DeployedHandlers.Registration {
    private final Handlers deployment;
    private final RequestVerticle handler;
    private final Context context;
    private final HandlerPool.Instance instance;
    private final AtomicInteger replyStreams = new AtomicInteger();
    private volatile boolean started;
    private volatile boolean draining;

    Member(Handlers deployment, RequestVerticle handler, Context context) {
      this.deployment = deployment;
      this.handler = handler;
      this.context = context;
      this.instance = deployment.pool()
          .newInstance(handler.getClass().getName(), context, this::answer, limit, this::takesRequests);
    }

    /** Vert.x lists a deployment when all its instances have started, and before it tells the caller. */
    private boolean takesRequests() {
      if (!started && context.owner().deploymentIDs().contains(context.deploymentID())) {
        started = true;
      }
      return started && !draining;
    }

    private Future<Payload> answer(Request request) {
      Future<Payload> reply = handler.answer(request);
      return reply == null ? null : reply.onSuccess(this::countStreams);
    }

    private void countStreams(Payload reply) {
      if (reply != null) {
        for (String name : reply.streamNames()) {
          replyStreams.incrementAndGet();
          reply.sent(name).onComplete(ended -> replyStreams.decrementAndGet());
        }
      }
    }

    @Override
    public Future<Void> drain() {
      return Future.succeededFuture().compose(now -> awaitSends()).transform(sent -> finishRequests());
    }

    /** The sends that wait in this node's queues would find no handler, and nobody could repeat them. */
    private Future<Void> awaitSends() {
      List<String> own = List.of(deployment.pattern());
      return takesRequests() ? sends.apply(partition -> NamePattern.longest(own, partition) != null)
          : Future.succeededFuture();
    }

    private Future<Void> finishRequests() {
      registry.noteUndeployment();
      draining = true;
      return awaitNone("requests", instance::open, DRAIN_MS)
          .compose(answered -> awaitNone("streams of replies", replyStreams::get, STREAMS_MS))
          .andThen(drained -> remove());
    }

    private Future<Void> awaitNone(String what, IntSupplier open, long limitMs) {
      Context timers = CallerContext.ofNode(context.owner()); // those of the handler end with it
      return Future.future(done -> poll(timers, what, open, Deadline.after(ticker, limitMs), done));
    }

    private void poll(Context timers, String what, IntSupplier open, Deadline end, Promise<Void> done) {
      registry.noteUndeployment();
      int left = isRunning.getAsBoolean() ? open.getAsInt() : 0;
      if (left > 0 && !end.hasPassed()) {
        Contexts.setTimer(timers, POLL_MS, timer -> poll(timers, what, open, end, done));
        return;
      } else if (left > 0) {
        LOG.warn("{} is undeployed although {} of its {} are open", instance.name(), left, what);
      }
      done.complete();
    }

    @Override
    public void remove() {
      forget(this);
    }
  }
}
