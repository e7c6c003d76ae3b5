package io.borough.impl.transport.bus;

import io.borough.impl.text.EscapingLog;
import io.vertx.core.Handler;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.HandlerHolder;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;
import io.vertx.core.eventbus.impl.MessageImpl;
import io.vertx.core.eventbus.impl.clustered.ClusteredMessage;
import java.lang.reflect.Field;
import java.util.Map;

/**
 * What the addresses of a node need of the event bus, and Vert.x's API does not tell. On a Vert.x without one of these
 * fields the log says what is lost, and the addresses still serve. Thread: any.
 */
public final class MessageInternals {
  private static final String TIMEOUTS = "a request's send timeout does not extend its deadline";
  private static final String CODECS = "a class with a MessageCodec is no body of a payload";
  private static final Field HANDLERS = field("EventBusImpl", "handlerMap", TIMEOUTS);
  private static final Field TIMEOUT = field("ReplyHandler", "timeout", TIMEOUTS);
  private static final Field CODEC_MANAGER = field("EventBusImpl", "codecManager", CODECS);
  private static final Field DEFAULT_CODECS = field("CodecManager", "defaultCodecMap", CODECS);
  private static final Field SENDER =
      field("clustered.ClusteredMessage", "sender", "a published message takes effect on each node");

  private MessageInternals() {}

  /** Returns a field of a class of the bus's implementation; or logs what is lost without it, and returns null. */
  static Field field(String type, String name, String lost) {
    try {
      Field field = Class.forName("io.vertx.core.eventbus.impl." + type).getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (ReflectiveOperationException | RuntimeException e) { // another version, or a module that is not open
      new EscapingLog(MessageInternals.class).warn("With this Vert.x, " + lost + ": " + e);
      return null;
    }
  }

  /** Returns the value of a field; null when the field is null, or the object does not have it. */
  static Object read(Field field, Object owner) {
    try {
      return field != null && field.getDeclaringClass().isInstance(owner) ? field.get(owner) : null;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns how long the sender of a request waits; 0 when it is of another Vert.x, which does not send that. */
  public static long sendTimeoutMs(EventBus bus, Message<?> request) {
    if (request.replyAddress() != null && read(HANDLERS, bus) instanceof Map<?, ?> handlers
        && handlers.get(request.replyAddress()) instanceof Iterable<?> waiting) {
      for (Object each : waiting) {
        if (each instanceof HandlerHolder<?> holder && read(TIMEOUT, holder.getHandler()) instanceof Long timeoutMs) {
          return timeoutMs;
        }
      }
    }
    return 0;
  }

  /** Returns the bus's own map of its default codecs, which callers must not change. */
  @SuppressWarnings("unchecked") // Vert.x declares the map with raw types
  public static Map<Class<?>, MessageCodec<Object, ?>> defaultCodecs(EventBus bus) {
    return read(DEFAULT_CODECS, read(CODEC_MANAGER, bus)) instanceof Map<?, ?> codecs
        ? (Map<Class<?>, MessageCodec<Object, ?>>) codecs : Map.of();
  }

  /** Returns the name of the application's codec that a message came by, or null. */
  public static String codecName(Message<?> message) {
    return message instanceof MessageImpl<?, ?> sent && sent.codec().systemCodecID() == -1 ? sent.codec().name() : null;
  }

  /** Returns whether another Vert.x has sent a message. */
  public static boolean isRemote(Message<?> message) {
    return message instanceof ClusteredMessage<?, ?> clustered && clustered.isFromWire();
  }

  /** Returns the cluster manager's id of the other Vert.x that has sent a message; null for this Vert.x. */
  static String remoteSender(Message<?> message) {
    return message instanceof ClusteredMessage<?, ?> clustered && clustered.isFromWire()
        ? (String) read(SENDER, message) : null;
  }

  /** Sets who gets the messages that were on their way to a consumer when it was unregistered. */
  static <T> void onDiscard(MessageConsumer<T> consumer, Handler<Message<T>> handler) {
    if (consumer instanceof MessageConsumerImpl<T> own) {
      own.discardHandler(handler);
    }
  }
}
