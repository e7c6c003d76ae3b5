package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ScanOptions;
import io.borough.error.HandlerException;
import io.borough.impl.async.NettyChannels;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.CapturedLog;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.http.UpgradeRejectedException;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BasicAuthHandler;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.CorsHandler;
import io.vertx.junit5.VertxExtension;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The routes of docs/guide/http.md, on an application's server whose node is a client of the cluster. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class StreamingRoutesTest {
  private static final int MIB = 1 << 20;
  private static final Buffer FILM = Buffer.buffer();
  private static final String LOGIN = "Authorization: Basic YWRhOnNlY3JldA==";
  private static final Map<String, Call> CALLS = new ConcurrentHashMap<>();

  static {
    IntStream.range(0, 2 * MIB / Integer.BYTES).forEach(FILM::appendInt);
  }

  private Borough borough;
  private Router router;
  private int port;
  private int gatewayPort;
  private Map<HttpVersion, HttpClient> clients;
  private WebSocketClient sockets;

  /** The ends of a handler's streams, which the test reads and writes. */
  private record Call(ReadStream<Buffer> in, Channel<Buffer> out, Future<Void> sent) {}

  private record Answer(int status, MultiMap headers, Buffer body, HttpConnection connection) {}

  /** The ways in which a server goes away. */
  private enum Ending { SHUTDOWN, CLOSE, UNDEPLOY }

  /** A service whose route refuses a path before it calls. */
  public interface Bell {
    Future<Void> ring();
  }

  @Retention(RetentionPolicy.RUNTIME)
  @ParameterizedTest
  @EnumSource(value = HttpVersion.class, names = {"HTTP_1_1", "HTTP_2"})
  private @interface BothVersions {}

  static Router routes(Router router, Borough borough) {
    // snippet: streaming-routes
    router.route("/media/:camera/:name").handler(BoroughWeb.blobHandler(borough, "media/:camera", ":name"));
    router.post("/logs/:camera").handler(BoroughWeb.streamHandler(borough, "log/:camera"));
    router.get("/logs/:camera/socket").handler(BoroughWeb.uploadSocketHandler(borough, "log/:camera"));
    router.route().failureHandler(BoroughWeb.failureHandler());
    // end
    // snippet: send-stream
    router.get("/report").handler(routing -> borough.request("log/report", Payload.of(null))
        .onSuccess(reply -> BoroughWeb.send(routing, reply.stream("body")))
        .onFailure(routing::fail));
    // end
    return router;
  }

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.setHttpPort(0);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return FunctionHandler.deploy(node, StreamingRoutesTest::handle);
  }

  private static Future<Payload> handle(Request request) {
    Payload asked = request.payload();
    String name = request.partition().name().substring("log/".length());
    return switch (name) {
      case "refuse" -> throw new HandlerException(415, "NO_FILMS", "only lines");
      case "count" -> count(asked.stream("body")).map(bytes -> Payload.of(bytes.toString()));
      case "items" -> Future.succeededFuture(
          Payload.of(null).items("body", Integer.class, asked.items("body", Integer.class)));
      case "throw", "throw-duplex" -> {
        asked.stream("body").handler(bytes -> {
          throw new IllegalStateException("on purpose");
        }).resume();
        yield name.equals("throw") ? Promise.<Payload>promise().future()
            : Future.succeededFuture(Payload.of(null).stream("body", request.<Buffer>channel().reader()));
      }
      case "action" -> Future.succeededFuture(Payload.of(asked.headers().getAll("action").toString()));
      case "who" -> Future.succeededFuture(Payload.of(request.principal().name() + " "
          + asked.headers().get("Borough-Param-camera") + " " + asked.headers().get("Borough-Query")));
      default -> {
        if (name.startsWith("keep")) {
          request.keepReading();
        }
        Channel<Buffer> out = Channel.create();
        Payload reply = Payload.of(null).stream("body", out.reader());
        CALLS.put(name, new Call(asked.stream("body"), out, reply.sent("body")));
        yield Future.succeededFuture(reply);
      }
    };
  }

  private static Future<Long> count(ReadStream<Buffer> stream) {
    Future<Long> bytes = stream.collect(Collectors.summingLong(Buffer::length));
    stream.resume();
    return bytes;
  }

  @BeforeEach
  void serve(Vertx vertx, BoroughCluster cluster) {
    borough = cluster.borough();
    gatewayPort = cluster.node(0).httpPort();
    router = routes(Router.router(vertx), borough);
    before("/login").handler(BasicAuthHandler.create(given -> vertx.timer(20).map(User.fromName("ada"))));
    before("/buffered").handler(BodyHandler.create(false));
    before("/cors").handler(CorsHandler.create().addOrigin("https://friend.test"));
    before("/careless").handler(routing -> routing.request().handler(lost -> routing.next()));
    before("/limited").handler(BoroughWeb.uploadLimitHandler(FILM.length()));
    List.of("/login", "/buffered", "/cors", "/careless", "/limited")
        .forEach(prefix -> before(prefix).subRouter(routes(Router.router(vertx), borough)));
    port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    clients = Stream.of(HttpVersion.HTTP_1_1, HttpVersion.HTTP_2).collect(Collectors.toMap(version -> version,
        version -> vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(version)
            .setHttp2ClearTextUpgrade(false), new PoolOptions().setHttp1MaxSize(1))));
    sockets = vertx.createWebSocketClient();
  }

  private Route before(String prefix) {
    return router.route(prefix + "/*");
  }

  private HttpClientRequest open(HttpVersion version, String line, String... headers) {
    String[] words = line.split(" ");
    HttpClientRequest request =
        await(clients.get(version).request(HttpMethod.valueOf(words[0]), port, "127.0.0.1", words[1]));
    Stream.of(headers).map(header -> header.split(": ")).forEach(header -> request.putHeader(header[0], header[1]));
    return request;
  }

  private static Future<Answer> answerOf(HttpClientRequest request) {
    return request.response().compose(response ->
        response.body().map(body -> new Answer(response.statusCode(), response.headers(), body, request.connection())));
  }

  private Answer ask(HttpVersion version, String line, Buffer body, String... headers) {
    HttpClientRequest request = open(version, line, headers);
    Future<Answer> answer = answerOf(request);
    await(body == null ? request.end() : request.end(body));
    return await(answer);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Futures.PATIENCE).until(condition);
  }

  private static Call callOf(String name) {
    until(() -> CALLS.containsKey(name));
    return CALLS.remove(name);
  }

  private int entries(String partition) {
    return await(borough.partition(partition).list(new ScanOptions().setValues(false))).size();
  }

  private Future<WebSocket> connect(String path, String origin, List<String> messages) {
    ClientWebSocket socket = sockets.webSocket().textMessageHandler(messages::add);
    return socket.connect(new WebSocketConnectOptions().setHost("127.0.0.1").setPort(port).setURI(path)
        .addHeader("Origin", origin).addHeader("Authorization", LOGIN.split(": ")[1]));
  }

  private WebSocket connect(String path, List<String> messages) {
    return await(connect(path, "http://127.0.0.1:" + port, messages));
  }

  private static int closeCodeOf(WebSocket socket) {
    until(socket::isClosed);
    return socket.closeStatusCode();
  }

  @Test
  void aHandlerThatThrowsWhileItReadsFailsItsResponseAndItsSocket() {
    Answer answer = ask(HttpVersion.HTTP_1_1, "POST /logs/throw", Buffer.buffer("line"));
    assertThat(answer.body().toString()).contains("HANDLER_FAILED");
    WebSocket socket = connect("/logs/throw-duplex/socket", new CopyOnWriteArrayList<>());
    socket.writeTextMessage("line");
    assertThat(closeCodeOf(socket)).isEqualTo(4000 + answer.status());
    assertThat(socket.closeReason()).startsWith("HANDLER_FAILED");
  }

  /** Two instances of a verticle make two handlers. A socket counts although its response has ended. */
  @Test
  void aClientBeyondTheLimitIsRefusedBeforeTheUpgradeUntilAnotherHasLeft(Vertx vertx) {
    List.of("/first", "/second").forEach(prefix -> {
      before(prefix).handler(BoroughWeb.clientLimitHandler(borough, "logs", 2));
      before(prefix).subRouter(routes(Router.router(vertx), borough));
    });
    Supplier<Future<WebSocket>> further =
        () -> connect("/second/logs/items/socket", "http://127.0.0.1:" + port, new ArrayList<>());
    WebSocket socket = connect("/first/logs/items/socket", new ArrayList<>());
    HttpClientRequest upload = open(HttpVersion.HTTP_2, "POST /second/logs/limited").setChunked(true);
    upload.write("a");
    callOf("limited");

    Future<WebSocket> third = further.get();
    until(third::isComplete);
    assertThat(third.cause()).isInstanceOfSatisfying(UpgradeRejectedException.class, refused -> {
      assertThat(refused.getStatus()).isEqualTo(429);
      assertThat(refused.getBody().toString()).contains("OVERLOADED", "2 clients");
    });
    assertThat(ask(HttpVersion.HTTP_1_1, "POST /first/logs/count", FILM).status()).isEqualTo(429);
    upload.reset();
    until(() -> ask(HttpVersion.HTTP_1_1, "POST /first/logs/count", Buffer.buffer("a")).status() == 200);
    until(() -> await(further.get().map(true).otherwise(false)));
    assertThat(ask(HttpVersion.HTTP_1_1, "POST /first/logs/count", null).status()).isEqualTo(429);
    socket.close();
    until(() -> await(further.get().map(true).otherwise(false)));
  }

  /** Netty passes the error of a read that finds no direct memory down the pipeline. */
  @Test
  void aConnectionThatFindsNoMemoryDoesNotBlameItsClient(Vertx vertx) {
    List<HttpConnection> connections = new CopyOnWriteArrayList<>();
    before("/starved").handler(routing -> {
      connections.add(routing.request().connection());
      routing.next();
    });
    before("/starved").subRouter(routes(Router.router(vertx), borough));
    OutOfMemoryError exhausted = new OutOfMemoryError("Cannot reserve 65536 bytes of direct buffer memory");
    WebSocket socket = connect("/starved/logs/starved/socket", new ArrayList<>());
    callOf("starved");
    try (CapturedLog log = new CapturedLog()) {
      NettyChannels.of(connections.get(0)).pipeline().fireExceptionCaught(exhausted);
      assertThat(closeCodeOf(socket)).isEqualTo(4_429);
      assertThat(socket.closeReason()).startsWith("OVERLOADED");
      log.awaitLine(socket.closeReason().replaceFirst(".* ", ""), "direct buffer memory");
    }
  }

  @SmokeTest
  @BothVersions
  void aBlobIsStoredReadInRangesAndDeleted(HttpVersion http) {
    String film = " /media/door/film.mp4";
    assertThat(ask(http, "PUT" + film, FILM, "If-None-Match: *").status()).isEqualTo(204);
    MultiMap head = ask(http, "HEAD" + film, null).headers();
    Answer part = ask(http, "GET" + film, null, "Range: bytes=1000000-1000099", "If-Range: " + head.get("ETag"));

    assertThat(head.get("Content-Type")).isEqualTo("video/mp4");
    assertThat(head.get("Content-Length")).isEqualTo("2097152");
    assertThat(part.status()).isEqualTo(206);
    assertThat(part.body()).isEqualTo(FILM.getBuffer(1_000_000, 1_000_100));
    assertThat(ask(http, "GET" + film, null).body().equals(FILM)).isTrue();
    assertThat(ask(http, "GET" + film, null, "Range: bytes=3000000-").status()).isEqualTo(416);
    assertThat(ask(http, "GET" + film, null, "If-None-Match: " + head.get("ETag")).status()).isEqualTo(304);
    assertThat(ask(http, "PUT" + film, FILM, "If-None-Match: *").status()).isEqualTo(412);
    assertThat(ask(http, "PUT" + film, FILM, "Content-Range: bytes 5-6/7").status()).isEqualTo(400);
    assertThat(ask(http, "POST" + film, null).status()).isEqualTo(405);
    assertThat(ask(http, "DELETE" + film, null, "If-Match: \"0\"").status()).isEqualTo(412);
    assertThat(ask(http, "DELETE" + film, null, "If-Match: " + head.get("ETag")).status()).isEqualTo(204);
    assertThat(ask(http, "HEAD" + film, null).status()).isEqualTo(404);
    assertThat(ask(http, "PUT" + film, null).status()).isEqualTo(204);
    assertThat(ask(http, "GET" + film, null).body().length()).isZero();
    assertThat(ask(http, "DELETE" + film, null).status()).isEqualTo(204);
  }

  @BothVersions
  void anUploadAnswersWithTheTagOfItsBlob(HttpVersion http) {
    String path = " /media/tagged/" + http;
    String first = ask(http, "PUT" + path, FILM).headers().get("ETag");
    assertThat(first).isEqualTo(ask(http, "HEAD" + path, null).headers().get("ETag"));

    String second = ask(http, "PUT" + path, Buffer.buffer(), "If-Match: " + first).headers().get("ETag");

    assertThat(second).isNotEqualTo(first).isEqualTo(ask(http, "HEAD" + path, null).headers().get("ETag"));
    assertThat(ask(http, "DELETE" + path, null).headers().get("ETag")).isNull();
  }

  @Test
  void aKeysExtensionGivesItsTypeAndTextHasACharset() {
    Map<String, String> types = Map.of("a.vtt", "text/vtt; charset=utf-8", "a.TXT", "text/plain; charset=utf-8",
        "a.opus", "audio/ogg", "a.avif", "image/avif", "a.m4s", "video/iso.segment", "a.ts", "video/mp2t",
        "a.srt", "application/x-subrip", "a.svg", "application/octet-stream", "vtt", "application/octet-stream");
    types.keySet().forEach(key -> ask(HttpVersion.HTTP_2, "PUT /media/types/" + key, null));

    assertThat(types.keySet().stream().collect(Collectors.toMap(key -> key,
        key -> ask(HttpVersion.HTTP_2, "HEAD /media/types/" + key, null).headers().get("Content-Type"))))
        .isEqualTo(types);
  }

  @ParameterizedTest
  @CsvSource({"HTTP_1_1, false", "HTTP_2, false", "HTTP_2, true"})
  void onlyAWholeBlobIsCompressedAndItsWeakTagServesInConditions(HttpVersion http, boolean multiplex, Vertx vertx)
      throws IOException {
    String blob = " /media/packed/a.txt";
    String gzip = "Accept-Encoding: gzip";
    Buffer text = Buffer.buffer("text ".repeat(1_000));
    String strong = ask(http, "PUT" + blob, text).headers().get("ETag");
    String weak = "W/" + strong;
    assertStoredBytes(ask(http, "GET" + blob, null, gzip), strong, text); // this server does not compress
    port = await(vertx.createHttpServer(new HttpServerOptions().setCompressionSupported(true)
        .setHttp2MultiplexImplementation(multiplex)).requestHandler(router).listen(0, "127.0.0.1")).actualPort();

    Answer packed = ask(http, "GET" + blob, null, gzip);

    assertThat(packed.headers().get("Content-Encoding")).isEqualTo("gzip");
    assertThat(packed.headers().get("ETag")).isEqualTo(weak);
    assertThat(new GZIPInputStream(new ByteArrayInputStream(packed.body().getBytes()))).hasContent(text.toString());
    assertStoredBytes(ask(http, "GET" + blob, null), strong, text);
    assertStoredBytes(ask(http, "GET" + blob, null, "Accept-Encoding: identity;q=1, *;q=0"), strong, text);
    assertStoredBytes(ask(http, "HEAD" + blob, null, gzip), strong, Buffer.buffer());
    assertStoredBytes(ask(http, "GET" + blob, null, gzip, "Range: bytes=0-3"), strong, Buffer.buffer("text"));
    assertStoredBytes(ask(http, "GET" + blob, null, "Range: bytes=0-3", "If-Range: " + weak), strong, text);
    for (String tag : List.of(weak, strong)) {
      Answer cached = ask(http, "GET" + blob, null, gzip, "If-None-Match: " + tag);
      assertThat(cached.status()).isEqualTo(304);
      assertStoredBytes(cached, tag, Buffer.buffer());
    }
    assertThat(ask(http, "GET" + blob, null, "If-Match: " + weak).status()).isEqualTo(200);
    assertThat(ask(http, "PUT" + blob, text, "If-None-Match: " + weak).status()).isEqualTo(412);
    assertThat(ask(http, "PUT" + blob, text, "If-Match: " + weak).status()).isEqualTo(204);
    assertThat(ask(http, "DELETE" + blob, null, "If-Match: " + weak).status()).isEqualTo(412);
    String next = ask(http, "GET" + blob, null, gzip).headers().get("ETag");
    assertThat(ask(http, "DELETE" + blob, null, "If-Match: " + next).status()).isEqualTo(204);
  }

  private static void assertStoredBytes(Answer answer, String tag, Buffer body) {
    assertThat(answer.headers().get("Content-Encoding")).isNull();
    assertThat(answer.headers().get("ETag")).isEqualTo(tag);
    assertThat(answer.body()).isEqualTo(body);
  }

  @BothVersions
  void aPathThatIsNotUtf8IsRefusedByEveryRoute(HttpVersion http) {
    router.post("/bells/:name/:method").handler(BodyHandler.create(false))
        .handler(BoroughWeb.serviceHandler(borough, Bell.class, routing -> "bell/" + routing.pathParam("name")));
    router.post("/notes/:note").handler(BoroughWeb.streamHandler(borough, "log/count"));

    for (String line : List.of("PUT /media/latin/M%FCller.txt", "GET /media/latin/M%F6ller.txt", "PUT /media/%C3/a",
        "DELETE /media/latin/%ED%A0%80", "PUT /login/media/latin/%C0%AF", "POST /notes/%fc", "POST /bells/%FC/ring")) {
      Answer answer = ask(http, line, null, LOGIN, "Content-Type: application/json");
      assertThat(answer.status()).as(line).isEqualTo(400);
      assertThat(answer.body().toString()).as(line).contains("NAME_INVALID");
    }
    assertThatThrownBy(() -> connect("/logs/%FC/socket", new ArrayList<>())).hasMessageContaining("400");
    for (String unescaped : List.of("a%20\u00fc", "\u00c3\u00bc12%20")) { // each character is a byte
      assertThat(RawHttp.ask(port, "PUT", "/media/latin/" + unescaped).status()).isEqualTo(400);
    }
    assertThat(entries("media/latin")).isZero();
    assertThat(ask(http, "PUT /media/utf8/M%C3%BCller+%EF%BF%BD?%FC", null).status()).isEqualTo(204);
    assertThat(await(borough.partition("media/utf8").blobInfo(Buffer.buffer("M\u00fcller+\ufffd")))).isNotNull();
  }

  @Test
  void aConditionHoldsAtTheEndOfTheUpload() {
    HttpClientRequest slow = open(HttpVersion.HTTP_1_1, "PUT /media/race/a", "If-None-Match: *").setChunked(true);
    Future<Answer> answer = answerOf(slow);
    slow.write(FILM);
    until(() -> entries("media/race") > 0);

    ask(HttpVersion.HTTP_2, "PUT /media/race/a", Buffer.buffer("first"));
    slow.end();

    assertThat(await(answer).status()).isEqualTo(412);
    assertThat(entries("media/race")).as("the head and the chunk of the first").isEqualTo(2);
  }

  @Test
  void noPathOrHeaderLeadsElsewhere() {
    HttpVersion http = HttpVersion.HTTP_1_1;
    router.route("/any/:name").handler(BoroughWeb.blobHandler(borough, ":name/a", "key"));
    router.route("/two/:a/:b").handler(BoroughWeb.blobHandler(borough, "media/:a-:b", "key"));
    await(borough.partition("media/state").put(Buffer.buffer("count"), Buffer.buffer("7")));

    for (String line : List.of("PUT /media/a%2Fb/c", "PUT /media/a/b%00c", "PUT /media/" + "a".repeat(2_000) + "/b",
        "POST /logs/a%2Fb", "PUT /two/a-b/c", "PUT /media/state/count", "DELETE /media/state/count",
        "PUT /any/.view")) {
      assertThat(ask(http, line, null).status()).as(line).isEqualTo(400);
    }
    assertThat(ask(http, "POST /logs/count", null, "Borough-Method: erase").status()).isEqualTo(400);
  }

  @BothVersions
  void uploadsWorkBehindALoginAndABodyHandlerAndNeverLoseTheirBeginning(HttpVersion http) {
    for (String prefix : List.of("/login", "/buffered")) {
      for (Buffer body : List.of(FILM, Buffer.buffer("short"), Buffer.buffer())) {
        assertThat(ask(http, "PUT " + prefix + "/media/hall/a", body, LOGIN).status()).isEqualTo(204);
        assertThat(ask(http, "GET " + prefix + "/media/hall/a", null, LOGIN).body().equals(body)).isTrue();
        assertThat(ask(http, "POST " + prefix + "/logs/count", body, LOGIN).body()).hasToString("" + body.length());
      }
    }
    assertThat(ask(http, "POST /login/logs/who?a=1", null, LOGIN).body()).hasToString("ada who a=1");
    assertThat(ask(http, "PUT /careless/media/cut/a", FILM).body().toString()).contains("INTERNAL");
    try (CapturedLog log = new CapturedLog()) {
      assertThat(ask(http, "PUT /buffered/media/cut/a", Buffer.buffer("--x--\r\n"),
          "Content-Type: multipart/form-data; boundary=x").body().toString()).contains("INTERNAL");
      log.awaitLine("must pause the request", "keeps no multipart body");
    }
    assertThat(entries("media/cut")).isZero();
  }

  @BothVersions
  void aRefusedUploadIsDrainedSoThatItsConnectionServesOn(HttpVersion http) {
    Answer refused = ask(http, "POST /logs/refuse", FILM);

    assertThat(refused.status()).isEqualTo(415);
    assertThat(ask(http, "POST /logs/count", FILM).connection()).isSameAs(refused.connection());
  }

  @BothVersions
  void anUploadAboveItsLimitIsRefusedWithOrWithoutADeclaredLength(HttpVersion http) {
    Buffer longer = FILM.copy().appendByte((byte) 0);
    for (String line : List.of("PUT /limited/media/" + http + "/a", "POST /limited/logs/count")) {
      HttpClientRequest chunked = open(http, line).setChunked(true);
      Future<Answer> answer = answerOf(chunked);
      chunked.write(longer);
      chunked.end();

      assertThat(await(answer).status()).as(line).isEqualTo(413);
      assertThat(ask(http, line, longer).status()).as(line).isEqualTo(413);
    }
    until(() -> entries("media/" + http) == 0);
    assertThat(ask(http, "POST /limited/logs/count", FILM).body()).hasToString("" + FILM.length());
  }

  @Test
  void aClientChoosesTheActionOnlyWhereItsRouteLetsIt() {
    HttpVersion http = HttpVersion.HTTP_1_1;
    router.post("/free/:action").handler(BoroughWeb.streamHandler(borough, "log/action"));
    router.post("/fixed/:action")
        .handler(BoroughWeb.streamHandler(borough, "log/action", new RequestOptions().addHeader("action", "read")));

    assertThat(ask(http, "POST /free/note", null).body()).hasToString("[note]");
    assertThat(ask(http, "POST /fixed/note", null).body()).hasToString("[read]");
    assertThat(ask(http, "POST /logs/action", null, "action: note").status()).isEqualTo(400);
  }

  @Test
  void aRouteOfOnesOwnServesOnAfterItsUploadHasFailed() {
    router.put("/own").handler(routing ->
        borough.partition("media/own").putBlob(Buffer.buffer("a"), routing.request()).onFailure(routing::fail));
    HttpClientRequest upload = open(HttpVersion.HTTP_1_1, "PUT /own").setChunked(true);
    Future<Answer> answer = answerOf(upload);
    upload.write(FILM);
    until(() -> entries("media/own") > 0);

    await(borough.partition("media/own").clear(KeyRange.all()));
    upload.end(FILM.copy().appendBuffer(FILM));

    assertThat(await(answer).status()).isEqualTo(503);
    assertThat(ask(HttpVersion.HTTP_1_1, "POST /logs/count", null).connection()).isSameAs(upload.connection());
  }

  @BothVersions
  void anEndlessRefusedUploadIsCutOff(HttpVersion http) {
    HttpClientRequest endless = open(http, "POST /logs/refuse").setChunked(true);

    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> await(endless.write(FILM))));

    assertThat(await(endless.response()).statusCode()).isEqualTo(415);
  }

  @BothVersions
  void aClientThatWaitsIsNotAskedForABodyThatTheRouteRefuses(HttpVersion http) {
    Map.of("PUT /media/asked/a", 204, "POST /logs/count", 200, "PUT /media/a%2Fb/c", 400, "POST /logs/a%2Fb", 400)
        .forEach((line, status) -> {
          HttpClientRequest request = open(http, line, "Expect: 100-continue", "Content-Length: 5");
          Future<Answer> answer = answerOf(request);
          AtomicBoolean asked = new AtomicBoolean();
          request.continueHandler(go -> {
            asked.set(true);
            request.end("hello");
          }).writeHead();

          assertThat(await(answer).status()).as(line).isEqualTo(status);
          assertThat(asked.get()).as(line).isEqualTo(status < 400);
          await(request.connection().close());
        });
  }

  @SmokeTest
  @BothVersions
  void aReplyFlowsWhileItsRequestDoes(HttpVersion http) {
    HttpClientRequest request = open(http, "POST /logs/items").setChunked(true);
    StringBuffer echoed = new StringBuffer();
    Future<Void> ended = request.response().compose(response -> response.handler(echoed::append).end());

    request.write("1\n");
    until(() -> echoed.toString().equals("1\n"));
    request.end("2\n");

    await(ended);
    assertThat(echoed).hasToString("1\n2\n");
  }

  @BothVersions
  void aHandlerThatKeepsReadingGetsTheWholeBody(HttpVersion http) {
    HttpClientRequest request = open(http, "POST /logs/keep").setChunked(true);
    Future<Answer> answer = answerOf(request);
    request.writeHead();
    Call call = callOf("keep");
    call.out().end();
    await(call.sent());

    request.end(FILM);

    assertThat(await(count(call.in()))).isEqualTo(FILM.length());
    assertThat(await(answer).status()).isEqualTo(200);
  }

  @SmokeTest
  @BothVersions
  void aBrokenDownloadNeverLooksComplete(HttpVersion http) {
    for (String line : List.of("GET /report", "POST /logs/report")) {
      HttpClientRequest request = open(http, line);
      Future<Answer> answer = answerOf(request);
      request.end();
      Channel<Buffer> out = callOf("report").out();
      out.write(Buffer.buffer("a part"));
      assertThat(await(request.response()).statusCode()).isEqualTo(200);

      out.fail(new IllegalStateException("the disk is gone"));

      until(answer::failed);
    }
  }

  /** Returns the code with which a request's HTTP/2 stream is reset. Clients such as curl take 0 for a normal end. */
  private static Future<Long> resetCodeOf(HttpClientRequest request) {
    Promise<Long> code = Promise.promise();
    Handler<Throwable> broken = cause -> {
      if (cause instanceof StreamResetException reset) {
        code.tryComplete(reset.getCode());
      }
    };
    request.exceptionHandler(broken).response().onFailure(code::tryFail)
        .onSuccess(response -> response.pause().exceptionHandler(broken));
    return code.future();
  }

  @Test
  void aRouteThatFailsWithinItsBodyResetsItsStreamWithAnError() {
    router.get("/fails/:how").handler(routing -> routing.response().setChunked(true).write("a part")
        .onComplete(written -> routing.fail(routing.pathParam("how").equals("known")
            ? new HandlerException(409, "BUSY", "not now") : new IllegalStateException("a bug"))));

    for (String line : List.of("GET /fails/unknown", "GET /fails/known")) {
      HttpClientRequest request = open(HttpVersion.HTTP_2, line);
      Future<Long> code = resetCodeOf(request);
      request.end();

      assertThat(await(code)).as(line).isNotZero();
    }
  }

  /** The reset that ends an endless upload also drops what the client has not yet taken of the reply. */
  @Test
  void aReplyThatIsDroppedWithItsEndlessUploadIsResetWithAnError(Vertx vertx) {
    clients.put(HttpVersion.HTTP_2, vertx.createHttpClient(new HttpClientOptions().setHttp2ClearTextUpgrade(false)
        .setProtocolVersion(HttpVersion.HTTP_2).setInitialSettings(new Http2Settings().setInitialWindowSize(1_000))));
    HttpClientRequest endless = open(HttpVersion.HTTP_2, "POST /logs/unwritten").setChunked(true);
    Future<Long> code = resetCodeOf(endless);
    endless.write(FILM);
    Call call = callOf("unwritten");
    await(endless.response());
    call.out().end(FILM.getBuffer(0, 10_000));
    await(call.sent());

    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> await(endless.write(FILM))));

    assertThat(await(code)).isNotZero();
  }

  /** Moves the routes to a verticle's server, and returns what makes that server go away. */
  private Supplier<Future<Void>> serveUntil(Ending ending, ThreadingModel threads, Vertx vertx) {
    Promise<HttpServer> listening = Promise.promise();
    String id = await(vertx.deployVerticle(
        context -> vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1").onComplete(listening),
        new DeploymentOptions().setThreadingModel(threads).setWorkerPoolName("routes")));
    HttpServer server = await(listening.future());
    port = server.actualPort();
    return () -> switch (ending) {
      case SHUTDOWN -> server.shutdown(100, TimeUnit.MILLISECONDS);
      case CLOSE -> server.close();
      case UNDEPLOY -> vertx.undeploy(id);
    };
  }

  @ParameterizedTest
  @CsvSource({"SHUTDOWN, EVENT_LOOP", "CLOSE, EVENT_LOOP", "UNDEPLOY, EVENT_LOOP", "SHUTDOWN, WORKER", "CLOSE, WORKER",
      "UNDEPLOY, WORKER"})
  void aServerThatGoesAwayClosesItsSocketsWith1001AndFailsTheirStreams(Ending ending, ThreadingModel threads,
      Vertx vertx) {
    Supplier<Future<Void>> goAway = serveUntil(ending, threads, vertx);
    // Browsers ask for compression, which puts further handlers on the connection.
    sockets = vertx.createWebSocketClient(new WebSocketClientOptions().setTryUsePerMessageCompression(true));
    AtomicLong replied = new AtomicLong();
    WebSocket socket = connect("/logs/gone/socket", new ArrayList<>())
        .handler(chunk -> replied.addAndGet(chunk.length()));
    Call call = callOf("gone");
    Future<Long> read = count(call.in());
    await(socket.writeTextMessage("a part"));
    call.out().write(Buffer.buffer("a part"));
    until(() -> replied.get() > 0);

    await(goAway.get());

    until(() -> read.isComplete() && call.sent().isComplete());
    assertThat(List.of(closeCodeOf(socket), read.failed(), call.sent().failed())).isEqualTo(List.of(1_001, true, true));
  }

  @Test
  void aHandshakeThatIsRefusedLeavesNothingOnItsConnection() {
    HttpClientRequest refused = open(HttpVersion.HTTP_1_1, "GET /login/logs/who/socket", LOGIN, "Connection: Upgrade",
        "Upgrade: websocket", "Sec-WebSocket-Key: " + "A".repeat(22) + "==", "Sec-WebSocket-Version: 99");
    Future<Answer> answer = answerOf(refused);
    refused.end();
    assertThat(await(answer).status()).isEqualTo(426);

    HttpClientRequest second = open(HttpVersion.HTTP_1_1, "GET /login/logs/who/socket", LOGIN, "Connection: Upgrade",
        "Upgrade: websocket", "Sec-WebSocket-Key: " + "A".repeat(22) + "==", "Sec-WebSocket-Version: 13");
    assertThat(second.connection()).isSameAs(refused.connection());
    Buffer frames = Buffer.buffer();
    Promise<Integer> code = Promise.promise();
    second.connect().onFailure(code::tryFail).onSuccess(response -> response.netSocket().handler(bytes -> {
      frames.appendBuffer(bytes); // one short message and the close, each after two bytes that end with its length
      if (frames.length() >= 2 && frames.length() >= frames.getByte(1) + 6) {
        code.tryComplete(frames.getUnsignedShort(frames.getByte(1) + 4));
      }
    }));

    assertThat(await(code.future())).isEqualTo(1_000);
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "1001, false"})
  void anUploadIsWholeOnlyIfItsClientClosesWith1000(short code, boolean whole) {
    WebSocket socket = connect("/logs/upload" + code + "/socket", new ArrayList<>());
    Future<Long> read = count(callOf("upload" + code).in());

    socket.writeTextMessage("12");
    socket.close(code);

    until(read::isComplete);
    assertThat(read.succeeded()).isEqualTo(whole);
  }

  @Test
  void aCloseWithinAMessageFailsTheHandlersStream() {
    WebSocket socket = connect("/logs/fragment/socket", new ArrayList<>());
    Future<Long> read = count(callOf("fragment").in());

    socket.writeFrame(WebSocketFrame.textFrame("12", false));
    socket.close();

    until(read::isComplete);
    assertThat(read.failed()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"SHUTDOWN, HTTP_1_1", "UNDEPLOY, HTTP_1_1", "SHUTDOWN, HTTP_2", "UNDEPLOY, HTTP_2"})
  void aServerThatGoesAwayFailsBothBodies(Ending ending, HttpVersion http, Vertx vertx) {
    Supplier<Future<Void>> goAway = serveUntil(ending, ThreadingModel.EVENT_LOOP, vertx);
    HttpClientRequest duplex = open(http, "POST /logs/away").setChunked(true);
    Future<Answer> answer = answerOf(duplex);
    duplex.write("a part");
    Call call = callOf("away");
    Future<Long> read = count(call.in());
    await(duplex.response());

    await(goAway.get());

    until(() -> read.failed() && call.sent().failed() && answer.failed());
    assertThat(answer.cause()).isNotInstanceOf(StreamResetException.class);
  }

  @Test
  void anHttp2BodyThatIsResetWithoutAnErrorOrEndsBeforeItsLengthFailsTheHandlersStream() {
    for (boolean reset : List.of(true, false)) {
      HttpClientRequest request = open(HttpVersion.HTTP_2, "POST /logs/short", "Content-Length: 100");
      request.write("a part");
      Future<Long> read = count(callOf("short").in());

      await(reset ? request.reset(0) : request.end());

      until(read::failed);
    }
  }

  @BothVersions
  void aClientThatLeavesReleasesBothStreamsItsPartsAndItsScan(HttpVersion http) {
    HttpClientRequest duplex = open(http, "POST /logs/left").setChunked(true);
    duplex.write("1");
    Call call = callOf("left");
    Future<Long> read = count(call.in());
    await(duplex.response());
    leave(duplex);
    until(() -> read.failed() && call.sent().failed());

    HttpClientRequest upload = open(http, "PUT /media/left/a").setChunked(true);
    upload.write(FILM);
    until(() -> entries("media/left") > 0);
    leave(upload);
    until(() -> entries("media/left") == 0);

    await(borough.partition("media/long").putBlob(Buffer.buffer("a"),
        new ListStream<>(Collections.nCopies(http == HttpVersion.HTTP_2 ? 4 : 10, FILM), null)));
    HttpClientRequest download = open(http, "GET /media/long/a");
    download.response().onSuccess(HttpClientResponse::pause);
    download.end();
    until(() -> metrics().contains("borough_storage_scans_open 1.0"));
    leave(download);
    until(() -> metrics().contains("borough_storage_scans_open 0.0"));
  }

  @BothVersions
  void aWorkerThatCompressesServesTheRoutes(HttpVersion http, Vertx vertx) {
    Promise<HttpServer> server = Promise.promise();
    await(vertx.deployVerticle(context -> vertx.createHttpServer(new HttpServerOptions().setCompressionSupported(true))
        .requestHandler(router).listen(0, "127.0.0.1").onComplete(server),
        new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    port = await(server.future()).actualPort();

    assertThat(ask(http, "PUT /media/worker/a.txt", FILM).status()).isEqualTo(204);
    assertThat(ask(http, "POST /logs/count", FILM).body()).hasToString("2097152");
    assertThat(ask(http, "GET /media/worker/a.txt", null, "Range: bytes=4-9999", "Accept-Encoding: gzip").body())
        .isEqualTo(FILM.getBuffer(4, 10_000));
    List<String> messages = new CopyOnWriteArrayList<>();
    connect("/logs/items/socket", messages).writeTextMessage("1");
    until(() -> messages.contains("1"));
  }

  /** The JDK's client asks for that by default. */
  @Test
  void anUploadMayUpgradeItsConnectionToHttp2() throws Exception {
    HttpRequest put = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/media/upgraded/a"))
        .timeout(Futures.PATIENCE).PUT(HttpRequest.BodyPublishers.ofByteArray(FILM.getBytes())).build();

    assertThat(java.net.http.HttpClient.newHttpClient().send(put, HttpResponse.BodyHandlers.discarding()).statusCode())
        .isEqualTo(204);
    assertThat(ask(HttpVersion.HTTP_2, "GET /media/upgraded/a", null).body().equals(FILM)).isTrue();
  }

  @Test
  void anUploadOutlastsItsTimeoutButNotItsIdleTimeout() {
    RequestOptions brief = new RequestOptions().setTimeoutMs(50);
    router.post("/steady").handler(BoroughWeb.streamHandler(borough, "log/count", brief.setIdleTimeoutMs(60_000)));
    router.post("/silent").handler(BoroughWeb.streamHandler(borough, "log/count", brief.setIdleTimeoutMs(200)));
    HttpClientRequest steady = open(HttpVersion.HTTP_2, "POST /steady").setChunked(true);
    HttpClientRequest silent = open(HttpVersion.HTTP_2, "POST /silent").setChunked(true);
    Future<Answer> counted = answerOf(steady);

    steady.write("a");
    silent.write("a");
    assertThat(await(silent.response()).statusCode()).isGreaterThanOrEqualTo(500);
    steady.end("b");

    assertThat(await(counted).body()).hasToString("2");
  }

  @BothVersions
  void aFileIsSentAndAStreamThatFailsAtOnceGivesItsStatus(HttpVersion http, Vertx vertx, @TempDir Path folder)
      throws IOException {
    String path = Files.write(folder.resolve("film"), FILM.getBytes()).toString();
    Promise<Void> closed = Promise.promise();
    router.get("/file").handler(routing -> vertx.fileSystem().open(path, new OpenOptions())
        .compose(file -> BoroughWeb.send(routing, file).eventually(file::close)).onComplete(closed));
    Channel<Buffer> failed = Channel.create();
    failed.fail(new HandlerException(409, "BUSY", "not now"));
    router.get("/failed").handler(routing -> BoroughWeb.send(routing, failed.reader()));

    assertThat(ask(http, "GET /file", null).body().equals(FILM)).isTrue();
    await(closed.future());
    assertThat(ask(http, "GET /failed", null).status()).isEqualTo(409);
  }

  private static void leave(HttpClientRequest request) {
    await(request.version() == HttpVersion.HTTP_2 ? request.reset(8) : request.connection().close());
  }

  private String metrics() {
    return RawHttp.ask(gatewayPort, "GET", "/metrics").text();
  }

  @SmokeTest
  @Test
  void eachTextMessageIsOneItemAndAFailureIsACloseCode() {
    List<String> messages = new CopyOnWriteArrayList<>();
    WebSocket socket = connect("/buffered/logs/items/socket", messages);
    socket.writeTextMessage("1");
    socket.writePing(Buffer.buffer());
    socket.writeFrame(WebSocketFrame.textFrame("2", false));
    socket.writeFrame(WebSocketFrame.continuationFrame(Buffer.buffer("3"), true));
    socket.writeTextMessage("4\n");
    until(() -> messages.equals(List.of("1", "23", "4")));

    socket.writeTextMessage("no number");

    assertThat(closeCodeOf(socket)).isEqualTo(4_400);
    assertThat(socket.closeReason()).startsWith("UNREADABLE_ITEM");
    assertThat(closeCodeOf(connect("/logs/refuse/socket", messages))).isEqualTo(4_415);
    assertThat(closeCodeOf(connect("/login/logs/who/socket", messages))).isEqualTo(1_000);
    until(() -> messages.contains("ada who null"));
    assertThat(ask(HttpVersion.HTTP_1_1, "GET /logs/items/socket", null).status()).isEqualTo(400);
  }

  @Test
  void anOrderlyCloseEndsTheHandlersStreamAfterTheLastMessageAndAnyOtherFailsIt() {
    WebSocket orderly = connect("/logs/orderly/socket", new ArrayList<>());
    IntStream.range(0, 5).forEach(i -> orderly.writeBinaryMessage(Buffer.buffer("ab")));
    await(orderly.close());
    Call late = callOf("orderly");
    await(late.out().write(Buffer.buffer("nobody reads this")));
    assertThat(await(count(late.in()))).isEqualTo(10);
    until(late.sent()::failed);

    connect("/logs/broken/socket", new ArrayList<>()).close((short) 4_000);
    Call broken = callOf("broken");
    until(count(broken.in())::failed);
    until(broken.sent()::failed);

    connect("/logs/unread/socket", new ArrayList<>()).close();
    until(callOf("unread").sent()::failed);
  }

  @Test
  void aSocketHoldsBackTheWriterOfEitherDirection() {
    WebSocket socket = connect("/logs/slow/socket", new ArrayList<>()).textMessageHandler(null).pause();
    Call call = callOf("slow");

    long up = writeUntilHeldBack(socket);
    long down = writeUntilHeldBack(call.out());

    AtomicLong read = new AtomicLong();
    call.in().exceptionHandler(closed -> { }).handler(chunk -> read.addAndGet(chunk.length())).resume();
    socket.handler(chunk -> read.addAndGet(chunk.length())).resume();
    until(() -> read.get() == up + down);
    call.out().end();
    assertThat(closeCodeOf(socket)).isEqualTo(1_000);
  }

  /** A stall of the machine only ends this early. */
  private static long writeUntilHeldBack(WriteStream<Buffer> out) {
    Buffer chunk = FILM.getBuffer(0, 60_000);
    long bytes = chunk.length();
    while (await(out.write(chunk).timeout(300, TimeUnit.MILLISECONDS).map(true).otherwise(false))) {
      bytes += chunk.length();
      assertThat(bytes).as("bytes that nobody has read").isLessThan(64 * MIB);
    }
    return bytes;
  }

  @Test
  void aPageOfAnotherOriginNeedsACorsHandler() {
    for (String origin : List.of("https://friend.test", "null", "http://127.0.0.1:1")) {
      assertThat(ask(HttpVersion.HTTP_2, "POST /logs/count", null, "Origin: " + origin).status()).isEqualTo(403);
      assertThatThrownBy(() -> await(connect("/logs/items/socket", origin, new ArrayList<>())))
          .hasMessageContaining("403");
    }
    await(connect("/cors/logs/items/socket", "https://friend.test", new ArrayList<>()).compose(WebSocket::close));
  }
}
