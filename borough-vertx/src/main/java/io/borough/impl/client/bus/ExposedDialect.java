package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.ServiceExceptions;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.MultiMap;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import java.util.List;

/**
 * How the messages at the address of a pattern become requests, and their outcomes replies. It trusts no header of its
 * senders. A method refuses by throwing.
 */
record ExposedDialect(BusHost host, EventBus bus, String pattern, BusOptions settings) {
  private static final String OWN_PREFIX = "borough-";
  private static final List<String> SINGLE = List.of(BusRequest.PARTITION, BusRequest.ACTION, BusRequest.TIMEOUT,
      BusRequest.CLUSTER, BusRequest.REQUEST_ID, BridgeTickets.HEADER);

  /** Says what the address serves. */
  String serves() {
    return pattern + " of the cluster " + host.clusterName() + " with " + settings.toJson();
  }

  BusRequest read(Message<?> message, RequestOptions options) {
    MultiMap headers = message.headers();
    checkHeaders(headers);
    String partition = BridgeTickets.partitionOf(pattern, headers.get(BusRequest.PARTITION));
    if (partition == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the header \"partition\" is missing");
    } else if (!reaches(BusRequest.checked(partition))) {
      throw ErrorCode.FORBIDDEN.failure(
          "the address " + message.address() + " reaches " + pattern + ", and not the partition " + partition);
    }
    options.setPrincipal(BridgeTickets.principalOf(headers.get(BridgeTickets.HEADER), message.address(), partition));
    if (options.getPrincipal() == null && settings.isPrincipalRequired()) {
      throw ErrorCode.UNAUTHORIZED.failure("the address " + message.address() + " serves only users of a bridge");
    }
    BusRequest request = BusValues.request(host, partition, BusRecords.bodyOf(message), headers, options);
    if (BusRecords.hasCarried(message)) {
      request.payload().headers().add(BusTypes.CALL, BusTypes.RECORDS);
    }
    if (headers.contains(BusRequest.ACTION)) {
      request.payload().headers().add(BusTypes.CALL, BusTypes.EXPOSED).add(BusTypes.CALL, BusTypes.PROXY);
    }
    return request;
  }

  private boolean reaches(String partition) {
    return pattern.endsWith("*") ? OwnPartitions.isOpenedBy(pattern.substring(0, pattern.length() - 1), partition)
        : pattern.equals(partition);
  }

  /** A bridge or an interceptor that has checked one value of a header must not be passed by another one. */
  private static void checkHeaders(MultiMap headers) {
    for (String name : SINGLE) {
      if (headers.getAll(name).stream().distinct().count() > 1) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the header \"" + name + "\" is given twice, with different values");
      }
    }
    for (String name : headers.names()) {
      if (name.regionMatches(true, 0, OWN_PREFIX, 0, OWN_PREFIX.length())
          && !name.equalsIgnoreCase(BusCarrier.CLIENT_HEADER) && !name.equalsIgnoreCase(BridgeTickets.HEADER)) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the header \"" + name + "\" is Borough's own, and an exposed address"
            + " takes none of those; the header \"action\" names a method");
      }
    }
  }

  /** Returns the body of the reply to a message, and sets its options, which have the payload's headers. */
  Object reply(Message<?> message, Payload reply, DeliveryOptions options) {
    if (!reply.streamNames().isEmpty()) {
      throw ErrorCode.UNREADABLE_REPLY.failure("the request has run, but its reply has the streams "
          + reply.streamNames() + ", which the event bus cannot carry: use Borough.request");
    }
    return BusValues.reply(bus, message, reply, options);
  }

  /** Returns what a service has failed with, if the sender gets that in the place of the status and JSON; or null. */
  ReplyException ownFailure(BoroughException failure) {
    return ServiceExceptions.ofRefusal(failure, bus);
  }
}
