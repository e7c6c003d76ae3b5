package io.borough.verticles.gateway.syntax;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.JsonLimits;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.Reservation;
import io.borough.impl.wire.NettyBuffers;
import io.netty.buffer.ByteBufInputStream;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/** Parses the JSON arrays of batches and multi-gets. */
public final class JsonArrayReader {
  /** What a batch counts for a write besides its key and value. */
  private static final int LEAST_WRITE_BYTES = 16;

  private static final int MAX_FIELDS = 100;

  /** Bounds what a short text may cost: numbers of many digits and deep nesting. */
  private static final JsonFactory JSON = JsonFactory.builder()
      .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS) // as in the JSON of Vert.x
      .streamReadConstraints(StreamReadConstraints.builder()
          .maxNestingDepth(20)
          .maxNumberLength(100)
          .maxNameLength(1_000)
          .maxStringLength(Integer.MAX_VALUE) // the text itself is bounded
          .build())
      .build();

  /** 64 KiB parse in less than a millisecond on the event loop; larger texts are parsed by a worker. */
  private static final int LARGE_BYTES = 64 * 1_024;

  /**
   * Field names, quotes and base64 at most triple the counted size of a batch: a put takes 35 bytes and 4/3 of its key
   * and value as JSON, and counts as 16 bytes and its key and value.
   */
  private static final long TEXT_PER_BYTE = 3;

  private final Vertx vertx;
  private final long maxBytes;
  private final long maxWrites;
  private final long budgetBytes;
  private final ByteBudget.Account budget;

  /**
   * Creates a reader.
   *
   * @param maxBatchBytes the largest batch, in bytes of keys and values
   * @param share of the node's budget, for the items of all arrays
   */
  public JsonArrayReader(Vertx vertx, long maxBatchBytes, ByteBudget budget, double share) {
    this.maxWrites = Math.max(1, maxBatchBytes / LEAST_WRITE_BYTES);
    this.budgetBytes = budget.maxBytes();
    this.budget = budget.account(share);
    this.vertx = vertx;
    this.maxBytes = TEXT_PER_BYTE * maxBatchBytes + LARGE_BYTES;
  }

  /** Returns the largest body of a batch or a multi-get. */
  public long maxBytes() {
    return maxBytes;
  }

  /** Returns the most items of a batch: with more it is too large even if all keys and values are empty. */
  public long maxWrites() {
    return maxWrites + 1; // a write and its condition are no batch
  }

  /**
   * Checks the content type of a browser's request. Web pages can send other types than JSON without a preflight
   * request. Programs may name any type, as {@code curl -d} does.
   *
   * @throws io.borough.error.RejectedException {@code CONTENT_TYPE_REFUSED} when the type is not JSON or is missing
   */
  public static void checkContentType(HttpServerRequest request) {
    List<String> types = request.headers().getAll(HttpHeaders.CONTENT_TYPE);
    if (RequestHeaders.isFromBrowser(request)
        && (types.size() != 1 || ContentKind.of(types.get(0)) != ContentKind.JSON)) {
      throw ErrorCode.CONTENT_TYPE_REFUSED.failure("this path requires content-type: application/json");
    }
  }

  /** Converts one item of an array, and may reject it. Runs on any thread. */
  public interface ItemReader<T> {
    /**
     * Converts an item.
     *
     * @param place names the item in the message of a failure
     * @param item a text, a number, a boolean, null, or a {@link JsonObject} of these; an array within it is empty, as
     *     is an object
     */
    T read(String place, Object item);
  }

  /**
   * The items of an array.
   *
   * @param maxCount the most items
   * @param itemBytes the memory that an item takes besides the bytes of its keys and values
   */
  public record Items<T>(long maxCount, int itemBytes, ItemReader<T> reader) {}

  /**
   * Parses an array item by item, so that no more than one item exists as JSON beside the text, and passes the items to
   * a function.
   *
   * @param use the function; the items count against the budget until its future completes
   * @return fails with {@code INVALID_ARGUMENT} when the text is not a JSON array, with {@code BATCH_TOO_LARGE} when it
   *     has too many items, and with {@code OVERLOADED} when there is no capacity for them now
   */
  public <T, R> Future<R> parse(Buffer text, Items<T> items, Function<List<T>, Future<R>> use) {
    Supplier<Future<R>> parsed = () -> run(text, () -> items(text, items.reader())).compose(use);
    if (text.length() < ByteBudget.COUNTED_BYTES) {
      return parsed.get();
    }
    return run(text, () -> count(text, items.maxCount())).compose(count -> {
      long bytes = count * items.itemBytes();
      if (bytes + text.length() > budgetBytes) {
        throw ErrorCode.BATCH_TOO_LARGE.failure(count + " items would take about " + bytes
            + " bytes, more than the node's heap has for requests: send fewer at once");
      }
      Reservation reservation = budget.tryReservation(bytes);
      return reservation == null ? Future.failedFuture(ByteBudget.exhausted()) : reservation.releaseAfter(parsed);
    });
  }

  private <T> Future<T> run(Buffer text, Supplier<T> parse) {
    if (text.length() > LARGE_BYTES) {
      return vertx.executeBlocking(parse::get, false);
    }
    try {
      return Future.succeededFuture(parse.get());
    } catch (BoroughException e) {
      return Future.failedFuture(e);
    }
  }

  private static long count(Buffer text, long maxCount) {
    return forEachItem(text, (index, json) -> {
      if (index == maxCount) {
        throw ErrorCode.BATCH_TOO_LARGE.failure("the array has more than " + maxCount + " items");
      }
      json.skipChildren();
    });
  }

  private static <T> List<T> items(Buffer text, ItemReader<T> read) {
    List<T> items = new ArrayList<>();
    forEachItem(text, (index, json) -> items.add(read.read("item " + index, item(index, json))));
    return items;
  }

  /** Reads an item from its first token to its last one. */
  private interface ItemVisitor {
    void visit(long index, JsonParser json) throws IOException;
  }

  /** Returns the number of items. */
  private static long forEachItem(Buffer text, ItemVisitor visitor) {
    InputStream bytes = new ByteBufInputStream(NettyBuffers.view(text)); // copies nothing
    try (JsonParser json = JSON.createParser(bytes)) {
      if (json.nextToken() != JsonToken.START_ARRAY) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the body is not a JSON array");
      }
      long count = 0;
      while (json.nextToken() != JsonToken.END_ARRAY) {
        visitor.visit(count++, json);
      }
      if (json.nextToken() != null) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the body is not JSON: there is more after the array");
      }
      return count;
    } catch (IOException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "the body " + JsonLimits.problem(e, "is not JSON: " + firstLine(e.getMessage())));
    }
  }

  private static Object item(long index, JsonParser json) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return value(json);
    }
    JsonObject item = new JsonObject();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      if (item.size() == MAX_FIELDS) {
        throw ErrorCode.INVALID_ARGUMENT.failure("an item has more than " + MAX_FIELDS + " fields");
      }
      Object value = value(json);
      if (item.containsKey(name) && !Objects.equals(item.getValue(name), value)) {
        throw ErrorCode.INVALID_ARGUMENT.failure("item " + index + ": " + name + ": is given twice, with two values");
      }
      item.put(name, value);
    }
    return item;
  }

  private static Object value(JsonParser json) throws IOException {
    JsonToken token = json.currentToken();
    if (token == null) {
      throw new EOFException("the text ends within the array");
    }
    return switch (token) {
      case VALUE_STRING -> json.getText();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getNumberValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case START_ARRAY -> {
        json.skipChildren();
        yield new JsonArray();
      }
      case START_OBJECT -> {
        json.skipChildren();
        yield new JsonObject();
      }
      default -> null;
    };
  }

  static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
