package io.borough.examples.media;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/** Calls the {@link MediaRoutes} of one node, as a camera or a browser does. */
final class MediaClient {
  private static final int WINDOW = 20; // lines that are sent and not acknowledged

  private final Vertx vertx;
  private final HttpClient http;
  private final WebSocketClient sockets;
  private final int port;

  MediaClient(Vertx vertx, int port) {
    this.vertx = vertx;
    this.http = vertx.createHttpClient();
    this.sockets = vertx.createWebSocketClient();
    this.port = port;
  }

  /** Returns the path of the stored recording. */
  Future<String> upload(String camera, Buffer recording) {
    return send(HttpMethod.POST, "/media/" + camera, Map.of(), recording)
        .map(reply -> "/media/" + camera + "/" + reply.toJsonObject().getString("name"));
  }

  Future<Buffer> download(String path, int from, int to) {
    return send(HttpMethod.GET, path, Map.of("range", "bytes=" + from + "-" + (to - 1)), Buffer.buffer());
  }

  Future<List<Line>> read(String log) {
    return send(HttpMethod.GET, "/logs/" + log, Map.of(), Buffer.buffer())
        .map(body -> body.toString().lines().map(line -> Json.decodeValue(line, Line.class)).toList());
  }

  Future<JsonObject> get(String path) {
    return send(HttpMethod.GET, path, Map.of(), Buffer.buffer()).map(Buffer::toJsonObject);
  }

  /** Sends the lines from 1 to the last on one WebSocket. Completes when the last is acknowledged. */
  Future<Void> append(String log, long last, LongConsumer acknowledged) {
    Promise<Void> done = Promise.promise();
    vertx.runOnContext(now -> sockets.connect(port, "127.0.0.1", "/logs/" + log + "/socket").onComplete(socket -> {
      LongConsumer send = number -> socket.writeTextMessage(Json.encode(line(number)));
      socket.closeHandler(closed -> done.tryFail("closed with " + socket.closeStatusCode()));
      socket.textMessageHandler(text -> {
        long number = Json.decodeValue(text, Ack.class).number();
        acknowledged.accept(number);
        if (number == last) {
          done.complete();
          socket.close();
        } else if (number + WINDOW <= last) {
          send.accept(number + WINDOW);
        }
      });
      LongStream.rangeClosed(1, last).limit(WINDOW).forEach(send);
    }, done::fail));
    return done.future();
  }

  static Line line(long number) {
    return new Line(number, "frame " + number);
  }

  private Future<Buffer> send(HttpMethod method, String path, Map<String, String> headers, Buffer body) {
    RequestOptions options = new RequestOptions().setMethod(method).setHost("127.0.0.1").setPort(port).setURI(path);
    headers.forEach(options::putHeader);
    // On the event loop, so that no part of the response arrives before its handler is set.
    return Future.future(done -> vertx.runOnContext(now -> http.request(options).compose(request -> request.send(body))
        .compose(response -> response.body().compose(bytes -> response.statusCode() < 300
            ? Future.succeededFuture(bytes) : Future.failedFuture(path + ": " + response.statusCode() + " " + bytes)))
        .onComplete(done)));
  }
}
