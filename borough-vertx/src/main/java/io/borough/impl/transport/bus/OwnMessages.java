package io.borough.impl.transport.bus;

import io.borough.impl.async.CallerContext;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.transport.bus.ApplicationInterceptors.Route;
import io.borough.impl.transport.frame.Frame;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.MessageConsumerOptions;
import io.vertx.core.eventbus.MessageProducer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.tracing.TracingPolicy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends and receives Borough's own messages on an event bus that the application uses too. The nodes of one Vert.x
 * share an instance, which is that bus's first inbound interceptor. It leaves all other messages as they are.
 *
 * <p>The messages pass the application's interceptors by way of {@link ApplicationInterceptors}. On a Vert.x without
 * the {@link BusInternals} they pass them as any other message.
 *
 * <p>Thread: any.
 */
public final class OwnMessages implements Handler<DeliveryContext<Object>> {
  private static final long HOLD_MS = 10_000; // a frame that an outbound interceptor holds for so long is lost
  private static final DeliveryOptions CLUSTERED = new DeliveryOptions().setTracingPolicy(TracingPolicy.IGNORE);
  private static final DeliveryOptions LOCAL = new DeliveryOptions(CLUSTERED).setLocalOnly(true);
  private static final DeliveryOptions FRAMES = new DeliveryOptions(CLUSTERED).setCodecName(Frame.Codec.NAME);

  private final Vertx vertx;
  private final BusInternals ofSending; // null when Vert.x alone calls the interceptors
  private final ApplicationInterceptors inbound;
  private final ApplicationInterceptors outbound;
  private final Handler<DeliveryContext<Object>> firstOutbound = this::sending;
  private final Map<String, Consumed> consumed = new ConcurrentHashMap<>();

  /** An address. Only one of wake-ups has an {@code arrival}. */
  private record Consumed(Handler<Runnable> arrival, int consumers) {}

  OwnMessages(Vertx vertx, BusInternals ofReceiving, BusInternals ofSending, long holdMs) {
    this.vertx = vertx;
    this.ofSending = ofReceiving == null ? null : ofSending;
    this.inbound = new ApplicationInterceptors(vertx, ofReceiving, "inbound", 0);
    this.outbound = new ApplicationInterceptors(vertx, ofSending, "outbound", holdMs);
    if (ofReceiving != null) {
      ofReceiving.addFirst(vertx.eventBus(), this);
    }
  }

  /** Returns the instance of a Vert.x. */
  public static synchronized OwnMessages of(Vertx vertx) {
    if (BusInternals.INBOUND != null) {
      for (Handler<DeliveryContext<Object>> each : BusInternals.INBOUND.interceptorsOf(vertx.eventBus())) {
        if (each instanceof OwnMessages known) {
          return known;
        }
      }
    }
    return new OwnMessages(vertx, BusInternals.INBOUND, BusInternals.OUTBOUND, HOLD_MS);
  }

  /**
   * Registers a local consumer of wake-ups on the current context, which {@link #unregister} must end.
   *
   * @param arrival runs each wake-up's passage through the inbound interceptors, and so sees whether the task has run
   */
  public MessageConsumer<Object> onWakeUp(String address, Runnable task, Handler<Runnable> arrival) {
    // Vert.x calls a consumer on the thread on which the last interceptor has passed the message on.
    return register(address, arrival, wakeUp -> CallerContext.run(Vertx.currentContext(), task));
  }

  /** Registers a consumer of frames or announcements on the current context, which {@link #unregister} must end. */
  MessageConsumer<Object> consume(String address, Handler<Message<Object>> handler) {
    return register(address, null, handler);
  }

  private MessageConsumer<Object> register(String address, Handler<Runnable> arrival,
      Handler<Message<Object>> handler) {
    consumed.merge(address, new Consumed(arrival, 1), (old, one) -> new Consumed(arrival, old.consumers + 1));
    return vertx.eventBus().consumer(new MessageConsumerOptions().setAddress(address).setLocalOnly(arrival != null)
        .setMaxBufferedMessages(Integer.MAX_VALUE), handler); // never paused, so that nothing is dropped
  }

  /** Ends a consumer. To be called once. */
  public Future<Void> unregister(MessageConsumer<Object> consumer) {
    MessageInternals.onDiscard(consumer, late -> { }); // or Vert.x warns of each message that is on its way
    Future<Void> ended = consumer.unregister();
    consumed.computeIfPresent(consumer.address(),
        (name, old) -> old.consumers == 1 ? null : new Consumed(old.arrival, old.consumers - 1));
    return ended;
  }

  /** Sends a local message without a body, which the application may lose. Fails when nobody consumes the address. */
  public Future<Void> wake(String address) {
    precedeOutboundInterceptors();
    return vertx.eventBus().sender(address, LOCAL).write(null);
  }

  /** Returns whether a wake-up may be lost before its arrival is seen. */
  public boolean mayLoseWakeUps() {
    return ofSending == null || !ofSending.interceptorsOf(vertx.eventBus()).isEmpty();
  }

  /** Publishes an announcement. */
  void publish(String address, byte[] announcement) {
    precedeOutboundInterceptors();
    vertx.eventBus().publish(address, announcement, CLUSTERED);
  }

  /** Writes a frame. The write of one that an interceptor has swallowed succeeds, as when the network has lost it. */
  Future<Void> send(String address, Frame frame) {
    if (!precedeOutboundInterceptors()) {
      return write(address, frame);
    }
    return outbound.write(address, frame, () -> write(address, frame)).recover(cause ->
        cause instanceof ReplyException held && held.failureType() == ReplyFailure.TIMEOUT
            ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  private Future<Void> write(String address, Frame frame) {
    MessageProducer<Frame> producer = vertx.eventBus().sender(address, FRAMES);
    try {
      return producer.write(frame);
    } catch (IllegalArgumentException noCodec) {
      restoreCodec(vertx.eventBus());
      return producer.write(frame);
    }
  }

  /**
   * Keeps Borough's outbound interceptor on the bus only while the application has one, and returns whether it has.
   * With any outbound interceptor, Vert.x no longer throws the exceptions of a codec at the caller of {@code send}.
   */
  private boolean precedeOutboundInterceptors() {
    List<Handler<DeliveryContext<Object>>> all =
        ofSending == null ? List.of() : ofSending.interceptorsOf(vertx.eventBus());
    if (all.isEmpty()) {
      return false;
    } else if (all.size() == 1 && all.get(0) == firstOutbound) {
      vertx.eventBus().removeOutboundInterceptor(firstOutbound);
      return false;
    }
    ofSending.addFirst(vertx.eventBus(), firstOutbound);
    return true;
  }

  /** Registers the codec of frames; returns false when the bus has it already. */
  static boolean registerCodec(EventBus bus) {
    try {
      bus.registerCodec(new Frame.Codec());
      return true;
    } catch (IllegalStateException registered) {
      return false;
    }
  }

  /** Registers the codec of frames again if the application has removed it. */
  static void restoreCodec(EventBus bus) {
    if (registerCodec(bus)) {
      new EscapingLog(OwnMessages.class).warn("The event-bus codec " + Frame.Codec.NAME + " had been unregistered, so"
          + " messages from other nodes may be lost. It was registered again");
    }
  }

  @Override
  public void handle(DeliveryContext<Object> delivery) {
    Consumed own = consumed.get(delivery.message().address());
    if (own == null) {
      delivery.next();
    } else if (MessageInternals.isRemote(delivery.message())) {
      inbound.pass(delivery, Route.FROM_OTHERS);
    } else if (own.arrival != null) {
      own.arrival.handle(() -> inbound.pass(delivery, Route.WAKE_UP));
    } else {
      passWithinProcess(inbound, delivery, own);
    }
  }

  private void sending(DeliveryContext<Object> delivery) {
    Consumed own = consumed.get(delivery.message().address());
    if (own != null && (delivery.send() || !vertx.isClustered())) {
      passWithinProcess(outbound, delivery, own);
    } else if (own != null || delivery.body() instanceof Frame) {
      outbound.pass(delivery, Route.TO_OTHERS);
    } else {
      delivery.next();
    }
  }

  /**
   * An interceptor that holds even wake-ups back does not mean to separate the nodes of one process. Their messages
   * then skip both directions, because an inbound interceptor may demand a header that an outbound one adds.
   */
  private void passWithinProcess(ApplicationInterceptors interceptors, DeliveryContext<Object> delivery, Consumed own) {
    if (own.arrival != null) {
      interceptors.pass(delivery, Route.WAKE_UP);
    } else if (inbound.holdsWakeUps() || outbound.holdsWakeUps()) {
      interceptors.skip(delivery);
    } else {
      interceptors.pass(delivery, Route.WITHIN_PROCESS);
    }
  }

  /** Returns which interceptor holds back all frames now, as a clause; null when none does. */
  String trouble() {
    String ofSending = outbound.trouble();
    return ofSending != null ? ofSending : inbound.trouble();
  }
}
