package io.borough.verticles.gateway.syntax;

import io.borough.ViewGroups;
import io.borough.ViewPage;
import io.borough.ViewReading;
import io.borough.ViewTotals;
import io.borough.impl.view.KeyParts;
import io.borough.info.ViewInfo;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The JSON of views, and of their rows and totals. */
public final class ViewJson {
  private ViewJson() {}

  /**
   * Returns a view's state.
   *
   * @param causes gives what the client sees of a failure's message; null if it may see neither that nor the key
   */
  public static JsonObject of(ViewInfo view, ByteEncoding encoding, UnaryOperator<String> causes) {
    JsonObject json = new JsonObject().put("name", view.name()).put("version", view.version())
        .put("servedVersion", view.servedVersion()).put("partitions", view.partitions())
        .put("state", view.state().name()).put("lagMs", view.lag().toMillis()).put("node", view.node());
    if (view.failure() != null) {
      json.put("failure", of(view.failure(), encoding, causes).put("attempts", view.failure().attempts()));
    }
    if (view.skipped() > 0) {
      json.put("skipped", view.skipped()).put("lastSkipped", of(view.lastSkipped(), encoding, causes));
    }
    return json;
  }

  private static JsonObject of(ViewInfo.Failure failure, ByteEncoding encoding, UnaryOperator<String> causes) {
    JsonObject json = new JsonObject().put("partition", failure.partition());
    if (causes != null) {
      Buffer key = Buffer.buffer();
      encoding.appendJson(key, failure.key());
      json.put("key", Json.decodeValue(key, String.class)).put("message", causes.apply(failure.message()));
    }
    return json;
  }

  /** Returns a group's totals. The sums are strings, because JavaScript would round a number above 2^53. */
  public static JsonObject of(ViewTotals totals) {
    JsonObject sums = new JsonObject();
    totals.sums().forEach((name, sum) -> sums.put(name, sum.toString()));
    return JsonObject.of("parts", new JsonArray(totals.parts()), "count", totals.count(), "sums", sums);
  }

  /** Returns a page of groups. */
  public static JsonObject of(ViewGroups page) {
    return JsonObject.of("partNames", new JsonArray(page.partNames()),
        "groups", new JsonArray(page.groups().stream().map(ViewJson::of).toList()),
        "more", page.more(), "cursor", page.cursor());
  }

  /** Returns the JSON of a total or a page, with the field {@code stale} if it is old. */
  public static <T> JsonObject of(ViewReading<T> reading, Function<T, JsonObject> ofValue) {
    JsonObject json = ofValue.apply(reading.value());
    return reading.isStale() ? json.put("stale", ageOf(reading)) : json;
  }

  private static JsonObject ageOf(ViewReading<?> reading) {
    return JsonObject.of("state", reading.state().name(), "lagMs", reading.lag().toMillis());
  }

  /** Returns a page as pieces of one object, each of which is encoded when it is taken. */
  public static Iterator<Buffer> pieces(ViewPage page, KeyParts keys, ViewReading<?> age, ByteEncoding encoding) {
    List<ViewPage.Row> rows = page.rows();
    return IntStream.rangeClosed(0, rows.size()).mapToObj(i -> {
      Buffer json = Buffer.buffer(i == 0 ? "{\"rows\":[" : i < rows.size() ? "," : "");
      return i < rows.size() ? append(json, rows.get(i), keys, encoding)
          : json.appendString("],\"more\":" + page.more() + ",\"cursor\":" + Json.encode(page.cursor())
              + (age.isStale() ? ",\"stale\":" + ageOf(age).encode() : "") + "}");
    }).iterator();
  }

  private static Buffer append(Buffer json, ViewPage.Row row, KeyParts keys, ByteEncoding encoding) {
    encoding.appendJson(json.appendString("{\"key\":"), row.key());
    List<String> parts = keys.textsOf(row.key());
    if (parts != null) {
      json.appendString(",\"parts\":").appendString(new JsonArray(parts).encode());
    }
    encoding.appendJson(json.appendString(",\"value\":"), row.value());
    json.appendString(",\"partition\":").appendString(Json.encode(row.partition()));
    encoding.appendJson(json.appendString(",\"sourceKey\":"), row.sourceKey());
    return json.appendString("}");
  }
}
