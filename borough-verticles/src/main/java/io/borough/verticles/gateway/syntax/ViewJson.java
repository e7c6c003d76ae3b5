package io.borough.verticles.gateway.syntax;

import io.borough.ViewPage;
import io.borough.info.ViewInfo;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** The JSON of views and of their rows. */
public final class ViewJson {
  private ViewJson() {}

  /**
   * Returns a view's state.
   *
   * @param withContent whether the client may see the key and the message of a failure, which may quote a value
   */
  public static JsonObject of(ViewInfo view, ByteEncoding encoding, boolean withContent) {
    JsonObject json = new JsonObject().put("name", view.name()).put("version", view.version())
        .put("servedVersion", view.servedVersion()).put("partitions", view.partitions())
        .put("state", view.state().name()).put("lagMs", view.lag().toMillis()).put("node", view.node());
    if (view.failure() != null) {
      json.put("failure", of(view.failure(), encoding, withContent).put("attempts", view.failure().attempts()));
    }
    if (view.skipped() > 0) {
      json.put("skipped", view.skipped()).put("lastSkipped", of(view.lastSkipped(), encoding, withContent));
    }
    return json;
  }

  private static JsonObject of(ViewInfo.Failure failure, ByteEncoding encoding, boolean withContent) {
    JsonObject json = new JsonObject().put("partition", failure.partition());
    if (withContent) {
      Buffer key = Buffer.buffer();
      encoding.appendJson(key, failure.key());
      json.put("key", Json.decodeValue(key, String.class)).put("message", failure.message());
    }
    return json;
  }

  /** Returns a page as pieces of one object, each of which is encoded when it is taken. */
  public static Iterator<Buffer> pieces(ViewPage page, ByteEncoding encoding) {
    List<ViewPage.Row> rows = page.rows();
    return IntStream.rangeClosed(0, rows.size()).mapToObj(i -> {
      Buffer json = Buffer.buffer(i == 0 ? "{\"rows\":[" : i < rows.size() ? "," : "");
      return i < rows.size() ? append(json, rows.get(i), encoding)
          : json.appendString("],\"more\":" + page.more() + ",\"cursor\":" + Json.encode(page.cursor()) + "}");
    }).iterator();
  }

  private static Buffer append(Buffer json, ViewPage.Row row, ByteEncoding encoding) {
    encoding.appendJson(json.appendString("{\"key\":"), row.key());
    encoding.appendJson(json.appendString(",\"value\":"), row.value());
    json.appendString(",\"partition\":").appendString(Json.encode(row.partition()));
    encoding.appendJson(json.appendString(",\"sourceKey\":"), row.sourceKey());
    return json.appendString("}");
  }
}
