package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.borough.Borough;
import io.borough.Listing;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.CapturedLog;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.impl.UserContextInternal;
import io.vertx.junit5.VertxExtension;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a page gets from the {@code serviceHandler} that has a template. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class ServiceRouteTest {
  private static final String JSON = "Content-Type: application/json";

  private final Promise<Void> gate = Promise.promise();
  private final AtomicInteger atGate = new AtomicInteger();
  private Borough borough;
  private String prefix; // of this test's partitions
  private Board board;
  private HttpServer server;
  private int port;

  /** Numbers and publishes texts. */
  public interface Board {
    Future<Long> say(String text);

    /** Waits for the test's gate, and then counts. */
    Future<Long> slowly();

    /** Counts, and returns the principal's name. */
    Future<String> sign();

    @Shared
    Future<ReadStream<String>> news(int missed);

    /** Counts, and subscribes. */
    Future<ReadStream<String>> join();

    @Shared
    Future<ReadStream<String>> late();

    @Shared
    Future<ReadStream<Buffer>> bytes();

    @Shared
    Future<Integer> readers();

    Future<Void> close();

    /** Publishes many large texts. */
    Future<Void> flood();
  }

  static final class BoardActor extends ServiceActor implements Board {
    private final Value<Long> count = declareValue("count", Long.class, 0L);
    private final Subscribers<String> readers = new Subscribers<>();
    private final Subscribers<Buffer> raw = new Subscribers<>();
    private final Future<Void> gate;
    private final AtomicInteger atGate;

    BoardActor(Future<Void> gate, AtomicInteger atGate) {
      this.gate = gate;
      this.atGate = atGate;
    }

    @Override
    public Future<Long> say(String text) {
      if (text.isEmpty()) {
        throw new HandlerException(422, "EMPTY", "say something");
      }
      turn().onCommit(revision -> readers.publish(text));
      return Future.succeededFuture(count.update(number -> number + 1));
    }

    @Override
    public Future<Long> slowly() {
      return pass().map(open -> count.update(number -> number + 1));
    }

    private Future<Void> pass() {
      atGate.incrementAndGet();
      return Future.fromCompletionStage(gate.toCompletionStage(), Vertx.currentContext());
    }

    @Override
    public Future<String> sign() {
      count.update(number -> number + 1);
      return Future.succeededFuture(turn().principal() == null ? "nobody" : turn().principal().name());
    }

    @Override
    public Future<ReadStream<String>> news(int missed) {
      List<String> items = LongStream.range(0, missed).mapToObj(Long::toString).toList();
      return Future.succeededFuture(readers.add(new Listing<>(items, missed >= 500), 500));
    }

    @Override
    public Future<ReadStream<String>> join() {
      count.update(number -> number + 1);
      return news(0);
    }

    @Override
    public Future<ReadStream<String>> late() {
      ReadStream<String> stream = readers.add();
      return pass().map(stream);
    }

    @Override
    public Future<ReadStream<Buffer>> bytes() {
      return Future.succeededFuture(raw.add(new Listing<>(List.of(Buffer.buffer("a\nb")), false), 2));
    }

    @Override
    public Future<Integer> readers() {
      return Future.succeededFuture(readers.count());
    }

    @Override
    public Future<Void> close() {
      readers.end();
      raw.end();
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> flood() {
      readers.publish("x".repeat(100_000));
      return Future.succeededFuture();
    }
  }

  @BeforeEach
  void listen(Vertx vertx, Borough node, TestInfo test) {
    borough = node;
    prefix = test.getTestMethod().orElseThrow().getName() + "/";
    await(node.deployService(prefix + "*", Board.class, () -> new BoardActor(gate.future(), atGate),
        new DeploymentOptions()));
    board = node.service(Board.class, prefix + "a");
    server = serve(vertx, node);
    port = server.actualPort();
  }

  /** Starts a server without a failure handler, whose login believes the header {@code User}. */
  private HttpServer serve(Vertx vertx, Borough node) {
    Router router = Router.router(vertx);
    router.post("/read/*").handler(BodyHandler.create(false));
    router.route().handler(routing -> {
      if (routing.request().getHeader("User") != null) {
        ((UserContextInternal) routing.userContext()).setUser(User.fromName(routing.request().getHeader("User")));
      }
      if (routing.request().getHeader("Principal") != null) {
        BoroughWeb.setUser(routing, routing.request().getHeader("Principal"));
      }
      routing.next();
    });
    router.post("/roomy/*").handler(BoroughWeb.uploadLimitHandler(1L << 30));
    router.post("/tight/*").handler(BoroughWeb.uploadLimitHandler(5));
    for (String path : List.of("/roomy/:method", "/tight/:method")) {
      router.post(path).handler(BoroughWeb.serviceHandler(node, Board.class, prefix + "a"));
    }
    router.route("/boards/:board/:method").handler(BoroughWeb.serviceHandler(node, Board.class, prefix + ":board"));
    router.post("/read/:board/*").handler(BoroughWeb.serviceHandler(node, Board.class, prefix + ":board"));
    router.post("/later/:method").handler(BoroughWeb.serviceHandler(node, Board.class, "later/a"));
    router.post("/mine/:method").handler(
        BoroughWeb.streamingServiceHandler(node, Board.class, routing -> prefix + routing.user().subject()));
    return await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
  }

  private RawHttp.Answer post(String path, String body, String... headers) {
    try (RawHttp http = new RawHttp(port)) {
      return http.request("POST", path, body.getBytes(UTF_8), headers).read();
    }
  }

  static HttpURLConnection open(int port, String path, String body, String key) throws IOException {
    HttpURLConnection connection = ChangesRouteTest.connect(port, path);
    connection.setRequestProperty("Accept", "application/json, application/x-ndjson, text/event-stream;q=0.9");
    connection.setRequestProperty("Idempotency-Key", key);
    connection.setDoOutput(true);
    connection.getOutputStream().write(body.getBytes(UTF_8));
    connection.getResponseCode();
    return connection;
  }

  static BufferedReader lines(HttpURLConnection connection) throws IOException {
    return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
  }

  /** Returns the lines up to the end of the response, without comments and the interval for reconnecting. */
  static List<String> events(BufferedReader lines) {
    return lines.lines().filter(line -> !line.matches("|:|retry: .*")).toList();
  }

  private void awaitReaders(int count) {
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> await(board.readers()) == count);
  }

  @Test
  void aCallNeedsNeitherABodyHandlerNorAFailureHandler() {
    assertThat(post("/boards/a/say", "[\"one\"]", JSON).text()).isEqualTo("[1]");
    assertThat(post("/read/a/say", "[\"two\"]", JSON).text()).isEqualTo("[2]");
    assertThat(post("/mine/say", "[\"three\"]", JSON, "User: a").text()).isEqualTo("[3]");
    assertThat(post("/boards/a/close", "", JSON).status()).isEqualTo(204);

    RawHttp.Answer refused = post("/boards/a/say", "[\"\"]", JSON);
    assertThat(refused.status()).isEqualTo(422);
    assertThat(refused.code()).isEqualTo("EMPTY");
    assertThat(post("/boards/a/shout", "", JSON).code()).isEqualTo("UNKNOWN_METHOD");
    assertThat(post("/boards/a/say", "[", JSON).code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(post("/boards/a%2Fb/say", "[\"x\"]", JSON).code()).isEqualTo("NAME_INVALID");
    assertThat(post("/boards/a/say", "[\"" + "x".repeat(1 << 20) + "\"]", JSON).code()).isEqualTo("PAYLOAD_TOO_LARGE");
    assertThat(RawHttp.ask(port, "GET", "/boards/a/readers").code()).isEqualTo("METHOD_NOT_ALLOWED");
  }

  @Test
  void aLimitForUploadsCanLowerTheLimitOfACallButNotRaiseIt() {
    String large = "[\"" + "x".repeat(1 << 20) + "\"]";
    assertThat(post("/roomy/say", large, JSON).code()).isEqualTo("PAYLOAD_TOO_LARGE");
    assertThat(post("/tight/say", "[\"one\"]", JSON).code()).isEqualTo("PAYLOAD_TOO_LARGE");
    assertThat(post("/read/a/say", large, JSON).text()).isEqualTo("[1]");
  }

  @Test
  void whatAFormOfAnotherSiteCanSendCallsNoMethod() {
    for (String type : List.of("text/plain", "application/x-www-form-urlencoded", "multipart/form-data; boundary=b")) {
      assertThat(post("/boards/a/say", "[\"x\"]", "Content-Type: " + type).code()).isEqualTo("INVALID_ARGUMENT");
    }
    assertThat(post("/boards/a/join", "", "Accept: text/event-stream").code()).isEqualTo("INVALID_ARGUMENT");
    assertThat(await(board.say("first"))).isEqualTo(1);
  }

  @Test
  void theLoginsUserIsThePrincipalAndGetsNoReplyOfAnother() {
    assertThat(post("/boards/a/sign", "", "Idempotency-Key: 1", "User: ann").text()).isEqualTo("[\"ann\"]");
    assertThat(post("/boards/a/sign", "", "Idempotency-Key: 1", "User: bob").code()).isEqualTo("REQUEST_ID_REUSED");
    assertThat(post("/boards/a/sign", "", "Idempotency-Key: 1").code()).isEqualTo("REQUEST_ID_REUSED");
    assertThat(post("/boards/a/sign", "", JSON, "User: ann", "Principal: staff").text()).isEqualTo("[\"staff\"]");
    assertThat(post("/boards/a/sign", "", JSON).text()).isEqualTo("[\"nobody\"]");
  }

  @Test
  void aCallThatIsRepeatedAtAnotherServerWhileItRunsTakesEffectOnce(Vertx vertx) {
    try (RawHttp first = new RawHttp(port); RawHttp second = new RawHttp(serve(vertx, borough).actualPort())) {
      first.request("POST", "/boards/a/slowly?timeoutMs=60000", new byte[0], "Idempotency-Key: k");
      Awaitility.await().atMost(Futures.PATIENCE).until(() -> atGate.get() == 1);
      await(server.close());
      port = serve(vertx, borough).actualPort();
      assertThat(post("/boards/a/slowly?timeoutMs=200", "", "Idempotency-Key: k").status()).isIn(429, 503, 504);
      second.request("POST", "/boards/a/slowly?timeoutMs=60000", new byte[0], "Idempotency-Key: k");
      gate.complete();
      assertThat(second.read().text()).isEqualTo("[1]");
    }
    assertThat(await(board.say("next"))).isEqualTo(2);
  }

  @Test
  void aTimeoutIsAPositiveNumberOfAnySize() {
    assertThat(post("/boards/a/readers?timeoutMs=999999999999", "", JSON).text()).isEqualTo("[0]");
    for (String bad : List.of("0", "-1", "soon", "")) {
      assertThat(post("/boards/a/readers?timeoutMs=" + bad, "", JSON).code()).as(bad).isEqualTo("INVALID_ARGUMENT");
    }
  }

  @Test
  void aNodeThatHasNotStartedAndAMissingServiceAreUnavailable(Vertx vertx) {
    assertThat(post("/later/say", "[\"x\"]", JSON).code()).isEqualTo("UNAVAILABLE");
    assertThat(post("/later/news", "[0]", JSON).code()).isEqualTo("UNAVAILABLE");

    port = serve(vertx, Borough.create(vertx, new BoroughOptions())).actualPort();
    for (String method : List.of("sign", "readers")) {
      RawHttp.Answer early = post("/boards/a/" + method, "", JSON);
      assertThat(early.status()).isEqualTo(503);
      assertThat(early.text()).contains("NOT_STARTED");
    }
  }

  @Test
  void aTemplateWithAnAsteriskOrABraceIsRefused() {
    for (String template : List.of("room/*", "room/{room}", "room/{room", "room/:room}")) {
      assertThatIllegalArgumentException().isThrownBy(() -> BoroughWeb.serviceHandler(borough, Board.class, template))
          .withMessageContainingAll(template, "\"room/:room\"");
    }
  }

  @Test
  void aMissingServiceIsLoggedOnceForRepeatedCalls() {
    try (CapturedLog log = new CapturedLog()) {
      assertThat(post("/boards/a/say", "[\"\"]", JSON).code()).isEqualTo("EMPTY");
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(post("/later/say", "[\"x\"]", JSON).code()).isEqualTo("UNAVAILABLE");
      }
      assertThat(log.text().lines().filter(line -> line.contains("finds no service"))).singleElement().asString()
          .contains("WARN", "for partition later/a: ");
    }
  }

  @Test
  void aStreamHasItsHeadAtOnceAHeartbeatItsItemsAndAnEnd() throws IOException {
    HttpURLConnection news = open(port, "/boards/a/news", "[0]", "1");
    assertThat(news.getContentType()).isEqualTo("text/event-stream");
    assertThat(news.getHeaderField("X-Accel-Buffering")).isEqualTo("no");
    BufferedReader lines = lines(news);
    assertThat(lines.lines().filter(":"::equals).limit(2)).hasSize(2);

    String large = "é".repeat(100_000);
    await(board.say("a\r\nb"));
    await(board.say(large));
    await(board.close());
    assertThat(events(lines))
        .containsExactly("data: \"a\\r\\nb\"", "data: \"" + large + "\"", "event: end", "data: {}");
  }

  @Test
  void aFailureFollowsAllItemsAndHasTheServicesCode() throws IOException {
    List<String> events = events(lines(open(port, "/boards/a/news", "[500]", "1")));
    assertThat(events).hasSize(502).contains("data: \"499\"");
    assertThat(events.get(500)).isEqualTo("event: failure");
    assertThat(new JsonObject(events.get(501).substring("data: ".length())).getString("code")).isEqualTo("MORE");
  }

  @Test
  void bytesAndItemsThatAreNotAskedForAsEventsComeAsFromTheGateway() throws IOException {
    HttpURLConnection bytes = open(port, "/boards/a/bytes", "", "1");
    try (RawHttp items = new RawHttp(port).request("POST", "/boards/a/news", "[2]".getBytes(UTF_8), JSON)) {
      awaitReaders(1);
      await(board.close());
      RawHttp.Answer answer = items.read();
      assertThat(answer.headers()).containsValue("application/x-ndjson");
      assertThat(answer.text()).isEqualTo("\"0\"\n\"1\"\n");
    }
    assertThat(bytes.getContentType()).isEqualTo("application/octet-stream");
    assertThat(bytes.getInputStream()).hasContent("a\nb");
  }

  @Test
  void aMethodThatWritesAndStreamsRunsOnceForEachKey() throws IOException {
    HttpURLConnection first = open(port, "/boards/a/join", "", "1");
    assertThat(post("/boards/a/join", "", "Idempotency-Key: 1").code()).isEqualTo("REPLY_HAD_STREAMS");
    HttpURLConnection second = open(port, "/boards/a/join", "", "2");
    assertThat(await(board.say("hello"))).isEqualTo(3);
    await(board.close());
    assertThat(events(lines(first))).startsWith("data: \"hello\"").isEqualTo(events(lines(second)));
  }

  @Test
  void aClientThatLeavesReleasesItsStreamAlsoBeforeTheReply() {
    String[] headers = {JSON, "Accept: text/event-stream"};
    RawHttp reading = new RawHttp(port).request("POST", "/boards/a/news", "[0]".getBytes(UTF_8), headers);
    awaitReaders(1);
    reading.close();
    awaitReaders(0);

    RawHttp waiting = new RawHttp(port).request("POST", "/boards/a/late?timeoutMs=60000", new byte[0], headers);
    awaitReaders(1);
    waiting.close();
    await(server.close());
    gate.complete();
    awaitReaders(0);
  }

  @Test
  void aClientThatDoesNotReadIsDroppedByThePublisherAndHoldsNoShutdownUp() {
    try (RawHttp stalled = new RawHttp(port, 4_096)) {
      stalled.request("POST", "/boards/a/news", "[0]".getBytes(UTF_8), JSON, "Accept: text/event-stream");
      awaitReaders(1);
      for (int floods = 0; await(board.readers()) == 1; floods++) {
        assertThat(floods).as("items of 100 kB that were taken for the client").isLessThan(200);
        await(board.flood());
      }
      await(server.shutdown(Duration.ofDays(1)));
    }
  }

  @Test
  void aShutdownBreaksAStreamOffAndLetsACallFinish() throws IOException {
    BufferedReader news = lines(open(port, "/boards/a/news", "[0]", "1"));
    try (RawHttp call = new RawHttp(port).request("POST", "/boards/a/slowly?timeoutMs=60000", new byte[0], JSON)) {
      Awaitility.await().atMost(Futures.PATIENCE).until(() -> atGate.get() == 1);
      Future<Void> down = server.shutdown(Duration.ofDays(1));
      assertThatIOException().isThrownBy(() -> news.skip(Long.MAX_VALUE));
      gate.complete();
      assertThat(call.read().text()).isEqualTo("[1]");
      await(down);
    }
    awaitReaders(0);
  }
}
