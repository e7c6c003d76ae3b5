package io.borough.impl.transport;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.Service;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Supplier;

/**
 * Gives each message of one service to the handler that was registered for the message's class.
 *
 * <p>Handlers are called one message at a time, in the order in which the messages arrived, whatever their classes. A
 * service that works on many messages at once gathers them in its handlers and does the work in {@link #onBatchEnd}.
 * A message without a handler fails with {@code UNSUPPORTED}. A message whose handler throws fails with {@code
 * INTERNAL}, Vert.x reports the exception, and the other messages of the batch are handled as usual.
 *
 * <p>Thread: handlers are registered before {@link Messenger#handle}, and called on the context that called it.
 */
public final class MessageDispatcher {
  private final Service service;
  private final Handler<Inbound<?>>[] handlers; // by the message type's ordinal; null where there is none
  private Supplier<BoroughException> refusal = () -> null;
  private Runnable batchEnd = () -> { };

  /** A dispatcher without handlers. */
  @SuppressWarnings("unchecked") // an array cannot be of a generic type
  public MessageDispatcher(Service service) {
    this.service = service;
    this.handlers = (Handler<Inbound<?>>[]) new Handler<?>[MessageType.values().length];
  }

  /** Returns the service whose messages this dispatches. */
  public Service service() {
    return service;
  }

  /**
   * Registers the handler of a class of messages, which it must answer or fail.
   *
   * @throws IllegalArgumentException when the class has a handler already, or is of messages to another service
   */
  public <M extends WireMessage> MessageDispatcher on(Class<M> messageClass, Handler<Inbound<M>> handler) {
    MessageType type = MessageType.of(messageClass);
    if (type.service() != service) {
      throw new IllegalArgumentException(type + " is not a message to " + service + " but to " + type.service());
    }
    return register(type, handler);
  }

  /** Registers one handler, as {@link #on} does, for all messages to this service that implement an interface. */
  public <M extends WireMessage> MessageDispatcher onEvery(Class<M> kind, Handler<Inbound<M>> handler) {
    for (MessageType type : MessageType.values()) {
      if (type.service() == service && type.is(kind)) {
        register(type, handler);
      }
    }
    return this;
  }

  /**
   * Registers the handler of messages that were sent to another service, which passes them on by {@link
   * Messenger#forward}.
   *
   * @throws IllegalArgumentException when the class has a handler already, or is of messages to this service or of
   *     replies
   */
  public <M extends WireMessage> MessageDispatcher onForwarded(Class<M> messageClass, Handler<Inbound<M>> handler) {
    MessageType type = MessageType.of(messageClass);
    if (type.service() == null || type.service() == service) {
      throw new IllegalArgumentException(type + " is a message to " + type.service() + ": not forwarded to "
          + service);
    }
    return register(type, handler);
  }

  @SuppressWarnings("unchecked") // a type has one message class, of which all of its messages are
  private <M extends WireMessage> MessageDispatcher register(MessageType type, Handler<Inbound<M>> handler) {
    if (handlers[type.ordinal()] != null) {
      throw new IllegalArgumentException(type + " has a handler in " + service + " already");
    }
    handlers[type.ordinal()] = (Handler<Inbound<?>>) (Handler<?>) handler;
    return this;
  }

  /** Registers what runs after the last message of each batch, also when a handler has thrown. */
  public MessageDispatcher onBatchEnd(Runnable action) {
    batchEnd = action;
    return this;
  }

  /** Registers what returns the reason to refuse all messages, or null for none; called once for each batch. */
  public MessageDispatcher refusing(Supplier<BoroughException> why) {
    refusal = why;
    return this;
  }

  /** Passes each message of a batch to its handler. */
  public void dispatch(List<? extends Inbound<?>> batch) {
    BoroughException why = refusal.get();
    if (why != null) {
      batch.forEach(inbound -> inbound.fail(why));
      return;
    }
    try {
      for (Inbound<?> inbound : batch) {
        dispatch(inbound);
      }
    } finally {
      batchEnd.run();
    }
  }

  private void dispatch(Inbound<?> inbound) {
    Handler<Inbound<?>> handler = handlers[inbound.type().ordinal()];
    if (handler == null) {
      inbound.fail(ErrorCode.UNSUPPORTED.failure(service + " has no handler for " + inbound.type()));
      return;
    }
    try {
      handler.handle(inbound);
    } catch (RuntimeException e) {
      inbound.fail(ErrorCode.INTERNAL.failure(service + " failed on " + inbound.type() + ": " + e, e));
      report(e);
    }
  }

  /** Outside of a context, as in tests, the caller gets the exception. */
  private static void report(RuntimeException thrown) {
    Context context = Vertx.currentContext();
    if (context != null) {
      Contexts.reportException(context, thrown);
    } else {
      throw thrown;
    }
  }
}
