package io.borough.verticles.gateway;

import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Reads many keys from one snapshot. */
final class MultiGetRoute {
  private static final Buffer NULL = Buffer.buffer("null");
  private static final int FIELDS_BYTES = 96; // of an entry's object besides its value, at most

  private final GatewayNode node;
  private final BodyReader bodies;
  private final LargeReads reads;
  private final JsonArrayReader json;
  private final HeldResponses responses;

  MultiGetRoute(GatewayNode node, BodyReader bodies, LargeReads reads, JsonArrayReader json, HeldResponses responses) {
    this.node = node;
    this.bodies = bodies;
    this.reads = reads;
    this.json = json;
    this.responses = responses;
  }

  void read(HttpExchange exchange, PartitionRoutes.Target target) {
    ByteEncoding encoding = target.parameters().encoding();
    target.parameters().end();
    JsonArrayReader.checkContentType(exchange.request());
    bodies
        .read(exchange, json.maxBytes(), ErrorCode.BATCH_TOO_LARGE,
            body -> json.parse(body, (place, item) -> key(place, item, encoding))
                .compose(keys -> reads.run(exchange, target.partition(), keys,
                    () -> node.entries(target.partition(), keys, exchange.remainingMs()), MultiGetRoute::bytes)))
        .onSuccess(entries -> found(exchange, entries, new EntryJson(encoding, false, true)))
        .onFailure(exchange::fail);
  }

  private static Buffer key(String place, Object item, ByteEncoding encoding) {
    if (!(item instanceof String text)) {
      throw ErrorCode.INVALID_ARGUMENT.failure(place + ": must be text");
    }
    return encoding.decode(place, text);
  }

  private void found(HttpExchange exchange, List<Entry> entries, EntryJson writer) {
    if (exchange.isOpen()) {
      responses.make(exchange, HttpResponses.JSON, bytes(entries), () -> maxJsonBytes(entries, writer.encoding()),
          array -> append(array, entries, writer));
    }
  }

  private static long maxJsonBytes(List<Entry> entries, ByteEncoding encoding) {
    return 2 + entries.stream()
        .mapToLong(entry -> entry == null ? NULL.length() + 1 : FIELDS_BYTES + encoding.jsonBytes(entry.value())).sum();
  }

  private static long bytes(List<Entry> entries) {
    return entries.stream().mapToLong(entry -> entry == null ? 0 : entry.value().length()).sum();
  }

  private static void append(Buffer array, List<Entry> entries, EntryJson writer) {
    array.appendByte((byte) '[');
    for (int i = 0; i < entries.size(); i++) {
      if (i > 0) {
        array.appendByte((byte) ',');
      }
      if (entries.get(i) == null) {
        array.appendBuffer(NULL);
      } else {
        writer.append(array, entries.get(i));
      }
    }
    array.appendByte((byte) ']');
  }
}
