package io.borough.impl.transport.bus;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Handler;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.HandlerHolder;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;
import io.vertx.core.eventbus.impl.MessageImpl;
import io.vertx.core.eventbus.impl.clustered.ClusteredMessage;
import java.util.Map;
import java.util.function.Function;

/** What the addresses of a node need of the event bus, and Vert.x's API does not tell. Thread: any. */
public final class MessageInternals {
  private MessageInternals() {}

  /** Returns how long the sender of a request waits; 0 when it is of another Vert.x, which does not send that. */
  public static long sendTimeoutMs(EventBus bus, Message<?> request) {
    if (request.replyAddress() != null && VertxMember.BUS_HANDLERS.read(bus) instanceof Map<?, ?> handlers
        && handlers.get(request.replyAddress()) instanceof Iterable<?> waiting) {
      for (Object each : waiting) {
        if (each instanceof HandlerHolder<?> holder
            && VertxMember.REPLY_TIMEOUT.read(holder.getHandler()) instanceof Long timeoutMs) {
          return timeoutMs;
        }
      }
    }
    return 0;
  }

  /** Returns the bus's own map of its default codecs, which callers must not change. */
  @SuppressWarnings("unchecked") // Vert.x declares the map with raw types
  public static Map<Class<?>, MessageCodec<Object, ?>> defaultCodecs(EventBus bus) {
    return VertxMember.DEFAULT_CODECS.read(VertxMember.CODEC_MANAGER.read(bus)) instanceof Map<?, ?> codecs
        ? (Map<Class<?>, MessageCodec<Object, ?>>) codecs : Map.of();
  }

  /** Returns the function that names the codec of a body without a default one; null when Vert.x hides it. */
  @SuppressWarnings("unchecked") // it is the type of Vert.x's field
  public static Function<Object, String> codecSelector(EventBus bus) {
    return VertxMember.CODEC_SELECTOR.read(VertxMember.CODEC_MANAGER.read(bus)) instanceof Function<?, ?> selector
        ? (Function<Object, String>) selector : null;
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
    return isRemote(message) ? (String) VertxMember.SENDER.read(message) : null;
  }

  /** Sets who gets the messages that were on their way to a consumer when it was unregistered. */
  static <T> void onDiscard(MessageConsumer<T> consumer, Handler<Message<T>> handler) {
    if (consumer instanceof MessageConsumerImpl<T> own) {
      own.discardHandler(handler);
    }
  }
}
