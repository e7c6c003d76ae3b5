package io.borough.impl.transport.bus;

import io.borough.impl.text.EscapingLog;
import io.borough.impl.transport.bus.ApplicationInterceptors.Passage;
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
import io.vertx.core.tracing.TracingPolicy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends and receives Borough's own messages on an event bus that the application uses too. The nodes of one Vert.x
 * share an instance, which is that bus's first inbound interceptor. It leaves all other messages as they are.
 *
 * <p>The messages are published, so that a second consumer of an address takes none away. They pass the application's
 * interceptors by way of {@link ApplicationInterceptors}.
 *
 * <p>Thread: any.
 */
public final class OwnMessages implements Handler<DeliveryContext<Object>> {
  private static final BusInternals BUS = BusInternals.FOUND;
  private static final DeliveryOptions CLUSTERED = new DeliveryOptions().setTracingPolicy(TracingPolicy.IGNORE);
  private static final DeliveryOptions LOCAL = new DeliveryOptions(CLUSTERED).setLocalOnly(true);
  private static final DeliveryOptions FRAMES = new DeliveryOptions(CLUSTERED).setCodecName(Frame.Codec.NAME);

  private final Vertx vertx;
  private final ApplicationInterceptors inbound;
  private final ApplicationInterceptors outbound;
  private final Map<String, Consumed> consumed = new ConcurrentHashMap<>();

  private record Consumed(Address address, int consumers) {}

  /**
   * One of Borough's addresses.
   *
   * @param control the address of {@linkplain ApplicationInterceptors controls}; null for an address within one node
   * @param process the id of the one process that consumes the address; null when any may
   */
  public record Address(String name, String control, String process) {
    /** Returns an address within one node. No interceptor can hold its messages back. */
    public static Address local(String name) {
      return new Address(name, null, null);
    }

    boolean isLocal() {
      return control == null;
    }
  }

  private OwnMessages(Vertx vertx) {
    this.vertx = vertx;
    this.inbound = new ApplicationInterceptors(vertx, true);
    this.outbound = new ApplicationInterceptors(vertx, false);
  }

  /** Returns the instance of a Vert.x. */
  public static synchronized OwnMessages of(Vertx vertx) {
    OwnMessages created = new OwnMessages(vertx);
    if (areProtected()) {
      for (Handler<DeliveryContext<Object>> each : BUS.inboundOf(vertx.eventBus())) {
        if (each instanceof OwnMessages known) {
          return known;
        }
      }
      BUS.addFirst(vertx.eventBus(), created);
    }
    return created;
  }

  /** Returns false on a Vert.x whose interceptors treat Borough's messages as any others. */
  public static boolean areProtected() {
    return BUS != null;
  }

  /** Registers a consumer on the current context, which {@link #unregister} must end. */
  public MessageConsumer<Object> consume(Address address, Handler<Message<Object>> handler) {
    consumed.merge(address.name, new Consumed(address, 1), (old, one) -> new Consumed(address, old.consumers + 1));
    return vertx.eventBus().consumer(new MessageConsumerOptions().setAddress(address.name)
        .setLocalOnly(address.isLocal())
        .setMaxBufferedMessages(Integer.MAX_VALUE), handler); // never paused, so that nothing is dropped
  }

  /** Ends a consumer. To be called once. */
  public Future<Void> unregister(MessageConsumer<Object> consumer) {
    Future<Void> ended = consumer.unregister();
    consumed.computeIfPresent(consumer.address(),
        (name, old) -> old.consumers == 1 ? null : new Consumed(old.address, old.consumers - 1));
    return ended;
  }

  /** Sends a frame, bytes or null. Completes and fails as the write of a {@code MessageProducer} does. */
  public Future<Void> send(Address address, Object body) {
    EventBus bus = vertx.eventBus();
    DeliveryOptions options = address.isLocal() ? LOCAL : CLUSTERED;
    if (!areProtected()) {
      return (body instanceof Frame ? bus.sender(address.name, FRAMES) : bus.publisher(address.name, options))
          .write(body);
    }
    Message<Object> message = create(bus, address.name, body);
    return outbound.pass(BUS.outboundOf(bus),
        new Passage(message, body, address.control, () -> BUS.publish(vertx, message, options, address.process)));
  }

  static Message<Object> create(EventBus bus, String address, Object body) {
    String codec = body instanceof Frame ? Frame.Codec.NAME : null;
    try {
      return BUS.create(bus, address, body, codec);
    } catch (IllegalArgumentException noCodec) {
      restoreCodec(bus);
      return BUS.create(bus, address, body, codec);
    }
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
      return;
    }
    inbound.pass(BUS.remaining(delivery), new Passage(delivery.message(), delivery.body(), own.address.control, () -> {
      BUS.deliver(delivery);
      return Future.succeededFuture();
    }));
  }

  /** Returns which interceptor holds back all frames now, as a clause; null when none does. */
  String trouble() {
    String ofSending = outbound.trouble();
    return ofSending != null ? ofSending : inbound.trouble();
  }
}
