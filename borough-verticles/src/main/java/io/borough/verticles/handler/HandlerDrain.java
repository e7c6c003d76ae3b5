package io.borough.verticles.handler;

import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Lets a handler that is being undeployed finish what can finish: its open requests, and then the streams of its
 * replies, except those of exchanges and the open channels of requests. When Vert.x then closes the handler's context,
 * the remaining streams fail, and {@link OpenRequests} breaks the requests that are resent or have had their time.
 *
 * <p>Thread: any.
 */
public final class HandlerDrain {
  private static final long REQUESTS_MS = 30_000; // as HttpServer.shutdown(): a request with a stream may never end
  private static final long STREAMS_MS = 5_000; // less, because many replies are meant to go on for ever
  /** The longest wait in which nobody serves the other partitions. Their requests wait for 5 s by default. */
  private static final long UNSERVED_MS = 3_000;
  /** After this time a drain is held up, and the requests that wait for the successor need a stand-in. */
  private static final long HELD_UP_MS = 3_000;
  private static final long POLL_MS = 10;
  private static final Logger LOG = EscapingLogger.of(HandlerDrain.class);

  private final DeploymentRegistry registry;
  private final Ticker ticker;
  private final BooleanSupplier isRunning;

  /**
   * Creates the drain of a node.
   *
   * @param isRunning whether the node can still send a reply
   */
  public HandlerDrain(DeploymentRegistry registry, Ticker ticker, BooleanSupplier isRunning) {
    this.registry = registry;
    this.ticker = ticker;
    this.isRunning = isRunning;
  }

  /**
   * Drains a handler with a pattern of its own, which takes no more requests. Its {@code stop} follows. While one
   * partition's request holds the drain up, the handler stands in for its successor.
   *
   * @param standIn adds the handler to its pool's stand-ins, where it takes requests while the argument is true
   */
  Future<Void> beforeStop(Vertx vertx, HandlerPool.Instance instance,
      Function<BooleanSupplier, HandlerPool.Instance> standIn) {
    Deadline heldUp = Deadline.after(ticker, HELD_UP_MS);
    AtomicBoolean drained = new AtomicBoolean();
    HandlerPool.Instance meanwhile = standIn.apply(() -> heldUp.hasPassed() && !drained.get());
    return drain(vertx, instance, instance::open, REQUESTS_MS).compose(done -> {
      drained.set(true);
      return drain(vertx, meanwhile, meanwhile::open, UNSERVED_MS);
    }).andThen(done -> List.of(instance, meanwhile).forEach(HandlerDrain::stopping));
  }

  /**
   * Stops and then drains a handler without a pattern of its own, which takes no more requests. Its {@code stop} comes
   * first because it may answer open requests. Earlier replies are not waited for, nor is a request in the last second
   * before its deadline.
   *
   * @param pattern of the partitions that the handler has served
   */
  Future<?> afterStop(Vertx vertx, HandlerPool.Instance instance, String pattern, Supplier<Future<?>> stop) {
    instance.setStoppedFirst();
    instance.streams().disregardReplies();
    stopping(instance);
    IntSupplier requests = () -> instance.open() - instance.streams().unawaitedRequests();
    return stop.get().eventually(() -> {
      registry.drainBegins(pattern);
      Future<Void> drained = drain(vertx, instance, requests, UNSERVED_MS).andThen(done -> registry.drainEnds(pattern));
      return drained.isComplete() ? drained : CallerContext.returning(drained);
    });
  }

  /** A {@code stop} may end an exchange's channel or close what the handler needs, which must not end the exchange. */
  private static void stopping(HandlerPool.Instance instance) {
    instance.setUndeployed();
    instance.streams().breakExchanges(ErrorCode.STREAM_RESET.failure("the handler was undeployed: ask again"));
  }

  private Future<Void> drain(Vertx vertx, HandlerPool.Instance instance, IntSupplier requests, long requestsMs) {
    return new Wait(vertx, instance, "requests", requests, requestsMs).poll().compose(answered ->
        new Wait(vertx, instance, "replies", instance.streams()::finishingReplies, STREAMS_MS).poll());
  }

  /** Waits a bounded time until nothing of one kind is open. */
  private final class Wait {
    private final Vertx vertx;
    private final HandlerPool.Instance instance;
    private final String what;
    private final IntSupplier open;
    private final Deadline end;
    private final Promise<Void> done = Promise.promise();
    private Context timers; // null before the first one; those of the handler end with it

    Wait(Vertx vertx, HandlerPool.Instance instance, String what, IntSupplier open, long limitMs) {
      this.vertx = vertx;
      this.instance = instance;
      this.what = what;
      this.open = open;
      this.end = Deadline.after(ticker, limitMs);
    }

    Future<Void> poll() {
      registry.noteUndeployment();
      int left = isRunning.getAsBoolean() ? open.getAsInt() : 0;
      if (left > 0 && !end.hasPassed()) {
        timers = timers != null ? timers : CallerContext.ofNode(vertx);
        Contexts.setTimer(timers, POLL_MS, timer -> poll());
      } else {
        if (left > 0) {
          LOG.warn("{} is undeployed although {} of its {} are open", instance.name(), left, what);
        }
        done.complete();
      }
      return done.future();
    }
  }
}
