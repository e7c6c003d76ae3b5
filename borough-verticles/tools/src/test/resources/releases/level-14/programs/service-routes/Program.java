import io.borough.Borough;
import io.borough.Channel;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** An application's router serves a service with its streams, the client for pages, and a limited endless route. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String EVENTS = "text/event-stream";
  private static final List<String> EXPORTS =
      List.of("BoroughError", "Refusal", "service", "result", "follow", "followChanges");
  private static final Pattern EXPORT =
      Pattern.compile("(?m)^export (?:declare )?(?:async )?(?:function\\*?|class|const) (\\w+)");

  public record Note(int number) {}

  public interface Room {
    Future<String> say(String text);

    Future<Void> close();

    @Shared
    Future<ReadStream<Note>> notes(String end);

    @Shared
    Future<ReadStream<Buffer>> bytes();
  }

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start(() -> Future.all(borough.deploy("live/*", Live::new, new DeploymentOptions()),
          borough.deployService("room/*", Room.class, RoomActor::new, new ActorOptions()))));
      HttpServer server = await(vertx.createHttpServer().requestHandler(routes(vertx, borough)).listen(0, "127.0.0.1"));
      String url = "http://127.0.0.1:" + server.actualPort();
      report.accept("a template with an asterisk",
          thrown(() -> BoroughWeb.serviceHandler(borough, Room.class, "room/*")));
      report.accept("a limit of no client", thrown(() -> BoroughWeb.clientLimitHandler(borough, "none", 0)));
      call(url, report);
      readStreams(url, report);
      loadClient(url, report);
      shutDown(server, url, report);
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  private static Router routes(Vertx vertx, Borough borough) {
    Router router = Router.router(vertx);
    router.route("/rooms/:room/:method").handler(BoroughWeb.serviceHandler(borough, Room.class, "room/:room"));
    router.post("/halls/:hall/:method").handler(BoroughWeb.serviceHandler(borough, Room.class, "hall/:hall"));
    router.post("/mine/*").handler(SimpleAuthenticationHandler.create()
        .authenticate(routing -> Future.succeededFuture(User.fromName(routing.request().getHeader("X-User")))));
    router.post("/mine/*").handler(
        BoroughWeb.streamingServiceHandler(borough, Room.class, routing -> "room/" + routing.user().subject()));
    router.route("/client/*").handler(BoroughWeb.clientHandler());
    router.get("/live/:name").handler(BoroughWeb.clientLimitHandler(borough, "live", 1))
        .handler(BoroughWeb.endlessHandler()).handler(BoroughWeb.streamHandler(borough, "live/:name"))
        .failureHandler(BoroughWeb.failureHandler());
    return router;
  }

  private static void call(String url, BiConsumer<String, String> report) throws Exception {
    String say = url + "/rooms/a/say";
    report.accept("a call", answer(post(say, "[\"hello\"]")));
    for (String attempt : List.of("first: ", "again: ")) {
      report.accept("a call with a key", attempt + answer(post(say, "[\"once\"]").header("Idempotency-Key", "one")));
    }
    report.accept("a call of a user", answer(post(url + "/mine/say", "[\"hello\"]").header("X-User", "ada")));
    report.accept("a call without a result", answer(post(url + "/rooms/a/close", "")));
    report.accept("a refusal", answer(post(say, "[\"\"]")));
    report.accept("an unknown method", answer(post(url + "/rooms/a/sing", "[]")));
    report.accept("too many arguments", answer(post(say, "[\"a\",\"b\"]")));
    report.accept("a form", answer(post(say, "[\"a\"]").setHeader("Content-Type", "text/plain")));
    report.accept("a GET", answer(request(say)));
    report.accept("a timeout that is no number", answer(request(say + "?timeoutMs=soon")
        .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString("[\"a\"]"))));
    report.accept("a service that is not deployed", answer(post(url + "/halls/a/say", "[\"a\"]")));
  }

  private static void readStreams(String url, BiConsumer<String, String> report) throws Exception {
    String notes = url + "/rooms/a/notes";
    report.accept("items as lines", answer(post(notes, "[\"end\"]")));
    report.accept("items as events", answer(post(notes, "[\"end\"]").header("Accept", EVENTS)));
    report.accept("events that fail", answer(post(notes, "[\"failure\"]").header("Accept", EVENTS)));
    report.accept("bytes", answer(post(url + "/rooms/a/bytes", "").header("Accept", EVENTS)));
  }

  private static void loadClient(String url, BiConsumer<String, String> report) throws Exception {
    for (String file : List.of("borough.js", "borough.d.ts")) {
      HttpResponse<String> response = send(request(url + "/client/" + file));
      report.accept(file, response.statusCode() + " " + response.headers().firstValue("Content-Type").orElseThrow()
          + ", " + response.headers().firstValue("Cache-Control").orElseThrow());
      List<String> exports = EXPORT.matcher(response.body()).results().map(found -> found.group(1)).toList();
      report.accept(file, "lacks the exports " + EXPORTS.stream().filter(name -> !exports.contains(name)).toList());
      report.accept(file, "with its tag: " + send(request(url + "/client/" + file)
          .header("If-None-Match", response.headers().firstValue("ETag").orElseThrow())).statusCode());
    }
    report.accept("a POST for the client", answer(post(url + "/client/borough.js", "")));
  }

  /** The grace time is longer than the program waits. */
  private static void shutDown(HttpServer server, String url, BiConsumer<String, String> report) throws Exception {
    HttpResponse<InputStream> live = HTTP.send(request(url + "/live/a").build(),
        HttpResponse.BodyHandlers.ofInputStream());
    report.accept("a limit of one client", "the first gets " + live.statusCode());
    report.accept("a limit of one client", "the second gets " + answer(request(url + "/live/b")));
    HttpResponse<InputStream> events = HTTP.send(post(url + "/rooms/a/notes", "[\"none\"]").header("Accept", EVENTS)
        .build(), HttpResponse.BodyHandlers.ofInputStream());
    await(server.shutdown(1, TimeUnit.HOURS));
    report.accept("a shutdown", "an endless response " + ending(live));
    report.accept("a shutdown", "a service's events with " + events.statusCode() + " " + ending(events));
  }

  private static String ending(HttpResponse<InputStream> response) {
    try (InputStream body = response.body()) {
      body.readAllBytes();
      return "ends";
    } catch (IOException broken) {
      return "breaks off";
    }
  }

  public static final class RoomActor extends ServiceActor implements Room {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public Future<String> say(String text) {
      if (text.isEmpty()) {
        throw new HandlerException(422, "EMPTY", "say something");
      }
      Principal user = turn().principal();
      return Future.succeededFuture(text + " is number " + count.update(old -> old + 1) + " in " + state().partition()
          + ", by " + (user == null ? null : user.name()));
    }

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }

    @Override
    public Future<ReadStream<Note>> notes(String end) {
      Channel<Note> notes = Channel.create();
      notes.write(new Note(1));
      notes.write(new Note(2));
      if (end.equals("end")) {
        notes.end();
      } else if (end.equals("failure")) {
        notes.fail(new HandlerException(410, "GONE", "the room is gone"));
      }
      return Future.succeededFuture(notes.reader());
    }

    @Override
    public Future<ReadStream<Buffer>> bytes() {
      Channel<Buffer> bytes = Channel.create();
      bytes.end(Buffer.buffer("frames"));
      return Future.succeededFuture(bytes.reader());
    }
  }

  public static final class Live extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      Channel<Note> notes = request.channel();
      notes.exceptionHandler(cut -> {}).write(new Note(1));
      return Future.succeededFuture(Payload.of("").items("body", Note.class, notes.reader()));
    }
  }

  /** Returns the status, the type and the lines of a response, without heartbeats and the pause of a retry. */
  private static String answer(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response = send(request);
    return response.statusCode() + " " + response.headers().firstValue("Content-Type").orElse("").split(";")[0] + " "
        + response.body().lines().filter(line -> !line.matches("|:.*|retry: .*")).map(Program::shown).toList();
  }

  /** Leaves out the message of a failure, which is for people. */
  private static String shown(String line) {
    if (!line.contains("\"code\"")) {
      return line;
    }
    JsonObject failure = new JsonObject(line.substring(line.indexOf('{')));
    return line.substring(0, line.indexOf('{')) + failure.getString("code");
  }

  private static HttpRequest.Builder post(String url, String body) {
    return request(url + "?timeoutMs=60000").header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMinutes(2));
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String thrown(Runnable call) {
    try {
      call.run();
      return "nothing";
    } catch (RuntimeException failure) {
      return failure.getClass().getSimpleName();
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
