package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.Channel;
import io.borough.ExposedAddress;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.CapturedLog;
import io.borough.web.BoroughWeb;
import io.borough.web.FeedResponses;
import io.borough.workflows.Flow;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.auth.User;
import io.vertx.ext.bridge.PermittedOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.sockjs.SockJSBridgeOptions;
import io.vertx.ext.web.handler.sockjs.SockJSHandler;
import io.vertx.ext.web.impl.UserContextInternal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What pages and the gateway's clients get: no text of an exception, no other user's reply, and no other blob. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
class OutsideCallersTest {
  private static final String SECRET = "password=hunter2";
  private static final Pattern ID = Pattern.compile("the id ([0-9a-f]{16})");
  private static final String JSON = "Content-Type: application/json";
  private static final String CLIENT = Tokens.create();
  private static final String OPERATOR = Tokens.create();
  private static final Map<String, ReadStream<Buffer>> UPLOADS = new ConcurrentHashMap<>();

  @TempDir
  static Path folder;

  private static CapturedLog log; // of all tests, because an id is logged once a minute

  private BoroughCluster cluster;
  private Borough borough;
  private Router router;
  private HttpServer server;
  private WebSocketClient sockets;

  /** A value whose constructor checks it, and has a fault. */
  public record Code(String text) {
    public Code {
      if (text.isEmpty()) {
        throw new IllegalArgumentException("a code is not empty");
      }
      throw new IllegalStateException(SECRET);
    }
  }

  /** Fails in each way that a service can. */
  public interface Desk {
    Future<Void> fail();

    Future<Void> failElsewhere();

    Future<ReadStream<String>> failLater();

    Future<Void> refuse();

    Future<Void> enter(Code code);

    Future<String> missing();

    Future<String> user();

    Future<String> ticket();
  }

  /** The actor of {@link Desk}. */
  public static final class DeskActor extends ServiceActor implements Desk {
    private final Value<Integer> tickets = declareValue("tickets", Integer.class, 0);

    @Override
    public Future<Void> fail() {
      throw new IllegalStateException(SECRET);
    }

    @Override
    public Future<Void> failElsewhere() {
      return turn().service(Desk.class, "desk/other", new RequestOptions()).fail();
    }

    @Override
    public Future<ReadStream<String>> failLater() {
      Channel<String> items = Channel.create();
      items.fail(new IllegalStateException(SECRET));
      return Future.succeededFuture(items.reader());
    }

    @Override
    public Future<Void> refuse() {
      throw new HandlerException(409, "CLOSED", "the desk is closed");
    }

    @Override
    public Future<Void> enter(Code code) {
      return Future.succeededFuture();
    }

    @Override
    public Future<String> missing() {
      return Future.succeededFuture(Optional.<String>empty().orElseThrow());
    }

    @Override
    public Future<String> user() {
      return Future.succeededFuture(turn().principal() == null ? "nobody" : turn().principal().name());
    }

    @Override
    public Future<String> ticket() {
      tickets.set(tickets.get() + 1);
      return user().map(name -> name + " " + tickets.get());
    }
  }

  /** A workflow whose method throws, or whose only step does. */
  public interface Errand extends Workflow<String, String> {}

  /** The actor of {@link Errand}. */
  public static final class ErrandActor extends WorkflowActor<String, String> implements Errand {
    private static final WorkflowDeclaration<String, String> ERRAND =
        WorkflowDeclaration.named(String.class, String.class, ErrandActor::run);

    public ErrandActor() {
      super(ERRAND);
    }

    private static String run(Flow flow, String input) {
      flow.sleep("rest", Duration.ofMillis(1)).await();
      if (input.equals("throw")) {
        throw new IllegalStateException(SECRET);
      }
      flow.call("visit", Desk.class, "desk/errand", Desk::fail).await();
      return input;
    }
  }

  @Configure
  static void configure(BoroughOptions options, TestNode node) throws Exception {
    Path tokens = folder.resolve("tokens");
    Tokens.append(tokens,
        Tokens.line(CLIENT, new Grant("client", EnumSet.of(AccessRole.CALLER, AccessRole.WRITER), List.of())));
    Tokens.append(tokens, Tokens.line(OPERATOR, Grant.ofEverything("operator")));
    options.setHttpPort(0).getSecurity().setTokensPath(tokens.toString());
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(FunctionHandler.deploy(node, OutsideCallersTest::handle),
        node.deployService("desk/*", Desk.class, DeskActor::new, new ActorOptions().setMaxMessageAttempts(1)),
        node.deployService("errand/*", Errand.class, ErrandActor::new, new ActorOptions()));
  }

  private static Future<Payload> handle(Request request) {
    String name = request.partition().name();
    if (name.equals("log/fail")) {
      throw new IllegalStateException(SECRET);
    } else if (name.equals("log/user")) {
      return Future.succeededFuture(Payload.of(request.principal() == null ? "nobody" : request.principal().name()));
    }
    UPLOADS.put(name, request.payload().stream("body"));
    return Future.succeededFuture(Payload.of(null).stream("body", Channel.<Buffer>create().reader()));
  }

  @BeforeAll
  static void capture() {
    log = new CapturedLog();
  }

  @AfterAll
  static void release() {
    log.close();
  }

  @BeforeEach
  void serve(BoroughCluster started) {
    cluster = started;
    borough = cluster.node(0).borough();
    Vertx vertx = cluster.node(0).vertx();
    router = Router.router(vertx);
    router.route().handler(routing -> {
      String name = routing.request().getParam("user");
      if (name != null) {
        ((UserContextInternal) routing.userContext())
            .setUser(name.isEmpty() ? User.create(new JsonObject()) : User.fromName(name));
      }
      routing.next();
    });
    router.post("/desks/:name/:method").handler(BoroughWeb.serviceHandler(borough, Desk.class, "desk/:name"));
    router.post("/errands/:name/:method").handler(BoroughWeb.serviceHandler(borough, Errand.class, "errand/:name"));
    router.post("/chosen/:method").handler(BodyHandler.create(false))
        .handler(BoroughWeb.serviceHandler(borough, Desk.class, routing -> "desk/chosen"));
    router.post("/logs/:name").handler(BoroughWeb.streamHandler(borough, "log/:name"));
    router.get("/logs/:name").handler(BoroughWeb.uploadSocketHandler(borough, "log/:name"));
    router.route("/blobs/:name").handler(BoroughWeb.blobHandler(borough, "files", ":name"));
    router.post("/feed").handler(routing -> FeedResponses.pipe(routing.request(), new ChangeOptions(), options -> {
      throw new IllegalArgumentException(SECRET);
    }));
    router.route().failureHandler(BoroughWeb.failureHandler());
    server = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
    sockets = vertx.createWebSocketClient();
  }

  @AfterEach
  void stop() {
    await(sockets.close().compose(closed -> server.close()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/desks/a/fail", "/desks/a/failElsewhere", "/desks/a/failLater", "/chosen/fail", "/logs/fail",
      "/feed"})
  void aRouteSendsAnIdInPlaceOfTheTextOfAnException(String path) {
    assertHidden(post(path, "", "Accept: text/event-stream").text());
  }

  @Test
  void aPageGetsTheTextOfARefusalAndOfAnArgumentsCheckButNoOtherOfItsConstructor() {
    assertThat(post("/desks/a/refuse", "").text()).contains("the desk is closed");
    assertThat(post("/desks/a/enter", "[{\"text\":\"\"}]").text()).contains("a code is not empty");
    assertHidden(post("/desks/a/enter", "[{\"text\":\"x\"}]").text());
  }

  @Test
  void theJsonOfAFailureThatAnApplicationSendsItselfHasOnlyTheId() {
    assertHidden(((BoroughException) failureOf(borough.service(Desk.class, "desk/a").fail())).toJson().encode());
  }

  @Test
  void theReasonOfASocketsCloseHasOnlyTheId() {
    Promise<String> reason = Promise.promise();
    cluster.node(0).vertx().runOnContext(now -> sockets.connect(server.actualPort(), "127.0.0.1", "/logs/fail")
        .onSuccess(socket -> socket.closeHandler(closed -> reason.complete(socket.closeReason()))));

    assertThat(await(reason.future())).startsWith("HANDLER_FAILED: ").satisfies(this::assertHidden);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBridgeSendsOnlyTheIdWithOrWithoutItsHandler(boolean guarded) {
    ExposedAddress desks = await(borough.expose("desks" + guarded, "desk/*"));
    SockJSHandler bridge = SockJSHandler.create(cluster.node(0).vertx());
    router.route("/bus/*").subRouter(bridge.bridge(
        new SockJSBridgeOptions().addInboundPermitted(new PermittedOptions().setAddress(desks.address())),
        guarded ? BoroughWeb.bridgeHandler((user, partition) -> true, desks) : null));
    Promise<Buffer> answer = Promise.promise();

    connect("/bus/websocket").handler(answer::tryComplete).writeTextMessage(JsonObject.of("type", "send", "address",
        desks.address(), "replyAddress", "reply", "headers", JsonObject.of("partition", "desk/a", "action", "fail"),
        "body", new JsonObject()).encode());

    assertHidden(await(answer.future()).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/partitions/desk%2Fa/requests/fail", "/calls/failures"})
  void theGatewayShowsTheTextOnlyToAnOperator(String path) {
    failureOf(borough.service(Desk.class, "desk/a").fail());
    String method = path.startsWith("/calls") ? "GET" : "POST";

    assertHidden(gateway(CLIENT, method, path, "").text());
    assertThat(gateway(OPERATOR, method, path, "").text()).contains(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"throw", "call"})
  void theStatusAndTheResultOfARunShowTheTextOnlyToJavaAndToAnOperator(String input) {
    Errand errand = borough.service(Errand.class, "errand/" + input);
    await(errand.start(input));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> await(errand.status()).toString().contains(SECRET));
    String run = "/partitions/errand%2F" + input;

    assertHidden(post("/errands/" + input + "/status", "").text());
    assertHidden(gateway(CLIENT, "POST", run + "/requests/status", "").text());
    assertThat(gateway(OPERATOR, "POST", run + "/requests/status", "").text()).contains(SECRET);
    assertHidden(gateway(CLIENT, "GET", "/runs?pattern=errand%2F*", "").text());
    if (input.equals("call")) { // this run has ended
      assertHidden(post("/errands/call/watch", "").text());
      assertHidden(gateway(CLIENT, "GET", run + "/run/result", "").text());
    }
  }

  @Test
  void aJavaCallerGetsTheClassTheApplicationsFirstFrameAndTheNode() {
    assertThat(failureOf(cluster.borough().service(Desk.class, "desk/a").missing()))
        .hasMessageStartingWith("No value present").hasMessageContainingAll(NoSuchElementException.class.getName(),
            "DeskActor.missing(OutsideCallersTest.java:", "on node " + await(borough.ring()).nodes().get(0).nodeId());
  }

  @Test
  void noCallRunsForTheUserOfTheRequestThatHasMadeASharedFuture() {
    Promise<Future<Void>> cached = Promise.promise();
    Promise<Void> loaded = Promise.promise();
    Promise<String> calledAs = Promise.promise();
    router.post("/first").handler(routing -> {
      cached.complete(cluster.node(0).vertx().timer(1).compose(now -> loaded.future()));
      calledAs.future().onComplete(done -> routing.end());
    });
    router.post("/second").respond(routing -> {
      Future<String> users = cached.future().result().compose(now -> borough.service(Desk.class, "desk/a").user())
          .compose(plain -> borough.service(Desk.class, "desk/a", BoroughWeb.requestOptions(routing)).user()
              .map(named -> plain + " " + named));
      loaded.complete();
      return users.onComplete(calledAs);
    });

    try (RawHttp ann = new RawHttp(server.actualPort())) {
      ann.request("POST", "/first?user=ann", new byte[0]);
      await(cached.future());
      post("/second?user=bob", "");
    }

    assertThat(await(calledAs.future())).isEqualTo("nobody bob");
  }

  @Test
  void everyRouteCallsForTheUserOfTheLogin() {
    Promise<String> overSocket = Promise.promise();
    cluster.node(0).vertx().runOnContext(now -> sockets.connect(server.actualPort(), "127.0.0.1", "/logs/user?user=ann")
        .onSuccess(socket -> socket.handler(name -> overSocket.tryComplete(name.toString()))));

    assertThat(List.of(await(overSocket.future()), post("/logs/user?user=ann", "").text(),
        post("/chosen/user?user=ann", "").text())).allSatisfy(answer -> assertThat(answer).contains("ann"));
  }

  @Test
  void aUserDoesNotGetTheReplyToTheKeyOfAnother() {
    RawHttp.Answer first = post("/chosen/ticket?user=ann", "", "Idempotency-Key: 1");

    assertThat(post("/chosen/ticket?user=bob", "", "Idempotency-Key: 1").text()).contains("REQUEST_ID_REUSED");
    assertThat(post("/chosen/ticket?user=ann", "", "Idempotency-Key: 1").text()).isEqualTo(first.text());
  }

  @Test
  void aUserWithoutASubjectIsRefused() {
    assertThat(Stream.of("/desks/a/user", "/chosen/user", "/logs/user"))
        .allSatisfy(path -> assertThat(post(path + "?user=", "").status()).isEqualTo(401));
  }

  @Test
  void theStreamOfAPageThatIsClosedFailsAfterItsMessages() {
    WebSocket socket = connect("/logs/closed");
    Promise<Void> closed = Promise.promise();
    socket.closeHandler(closed::complete);
    List.of("1", "2", "3").forEach(socket::writeTextMessage);
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> UPLOADS.containsKey("log/closed"));
    socket.close((short) 1_001);
    await(closed.future());

    Buffer read = Buffer.buffer();
    Promise<String> end = Promise.promise();
    UPLOADS.get("log/closed").exceptionHandler(cause -> end.complete("failed"))
        .endHandler(ended -> end.complete("whole")).handler(read::appendBuffer).resume();

    assertThat(List.of(await(end.future()), read.toString())).containsExactly("failed", "1\n2\n3\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/blobs/a", "/partitions/files/blobs/b", "/partitions/files/entries/c"})
  void theTagOfAnotherClusterMatchesNothingAndABareRevisionOnlyAsIfMatch(String path) {
    String tag = ask(path, "PUT", "first").headers().get("etag");
    String clusterId = await(borough.ring()).clusterId();
    String bare = tag.replaceFirst("-.*", "\"");
    String foreign = bare.replaceFirst("\"$", "-0123456789ab\"");

    for (String old : List.of(bare, foreign)) {
      assertThat(ask(path, "GET", "", "If-None-Match: " + old).status()).isEqualTo(200);
      assertThat(ask(path, "GET", "", "Range: bytes=1-2", "If-Range: " + old).text()).isEqualTo("first");
    }
    assertThat(tag).endsWith(clusterId.substring(clusterId.lastIndexOf('-')) + "\"");
    assertThat(ask(path, "GET", "", "If-None-Match: " + tag).status()).isEqualTo(304);
    assertThat(ask(path, "GET", "", "If-Match: " + bare).status()).isEqualTo(200);
    RawHttp.Answer refused = ask(path, "GET", "", "If-Match: " + foreign);
    assertThat(List.of(refused.status(), refused.headers().get("etag"))).isEqualTo(List.of(412, tag));
    if (path.contains("blobs")) {
      assertThat(ask(path, "GET", "", "Range: bytes=1-2", "If-Match: " + bare).status()).isEqualTo(412);
    }
    if (!path.contains("files/blobs")) { // the gateway changes no blob on a condition
      assertThat(ask(path, "PUT", "second", "If-Match: " + foreign).status()).isEqualTo(412);
      String next = ask(path, "PUT", "second", "If-Match: " + bare).headers().get("etag");
      assertThat(ask(path, "DELETE", "", "If-Match: " + next).status()).isEqualTo(204);
    }
  }

  private void assertHidden(String sent) {
    Matcher id = ID.matcher(sent);
    assertThat(sent).doesNotContain("hunter2").containsPattern(ID);
    assertThat(id.results().map(found -> found.group(1))).anySatisfy(each ->
        assertThat(log.text().lines()).anyMatch(line -> line.contains(each) && line.contains(SECRET)));
  }

  private static Throwable failureOf(Future<?> call) {
    return await(call.transform(done -> Future.succeededFuture(done.cause())));
  }

  private WebSocket connect(String path) {
    return await(sockets.connect(server.actualPort(), "127.0.0.1", path));
  }

  private RawHttp.Answer post(String path, String body, String... headers) {
    return send(server.actualPort(), "POST", path, body, JSON, headers);
  }

  private RawHttp.Answer ask(String path, String method, String body, String... headers) {
    return path.startsWith("/partitions") ? gateway(CLIENT, method, path, body, headers)
        : send(server.actualPort(), method, path, body, JSON, headers);
  }

  private RawHttp.Answer gateway(String token, String method, String path, String body, String... headers) {
    return send(cluster.node(0).httpPort(), method, path, body, "Authorization: Bearer " + token, headers);
  }

  private static RawHttp.Answer send(int port, String method, String path, String body, String first, String... more) {
    try (RawHttp http = new RawHttp(port)) {
      return http.request(method, path, body.getBytes(UTF_8),
          Stream.concat(Stream.of(first), Stream.of(more)).toArray(String[]::new)).read();
    }
  }
}
