package io.borough.examples.upload;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;

/**
 * Keeps files in a partition. The header {@code X-File} names the file, {@code X-Action} names the operation:
 *
 * <ul>
 *   <li>{@code upload}: stores the stream "body" as a blob, taking the place of a file of that name. The reply is
 *       {@code {"bytes"}}. Readers see the whole file or the former one, and an upload that fails leaves nothing
 *   <li>{@code download}: the same reply, with the file as its stream "body"; {@code NO_SUCH_FILE} when there is none
 * </ul>
 *
 * <p>Over HTTP: {@code curl --data-binary @cat.jpg -H 'X-Action: upload' -H 'X-File: cat.jpg'
 * localhost:8080/partitions/pets/requests}
 */
public final class UploadVerticle extends RequestVerticle {
  private static final String ACTION = "X-Action";
  private static final String FILE = "X-File";
  private static final String STREAM = "body";

  @Override
  protected Future<Payload> handle(Request request) {
    Buffer key = Buffer.buffer(header(request, FILE));
    return switch (header(request, ACTION)) {
      case "upload" -> upload(request.partition(), key, request.payload().stream(STREAM));
      case "download" -> download(request.partition(), key);
      default -> throw new HandlerException(400, "BAD_REQUEST", ACTION + ": must be upload or download");
    };
  }

  // snippet: upload
  private Future<Payload> upload(Partition partition, Buffer key, ReadStream<Buffer> stream) {
    if (stream == null) {
      throw new HandlerException(400, "BAD_REQUEST", "the stream \"" + STREAM + "\" is missing");
    }
    return partition.putBlob(key, stream).map(UploadVerticle::reply);
  }
  // end

  // snippet: download
  private Future<Payload> download(Partition partition, Buffer key) {
    return partition.getBlob(key).map(blob -> {
      if (blob == null) {
        throw new HandlerException(404, "NO_SUCH_FILE", "there is no file " + key);
      }
      Payload reply = reply(blob.length()).stream(STREAM, blob);
      reply.headers().set("content-type", "application/octet-stream"); // over HTTP the stream is what is sent
      return reply;
    });
  }
  // end

  private static Payload reply(long bytes) {
    return Payload.of(new JsonObject().put("bytes", bytes));
  }

  private static String header(Request request, String name) {
    String value = request.payload().headers().get(name);
    if (value == null || value.isEmpty()) {
      throw new HandlerException(400, "BAD_REQUEST", "the header " + name + " is missing");
    }
    return value;
  }
}
