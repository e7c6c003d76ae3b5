package io.borough.impl.transport.bus;

import io.borough.impl.text.EscapingLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.impl.EventBusImpl;
import io.vertx.core.eventbus.impl.MessageImpl;
import io.vertx.core.eventbus.impl.clustered.ClusteredMessage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * A request that came over the clustered event bus. Vert.x's API tells neither which process has sent it nor when its
 * reply has been written, so this class calls three methods of Vert.x that are not public.
 *
 * <p>Thread: any.
 */
record RemoteRequest(Message<?> message) {
  private static final Internals INTERNALS = Internals.find();

  /** Returns null for a message of this process, for one that wants no reply, and on a Vert.x without the methods. */
  static RemoteRequest of(Message<?> message) {
    return INTERNALS != null && message.replyAddress() != null && message instanceof ClusteredMessage<?, ?> clustered
        && clustered.isFromWire() ? new RemoteRequest(message) : null;
  }

  /** Returns the id of the process that the reply goes to, as the request names it. */
  String process() {
    return (String) call(INTERNALS.sender, message);
  }

  /** Sends the reply. The future completes when the operating system has the reply, or never will. */
  Future<?> reply(Vertx vertx, Object body, DeliveryOptions options) {
    Object reply = call(INTERNALS.createReply, message, body, options);
    return (Future<?>) call(INTERNALS.send, vertx.eventBus(), reply, options, null);
  }

  private static Object call(Method method, Object target, Object... arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private record Internals(Method sender, Method createReply, Method send) {
    static Internals find() {
      try {
        Internals found = new Internals(ClusteredMessage.class.getDeclaredMethod("getSender"),
            MessageImpl.class.getDeclaredMethod("createReply", Object.class, DeliveryOptions.class),
            EventBusImpl.class.getDeclaredMethod("sendOrPubInternal", MessageImpl.class, DeliveryOptions.class,
                Class.forName(EventBusImpl.class.getPackageName() + ".ReplyHandler")));
        Method.setAccessible(new Method[] {found.sender, found.createReply, found.send}, true);
        return found;
      } catch (ReflectiveOperationException | RuntimeException e) { // another version, or a module that is not open
        new EscapingLog(RemoteRequest.class)
            .warn("With this Vert.x, unread replies to plain event-bus requests are not bounded: " + e);
        return null;
      }
    }
  }
}
