package io.borough.examples.bus;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.AddedParameter;
import io.borough.Borough;
import io.borough.Channel;
import io.borough.ExposedAddress;
import io.borough.Internal;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.Request;
import io.borough.ServiceActor;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.kit.CapturedLog;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import io.vertx.serviceproxy.ServiceException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exposed addresses and senders on one node, as verticles, generated proxies and browsers use them. */
@NodeTest
@BoroughTest(callSeconds = 60)
class ExposedAddressTest {
  private static final Map<String, String> PRINCIPALS = new ConcurrentHashMap<>();
  private static final Map<String, List<Object>> SEEN = new ConcurrentHashMap<>();
  private static final Map<String, Promise<Void>> GATES = new ConcurrentHashMap<>();

  private Borough node;
  private Vertx vertx;
  private EventBus bus;

  record Reading(long reading) {}

  record Point(int x, int y) {}

  interface Forms {
    String pay(String to, BigDecimal amount, @AddedParameter String note);

    Reading twice(Reading reading);

    Point flip(Point point);

    byte[] same(byte[] bytes);

    Buffer buffer(Buffer bytes);

    int count(List<Long> numbers);

    Future<Void> keep(Object value);

    Future<Void> relay();

    @Internal
    void wipe();
  }

  static final class FormsActor extends ServiceActor implements Forms {
    @Override
    public String pay(String to, BigDecimal amount, String note) {
      return to + " " + amount + " " + note;
    }

    @Override
    public Reading twice(Reading reading) {
      return new Reading(2 * reading.reading());
    }

    @Override
    public Point flip(Point point) {
      return new Point(point.y(), point.x());
    }

    @Override
    public byte[] same(byte[] bytes) {
      return bytes;
    }

    @Override
    public Buffer buffer(Buffer bytes) {
      return bytes;
    }

    @Override
    public int count(List<Long> numbers) {
      return numbers.size();
    }

    @Override
    public Future<Void> keep(Object value) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> relay() {
      return ServiceException.fail(-1, "another service is down");
    }

    @Override
    public void wipe() {
      seen("wiped").add(true);
    }
  }

  private record TextCodec<T>(String name, Function<T, String> write, Function<String, T> read)
      implements MessageCodec<T, T> {
    @Override
    public void encodeToWire(Buffer buffer, T value) {
      buffer.appendString(write.apply(value));
    }

    @Override
    public T decodeFromWire(int position, Buffer buffer) {
      return read.apply(buffer.getString(position, buffer.length()));
    }

    @Override
    public T transform(T value) {
      return value;
    }

    @Override
    public byte systemCodecID() {
      return -1;
    }
  }

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.setHttpPort(0);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.interceptIncoming((call, next) -> {
      PRINCIPALS.put(call.partition(), String.valueOf(call.principal()));
      return next.proceed();
    });
    node.turns("echo/actor", turn -> Future.succeededFuture(Payload.of(turn.payload().body())));
    node.turns("echo/corner", turn -> Future.succeededFuture(Payload.of(new Point(0, 0))));
    return Future.all(FunctionHandler.deploy(node, ExposedAddressTest::handle),
        node.deployService("meter/*", Meter.class, Meter.Actor::new, new DeploymentOptions()),
        node.deployService("forms/*", Forms.class, FormsActor::new, new DeploymentOptions()));
  }

  private static Future<Payload> handle(Request request) {
    String partition = request.partition().name();
    Object body = partition.equals("echo/point") ? request.payload().body(Point.class) : request.payload().body();
    seen(partition).add(body);
    if ("refuse".equals(body)) {
      throw new HandlerException(409, "REFUSED", "not this one");
    }
    Payload reply = Payload.of(body);
    request.payload().headers().getAll("tag").forEach(tag -> reply.headers().add("tag", tag));
    return partition.startsWith("held/") ? gate(partition).future().map(reply) : Future.succeededFuture(
        "stream".equals(body) ? reply.stream("body", Channel.<Buffer>create().reader()) : reply);
  }

  private static List<Object> seen(String partition) {
    return SEEN.computeIfAbsent(partition, name -> Collections.synchronizedList(new ArrayList<>()));
  }

  private static Promise<Void> gate(String partition) {
    return GATES.computeIfAbsent(partition, name -> Promise.promise());
  }

  @BeforeEach
  void expose(BoroughCluster cluster) {
    node = cluster.node(0).borough();
    vertx = cluster.node(0).vertx();
    bus = vertx.eventBus();
    await(Future.all(node.expose("echo", "echo/*"), node.expose("forms", "forms/1"), node.expose("meters", "meter/*")));
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().addHeader("partition", partition);
  }

  private static DeliveryOptions action(String action) {
    return new DeliveryOptions().addHeader("action", action);
  }

  private Object ask(String address, Object body, DeliveryOptions options) {
    return await(bus.request(address, body, options)).body();
  }

  private void assertFails(String address, Object body, DeliveryOptions options, int code, String... parts) {
    ReplyException failure = catchThrowableOfType(ReplyException.class, () -> ask(address, body, options));
    assertThat(failure).hasMessageContainingAll(parts);
    assertThat(failure.failureCode()).isEqualTo(code);
  }

  @Test
  @SmokeTest
  void theGuidesCodeNotesAmounts() {
    assertThat(await(Meters.exposeAndNote(node, bus))).isEqualTo(5);

    Channel<Long> amounts = Channel.create();
    LongStream.rangeClosed(1, 10).forEach(amounts::write);
    amounts.end();
    await(Meters.noteAll(node, amounts.reader()));
    assertThat(await(node.call(Meter.class, "meter/8", Meter::total))).isEqualTo(55);
  }

  @Test
  @SmokeTest
  void theGuidesIdempotentAddressPassesSendsOnBeforeTheNextRequest() {
    await(Meters.exposeReadings(node));
    List<Long> sent = LongStream.range(0, 200).boxed().toList();
    sent.forEach(number -> bus.send("readings", number, to("device/1")));
    ask("readings", "end", to("device/1"));
    assertThat(seen("device/1")).containsSubsequence(sent).last().isEqualTo("end");
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo/handler", "echo/actor"})
  void theTypesOfTheBusPassInBothDirections(String partition) {
    for (Object body : Arrays.asList(null, 7L, 7, (short) 7, (byte) 7, 1.5, Double.NaN, 1.5f, true, 'ä', "text",
        new byte[] {1, -1}, Buffer.buffer("b"), JsonArray.of(1), JsonObject.of("a", 1))) {
      assertThat(ask("echo", body, to(partition))).isEqualTo(body);
    }
    assertThat(ask("echo", Map.of("a", List.of(1)), to(partition))).isEqualTo(JsonObject.of("a", JsonArray.of(1)));
    assertThat(ask("echo", List.of("a"), to(partition))).isEqualTo(JsonArray.of("a"));
  }

  @Test
  void classesWithMessageCodecsPassInBothDirections() {
    bus.registerDefaultCodec(URI.class, new TextCodec<>("uri", URI::toString, URI::create))
        .registerDefaultCodec(Point.class,
            new TextCodec<>("point", Json::encode, text -> Json.decodeValue(text, Point.class)))
        .registerCodec(new TextCodec<>("reading", Json::encode, text -> Json.decodeValue(text, Reading.class)));

    assertThat(ask("echo", URI.create("a:b"), to("echo/uri"))).isEqualTo(URI.create("a:b"));
    assertThat(seen("echo/uri")).containsExactly(URI.create("a:b"));
    assertThat(ask("echo", new Point(1, 2), to("echo/point"))).isEqualTo(new Point(1, 2));
    assertThat(ask("echo", "", to("echo/corner"))).isEqualTo(new Point(0, 0));
    assertThat(await(node.request("echo/point", Payload.of(new Point(1, 2)))).headers().names())
        .as("other callers get no header for the codec").containsExactly("content-type");
    assertThat(ask("forms", new Point(1, 2), action("flip"))).isEqualTo(new Point(2, 1));
    assertThat(ask("forms", new Reading(2), action("twice").setCodecName("reading"))).isEqualTo(new Reading(4));
  }

  @Test
  void argumentsAreNamedOrListedOrAlone() {
    JsonObject named = JsonObject.of("amount", new BigDecimal("12.30"), "to", "ä\"n");
    assertThat(ask("forms", named, action("pay"))).isEqualTo("ä\"n 12.30 null");
    assertThat(ask("forms", Map.of("note", "tea", "amount", 1, "to", "bob"), action("pay"))).isEqualTo("bob 1 tea");
    assertThat(ask("forms", JsonArray.of("bob", 2), action("pay"))).isEqualTo("bob 2 null");
    assertThat(ask("forms", JsonArray.of(5, 6), action("count"))).isEqualTo(2);
    assertThat(ask("forms", new byte[] {-5, -1}, action("same"))).isEqualTo(new byte[] {-5, -1});
    assertThat(ask("forms", Buffer.buffer("b"), action("buffer"))).isEqualTo(Buffer.buffer("b"));
    JsonObject reading = JsonObject.of("reading", 2);
    for (JsonObject body : List.of(reading, JsonObject.of("reading", reading))) {
      assertThat(ask("forms", body, action("twice"))).isEqualTo(JsonObject.of("reading", 4));
    }
    DeliveryOptions once = to("meter/once").addHeader("action", "note").addHeader("Idempotency-Key", "k");
    assertThat(List.of(ask("meters", 3L, once), ask("meters", 3L, once))).containsOnly(3L);
  }

  @Test
  void anArgumentBesideUnknownFieldsIsNotReadAsAnEmptyOne() {
    JsonObject point = JsonObject.of("x", 1, "y", 2);
    for (JsonObject body : List.of(JsonObject.of("point", point, "notify", true), JsonObject.of("point", point, "x", 5),
        JsonObject.of("piont", point, "notify", true), JsonObject.of("point", null, "notify", true))) {
      assertFails("forms", body, action("flip"), 400, "[point]");
    }
    JsonObject later = JsonObject.of("reading", 2, "unit", JsonObject.of("name", "kWh"));
    assertThat(ask("forms", later, action("twice"))).isEqualTo(JsonObject.of("reading", 4));
  }

  @Test
  void anUnknownFieldIsIgnoredOnlyBesideAllDeclaredOnes() {
    JsonObject other = JsonObject.of("id", 1);
    assertThat(Json.encode(ask("forms", JsonObject.of("x", 1, "y", 2, "point", other), action("flip"))))
        .isEqualTo(Json.encode(new Point(2, 1)));
    assertFails("forms", JsonObject.of("client", "web", "trace", other), action("flip"), 400, "lacks its x and y");
  }

  @Test
  void aServiceExceptionSetsNoCodeInAServiceWithoutAGeneratedProxy() {
    try (CapturedLog log = new CapturedLog()) {
      assertFails("forms", null, action("relay"), 500, "\"code\":\"TURN_FAILED\"");
      log.awaitLine("A client has got the id", "another service is down");
    }
  }

  @Test
  void aMessageThatIsNestedTooDeeplyIsRefused() {
    for (Object body : List.of(nested(1_100), JsonObject.of("a", nested(1_100)))) {
      assertFails("echo", body, to("echo/deep"), 400, "INVALID_ARGUMENT");
      assertFails("forms", body, action("keep"), 400, "INVALID_ARGUMENT");
    }
    assertThat(seen("echo/deep")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1_100, 50_000})
  void aValueThatIsNestedTooDeeplyIsRefused(int levels) {
    JsonObject object = JsonObject.of("a", nested(levels));
    for (Object body : List.of(nested(levels), object, List.of(object), Map.of("a", object))) {
      assertThat(failureCode(node.request("echo/deep", Payload.of(body)))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
      assertThat(failureCode(node.sender("echo/deep").write(body))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
      assertThat(failureCode(node.service(Forms.class, "forms/1").keep(body))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
    assertThatThrownBy(() -> Codec.json().encode(object)).isInstanceOf(IllegalArgumentException.class);
    assertThat(seen("echo/deep")).isEmpty();
  }

  /** Whether Jackson's limit or the end of the stack comes first depends on the thread and on the compiler. */
  @ParameterizedTest
  @ValueSource(ints = {300, 600, 990, 1_100, 50_000})
  void deepTextOverHttpOrOnTheBusIsServedOrRefused(int levels, BoroughCluster cluster) throws Exception {
    String text = "[".repeat(levels) + "]".repeat(levels);
    for (String partition : List.of("echo%2Ftext", "forms%2F1")) {
      HttpURLConnection post = (HttpURLConnection) URI.create("http://127.0.0.1:" + cluster.node(0).httpPort()
          + "/partitions/" + partition + "/requests").toURL().openConnection();
      post.setDoOutput(true);
      post.setRequestProperty("Content-Type", "application/json");
      post.setRequestProperty(ServiceActor.METHOD, "keep");
      post.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      assertThat(post.getResponseCode()).as(partition).isIn(200, 204, 400);
      post.disconnect();
    }
    if (levels < 1_000) {
      assertThat(await(bus.request("echo", nested(levels), to("echo/text")).map(200)
          .otherwise(cause -> ((ReplyException) cause).failureCode()))).isIn(200, 400);
    }
  }

  private static JsonArray nested(int levels) {
    JsonArray deep = new JsonArray();
    for (int level = 1; level < levels; level++) {
      deep = new JsonArray().add(deep);
    }
    return deep;
  }

  @Test
  void aFailureHasItsStatusAndNamesItsCause() {
    assertFails("meters", -1, to("meter/1").addHeader("action", "note"), 422, "NEGATIVE");
    assertFails("forms", null, new DeliveryOptions(), 501, "without an action", "pay");
    assertFails("forms", null, action("dance"), 501, "UNKNOWN_METHOD", "dance", "the header action");
    assertFails("forms", JsonObject.of("to", "a", "amuont", 1), action("pay"), 400, "amuont", "[to, amount]");
    assertFails("forms", JsonObject.of("raeding", JsonObject.of("reading", 2)), action("twice"), 400, "raeding");
    assertFails("echo", "", new DeliveryOptions(), 400, "partition");
    assertFails("echo", "", to("echo/1").addHeader("timeoutMs", "soon"), 400, "timeoutMs");
    try (CapturedLog log = new CapturedLog()) {
      assertFails("echo", "stream", to("echo/1"), 500, "UNREADABLE_REPLY");
      log.awaitLine("A client has got the id", "[body]");
    }
    assertThat(failureCode(node.expose("echo", "meter/*"))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.expose("other", "a*b"))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(await(bus.request("echo", "", to("echo/1").addHeader("tag", "a").addHeader("tag", "b"))).headers()
        .getAll("tag")).containsExactly("a", "b");
  }

  @Test
  void noHeaderReachesAnotherPartitionAnInternalMethodOrAPrincipal() {
    await(node.expose("all", "*"));
    await(node.expose("users", "echo/*", new BusOptions().setPrincipalRequired(true)));

    assertFails("echo", "", to("meter/1"), 403, "echo/*");
    assertFails("forms", "", to("forms/10"), 403, "forms/10");
    assertFails("all", "", to(".schema/"), 403, ".schema/");
    assertFails("echo", "", to("echo/1").addHeader("Partition", "echo/2"), 400, "twice");
    assertFails("forms", null, action("wipe"), 501, "UNKNOWN_METHOD");
    assertFails("forms", null, action("wipe").addHeader("Borough-Calls-Method", "true"), 400, "Borough-Calls-Method");
    assertFails("echo", "", to("echo/1").addHeader("borough-ticket", "x.YW5u"), 401, "borough-ticket");
    assertFails("users", "", to("echo/1").addHeader("principal", "ann"), 401, "users");
    assertThat(seen("wiped")).isEmpty();
  }

  @Test
  void theInstancesOfAVerticleShareAnAddressWhichEndsWithThem() {
    String id = await(vertx.deployVerticle(() -> context -> node.expose("shared", "echo/shared"),
        new DeploymentOptions().setInstances(3).setThreadingModel(ThreadingModel.WORKER)));
    bus.publish("shared", 0);
    IntStream.range(1, 5_000).forEach(number -> bus.send("shared", number));
    ask("shared", 5_000, new DeliveryOptions());
    bus.send("shared", 5_001);
    await(vertx.undeploy(id));

    assertThat(seen("echo/shared")).isEqualTo(IntStream.rangeClosed(0, 5_001).boxed().toList());
    assertFails("shared", "", new DeliveryOptions(), -1, "No handlers");
  }

  @Test
  void anAddressThatClosesUnderRequestsAnswersEachOfThem() {
    for (int round = 0; round < 10; round++) {
      ExposedAddress address = await(node.expose("closing", "echo/closing"));
      List<Future<?>> answers = new ArrayList<>();
      for (Future<Void> closed = address.close(); !closed.isComplete() && answers.size() < 500;) {
        answers.add(bus.request("closing", "", new DeliveryOptions().setSendTimeout(600_000)).otherwiseEmpty());
      }
      await(Future.all(answers));
    }
  }

  @Test
  void sendsBeyondTheBoundAreCountedAndLogged(BoroughCluster cluster) throws Exception {
    ExposedAddress address =
        await(node.expose("small", "held/small", new BusOptions().setMaxQueuedBytes(65_536).setSequential(true)));
    try (CapturedLog log = new CapturedLog()) {
      IntStream.range(0, 10).forEach(number -> bus.send("small", new byte[15_000]));
      assertFails("small", new byte[15_000], new DeliveryOptions(), 429, "OVERLOADED");
      log.awaitLine("A send to the address small", "OVERLOADED");
    }
    Awaitility.await().until(() -> seen("held/small").size() == 1);
    gate("held/small").complete();
    await(address.close());

    assertThat(seen("held/small")).hasSize(4);
    try (InputStream in = URI.create("http://127.0.0.1:" + cluster.node(0).httpPort() + "/metrics").toURL()
        .openStream()) {
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
          .containsPattern("borough_bus_sends_failed_total\\S* 6\\b").containsPattern("bus_sends_bytes\\S* 0\\b");
    }
  }

  @Test
  void aSenderFillsDrainsAndEndsAtItsFirstFailure() {
    PartitionSender<String> sender = node.sender("held/sender");
    Promise<Void> drained = Promise.promise();
    sender.setWriteQueueMaxSize(2).drainHandler(drained::tryComplete);
    Future<Void> first = sender.write("a");
    sender.write("b");
    Awaitility.await().until(() -> seen("held/sender").size() == 1);
    assertThat(sender.writeQueueFull()).isTrue();
    assertThat(first.isComplete()).isFalse();

    gate("held/sender").complete();
    await(drained.future());
    sender.write("refuse");
    assertThat(failureCode(sender.write("c"))).isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(failureCode(sender.close())).isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(seen("held/sender")).containsExactly("a", "b", "refuse");
    assertThatThrownBy(() -> node.sender("p", new RequestOptions().setRequestId("one")))
        .hasMessageContaining("requestId");
  }

  @Test
  void theKitsBoroughHasAddressesAndSendersWithItsPrincipal(BoroughCluster cluster) {
    await(vertx.deployVerticle(context -> cluster.borough().expose("kit", "echo/kit")));
    assertThat(ask("kit", 1, new DeliveryOptions())).isEqualTo(1);

    PartitionSender<Long> sender = cluster.as("ada").<Long>sender("meter/kit").deliveryOptions(action("note"));
    await(sender.write(1L));
    assertThat(PRINCIPALS).containsEntry("meter/kit", "ada");
  }

  @Test
  void aGeneratedProxyCallsAService(@TempDir Path folder) throws Exception {
    try (URLClassLoader shop = GeneratedProxy.compile(folder)) {
      Object results = await((Future<?>) shop.loadClass("shop.TillActor").getMethod("run", Borough.class, Vertx.class)
          .invoke(null, node, vertx));

      assertThat(results).isEqualTo("[7, [b, a], {\"a\":1}, {tea=1.5}, Q, 409]");
    }
  }

  @Test
  void theProxyOfTheGuideCallsItsTill(@TempDir Path folder) throws Exception {
    List<Path> sources = Stream.of("package-info", "Till", "TillActor", "Tills")
        .map(name -> Path.of("src/codegen/cash", name + ".java")).toList();
    try (URLClassLoader cash = GeneratedProxy.compile(folder, sources)) {
      Object total = await((Future<?>) cash.loadClass("cash.Tills").getMethod("serveAndAdd", Borough.class, Vertx.class)
          .invoke(null, node, vertx));

      assertThat(total).isEqualTo(250L);
    }
  }

  @Test
  @SmokeTest
  void theSockJsBridgePermitsAUsersOwnPartitionAndNamesTheUser() throws Exception {
    Router router = Router.router(vertx);
    router.route().handler(SimpleAuthenticationHandler.create()
        .authenticate(routing -> Future.succeededFuture(User.fromName("ann"))));
    Meters.bridge(vertx, router, await(node.expose("meters", "meter/*")));
    HttpServer server = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
    WebSocketClient browser = vertx.createWebSocketClient();
    try {
      WebSocket socket = await(browser.connect(server.actualPort(), "127.0.0.1", "/eventbus/websocket"));
      JsonObject own = JsonObject.of("partition", "meter/ann", "action", "note", "Borough-Ticket", "x.Ym9i");

      assertThat(overBridge(socket, own, 5).getValue("body")).isEqualTo(5);
      assertThat(PRINCIPALS).containsEntry("meter/ann", "ann");
      JsonObject dotless = JsonObject.of("partıtion", "meter/ann", "action", "note");
      assertThat(overBridge(socket, dotless, 1).getValue("body")).as("the checked partition is used").isEqualTo(6);
      assertThat(overBridge(socket, own, -1).getValue("failureCode")).isEqualTo(422);
      for (String header : List.of("partition", "Partition")) {
        assertThat(overBridge(socket, own.copy().put(header, "meter/bob"), 5).getValue("body")).isEqualTo("rejected");
      }
      assertThat(PRINCIPALS).doesNotContainKey("meter/bob");
    } finally {
      await(browser.close());
      await(server.close());
    }
  }

  private static JsonObject overBridge(WebSocket socket, JsonObject headers, long amount) {
    Promise<Buffer> answer = Promise.promise();
    socket.handler(answer::tryComplete).writeTextMessage(JsonObject.of("type", "send", "address", "meters",
        "replyAddress", "reply", "headers", headers, "body", JsonObject.of("amount", amount)).encode());
    return await(answer.future()).toJsonObject();
  }
}
