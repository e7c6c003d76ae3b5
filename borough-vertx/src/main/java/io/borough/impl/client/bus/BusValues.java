package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.Elements;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.encoding.WrittenRecord;
import io.borough.impl.transport.bus.MessageInternals;
import io.borough.options.RequestOptions;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts between the bodies of messages and payloads, for exposed addresses and senders. Thread: any. */
final class BusValues {
  private BusValues() {}

  /** Returns whether a body is the same to every event bus and every payload. */
  private static boolean isStandard(Object body) {
    return body == null || body instanceof Buffer || body instanceof String || body instanceof JsonObject
        || body instanceof JsonArray;
  }

  /** Returns a request with a copy of a body, for the method that the header {@code action} names. */
  static BusRequest request(BusHost host, String partition, Object body, MultiMap headers, RequestOptions options) {
    BodyCodec.Encoded encoded = BodyCodec.encode(asBody(body));
    Payload payload = Payload.of(body instanceof Buffer bytes ? bytes.copy()
        : BodyCodec.decodeKeepingText(encoded.kind(), encoded.typeName(), encoded.bytes()));
    // The last value counts, as it does for the receiver's interceptors.
    headers.getAll(BusRequest.ACTION).forEach(action -> payload.headers().set(ServiceActor.METHOD, action));
    if (!headers.contains(ServiceActor.METHOD)) { // a sender may name it, and then gives the arguments as HTTP does
      payload.headers().set(BusTypes.CALL, body instanceof JsonObject || body instanceof Map ? BusTypes.FIELDS : "");
    }
    return BusRequest.of(partition, payload, headers, options);
  }

  /** Returns what a payload takes as it is, and any other object as its JSON. */
  private static Object asBody(Object body) {
    if (body instanceof WrittenRecord written) {
      return written.json();
    }
    try {
      BodyCodec.contentType(body);
      return body;
    } catch (IllegalArgumentException noCodec) {
      return body instanceof Collection<?> items ? new ArrayList<>(items) : JsonValues.toText(body);
    }
  }

  /** Returns the body of a reply, and names its codec in the options if the request came by that codec. */
  static Object reply(EventBus bus, Message<?> request, Payload reply, DeliveryOptions options) {
    Object body = bodyOf(bus, request, reply, options);
    String items = reply.headers().get(BusTypes.ITEMS);
    Class<?> declared = items == null ? null : BusTypes.named(items);
    return declared != null && (body instanceof JsonArray || body instanceof JsonObject)
        ? Elements.convert(body, body.getClass(), item -> BusTypes.asScalar(item, declared)) : body;
  }

  private static Object bodyOf(EventBus bus, Message<?> request, Payload reply, DeliveryOptions options) {
    String result = reply.headers().get(BusTypes.RESULT);
    String name = result != null ? result : reply.headers().get(BusTypes.RECORD);
    Object body = reply.rawBody();
    boolean isJson = body instanceof JsonText || body instanceof JsonObject || body instanceof JsonArray;
    if (isJson ? name == null : isStandard(body)) {
      return reply.body();
    }
    if (isJson && BusRecords.hasCarried(request) && isObject(body)
        && MessageInternals.defaultCodecs(bus).keySet().stream().noneMatch(own -> own.getName().equals(name))) {
      options.setCodecName(BusRecords.NAME);
      return new WrittenRecord(name, JsonText.of(BodyCodec.encode(body).bytes()));
    }
    Class<?> type = typeFor(bus, request, isJson ? name : body.getClass().getName(), options);
    if (!isJson) {
      return type != null ? body : BodyCodec.encode(body).bytes();
    } else if (type != null) {
      return BusRecords.fromJson(body, type);
    }
    Object value = result != null && reply.body() instanceof JsonArray one ? one.getValue(0) : reply.body();
    return isStandard(value) || BusTypes.SCALARS.containsKey(value.getClass()) ? value : value.toString();
  }

  private static boolean isObject(Object json) {
    return json instanceof JsonText text ? text.isObject() : json instanceof JsonObject;
  }

  /** Returns the class of a name if the sender of a request can receive its objects, or null. */
  private static Class<?> typeFor(EventBus bus, Message<?> request, String name, DeliveryOptions options) {
    String codec = MessageInternals.codecName(request);
    if (codec != null && request.body() != null && request.body().getClass().getName().equals(name)) {
      options.setCodecName(codec);
      return request.body().getClass();
    }
    return Stream.<Collection<Class<?>>>of(BusTypes.SCALARS.keySet(), List.of(byte[].class, Buffer.class),
        MessageInternals.defaultCodecs(bus).keySet()).flatMap(Collection::stream)
        .filter(type -> type.getName().equals(name)).findFirst().orElse(null);
  }
}
