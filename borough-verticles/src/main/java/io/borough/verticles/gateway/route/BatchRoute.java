package io.borough.verticles.gateway.route;

import io.borough.KeyRange;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.options.OptionValues;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.syntax.ByteEncoding;
import io.borough.verticles.gateway.syntax.JsonArrayReader;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Writes atomic batches with one revision. An empty batch is written as well and changes nothing. */
public final class BatchRoute {
  private static final int ITEM_BYTES = 256; // of a write and its two buffers, besides the key and the value

  private final GatewayNode node;
  private final BodyReader bodies;
  private final JsonArrayReader json;

  public BatchRoute(GatewayNode node, BodyReader bodies, JsonArrayReader json) {
    this.node = node;
    this.bodies = bodies;
    this.json = json;
  }

  void write(HttpExchange exchange, PartitionRoutes.Target target) {
    ByteEncoding encoding = target.parameters().encoding();
    target.parameters().end();
    JsonArrayReader.checkContentType(exchange.request());
    JsonArrayReader.Items<BatchItem> writes =
        new JsonArrayReader.Items<>(json.maxWrites(), ITEM_BYTES, (place, item) -> BatchItem.of(place, item, encoding));
    bodies
        .write(exchange, json.maxBytes(), ErrorCode.BATCH_TOO_LARGE,
            body -> json.parse(body, writes, items -> write(exchange, target, items)))
        .onSuccess(revision -> {
          if (exchange.isOpen()) {
            exchange.response().putHeader(HttpResponses.REVISION, Long.toString(revision));
            HttpResponses.json(exchange.request(), 200, new JsonObject().put("revision", revision).toBuffer());
          }
        })
        .onFailure(exchange::fail);
  }

  private Future<Long> write(HttpExchange exchange, PartitionRoutes.Target target, List<BatchItem> items) {
    if (exchange.isEnded()) { // a response was sent while the body was read, so nothing may be written
      return Future.failedFuture(ErrorCode.STOPPED.failure("the request ended before its batch was read"));
    }
    exchange.mayWrite();
    WriteBatch batch = BatchClient.withoutCopies(node.partition(target.partition(), exchange.remainingMs()).batch());
    items.forEach(item -> item.addTo(batch));
    return batch.write();
  }

  /** One write of a batch. */
  private interface BatchItem {
    /** Adds this write to a batch. */
    void addTo(WriteBatch batch);

    /**
     * Parses an item of a batch.
     *
     * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}, which names the item: an unknown type, a
     *     missing field or an unknown field
     */
    static BatchItem of(String place, Object item, ByteEncoding encoding) {
      return new Fields(place, item, encoding).parse();
    }

    /** The JSON fields of one item. */
    final class Fields {
      private static final Set<String> OF_PUT = Set.of("type", "key", "value", "ttlMs");
      private static final Set<String> OF_DELETE = Set.of("type", "key");
      private static final Set<String> OF_EXPECT = Set.of("type", "key", "revision");
      private static final Set<String> OF_CLEAR = Set.of("type", "gt", "gte", "lt", "lte", "prefix");

      private final String place;
      private final JsonObject json;
      private final ByteEncoding encoding;

      Fields(String place, Object json, ByteEncoding encoding) {
        if (!(json instanceof JsonObject object)) {
          throw ErrorCode.INVALID_ARGUMENT.failure(place + ": must be an object");
        }
        this.place = place;
        this.json = object;
        this.encoding = encoding;
      }

      BatchItem parse() {
        Object type = json.getValue("type");
        if ("put".equals(type)) {
          allowOnly(OF_PUT);
          Buffer key = required("key");
          Buffer value = required("value");
          Duration ttl = ttl();
          return batch -> {
            if (ttl == null) {
              batch.put(key, value);
            } else {
              batch.put(key, value, ttl);
            }
          };
        }
        if ("del".equals(type)) {
          allowOnly(OF_DELETE);
          Buffer key = required("key");
          return batch -> batch.delete(key);
        }
        if ("clear".equals(type)) {
          allowOnly(OF_CLEAR);
          KeyRange range = KeyRange.all().gt(bytes("gt")).gte(bytes("gte")).lt(bytes("lt")).lte(bytes("lte"))
              .withPrefix(bytes("prefix"));
          return batch -> batch.clear(range);
        }
        if ("expect".equals(type)) {
          allowOnly(OF_EXPECT);
          Buffer key = required("key");
          if (json.getValue("revision") instanceof Integer || json.getValue("revision") instanceof Long) {
            long revision = json.getLong("revision");
            return batch -> batch.expect(key, revision);
          }
          throw bad("revision", "must be a whole number");
        }
        throw bad("type", "must be put, del, clear or expect");
      }

      private void allowOnly(Set<String> names) {
        for (String name : json.fieldNames()) {
          if (!names.contains(name)) {
            throw bad(name.length() <= 100 ? name : name.substring(0, 100) + "...", "is not a field of this item");
          }
        }
      }

      private Duration ttl() {
        if (!json.containsKey("ttlMs")) {
          return null;
        }
        if (json.getValue("ttlMs") instanceof Integer || json.getValue("ttlMs") instanceof Long) {
          return Duration.ofMillis(json.getLong("ttlMs"));
        }
        String expected = "must be a whole number, or a text such as 30s or 1h30m";
        if (json.getValue("ttlMs") instanceof String text && text.matches(".{1,100}[a-zA-Z]")) {
          try {
            return Duration.ofMillis(OptionValues.millis("ttlMs", text));
          } catch (IllegalArgumentException e) {
            throw bad("ttlMs", expected);
          }
        }
        throw bad("ttlMs", expected);
      }

      private Buffer required(String name) {
        Buffer bytes = bytes(name);
        if (bytes == null) {
          throw bad(name, "is missing");
        }
        return bytes;
      }

      private Buffer bytes(String name) {
        if (!json.containsKey(name)) {
          return null;
        }
        if (!(json.getValue(name) instanceof String text)) {
          throw bad(name, "must be text");
        }
        return encoding.decode(place + ", " + name, text);
      }

      private BoroughException bad(String name, String problem) {
        return ErrorCode.INVALID_ARGUMENT.failure(place + ", " + name + ": " + problem);
      }
    }
  }
}
