package io.borough.examples.delivery;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.Borough;
import io.borough.Principal;
import io.borough.error.HandlerException;
import io.borough.examples.delivery.Delivery.Courier;
import io.borough.examples.delivery.Delivery.Parcel;
import io.borough.examples.delivery.Delivery.Receipt;
import io.borough.junit5.BoroughSchema;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.HttpApi.Answer;
import io.borough.verticles.kit.LocalCluster;
import io.borough.web.BoroughWeb;
import io.borough.web.OpenApi;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.tracing.opentelemetry.OpenTelemetryTracingFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A workflow as a service: from Java, through the gateway and through an application's route, on one traced node. */
@NodeTest
class WorkflowServiceTest {
  private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
  private static final String TOKEN = "the-token-of-the-deliveries";
  private static final Parcel PARCEL = new Parcel("Mill Lane", 500);
  private static final String PARCEL_JSON = "{\"address\":\"Mill Lane\",\"grams\":500}";

  private static OpenTelemetrySdk sdk;
  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough node;
  private static String gatewayUrl;
  private static HttpApi gateway;
  private static HttpApi site; // the application's own server

  interface Text extends Workflow<String, Void> {}

  static final class TextActor extends WorkflowActor<String, Void> implements Text {
    TextActor() {
      super(WorkflowDeclaration.named(String.class, Void.class, (flow, text) -> null));
    }
  }

  interface Twice extends Workflow<Long, Long> {}

  static final class TwiceActor extends WorkflowActor<Long, Long> implements Twice {
    TwiceActor() {
      super(WorkflowDeclaration.named(Long.class, Long.class, (flow, number) -> 2 * number));
    }
  }

  interface Round extends Workflow<List<Parcel>, List<String>> {}

  static final class RoundActor extends WorkflowActor<List<Parcel>, List<String>> implements Round {
    RoundActor() {
      super(WorkflowDeclaration.named(new TypeReference<>() {}, new TypeReference<>() {},
          (flow, parcels) -> parcels.stream().map(Parcel::address).toList()));
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    sdk = OpenTelemetrySdk.builder()
        .setTracerProvider(SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(SPANS)).build())
        .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance())).build();
    vertx = Vertx.builder().withTracer(new OpenTelemetryTracingFactory(sdk)).build();
    cluster = new LocalCluster(folder).withShards(1).withoutFailOver();
    BoroughOptions options = cluster.options(0).setHttpPort(0);
    options.getSecurity().setHttpToken(TOKEN);
    node = cluster.add(vertx, options);
    await(deploy(node));
    cluster.awaitSettled();
    gatewayUrl = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
    gateway = new HttpApi(gatewayUrl, TOKEN);

    Router router = Router.router(vertx);
    router.route().failureHandler(BoroughWeb.failureHandler()).handler(BodyHandler.create(false)).handler(routing -> {
      BoroughWeb.setUser(routing, "ada");
      routing.next();
    });
    router.post("/partitions/:name/requests/:method")
        .handler(BoroughWeb.serviceHandler(node, Delivery.class, routing -> routing.pathParam("name")));
    site = new HttpApi("http://127.0.0.1:"
        + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort());
  }

  private static Future<?> deploy(Borough borough) {
    borough.tasks(Courier.class, DeliveryActor.Van::new, new TaskOptions());
    return Future.all(borough.deployService("delivery/*", Delivery.class, DeliveryActor::new, new ActorOptions()),
        borough.deployService("text/*", Text.class, TextActor::new, new ActorOptions()),
        borough.deployService("twice/*", Twice.class, TwiceActor::new, new ActorOptions()),
        borough.deployService("round/*", Round.class, RoundActor::new, new ActorOptions()));
  }

  @AfterAll
  static void stop() {
    cluster.close();
    await(vertx.close());
    sdk.close();
  }

  @Test
  void aStepCarriesThePrincipalOfTheEventBeforeIt() {
    startUntilSignature("delivery/users");
    await(as("bob", "delivery/users").sign("B."));

    eventually(() -> assertThat(await(as("ada", "delivery/users").status()).result())
        .isEqualTo(new Receipt(PARCEL, "B.", List.of("ada", "ada", "ada", "bob"))));
  }

  @Test
  void turnsAndTasksContinueTheTraceOfTheStartAndThenThatOfASignal() {
    String starting = "1".repeat(32);
    String signing = "2".repeat(32);
    post(gateway, "delivery/traced", "start", PARCEL_JSON, "traceparent", "00-" + starting + "-00000000000000aa-01");
    awaitSignatureStep("delivery/traced");
    post(gateway, "delivery/traced", "sign", "[\"B.\"]", "traceparent", "00-" + signing + "-00000000000000aa-01");

    String task = "delivery/* Courier.user";
    String result = "delivery/* stepEnded ended";
    String end = "delivery/* stepEnded"; // of the call, and of the sleep
    eventually(() -> assertThat(consumersIn(starting))
        .containsExactlyInAnyOrder(task, result, "delivery/* user", end, end, task, result));
    eventually(() -> assertThat(consumersIn(signing)).containsExactlyInAnyOrder(task, result));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunIsStartedSignalledAndCancelledOverHttp(boolean byGateway) {
    HttpApi http = byGateway ? gateway : site;
    String signed = "delivery/signed-" + byGateway;
    assertRefused(post(http, signed, "status", "[]"), 404, "NO_RUN");
    assertRefused(post(http, signed, "start", "{\"grams\":0}"), 400, "WEIGHTLESS");
    assertRefused(post(http, signed, "start", "{\"grams\":\"many\"}"), 400, "UNREADABLE_ARGUMENTS");
    assertRefused(post(http, signed, "start", "[null]"), 400, byGateway ? "NO_INPUT" : "UNREADABLE_ARGUMENTS");
    assertThat(post(http, signed, "start", PARCEL_JSON).status()).isEqualTo(204);
    assertThat(post(http, signed, "start", PARCEL_JSON).status()).isEqualTo(204);
    assertRefused(post(http, signed, "start", "{\"grams\":1}"), 409, "OTHER_INPUT");
    assertThat(post(http, signed, "sign", "[\"B.\"]").status()).isEqualTo(204);
    JsonArray users = awaitState(http, signed, "SUCCEEDED").getJsonObject("result").getJsonArray("users");
    assertThat(users).hasSize(4).containsOnly(byGateway ? "security.httpToken" : "ada");
    assertRefused(post(http, signed, "cancel", "[]"), 409, "RUN_ENDED");

    String cancelled = "delivery/cancelled-" + byGateway;
    post(http, cancelled, "start", PARCEL_JSON);
    assertThat(post(http, cancelled, "cancel", "[]").status()).isEqualTo(204);
    assertThat(awaitState(http, cancelled, "CANCELLED").getJsonObject("failure").getInteger("status")).isEqualTo(409);
  }

  /** A list is one argument, and so lies in the array of the arguments. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      text/plain  | ["tea"]                                        | null
      twice/plain | [21]                                           | 42
      round/plain | [[{"address":"Mill Lane","grams":1},{"address":"Quay","grams":2}]] | ["Mill Lane","Quay"]
      round/empty | [[]]                                           | []
      """)
  void anInputMayBeAStringANumberOrAListAndAResultVoid(String partition, String body, String result) {
    assertThat(post(gateway, partition, "start", body).status()).isEqualTo(204);
    assertThat(post(gateway, partition, "start", body).status()).as("the repetition").isEqualTo(204);

    for (String method : List.of("status", "watch")) { // the stream of an ended run has one line
      assertThat(post(gateway, partition, method, "[]").body()).contains("\"SUCCEEDED\",\"result\":" + result + ",");
    }
    assertThat(gateway.send("GET", pathOf(partition) + "/openapi", null).body()).contains("requests/start");
  }

  @Test
  void javaGetsTheResultInTheTypeThatItsInterfaceNames() {
    Twice twice = node.service(Twice.class, "twice/java");
    await(twice.start(21L));
    assertThat(await(twice.status()).result()).isEqualTo(42L);

    Text text = node.service(Text.class, "text/java");
    await(text.start("tea"));
    assertThat(await(text.status()).state()).isEqualTo(WorkflowState.SUCCEEDED);

    Round round = node.service(Round.class, "round/java");
    await(round.start(List.of(PARCEL)));
    assertThat(await(round.status()).result()).containsExactly("Mill Lane");
  }

  @Test
  void theCallbackOfStepsIsNeitherReachableNorListed() {
    Delivery delivery = startUntilSignature("delivery/guarded");

    assertThat(failure(delivery.stepEnded(1, 1))).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.reason()).isEqualTo("UNKNOWN_METHOD"));
    for (HttpApi http : List.of(gateway, site)) {
      assertRefused(post(http, "delivery/guarded", "stepEnded", "[1,1]"), 501, "UNKNOWN_METHOD");
      assertThat(post(http, "delivery/guarded", "guess", "[]").body()).doesNotContain("stepEnded");
    }
    for (String listing : List.of("/service", "/openapi")) {
      assertThat(gateway.send("GET", pathOf("delivery/guarded") + listing, null).body())
          .contains("start", "cancel", "status", "watch", "sign", "grams").doesNotContain("stepEnded", "version-1");
    }
  }

  @Test
  void theDocumentHasTheTypesOfTheInputAndTheResult() {
    JsonObject document = OpenApi.of(Delivery.class);
    JsonObject paths = document.getJsonObject("paths");
    String route = "/partitions/{partition}/requests/";

    assertThat(paths.getJsonObject(route + "start").encode()).contains("schemas/Parcel");
    assertThat(paths.getJsonObject(route + "watch").encode()).contains("x-ndjson", "schemas/WorkflowStatusOfReceipt");
    assertThat(statusSchema(document, "Receipt").getJsonObject("result").encode()).contains("schemas/Receipt");
    assertThat(statusSchema(OpenApi.of(Text.class), "Void").getJsonObject("result").encode())
        .isEqualTo("{\"type\":\"null\"}");
  }

  @Test
  void theSchemaCheckSeesTheInputAndTheResult() {
    BoroughSchema.of(WorkflowServiceTest::deploy).assertCompatibleWith(BoroughSchema.of(WorkflowServiceTest::deploy));

    BoroughSchema numbers = BoroughSchema.of(borough ->
        borough.deployService("run/*", Twice.class, TwiceActor::new, new ActorOptions()));
    BoroughSchema lists = BoroughSchema.of(borough ->
        borough.deployService("run/*", Round.class, RoundActor::new, new ActorOptions()));
    assertThatThrownBy(() -> lists.assertCompatibleWith(numbers)).hasMessageContainingAll("the value input",
        "the value result", "the method start", "from Long to a list");
  }

  @Test
  void followContinuesAfterAnEvictionAndEndsWithTheRun() {
    Delivery delivery = startUntilSignature("delivery/followed");
    List<WorkflowStatus<Receipt>> seen = new CopyOnWriteArrayList<>();
    List<Long> cursors = new CopyOnWriteArrayList<>();
    Promise<Void> ended = Promise.promise();
    node.follow(0L, after -> delivery.watch().onSuccess(stream -> cursors.add(after)), WorkflowStatus::number)
        .exceptionHandler(ended::fail).endHandler(ended::complete).handler(seen::add);
    eventually(() -> assertThat(seen).hasSize(1));

    failure(delivery.jam());
    eventually(() -> assertThat(cursors).hasSizeGreaterThan(1));
    await(delivery.sign("A."));
    await(ended.future());

    long first = seen.get(0).number();
    assertThat(seen).extracting(WorkflowStatus::number).containsExactly(first, first + 1, first + 2);
    assertThat(seen.get(2).result().parcel()).isEqualTo(PARCEL);
  }

  @Test
  void anEvictionCutsAWatchOverHttpAndTheNextOneContinues() throws IOException {
    Delivery delivery = startUntilSignature("delivery/watched");
    String present;
    try (BufferedReader lines = watch("delivery/watched")) {
      present = lines.readLine();
      failure(delivery.jam());
      assertThatThrownBy(lines::readLine).isInstanceOf(IOException.class).hasMessageNotContaining("timed out");
    }
    try (BufferedReader lines = watch("delivery/watched")) {
      assertThat(lines.readLine()).isEqualTo(present).contains("\"name\":\"signature\"");
      await(delivery.sign("A."));
      assertThat(lines.lines().map(line -> new JsonObject(line).getString("state")))
          .containsExactly("RUNNING", "SUCCEEDED");
    }
  }

  private static Delivery as(String user, String partition) {
    return node.service(Delivery.class, partition,
        new RequestOptions().setPrincipal(Principal.of(user)).setTimeoutMs(Futures.PATIENCE.toMillis()));
  }

  private static Delivery startUntilSignature(String partition) {
    await(as("ada", partition).start(PARCEL));
    awaitSignatureStep(partition);
    return as("ada", partition);
  }

  private static void awaitSignatureStep(String partition) {
    eventually(() -> assertThat(await(as("ada", partition).status()).open())
        .extracting(WorkflowStatus.OpenStep::name).containsExactly("signature"));
  }

  private static JsonObject awaitState(HttpApi http, String partition, String state) {
    eventually(() -> assertThat(post(http, partition, "status", "[]").body()).contains("\"state\":\"" + state));
    return new JsonObject(post(http, partition, "status", "[]").body());
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Futures.PATIENCE).untilAsserted(assertion);
  }

  private static String pathOf(String partition) {
    return "/partitions/" + partition.replace("/", "%2F");
  }

  private static Answer post(HttpApi http, String partition, String method, String body) {
    return post(http, partition, method, body, "Accept", "*/*");
  }

  private static Answer post(HttpApi http, String partition, String method, String body, String header, String value) {
    return http.send("POST", pathOf(partition) + "/requests/" + method, body, "Content-Type", "application/json",
        header, value);
  }

  private static void assertRefused(Answer answer, int status, String reason) {
    assertThat(answer.body()).contains("\"code\":\"" + reason + "\"");
    assertThat(answer.status()).isEqualTo(status);
  }

  private static BufferedReader watch(String partition) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(gatewayUrl + pathOf(partition) + "/requests/watch")
        .toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod("POST");
    connection.setRequestProperty("Authorization", "Bearer " + TOKEN);
    connection.setReadTimeout((int) Futures.PATIENCE.toMillis());
    return new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
  }

  private static JsonObject statusSchema(JsonObject document, String result) {
    return document.getJsonObject("components").getJsonObject("schemas").getJsonObject("WorkflowStatusOf" + result)
        .getJsonObject("properties");
  }

  /** Returns the names of a trace's spans for messages, timers, tasks and their results. */
  private static List<String> consumersIn(String trace) {
    return SPANS.getFinishedSpanItems().stream()
        .filter(span -> span.getTraceId().equals(trace) && span.getKind() == SpanKind.CONSUMER)
        .map(SpanData::getName).toList();
  }
}
