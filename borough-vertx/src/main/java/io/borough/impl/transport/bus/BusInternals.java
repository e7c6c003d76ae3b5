package io.borough.impl.transport.bus;

import io.borough.impl.text.EscapingLog;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.impl.EventBusImpl;
import io.vertx.core.eventbus.impl.MessageImpl;
import io.vertx.core.eventbus.impl.clustered.ClusteredEventBus;
import io.vertx.core.eventbus.impl.clustered.ClusteredMessage;
import io.vertx.core.eventbus.impl.clustered.NodeSelector;
import io.vertx.core.internal.ContextInternal;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members of Vert.x's event bus that {@link OwnMessages} needs. The public API can neither list the interceptors,
 * nor send or deliver a message without them, nor choose the process that gets a message.
 *
 * <p>Thread: any.
 */
record BusInternals(VarHandle inbound, VarHandle outbound, VarHandle chain, VarHandle position, VarHandle selector,
    MethodHandle send, MethodHandle sendToNode) {
  private static final String PACKAGE = "io.vertx.core.eventbus.impl";

  /** Null on a Vert.x whose members are closed or missing. */
  static final BusInternals FOUND = find();

  private static BusInternals find() {
    try {
      Lookup bus = MethodHandles.privateLookupIn(EventBusImpl.class, MethodHandles.lookup());
      Lookup clustered = MethodHandles.privateLookupIn(ClusteredEventBus.class, MethodHandles.lookup());
      Class<?> type = Class.forName(PACKAGE + ".DeliveryContextImpl");
      Lookup delivery = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
      return new BusInternals(bus.findVarHandle(EventBusImpl.class, "inboundInterceptors", Handler[].class),
          bus.findVarHandle(EventBusImpl.class, "outboundInterceptors", Handler[].class),
          delivery.findVarHandle(type, "interceptors", Handler[].class),
          delivery.findVarHandle(type, "interceptorIdx", int.class),
          clustered.findVarHandle(ClusteredEventBus.class, "nodeSelector", NodeSelector.class),
          bus.findVirtual(EventBusImpl.class, "sendOrPub", MethodType.methodType(void.class, ContextInternal.class,
              MessageImpl.class, DeliveryOptions.class, Promise.class)),
          clustered.findVirtual(ClusteredEventBus.class, "sendToNode",
              MethodType.methodType(void.class, String.class, MessageImpl.class, Promise.class)));
    } catch (ReflectiveOperationException | LinkageError e) {
      new EscapingLog(BusInternals.class).warn("With this Vert.x, an interceptor of the event bus can cut a node off"
          + " from the others. Use the version that Borough depends on, and on the module path open " + PACKAGE
          + " and " + PACKAGE + ".clustered: " + e);
      return null;
    }
  }

  List<Handler<DeliveryContext<Object>>> inboundOf(EventBus bus) {
    return listOf((Handler<?>[]) inbound.getVolatile((EventBusImpl) bus));
  }

  List<Handler<DeliveryContext<Object>>> outboundOf(EventBus bus) {
    return listOf((Handler<?>[]) outbound.getVolatile((EventBusImpl) bus));
  }

  @SuppressWarnings("unchecked") // Vert.x gives every message to every interceptor
  private static List<Handler<DeliveryContext<Object>>> listOf(Handler<?>[] interceptors) {
    return Arrays.asList((Handler<DeliveryContext<Object>>[]) interceptors);
  }

  /** Adds an inbound interceptor before all others. It stays there, because Vert.x adds them at the end. */
  void addFirst(EventBus bus, Handler<DeliveryContext<Object>> interceptor) {
    Handler<?>[] before;
    Handler<?>[] after;
    do {
      before = (Handler<?>[]) inbound.getVolatile(bus);
      after = Stream.concat(Stream.of(interceptor), Stream.of(before)).toArray(Handler<?>[]::new);
    } while (!inbound.compareAndSet(bus, before, after));
  }

  /** Returns the interceptors that a message has yet to pass. */
  List<Handler<DeliveryContext<Object>>> remaining(DeliveryContext<?> delivery) {
    Handler<?>[] all = (Handler<?>[]) chain.get(delivery);
    return listOf(all).subList((int) position.getVolatile(delivery), all.length);
  }

  /** Calls the consumer of a message without the remaining interceptors. */
  void deliver(DeliveryContext<?> delivery) {
    position.setVolatile(delivery, ((Handler<?>[]) chain.get(delivery)).length);
    delivery.next();
  }

  /** Creates a message for all consumers of an address. Throws when the named codec is not registered. */
  @SuppressWarnings("unchecked") // Vert.x returns a raw type
  Message<Object> create(EventBus bus, String address, Object body, String codecName) {
    return ((EventBusImpl) bus).createMessage(false, false, address, null, body, codecName);
  }

  /** Returns a message as its consumer would get it. */
  Message<Object> received(Message<Object> sent) {
    return ((MessageImpl<?, Object>) sent).copyBeforeReceive();
  }

  /**
   * Publishes a message without the outbound interceptors, and completes when it is written.
   *
   * @param process the only process that gets the message if several consume its address; null for all of them
   */
  Future<Void> publish(Vertx vertx, Message<Object> message, DeliveryOptions options, String process) {
    EventBusImpl bus = (EventBusImpl) vertx.eventBus();
    ContextInternal context = (ContextInternal) vertx.getOrCreateContext();
    Promise<Void> written = context.promise();
    if (process != null && bus instanceof ClusteredEventBus clustered) {
      ((NodeSelector) selector.get(clustered)).selectForPublish(message.address(), (consumers, failure) -> {
        if (failure != null) {
          written.fail(failure);
        } else {
          publishTo(clustered, choose(consumers, process), message, written);
        }
      });
    } else {
      try {
        send.invokeExact(bus, context, (MessageImpl<?, ?>) message, options, written);
      } catch (Throwable thrown) { // a method handle declares it
        written.tryFail(thrown);
      }
    }
    return bus.getMetrics() == null ? written.future() : written.future().onComplete(done -> {
      boolean remote = message instanceof ClusteredMessage<?, ?> clustered && clustered.isToWire();
      bus.getMetrics().messageSent(message.address(), true, !remote, remote);
    });
  }

  /** Returns the wanted process if it is a consumer, else any consumer, else null, for which Vert.x fails a write. */
  private static String choose(Iterable<String> consumers, String wanted) {
    String chosen = null;
    for (String each : consumers) {
      chosen = wanted.equals(chosen) ? chosen : each;
    }
    return chosen;
  }

  private void publishTo(ClusteredEventBus bus, String process, Message<Object> message, Promise<Void> written) {
    try {
      sendToNode.invokeExact(bus, process, (MessageImpl<?, ?>) message, written);
    } catch (Throwable thrown) { // a method handle declares it
      written.tryFail(thrown);
    }
  }
}
