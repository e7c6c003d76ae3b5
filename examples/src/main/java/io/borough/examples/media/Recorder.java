package io.borough.examples.media;

import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.UUID;

// snippet: recorder
/** Stores a recording of any length, which arrives no faster than its copies are written. */
public final class Recorder extends RequestVerticle {
  public Recorder() {
    super("media/*");
  }

  @Override
  protected Future<Payload> handle(Request request) {
    String name = UUID.randomUUID().toString();
    return request.partition().putBlob(Buffer.buffer(name), request.payload().items("body", Buffer.class))
        .map(bytes -> Payload.of(JsonObject.of("name", name, "bytes", bytes)));
  }
}
// end
