package io.borough.examples.room;

import io.borough.Borough;
import io.borough.Subscription;
import io.borough.examples.OneNode;
import io.borough.examples.room.Room.Draft;
import io.borough.examples.room.Room.Message;
import io.borough.options.RequestOptions;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.UUID;

/** Rooms for browsers. It believes who they say they are: have them log in first. */
public final class RoomServer {
  private static final Buffer FILE = Buffer.buffer("file");

  private final Borough borough;

  private RoomServer(Borough borough) {
    this.borough = borough;
  }

  /** Serves rooms at http://127.0.0.1:8080 until the process ends. */
  public static void main(String[] arguments) throws IOException {
    OneNode.run((vertx, borough) -> run(vertx, borough, 8080).compose(server -> Promise.promise().future()));
  }

  /** Serves rooms at a port of this machine, or at a free one for 0. Every data node needs the service. */
  public static Future<HttpServer> run(Vertx vertx, Borough borough, int port) {
    RoomServer rooms = new RoomServer(borough);
    Router router = Router.router(vertx);
    router.getWithRegex("/rooms/(?<room>\\w{1,40})/(?<user>\\w{1,20})/(?<last>\\d{1,18})").handler(web ->
        web.request().toWebSocket().onSuccess(socket -> rooms.join(web, socket)).onFailure(web::fail));
    router.get("/").handler(web -> web.response().sendFile("room.html"));
    router.post("/files").handler(rooms::upload);
    router.get("/:name").handler(rooms::download);
    return borough.deployService("room/*", Room.class, RoomActor::new, new DeploymentOptions())
        .compose(deployed -> vertx.createHttpServer().requestHandler(router).listen(port, "127.0.0.1"));
  }

  /** Sends the messages after LAST to a browser at /rooms/ROOM/USER/LAST, and answers its calls. */
  private void join(RoutingContext web, ServerWebSocket socket) {
    String room = "room/" + web.pathParam("room");
    sendMessages(borough.service(Room.class, room), Long.parseLong(web.pathParam("last")), socket);
    socket.textMessageHandler(text -> {
      JsonObject call = new JsonObject(text);
      socket.pause(); // one call after the other keeps a user's messages in order
      Future.succeededFuture(call).compose(asked -> answer(room, web.pathParam("user"), asked))
          .map(answer -> new JsonObject().put("answer", answer))
          .otherwise(failure -> new JsonObject().put("failure", failure.getMessage()))
          .compose(answer -> socket.writeTextMessage(answer.put("id", call.getValue("id")).encode()))
          .onComplete(written -> socket.resume());
    });
  }

  // snippet: room-reader
  private void sendMessages(Room room, long last, ServerWebSocket socket) {
    Subscription<Message> messages = borough.follow(last, room::news, Message::number);
    socket.closeHandler(closed -> messages.close());
    socket.shutdownHandler(stopping -> socket.close((short) 1001)); // without a code, a close says that all was sent
    messages.exceptionHandler(failure -> socket.close((short) 1011)).handler(message -> {
      messages.pause(); // until the browser has taken this one
      socket.writeTextMessage(Json.encode(message)).onSuccess(written -> messages.resume());
    });
  }
  // end

  private Future<?> answer(String name, String user, JsonObject call) {
    // A browser that has no answer sends the call again with the same id, perhaps to another node.
    RequestOptions once = new RequestOptions().setRequestId(user + "/" + call.getString("id")).setTimeoutMs(30_000);
    Room room = borough.service(Room.class, name);
    return switch (call.getString("do")) {
      case "say" -> borough.service(Room.class, name, once)
          .say(new Draft(user, call.getString("text"), call.getString("file")));
      case "seen" -> room.seen(user, call.getLong("number")); // every ten seconds
      case "messages" -> room.messages(call.getLong("from"));
      default -> room.members();
    };
  }

  /** Stores the body as a file, and answers with its name, which a message may have. */
  private void upload(RoutingContext web) {
    String name = UUID.randomUUID().toString(); // a partition of its own: a write to the room's would end its actor
    borough.partition("file/" + name).putBlob(FILE, web.request()).onSuccess(size -> web.end(name))
        .onFailure(failure -> web.fail(503));
  }

  private void download(RoutingContext web) {
    HttpServerResponse response = web.response().putHeader("content-type", "application/octet-stream"); // not a page
    borough.partition("file/" + web.pathParam("name")).getBlob(FILE)
        .onFailure(failure -> web.fail(503))
        .onSuccess(file -> {
          if (file == null) {
            response.setStatusCode(404).end();
          } else {
            response.putHeader("content-length", "" + file.length());
            BoroughWeb.send(web, file);
          }
        });
  }
}
