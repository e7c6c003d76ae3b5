package io.borough.impl.transport.bus;

import io.borough.impl.text.EscapingLog;
import io.vertx.core.Handler;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.impl.EventBusImpl;
import io.vertx.core.eventbus.impl.clustered.ClusteredMessage;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fields of Vert.x that hold the interceptors of one direction. The public API can neither list the interceptors,
 * nor add one before the others, nor pass a message on when one has thrown.
 *
 * <p>Thread: any.
 */
record BusInternals(VarHandle ofBus, VarHandle chain, VarHandle position) {
  private static final String PACKAGE = "io.vertx.core.eventbus.impl";

  /** Each is null on a Vert.x whose fields are closed or missing. */
  static final BusInternals INBOUND = find("inboundInterceptors");
  static final BusInternals OUTBOUND = find("outboundInterceptors");

  static BusInternals find(String field) {
    try {
      Lookup bus = MethodHandles.privateLookupIn(EventBusImpl.class, MethodHandles.lookup());
      Class<?> type = Class.forName(PACKAGE + ".DeliveryContextImpl");
      Lookup delivery = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
      return new BusInternals(bus.findVarHandle(EventBusImpl.class, field, Handler[].class),
          delivery.findVarHandle(type, "interceptors", Handler[].class),
          delivery.findVarHandle(type, "interceptorIdx", int.class));
    } catch (ReflectiveOperationException | LinkageError e) {
      new EscapingLog(BusInternals.class).warn("With this Vert.x, any event-bus interceptor that throws cuts a node off"
          + " from the others. Use the version that Borough depends on, and on the module path open " + PACKAGE + ": "
          + e);
      return null;
    }
  }

  static boolean isFromAnotherProcess(Message<?> message) {
    return message instanceof ClusteredMessage<?, ?> clustered && clustered.isFromWire();
  }

  List<Handler<DeliveryContext<Object>>> interceptorsOf(EventBus bus) {
    return listOf((Handler<?>[]) ofBus.getVolatile((EventBusImpl) bus));
  }

  @SuppressWarnings("unchecked") // Vert.x gives every message to every interceptor
  private static List<Handler<DeliveryContext<Object>>> listOf(Handler<?>[] interceptors) {
    return Arrays.asList((Handler<DeliveryContext<Object>>[]) interceptors);
  }

  /** Makes an interceptor the first, unless the bus has it. It stays there, because Vert.x adds others at the end. */
  void addFirst(EventBus bus, Handler<DeliveryContext<Object>> interceptor) {
    Handler<?>[] before;
    do {
      before = (Handler<?>[]) ofBus.getVolatile((EventBusImpl) bus);
    } while (!listOf(before).contains(interceptor) && !ofBus.compareAndSet(bus, before,
        Stream.concat(Stream.of(interceptor), Stream.of(before)).toArray(Handler<?>[]::new)));
  }

  /** Returns the interceptors that a message has yet to pass, and makes its {@code next()} leave them out. */
  List<Handler<DeliveryContext<Object>>> takeRemaining(DeliveryContext<?> delivery) {
    Handler<?>[] all = (Handler<?>[]) chain.get(delivery);
    return listOf(all).subList((int) position.getAndSet(delivery, all.length), all.length);
  }
}
