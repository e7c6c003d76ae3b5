package io.borough.impl.transport.bus;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;

/** A request that came over the clustered event bus. Thread: any. */
record RemoteRequest(Message<?> message) {
  /** Returns null for a message of this process, for one that wants no reply, and on a Vert.x without the members. */
  static RemoteRequest of(Message<?> message) {
    return message.replyAddress() != null && MessageInternals.isRemote(message) && VertxMember.SENDER.isUsable()
        && VertxMember.CREATE_REPLY.isUsable() && VertxMember.SEND_REPLY.isUsable() ? new RemoteRequest(message) : null;
  }

  /** Returns the id of the process that the reply goes to, as the request names it. */
  String process() {
    return MessageInternals.remoteSender(message);
  }

  /** Sends the reply. The future completes when the operating system has the reply, or never will. */
  Future<?> reply(Vertx vertx, Object body, DeliveryOptions options) {
    Object reply = VertxMember.CREATE_REPLY.call(message, body, options);
    return (Future<?>) VertxMember.SEND_REPLY.call(vertx.eventBus(), reply, options, null);
  }
}
