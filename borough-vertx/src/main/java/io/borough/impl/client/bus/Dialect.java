package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.RequestOptions;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;

/** How the messages of an address become requests, and their outcomes replies. A method refuses by throwing. */
interface Dialect {
  /** Says what the address serves. */
  String serves();

  /** Returns the deadline of a request whose sender has named none. */
  long requestTimeoutMs();

  BusRequest read(Message<?> message, RequestOptions options);

  /** Returns the body of the reply to a message, and sets its options, which have the payload's headers. */
  Object reply(Message<?> message, Payload reply, DeliveryOptions options);

  int failureCode(BoroughException failure);

  String failureText(BoroughException failure);

  /** Returns what a service has failed with, if the sender gets that in the place of the code and the text; or null. */
  default ReplyException ownFailure(Message<?> message, BoroughException failure) {
    return null;
  }

  static BoroughException hasStreams(Payload reply) {
    return ErrorCode.UNREADABLE_REPLY.failure("the request has run, but its reply has the streams "
        + reply.streamNames() + ", which the event bus cannot carry: use Borough.request");
  }
}
