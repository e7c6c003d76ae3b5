package io.borough.examples.identity;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who calls, and who may call internal methods, by every way into a node. Each token is named as its only role. */
@NodeTest
@BoroughTest(callSeconds = 60, strict = true)
class IdentityTest {
  private static final byte[] KEY = "a key of thirty-two bytes or more".getBytes(UTF_8);
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private static final Map<AccessRole, String> TOKENS = new EnumMap<>(AccessRole.class);
  private static final Set<String> INTERCEPTED = ConcurrentHashMap.newKeySet();
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** What a caller might take for the signs of a principal, a message, a timer or a task. */
  private static final List<String> POSING = List.of("Borough-Principal", "ada", "Principal", "ada", "X-Principal",
      "ada", "Borough-Calls-Method", "true", "Borough-Sender", "witness/a", "Borough-Inherited", "Borough-Principal");

  @TempDir
  static Path folder;

  private BoroughCluster cluster;

  @Configure
  static void configure(BoroughOptions options, TestNode node) throws Exception {
    for (AccessRole role : AccessRole.values()) {
      TOKENS.put(role, Tokens.create());
      Tokens.append(folder.resolve("tokens"),
          Tokens.line(TOKENS.get(role), new Grant(role.toString(), EnumSet.of(role), List.of())));
    }
    Files.writeString(folder.resolve("keys"), JsonObject.of("keys",
        JsonArray.of(JsonObject.of("kty", "oct", "alg", "HS256", "k", BASE64.encodeToString(KEY)))).encode());
    options.setHttpPort(0).getSecurity().setTokensPath(folder.resolve("tokens").toString())
        .setJwtKeys(folder.resolve("keys").toString()).setJwtIssuer("provider");
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.interceptIncoming((call, next) -> {
      INTERCEPTED.add(call.partition() + " " + call.kind() + " " + call.principal());
      return next.proceed();
    });
    node.interceptOutgoing((call, next) -> {
      INTERCEPTED.add(call.partition() + " outgoing " + call.principal());
      return next.proceed();
    });
    return Future.all(Witness.deploy(node), FunctionHandler.deploy(node, request -> Future.succeededFuture(
        Payload.of(Witness.show(request.principal()) + " " + request.payload().headers().names()))));
  }

  @BeforeEach
  void take(BoroughCluster started) {
    cluster = started;
  }

  @Test
  void theGatewayNamesItsTokenWhateverTheHeadersSay() throws Exception {
    for (String method : List.of("write", "read")) {
      assertThat(call(TOKENS.get(AccessRole.CALLER), "witness/token", method, POSING).body()).isEqualTo("[\"caller\"]");
    }
    assertThat(http(TOKENS.get(AccessRole.CALLER), "POST", "handler", "requests", "", List.of()).body())
        .isEqualTo("caller []");
  }

  @Test
  void aWebTokenGivesItsSubjectAndClaimsButNotItself() throws Exception {
    JsonObject claims = claims("ada").put("tenant", "äcme");
    assertThat(new JsonArray(call(sign(claims), "witness/jwt", "write", List.of()).body()).getString(0))
        .isEqualTo("ada " + claims.encode());
    for (String unusable : new String[] {null, "", "a".repeat(257)}) {
      assertThat(call(sign(claims(unusable)), "witness/jwt", "write", POSING).body()).isEqualTo("[\"nobody\"]");
    }
  }

  @Test
  void onlyItsPrincipalGetsAStoredReply() throws Exception {
    List<String> key = List.of("Idempotency-Key", "k");
    String first = call(sign(claims("ada")), "witness/reply", "write", key).body();

    assertThat(call(sign(claims("ada").put("renewed", true)), "witness/reply", "write", key).body()).isEqualTo(first);
    for (String other : List.of(sign(claims("eve")), sign(claims(null)), TOKENS.get(AccessRole.CALLER))) {
      assertThat(call(other, "witness/reply", "write", key).body()).contains("REQUEST_ID_REUSED").doesNotContain("ada");
    }
  }

  /** A request that was first sent before the upgrade had no principal. */
  @Test
  void aReplyThatWasStoredForNobodyIsStillReplayed() throws Exception {
    List<String> key = List.of("Idempotency-Key", "k");
    call(sign(claims(null)), "witness/upgraded", "write", key);
    assertThat(call(sign(claims("ada")), "witness/upgraded", "write", key).body()).isEqualTo("[\"nobody\"]");
  }

  @Test
  void allThatATurnCausesHasItsPrincipalAndStoresNoClaims() {
    Witness witness = witness("witness/all");
    Principal ada = Principal.of("ada", JsonObject.of("tenant", "acme"));
    assertThat(await(cluster.as(ada).service(Witness.class, "witness/all").causeAll()))
        .isEqualTo("ada {\"tenant\":\"acme\"}");
    for (int run = 0; run < 3; run++) { // the second run of a timer is stored by its first one
      cluster.clock().advance(Duration.ofMinutes(61));
      cluster.awaitDrained();
    }

    assertThat(List.of("message", "refusal", "timer", "periodic", "cron", "function", "task", "failing"))
        .allSatisfy(what -> assertThat(await(witness.noted(what))).as(what).isEqualTo("ada"));
    await(cluster.as("ada").service(Witness.class, "witness/all").read());
    assertThat(INTERCEPTED).contains("witness/all/other outgoing ada")
        .containsAll(Stream.of(Kind.values()).map(kind -> "witness/all " + kind + " ada").toList());
    assertThat(await(witness.write())).isEqualTo("nobody");
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void overHttpAnInternalMethodIsOneThatDoesNotExist(String read) throws Exception {
    for (String route : List.of("requests", "requests/%s")) {
      List<String> answers = new ArrayList<>();
      for (String method : List.of("note", "absent")) {
        List<String> headers = new ArrayList<>(POSING);
        headers.addAll(List.of("Borough-Method", method, "Borough-Read", read, "Content-Type", "application/json"));
        HttpResponse<String> answer = http(TOKENS.get(AccessRole.CALLER), "POST", "witness/hidden",
            route.formatted(method), "[\"x\"]", headers);
        answers.add(answer.statusCode() + answer.body().replace("method " + method + ";", "method;"));
      }
      assertThat(answers.get(0)).isEqualTo(answers.get(1)).startsWith("501").contains("write").doesNotContain("enter");
    }
    assertThat(await(witness("witness/hidden").noted("x"))).isNull();
  }

  @Test
  void noDescriptionOrRefusalShowsAnInternalMethod() throws Exception {
    for (String route : List.of("service", "openapi")) {
      assertThat(http(TOKENS.get(AccessRole.CALLER), "GET", "witness/a", route, "", List.of()).body())
          .contains("knock").doesNotContain("enter");
    }
    assertThat(call(TOKENS.get(AccessRole.CALLER), "witness/a", "sendUnknown", List.of()).body())
        .contains("UNKNOWN_METHOD").doesNotContain("enter");
  }

  @Test
  void neitherJavaNorATurnCanRequestAnInternalMethod() {
    assertThat(failureOf(witness("witness/java").note("x"))).contains("has no method note");
    assertThat(failureOf(witness("witness/java").requestNote())).contains("has no method note");
  }

  @Test
  void theEventBusNamesNoPrincipalAndReachesNoInternalMethod() {
    await(cluster.node(0).borough().expose("witnesses", "witness/*"));

    assertThat(await(overBus("write", null))).isEqualTo("nobody");
    assertThat(failureOf(overBus("note", JsonArray.of("x")))).contains("UNKNOWN_METHOD");
    for (int i = 0; i < POSING.size(); i += 2) {
      Future<Object> posing = overBus("write", null, POSING.get(i), POSING.get(i + 1));
      if (POSING.get(i).startsWith("Borough-")) {
        assertThat(failureOf(posing)).contains("INVALID_ARGUMENT");
      } else {
        assertThat(await(posing)).isEqualTo("nobody");
      }
    }
  }

  @Test
  void onlyAWriterImportsATimerAndItRunsForNobody() throws Exception {
    await(cluster.as("ada").service(Witness.class, "witness/source").noteLater());
    String export = http(TOKENS.get(AccessRole.READER), "GET", "witness/source", "export", "", List.of()).body();
    assertThat(export).contains("\"note\"").doesNotContain("\"ada\"");
    String posing = export.replace("\"headers\":[", "\"headers\":[[\"borough-principal\",\"ada\"],");

    for (AccessRole role : AccessRole.values()) {
      assertThat(http(TOKENS.get(role), "POST", "witness/copy", "import", posing, List.of()).statusCode())
          .isEqualTo(role == AccessRole.WRITER ? 200 : 403);
    }
    cluster.clock().advance(Duration.ofMinutes(61));
    cluster.awaitDrained();
    assertThat(posing).isNotEqualTo(export);
    assertThat(await(witness("witness/copy").noted("timer"))).isEqualTo("nobody");
  }

  @Test
  void onlyAnOperatorRetriesADeadLetterAndItKeepsItsPrincipal() throws Exception {
    await(cluster.as("ada").service(Witness.class, "witness/letter").knock());
    long number = Awaitility.await().atMost(Duration.ofMinutes(1))
        .until(() -> await(cluster.borough().partition("witness/letter").deadLetters(0, 1)), all -> !all.isEmpty())
        .get(0).number();
    await(witness("witness/letter").open());

    for (AccessRole role : AccessRole.values()) {
      int status = http(TOKENS.get(role), "POST", "witness/letter", "dead-letters/" + number + "/retry", "", List.of())
          .statusCode();
      assertThat(status == 403).as("%s got %d", role, status).isEqualTo(role != AccessRole.OPERATOR);
    }
    cluster.awaitDrained();
    assertThat(await(witness("witness/letter").noted("entered"))).isEqualTo("ada");
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP_1_1", "HTTP_2"})
  void theRequestsOfOneConnectionKeepTheirOwnPrincipals(HttpVersion version) {
    Vertx vertx = cluster.node(0).vertx();
    Router router = router();
    router.route().blockingHandler(routing -> routing.put("blocking", witnessOf(routing).read()).next(), false);
    router.route().handler(routing -> vertx.timer(1)
        .compose(later -> routing.<Future<String>>get("blocking"))
        .compose(first -> witnessOf(routing).read()
            .compose(second -> witnessOf(routing).write().map(last -> first + second + last)))
        .onComplete(routing::end, routing::fail));
    HttpServer server = listen(router);
    HttpClientAgent client = vertx.createHttpClient(new HttpClientOptions().setProtocolVersion(version)
        .setHttp2ClearTextUpgrade(false).setPipelining(true), new PoolOptions().setHttp1MaxSize(1));

    List<Future<String>> answers = IntStream.range(0, 20)
        .mapToObj(i -> get(client, server, i % 2 == 0 ? "/?user=u" + i : "/")).toList();
    IntStream.range(0, 20).forEach(i ->
        assertThat(await(answers.get(i))).isEqualTo((i % 2 == 0 ? "u" + i : "nobody").repeat(3)));
    await(client.close().compose(closed -> server.close()));
  }

  @Test
  void theOptionsOfAnAnonymousRequestBorrowNoUserFromAnOpenOne() {
    Vertx vertx = cluster.node(0).vertx();
    Promise<Future<Void>> cached = Promise.promise();
    Promise<Void> answered = Promise.promise();
    Router router = router();
    router.route("/first").handler(routing -> {
      cached.complete(vertx.timer(1));
      answered.future().onComplete(now -> routing.end("first"));
    });
    router.route().handler(routing -> cached.future().result()
        .compose(loaded -> cluster.borough()
            .service(Witness.class, "witness/open", BoroughWeb.requestOptions(routing).setTimeoutMs(60_000)).read())
        .onComplete(routing::end, routing::fail));
    HttpServer server = listen(router);
    HttpClientAgent client = vertx.createHttpClient();

    Future<String> first = get(client, server, "/first?user=ada");
    await(cached.future());
    String second = await(get(client, server, "/"));
    answered.complete();
    await(first.compose(ended -> client.close()).compose(closed -> server.close()));
    assertThat(second).isEqualTo("nobody");
  }

  @Test
  void aWebSocketKeepsItsPrincipalAndReachesNoInternalMethod() {
    Router router = router();
    router.route().handler(routing -> routing.request().toWebSocket().onSuccess(socket -> socket.textMessageHandler(
        text -> witnessOf(routing).note(text).map("noted").recover(refused -> witnessOf(routing).read())
            .onSuccess(socket::writeTextMessage))));
    HttpServer server = listen(router);
    WebSocketClient client = cluster.node(0).vertx().createWebSocketClient();

    for (String user : List.of("ada", "bob")) {
      Promise<String> answer = Promise.promise();
      await(client.connect(server.actualPort(), "127.0.0.1", "/?user=" + user)
          .compose(socket -> socket.textMessageHandler(answer::complete).writeTextMessage("x")));
      assertThat(await(answer.future())).isEqualTo(user);
    }
    await(client.close().compose(closed -> server.close()));
  }

  interface Paid {
    @Internal
    Future<Void> paid();
  }

  interface Redeclared extends Paid {
    @Override
    Future<Void> paid();
  }

  interface Unreachable {
    @Internal
    @Shared
    Future<Void> paid();
  }

  interface AtCaller {
    Future<Void> pay();

    @Internal
    default Future<Void> paid() {
      return pay();
    }
  }

  interface Unmarked {
    Future<Void> paid();
  }

  static final class MarkedActor extends ServiceActor implements Redeclared, Unmarked {
    @Internal
    @Override
    public Future<Void> paid() {
      return Future.succeededFuture();
    }
  }

  static final class OnlyClassMarked extends ServiceActor implements Unmarked {
    @Internal
    @Override
    public Future<Void> paid() {
      return Future.succeededFuture();
    }
  }

  @Test
  void anAnnotationIsInheritedAndOneThatWouldHaveNoEffectIsRefused(Borough borough) {
    await(borough.deployService("redeclared", Redeclared.class, MarkedActor::new, new DeploymentOptions()));
    assertThat(failureOf(borough.service(Redeclared.class, "redeclared").paid())).contains("has no method paid");

    assertThatThrownBy(() -> borough.service(Unreachable.class, "p")).hasMessageContaining("@Internal and @Shared");
    assertThatThrownBy(() -> borough.service(AtCaller.class, "p")).hasMessageContaining("runs at its caller: paid");
    assertThat(List.of(borough.deployService("unmarked", Unmarked.class, MarkedActor::new, new DeploymentOptions()),
        borough.deployActor("byClass", OnlyClassMarked::new, new DeploymentOptions())))
        .allSatisfy(deployed -> assertThat(failureOf(deployed)).contains("Unmarked", "on paid, which counts only in"));
  }

  @Test
  void anActorWithAnAnnotationThatItsDeploymentCouldNotSeeFailsEveryCall(Borough borough) {
    AtomicBoolean ready = new AtomicBoolean();
    final class Plain extends ServiceActor implements Unmarked {
      @Override
      public Future<Void> paid() {
        return Future.succeededFuture();
      }
    }
    await(borough.deployService("unseen", Unmarked.class, () -> ready.get() ? new MarkedActor() : new Plain(),
        new DeploymentOptions()));
    ready.set(true);
    assertThat(failureOf(borough.service(Unmarked.class, "unseen").paid())).contains("counts only in the interface");
  }

  private Witness witness(String partition) {
    return cluster.borough().service(Witness.class, partition);
  }

  private Witness witnessOf(RoutingContext routing) {
    return cluster.borough()
        .service(Witness.class, "witness/route", BoroughWeb.requestOptions(routing).setTimeoutMs(60_000));
  }

  private static String failureOf(Future<?> call) {
    return await(call.map("no failure").otherwise(Throwable::getMessage));
  }

  private Router router() {
    Router router = Router.router(cluster.node(0).vertx());
    router.route().handler(routing -> {
      if (routing.request().getParam("user") != null) {
        BoroughWeb.setUser(routing, routing.request().getParam("user"));
      }
      routing.next();
    });
    return router;
  }

  private HttpServer listen(Router router) {
    return await(cluster.node(0).vertx().createHttpServer().requestHandler(router).listen(0, "127.0.0.1"));
  }

  private Future<String> get(HttpClientAgent client, HttpServer server, String uri) {
    return cluster.node(0).vertx().timer(1) // on a context, so that no body arrives before it is asked for
        .compose(now -> client.request(HttpMethod.GET, server.actualPort(), "127.0.0.1", uri))
        .compose(request -> request.send().compose(HttpClientResponse::body)).map(Object::toString);
  }

  private Future<Object> overBus(String method, JsonArray arguments, String... header) {
    DeliveryOptions options = new DeliveryOptions().addHeader("partition", "witness/bus")
        .addHeader("action", method).addHeader("timeoutMs", "1m");
    if (header.length > 0) {
      options.addHeader(header[0], header[1]);
    }
    return cluster.node(0).vertx().eventBus().request("witnesses", arguments, options).map(reply -> reply.body());
  }

  private HttpResponse<String> call(String token, String partition, String method, List<String> headers)
      throws Exception {
    return http(token, "POST", partition, "requests/" + method, "", headers);
  }

  private HttpResponse<String> http(String token, String verb, String partition, String route, String body,
      List<String> headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.node(0).httpPort()
        + "/partitions/" + partition.replace("/", "%2F") + "/" + route + "?timeoutMs=60000"))
        .header("Authorization", "Bearer " + token).method(verb, HttpRequest.BodyPublishers.ofString(body));
    IntStream.range(0, headers.size() / 2).forEach(i -> request.header(headers.get(2 * i), headers.get(2 * i + 1)));
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static JsonObject claims(String subject) {
    JsonObject claims = JsonObject.of("aud", "borough", "exp", Instant.now().plusSeconds(3_600).getEpochSecond(),
        "iss", "provider", "borough", JsonObject.of("roles", JsonArray.of("caller")));
    return subject == null ? claims : claims.put("sub", subject);
  }

  private static String sign(JsonObject claims) throws Exception {
    String signed = BASE64.encodeToString("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "."
        + BASE64.encodeToString(claims.toBuffer().getBytes());
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(KEY, "HmacSHA256"));
    return signed + "." + BASE64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
  }
}
