import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** An application's router serves a feed, an exchange, an upload over a WebSocket, and blobs with their tags. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final BlockingQueue<String> UPLOADS = new LinkedBlockingQueue<>();

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start(() -> Future.all(borough.deploy("echo/*", Echo::new, new DeploymentOptions()),
          borough.deploy("upload/*", Receiver::new, new DeploymentOptions()))));
      Router router = Router.router(vertx);
      router.get("/rooms/:room").handler(BoroughWeb.changesHandler(borough, "room/:room"));
      router.get("/inboxes/:user").handler(
          BoroughWeb.changesHandler(borough, "room/a", "inbox/:user/", new ChangeOptions().setSnapshot(true)));
      router.get("/echo/:name").handler(BoroughWeb.exchangeHandler(borough, "echo/:name", patient()));
      router.get("/upload/:name").handler(BoroughWeb.uploadSocketHandler(borough, "upload/:name"));
      router.route("/files/:name").handler(BoroughWeb.blobHandler(borough, "files", ":name"));
      router.route().failureHandler(routing -> routing.response().setStatusCode(routing.statusCode()).end());
      int port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
      readFeeds(borough, "http://127.0.0.1:" + port, report);
      useBlobs("http://127.0.0.1:" + port, report);
      WebSocketClient client = vertx.createWebSocketClient();
      useSockets(client, port, report);
      await(client.close());
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static void readFeeds(Borough borough, String url, BiConsumer<String, String> report) throws Exception {
    Partition room = borough.partition("room/a");
    for (String key : List.of("inbox/ann/1", "inbox/bob/1")) {
      await(room.put(Buffer.buffer(key), Buffer.buffer("hello")));
    }
    HttpResponse<Stream<String>> live = HTTP.send(feed(url + "/rooms/a").build(), HttpResponse.BodyHandlers.ofLines());
    report.accept("a feed", live.statusCode() + " " + live.headers().firstValue("Content-Type").orElseThrow());
    try (Stream<String> body = live.body()) {
      Iterator<String> lines = body.iterator();
      changes(lines, "id: "); // the feed has begun
      await(room.put(Buffer.buffer("topic"), Buffer.buffer("tea")));
      report.accept("a feed", changes(lines, "topic"));
    }
    report.accept("the snapshot of a prefix", snapshot(feed(url + "/inboxes/bob")));
    report.accept("a malformed cursor", snapshot(feed(url + "/rooms/a").header("Last-Event-ID", "!")));
  }

  private static HttpRequest.Builder feed(String url) {
    return request(url).header("Accept", "text/event-stream");
  }

  private static String snapshot(HttpRequest.Builder feed) throws Exception {
    try (Stream<String> body = HTTP.send(feed.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
      return changes(body.iterator(), "snapshot-end");
    }
  }

  /** Returns the changes of a feed, up to the line with a text. */
  private static String changes(Iterator<String> lines, String last) {
    List<String> changes = new ArrayList<>();
    String line;
    do {
      line = lines.next();
      if (line.startsWith("data: ")) {
        new JsonObject(line.substring("data: ".length())).getJsonArray("changes", new JsonArray()).stream()
            .map(JsonObject.class::cast).forEach(change -> changes.add(
                change.getString("kind") + " " + change.getString("key") + " " + change.getString("value")));
      }
    } while (!line.contains(last));
    return changes.toString();
  }

  private static void useBlobs(String url, BiConsumer<String, String> report) throws Exception {
    HttpResponse<String> put = send(request(url + "/files/a.txt").PUT(HttpRequest.BodyPublishers.ofString("text")));
    String tag = put.headers().firstValue("ETag").orElseThrow();
    report.accept("a blob", "put: " + put.statusCode());
    report.accept("a blob", "with the tag of its put: "
        + send(request(url + "/files/a.txt").header("If-None-Match", tag)).statusCode());
    report.accept("a blob", send(request(url + "/files/a.txt")).headers().firstValue("Content-Type").orElseThrow());
    report.accept("a path that is not UTF-8", "" + send(request(url + "/files/M%FCller")).statusCode());
  }

  private static void useSockets(WebSocketClient client, int port, BiConsumer<String, String> report) throws Exception {
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    WebSocket echo = await(client.connect(port, "127.0.0.1", "/echo/a"));
    echo.textMessageHandler(answers::add).closeHandler(closed -> answers.add("closed with " + echo.closeStatusCode()));
    echo.writeTextMessage("{\"n\":\n1}");
    echo.writeTextMessage("{\"n\":2}");
    echo.writeBinaryMessage(Buffer.buffer("bytes"));
    report.accept("an exchange", List.of(next(answers), next(answers), next(answers)).toString());
    for (short code : new short[] {1000, 1001}) {
      WebSocket upload = await(client.connect(port, "127.0.0.1", "/upload/a"));
      upload.writeBinaryMessage(Buffer.buffer("frames"));
      String received = next(UPLOADS);
      upload.close(code);
      report.accept("an upload that closes with " + code, received + ", then " + next(UPLOADS));
    }
  }

  public record Item(int n) {}

  public static final class Echo extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(
          Payload.of("").items("body", Item.class, request.payload().items("body", Item.class)));
    }
  }

  public static final class Receiver extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      Promise<Void> end = Promise.promise();
      request.payload().stream("body").exceptionHandler(end::tryFail).endHandler(end::tryComplete)
          .handler(bytes -> UPLOADS.add(bytes.toString()));
      return end.future().andThen(ended -> UPLOADS.add(ended.succeeded() ? "the end" : "a failure"))
          .map(Payload.of("stored"));
    }
  }

  private static String next(BlockingQueue<String> queue) throws InterruptedException {
    return queue.poll(2, TimeUnit.MINUTES);
  }

  private static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMinutes(2));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(60_000);
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
