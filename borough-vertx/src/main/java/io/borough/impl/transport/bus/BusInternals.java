package io.borough.impl.transport.bus;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Handler;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.impl.EventBusImpl;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The fields of Vert.x that hold the interceptors of one direction. Thread: any. */
record BusInternals(VarHandle ofBus, VarHandle chain, VarHandle position) {
  /** Each is null on a Vert.x whose fields are closed or missing. */
  static final BusInternals INBOUND = find(VertxMember.INBOUND_INTERCEPTORS);
  static final BusInternals OUTBOUND = find(VertxMember.OUTBOUND_INTERCEPTORS);

  private static BusInternals find(VertxMember interceptors) {
    BusInternals found = new BusInternals(interceptors.handle(Handler[].class),
        VertxMember.DELIVERY_CHAIN.handle(Handler[].class), VertxMember.DELIVERY_POSITION.handle(int.class));
    return found.ofBus == null || found.chain == null || found.position == null ? null : found;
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
