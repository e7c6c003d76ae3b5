package io.borough.examples.web;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import java.util.stream.Collectors;

/** A process with a node, and with streaming routes on a server that has Vert.x's default options. */
final class UploadServer {
  static final String LISTENING = "listening on ";

  private UploadServer() {}

  /** Answers with the length of the request's stream, which it reads only after a second. */
  private static final class LateReader extends RequestVerticle {
    LateReader() {
      super("late");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return vertx.timer(1_000)
          .compose(passed -> request.payload().stream("body").collect(Collectors.summingLong(Buffer::length)))
          .map(bytes -> Payload.of(bytes.toString()));
    }
  }

  private static final class Echo extends RequestVerticle {
    Echo() {
      super("echo");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(null).stream("body", request.payload().stream("body")));
    }
  }

  public static void main(String[] args) {
    BoroughOptions options = new BoroughOptions().setShards(1).setRequestTimeoutMs(60_000);
    options.getRaft().setFsync(false);
    Vertx vertx = Vertx.vertx();
    vertx.deployVerticle(new BoroughVerticle(options))
        .compose(up -> Future.all(vertx.deployVerticle(new LateReader()), vertx.deployVerticle(new Echo())))
        .compose(deployed -> vertx.createHttpServer().requestHandler(router(vertx)).listen(0, "127.0.0.1"))
        .onSuccess(server -> System.out.println(LISTENING + server.actualPort() + "."))
        .onFailure(cause -> {
          cause.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
  }

  private static Router router(Vertx vertx) {
    Borough borough = Borough.shared(vertx);
    Router router = Router.router(vertx);
    router.get("/").handler(routing -> routing.response().putHeader("content-type", "text/html").end("<p>Uploads"));
    router.route("/blobs/:name").handler(BoroughWeb.blobHandler(borough, "blobs", ":name"));
    router.put("/calls/:name").handler(BoroughWeb.streamHandler(borough, ":name"));
    router.route().failureHandler(BoroughWeb.failureHandler());
    return router;
  }
}
