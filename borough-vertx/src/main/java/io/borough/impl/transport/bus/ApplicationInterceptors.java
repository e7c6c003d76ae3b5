package io.borough.impl.transport.bus;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.transport.frame.Frame;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Passes Borough's messages through the application's inbound or outbound interceptors as Vert.x does, except that a
 * message of this process goes on when an interceptor throws. A message from another process goes on only when each
 * interceptor has called {@code next()}, because nothing tells a broken interceptor from one that refuses a stranger.
 *
 * <p>Thread: any.
 */
final class ApplicationInterceptors {
  private static final EscapingLog LOG = new EscapingLog(ApplicationInterceptors.class);
  /** So many lost frames in a row fail the node's readiness. */
  private static final int LOST_FRAMES = 3;
  /** Vert.x 5.1 lacks the method, so its interceptors do not call it either. */
  private static final boolean CAN_FAIL =
      Arrays.stream(DeliveryContext.class.getMethods()).anyMatch(method -> method.getName().equals("fail"));

  private final Vertx vertx;
  private final BusInternals internals;
  private final String direction;
  private final long holdMs;
  private final Set<String> warnings = ConcurrentHashMap.newKeySet(); // at most three for a class of interceptors
  private final AtomicReference<LostFrames> lost = new AtomicReference<>();
  private final Map<Write, Promise<Void>> writes = new ConcurrentHashMap<>(); // the frames' budget bounds them
  private volatile Handler<DeliveryContext<Object>> holderOfWakeUps;

  /** The way of a message. */
  enum Route { WAKE_UP, WITHIN_PROCESS, TO_OTHERS, FROM_OTHERS }

  private record Write(String address, Object frame) {}

  private record LostFrames(Handler<DeliveryContext<Object>> by, long count) {}

  /**
   * Creates the passage of one direction.
   *
   * @param holdMs after which the write of a frame that an interceptor holds fails with {@link ReplyFailure#TIMEOUT};
   *     0 for inbound interceptors
   */
  ApplicationInterceptors(Vertx vertx, BusInternals internals, String direction, long holdMs) {
    this.vertx = vertx;
    this.internals = internals;
    this.direction = direction;
    this.holdMs = holdMs;
  }

  /** Writes a frame. The future also ends when an interceptor holds it, which Vert.x 5.1 has no way to bring about. */
  Future<Void> write(String address, Frame frame, Supplier<Future<Void>> writer) {
    Write write = new Write(address, frame);
    Promise<Void> ended = Contexts.promise(vertx.getOrCreateContext());
    writes.put(write, ended);
    Future.succeededFuture().compose(now -> writer.get()).onSuccess(ended::tryComplete).onFailure(ended::tryFail);
    return ended.future().andThen(done -> writes.remove(write, ended));
  }

  /** Passes a message on through the interceptors that follow Borough's. */
  void pass(DeliveryContext<Object> delivery, Route route) {
    pass(delivery, route, internals.takeRemaining(delivery));
  }

  private void pass(DeliveryContext<Object> delivery, Route route, List<Handler<DeliveryContext<Object>>> remaining) {
    if (!remaining.isEmpty()) {
      new Call(delivery, route, remaining).run();
      return;
    }
    if (lost.get() != null && isFrameBetweenProcesses(delivery, route)) {
      lost.set(null);
    }
    delivery.next();
  }

  /** Passes a message on without the interceptors that follow Borough's. */
  void skip(DeliveryContext<Object> delivery) {
    internals.takeRemaining(delivery);
    delivery.next();
  }

  private static boolean isFrameBetweenProcesses(DeliveryContext<Object> delivery, Route route) {
    return (route == Route.TO_OTHERS || route == Route.FROM_OTHERS) && delivery.send();
  }

  /** Returns whether the bus has an interceptor that has refused or delayed a wake-up. */
  boolean holdsWakeUps() {
    return isOnBus(holderOfWakeUps);
  }

  /** Returns which interceptor loses all frames now, as a clause; null when none does. */
  String trouble() {
    LostFrames last = lost.get();
    return last != null && last.count >= LOST_FRAMES && isOnBus(last.by)
        ? "the " + nameOf(last.by) + " holds back the messages between this node and others" : null;
  }

  private boolean isOnBus(Handler<DeliveryContext<Object>> interceptor) {
    return interceptor != null && internals.interceptorsOf(vertx.eventBus()).contains(interceptor);
  }

  private String nameOf(Handler<?> interceptor) {
    return direction + " event-bus interceptor " + interceptor.getClass().getName();
  }

  /** One interceptor's decision about one message. The interceptor may decide at any time, and on any thread. */
  private final class Call implements DeliveryContext<Object> {
    private final DeliveryContext<Object> delivery;
    private final Route route;
    private final Handler<DeliveryContext<Object>> interceptor;
    private final List<Handler<DeliveryContext<Object>>> later;
    private final Context context = vertx.getOrCreateContext();
    private final Promise<Void> decision = Promise.promise();
    private Thread caller = Thread.currentThread(); // null once run has returned
    private boolean passedAtOnce;
    private Object body;
    private boolean missedBody;

    Call(DeliveryContext<Object> delivery, Route route, List<Handler<DeliveryContext<Object>>> remaining) {
      this.delivery = delivery;
      this.route = route;
      this.interceptor = remaining.get(0);
      this.later = remaining.subList(1, remaining.size());
      this.body = delivery.body();
    }

    void run() {
      Throwable thrown = ask();
      if (route == Route.FROM_OTHERS && missedBody && thrown instanceof NullPointerException
          && !decision.future().isComplete()) {
        body = message().body(); // Vert.x shows null until somebody has decoded the body
        thrown = ask();
      }
      if (thrown != null && route != Route.FROM_OTHERS) {
        warn("throws at Borough's messages, and those of this process go on without it", thrown);
        next();
      }
      caller = null;
      if (!passedAtOnce) {
        held(thrown);
      }
    }

    private Throwable ask() {
      try {
        interceptor.handle(this);
        return null;
      } catch (Throwable thrown) { // the application's code
        return thrown;
      }
    }

    private void held(Throwable thrown) {
      if (route == Route.WAKE_UP) {
        holderOfWakeUps = interceptor;
        return;
      }
      warn((thrown == null ? "delays or refuses" : "throws at, and so refuses,") + " messages between Borough's nodes."
          + " Unless that is its purpose, let it pass on the addresses that begin with 'borough.'", thrown);
      if (thrown instanceof ClassCastException) { // other inbound refusals may be of strangers, and are no trouble
        countLoss();
      } else if (holdMs > 0 && body instanceof Frame) { // the frame's bytes are reserved until its write ends
        long timer = vertx.setTimer(holdMs, due -> giveUp());
        decision.future().onComplete(decided -> vertx.cancelTimer(timer)).onFailure(refused -> countLoss());
      }
    }

    private void giveUp() {
      String why = "an interceptor holds the frame";
      Promise<Void> write = writes.get(new Write(message().address(), body));
      if (write != null && decision.tryFail(why)) {
        write.tryFail(new ReplyException(ReplyFailure.TIMEOUT, why));
      } else if (write == null && CAN_FAIL) { // the interceptor was added while the frame was being written
        fail(ReplyFailure.TIMEOUT, -1, why);
      }
    }

    private void countLoss() {
      if (isFrameBetweenProcesses(delivery, route)) {
        lost.updateAndGet(last -> new LostFrames(interceptor, last == null ? 1 : last.count + 1));
      }
    }

    private void warn(String finding, Throwable thrown) {
      String subject = "The " + nameOf(interceptor) + " " + finding;
      if (warnings.add(subject)) {
        String line = subject + ". The first was for " + message().address() + "; others are not logged";
        if (thrown == null) {
          LOG.warn(line);
        } else {
          LOG.warn(line, thrown);
        }
      }
    }

    @Override
    public void next() {
      if (!decision.tryComplete()) {
        return;
      }
      if (Thread.currentThread() == caller) {
        passedAtOnce = true;
        pass(delivery, route, later);
      } else {
        CallerContext.run(context, () -> pass(delivery, route, later));
      }
    }

    @Override
    public boolean fail(int failureCode, String why) {
      return fail(ReplyFailure.RECIPIENT_FAILURE, failureCode, why);
    }

    @Override
    public boolean fail(ReplyFailure failure, int failureCode, String why) {
      return decision.tryFail(why) && (route == Route.WAKE_UP || delivery.fail(failure, failureCode, why));
    }

    @Override
    public Message<Object> message() {
      return delivery.message();
    }

    @Override
    public boolean send() {
      return delivery.send();
    }

    @Override
    public Object body() {
      missedBody = body == null;
      return body;
    }
  }
}
