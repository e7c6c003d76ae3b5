package io.borough.verticles.handler;

import io.borough.Payload;
import io.borough.codec.BodyCodec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.impl.client.request.RequestIds;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.stream.InboundStream;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.bus.PlainReplies;
import io.borough.options.OptionValues;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * Serves requests from the event bus, for verticles that do not use Borough's API.
 *
 * <p>The addresses are {@code borough.<clusterName>} and {@code borough.<clusterName>.<clusterId>}; the second one is
 * unique when two clusters have the same name. The header {@code partition} names the partition. The header {@code
 * cluster} may name the cluster's id, {@code timeoutMs} may set the deadline, and {@code Idempotency-Key} the request's
 * id; all other headers are passed to the handler. A failure is a {@code ReplyException} with the number of an error
 * code; the message of a handler's own failure is JSON: {@link HandlerException#toJson()}. Thread: one event loop.
 */
public final class EventBusBridgeVerticle extends VerticleBase {
  private static final String PARTITION = "partition";
  private static final String TIMEOUT = "timeoutMs";
  private static final String CLUSTER = "cluster";
  private static final String REQUEST_ID = "Idempotency-Key";

  private final String address;
  private final Requester requester;
  private final Membership membership;
  private final FeatureLevel features;
  private final ByteBudget budget;
  private final RefusalLog refusals;
  private PlainReplies replies; // set by start
  private boolean registered; // at the address with the cluster's id

  /** Sends a request to the handler of a partition. */
  @FunctionalInterface
  public interface Requester {
    Future<Payload> request(String partition, Payload payload, RequestOptions options);
  }

  public EventBusBridgeVerticle(String clusterName, Requester requester, Membership membership, FeatureLevel features,
      ByteBudget budget, RefusalLog refusals) {
    this.address = "borough." + clusterName;
    this.requester = requester;
    this.membership = membership;
    this.features = features;
    this.budget = budget;
    this.refusals = refusals;
  }

  @Override
  public Future<?> start() {
    replies = new PlainReplies(vertx, budget, refusals);
    membership.onChange(changed -> registerClusterAddress());
    return Future.all(registerClusterAddress(),
        vertx.eventBus().<Object>consumer(address, this::requestToAnyCluster).completion());
  }

  /** Registers the address with the cluster's id as soon as this node knows the id. */
  private Future<Void> registerClusterAddress() {
    String clusterId = membership.clusterId();
    if (registered || clusterId.isEmpty()) {
      return Future.succeededFuture();
    }
    registered = true;
    return vertx.eventBus().<Object>consumer(address + "." + clusterId, this::request).completion();
  }

  /** Refuses requests while two clusters of one name share the address, because either could receive them. */
  private void requestToAnyCluster(Message<Object> message) {
    List<NodeAnnouncement> foreign = membership.foreign();
    if (foreign.isEmpty() || message.headers().contains(CLUSTER)) {
      request(message);
      return;
    }
    String clusterId = membership.clusterId();
    fail(message, ErrorCode.WRONG_CLUSTER.failure("two clusters of one name serve " + address + ": " + clusterId
        + " and " + foreign.get(0).clusterId() + "; name one by the address " + address + "." + clusterId
        + " or by the header " + CLUSTER));
  }

  private void request(Message<Object> message) {
    if (!replies.admit(message)) {
      return;
    }
    String wanted = message.headers().get(CLUSTER);
    if (wanted != null && !wanted.equals(membership.clusterId())) {
      fail(message, ErrorCode.WRONG_CLUSTER.failure("the request is for cluster " + wanted
          + ", but this node belongs to " + membership.clusterId()));
      return;
    }
    MultiMap headers = MultiMap.caseInsensitiveMultiMap().addAll(message.headers());
    String partition = headers.get(PARTITION);
    if (partition == null) {
      fail(message, ErrorCode.INVALID_ARGUMENT.failure("the header \"partition\" is missing"));
      return;
    }
    Payload payload;
    RequestOptions options = new RequestOptions();
    try {
      payload = Payload.of(message.body());
      if (headers.contains(REQUEST_ID)) {
        options.setRequestId(RequestIds.ofKey(headers.get(REQUEST_ID), features.level()));
      }
      if (headers.contains(TIMEOUT)) {
        options.setTimeoutMs(OptionValues.millis(TIMEOUT, headers.get(TIMEOUT)));
      }
    } catch (RuntimeException e) { // an unsupported body or a malformed time
      fail(message, ErrorCode.INVALID_ARGUMENT.failure(Failures.messageOf(e), e));
      return;
    }
    headers.remove(PARTITION).remove(TIMEOUT).remove(CLUSTER).remove(REQUEST_ID).remove(BusCarrier.CLIENT_HEADER);
    options.setHeaders(headers);
    requester.request(partition, payload, options)
        .onSuccess(reply -> reply(message, reply))
        .onFailure(cause -> fail(message, Failures.of(cause)));
  }

  private void reply(Message<Object> message, Payload reply) {
    Object body = reply.body();
    boolean standard = body == null || body instanceof Buffer || body instanceof String || body instanceof JsonObject
        || body instanceof JsonArray;
    if (!standard) {
      try {
        body = BodyCodec.encode(body).bytes(); // every Vert.x can decode a buffer
      } catch (BoroughException e) {
        fail(message, ErrorCode.HANDLER_FAILED.failure("the reply cannot be sent: " + e.getMessage(), e));
        return;
      }
    }
    DeliveryOptions options = new DeliveryOptions();
    reply.headers().forEach(header -> options.addHeader(header.getKey(), header.getValue()));
    reply.streamNames().forEach(name -> ((InboundStream) reply.stream(name)).abandon()); // not sent
    replies.reply(message, body, options);
  }

  private void fail(Message<Object> message, BoroughException failure) {
    replies.fail(message, failure.code(),
        failure instanceof HandlerException refusal ? refusal.toJson().encode() : failure.getMessage());
  }
}
