package io.borough.examples.room;

import io.borough.Borough;
import io.borough.examples.OneNode;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.UUID;

/** Rooms for browsers. Any process serves every room, and keeps nothing about a page. */
public final class RoomServer {
  private static final String FILE = "file"; // the key of the blob in a file's partition
  private static final Buffer PAGE = readPage(); // sendFile finds no resource on the test kit's Vert.x

  private RoomServer() {}

  private static Buffer readPage() {
    try (InputStream page = RoomServer.class.getResourceAsStream("/room.html")) {
      return Buffer.buffer(page.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Serves rooms at http://127.0.0.1:8080 until the process ends. */
  public static void main(String[] arguments) throws IOException {
    OneNode.run((vertx, borough) -> run(vertx, borough, 8080).compose(server -> Promise.promise().future()));
  }

  /** Deploys the service, and serves rooms at a port of this machine, or at a free one for 0. */
  public static Future<HttpServer> run(Vertx vertx, Borough borough, int port) {
    return deploy(borough).compose(deployed -> listen(vertx, borough, port));
  }

  /** Deploys the service, which every data node needs. */
  static Future<String> deploy(Borough borough) {
    return borough.deployService("room/*", Room.class, RoomActor::new);
  }

  static Future<HttpServer> listen(Vertx vertx, Borough borough, int port) {
    Router router = Router.router(vertx);
    router.get("/").handler(Guests::admit)
        .handler(web -> web.response().putHeader("Content-Type", "text/html").end(PAGE));
    // snippet: room-routes
    router.get("/borough.js").handler(BoroughWeb.clientHandler());
    router.route().handler(Guests::identify); // your login, which names the principal
    router.post("/rooms/:room/:method").handler(BoroughWeb.serviceHandler(borough, Room.class, "room/:room"));
    // end
    router.post("/files").handler(web -> upload(web, borough));
    router.get("/files/:name").handler(BoroughWeb.blobHandler(borough, "file/:name", FILE));
    router.route().failureHandler(BoroughWeb.failureHandler());
    return vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false)) // every body can be paused
        .requestHandler(router).listen(port, "127.0.0.1");
  }

  /** Stores the body as a file, and answers with its name, which a message may have. Nobody can replace a file. */
  private static void upload(RoutingContext web, Borough borough) {
    String name = UUID.randomUUID().toString(); // a partition of its own: a write to the room's would end its actor
    borough.partition("file/" + name).putBlob(Buffer.buffer(FILE), web.request()).onSuccess(size -> web.end(name))
        .onFailure(web::fail);
  }
}
