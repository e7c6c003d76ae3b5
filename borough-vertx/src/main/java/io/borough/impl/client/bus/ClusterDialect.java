package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.codec.BodyCodec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.exchange.ExchangeHeader;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.text.EscapingLog;
import io.borough.impl.text.LogLimiter;
import io.borough.options.RequestOptions;
import io.vertx.core.MultiMap;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.time.Duration;
import java.util.List;

/** The addresses of the whole cluster. They pass all headers on, and a failure's code is the number of its error. */
record ClusterDialect(BusHost host) implements Dialect {
  private static final EscapingLog LOG = new EscapingLog(ClusterDialect.class);
  private static final LogLimiter LINES = new LogLimiter(20, Duration.ofMinutes(1));

  /** Returns the address without the cluster's id. */
  String address() {
    return "borough." + host.clusterName();
  }

  @Override
  public String serves() {
    return "the whole cluster";
  }

  @Override
  public long requestTimeoutMs() {
    return RequestOptions.DEFAULT_TIMEOUT_MS;
  }

  @Override
  public BusRequest read(Message<?> message, RequestOptions options) {
    List<NodeAnnouncement> foreign = host.membership().foreign();
    if (!foreign.isEmpty() && message.address().equals(address()) && !message.headers().contains(BusRequest.CLUSTER)) {
      String clusterId = host.membership().clusterId(); // either cluster could have received the message
      throw ErrorCode.WRONG_CLUSTER.failure("two clusters of one name serve " + address() + ": " + clusterId
          + " and " + foreign.get(0).clusterId() + "; name one by the address " + address() + "." + clusterId
          + " or by the header " + BusRequest.CLUSTER);
    }
    Object body = message.body();
    if (!BusValues.isStandard(body) && !(body instanceof Record) && !BusValues.isRegistered(body)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("no codec is registered for a body of " + body.getClass().getName());
    }
    BusRequest request = BusRequest.of(message.headers().get(BusRequest.PARTITION), Payload.of(body),
        message.headers(), options);
    MultiMap headers = request.payload().headers();
    if (headers.getAll(BusTypes.CALL).stream().anyMatch(value -> BusTypes.marksAddress(BusTypes.CALL, value))) {
      headers.remove(BusTypes.CALL);
    }
    headers.remove(ExchangeHeader.NAME);
    return request;
  }

  @Override
  public Object reply(Message<?> message, Payload reply, DeliveryOptions options) {
    Object body = reply.body();
    if (body == null && !reply.streamNames().isEmpty()) {
      throw Dialect.hasStreams(reply);
    } else if (!reply.streamNames().isEmpty() && LINES.allowsDistinct(address() + reply.streamNames())) {
      LOG.warn("The reply of partition " + message.headers().get(BusRequest.PARTITION) + " leaves " + address()
          + " without its streams " + reply.streamNames() + ", which the event bus cannot carry: use Borough.request");
    }
    try {
      return BusValues.isStandard(body) ? body : BodyCodec.encode(body).bytes(); // every Vert.x can decode a buffer
    } catch (BoroughException e) {
      throw ErrorCode.HANDLER_FAILED.failure("the reply cannot be sent: " + e.getMessage(), e);
    }
  }

  @Override
  public int failureCode(BoroughException failure) {
    return failure.code().number();
  }

  @Override
  public String failureText(BoroughException failure) {
    return failure instanceof HandlerException refusal ? refusal.toJson().encode() : failure.getMessage();
  }
}
