package io.borough.examples.tracing;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.error.HandlerException;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.web.BoroughWeb;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.tracing.opentelemetry.OpenTelemetryTracingFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with vertx-opentelemetry: one on the application's Vert.x, and one with its own and a gateway. */
@NodeTest
class TracingTest {
  private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
  private static final Queue<String> USERS = new ConcurrentLinkedQueue<>(); // "partition method user"
  private static final Map<Vertx, HttpClient> CLIENTS = new ConcurrentHashMap<>();
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static OpenTelemetrySdk sdk;
  private static Vertx vertx;
  private static LocalCluster cluster;
  private static Borough embedded;
  private static int routes; // the application's port
  private static int gateway;
  private static String here; // an account that the first node leads
  private static String there;

  interface Account {
    Future<Void> transfer(String to, long cents);

    Future<Void> credit(long cents);

    Future<Void> remind();

    @Internal
    Future<Void> undo();

    Future<Void> tick();

    Future<Void> startTicking();

    Future<Void> stopTicking();

    Future<Void> countDown(int left);

    Future<String> currentTrace();

    Future<Void> crash();

    Future<Void> charge(String card);

    Future<Void> print();

    @Shared
    Future<String> node();
  }

  interface Printer {
    void print();
  }

  static final class AccountActor extends ServiceActor implements Account {
    private final String node;

    AccountActor(String node) {
      this.node = node;
    }

    private Future<Void> note(String method) {
      USERS.add(turn().partition() + " " + method + " " + turn().payload().headers().get("tenant"));
      turn().put(Buffer.buffer("last"), Buffer.buffer(method));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> transfer(String to, long cents) {
      return getRate().compose(rate -> {
        turn().send(Account.class, to, other -> other.credit(cents)).onRefusal(Account.class, Account::undo);
        return note("transfer");
      });
    }

    @Override
    public Future<Void> credit(long cents) {
      if (cents > 100) {
        throw new HandlerException(402, "TOO_MUCH", "at most 100 cents");
      }
      turn().setTimer("remind", Duration.ofMillis(1), Account.class, Account::remind);
      turn().sendAfter(Duration.ofMillis(1), Account.class, turn().sender(), Account::tick);
      return note("credit");
    }

    @Override
    public Future<Void> undo() {
      return note("undo");
    }

    @Override
    public Future<Void> remind() {
      return note("remind");
    }

    @Override
    public Future<Void> tick() {
      return note("tick");
    }

    @Override
    public Future<Void> startTicking() {
      Payload tick = Payload.of(null);
      tick.headers().addAll(turn().payload().headers()); // with the request's traceparent
      turn().setPeriodic("tick", Duration.ofMillis(100), tick);
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> timer(Timer timer) {
      return note("timer");
    }

    @Override
    public Future<Void> stopTicking() {
      turn().cancelTimer("tick");
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> countDown(int left) {
      if (left == 30 && turn().partition().equals("account/loop")) {
        return turn().service(Account.class, "account/relay", options()).countDown(left);
      } else if (left > 0) {
        turn().send(Account.class, turn().partition(), me -> me.countDown(left - 1));
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<String> currentTrace() {
      return note("currentTrace").compose(noted -> Vertx.currentContext().owner().timer(1))
          .map(later -> Span.current().getSpanContext().getTraceId());
    }

    @Override
    public Future<Void> crash() {
      throw new IllegalStateException("planted".repeat(turn().partition().equals("account/huge") ? 200_000 : 1));
    }

    @Override
    public Future<Void> charge(String card) {
      turn().startTask(card, "pay", Payload.of(card));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> print() {
      turn().runBlockingTask("print", Printer.class, Printer::print);
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return note(result.key() + (result.succeeded() ? " paid" : " " + result.failure().reason()));
    }

    @Override
    public Future<String> node() {
      return Future.succeededFuture(node);
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    GlobalOpenTelemetry.resetForTest();
    sdk = OpenTelemetrySdk.builder()
        .setTracerProvider(SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(SPANS)).build())
        .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance())).build();
    cluster = new LocalCluster(folder).withShards(2);
    embedded = onVertx(sdk, steady(cluster.options(0)));
    join(embedded, "first");
    join(withOwnVertx(sdk, steady(cluster.options(1)).setHttpPort(0)), "second");
    cluster.awaitSettled();
    gateway = await(embedded.ring()).nodes().stream().mapToInt(NodeInfo::httpPort).max().orElseThrow();
    routes = await(vertx.createHttpServer().requestHandler(router()).listen(0, "127.0.0.1")).actualPort();
    Map<String, String> byNode = new HashMap<>();
    Awaitility.await().pollDelay(Duration.ZERO).atMost(LIMIT).until(() -> {
      byNode.clear();
      IntStream.range(0, 12).mapToObj(i -> "account/" + i)
          .forEach(name -> byNode.put(await(account(name).node()), name));
      return byNode.size() == 2;
    });
    here = byNode.get("first");
    there = byNode.get("second");
  }

  /** An election would run turns and tasks again, whose spans the tests count. */
  private static BoroughOptions steady(BoroughOptions options) {
    options.setRequestTimeoutMs(LIMIT.toMillis()).getRaft().setElectionTimeoutMs(15_000);
    return options;
  }

  private static Borough onVertx(OpenTelemetry openTelemetry, BoroughOptions options) {
    // snippet: tracing-vertx
    Vertx traced = Vertx.builder().withTracer(new OpenTelemetryTracingFactory(openTelemetry)).build();
    Borough borough = Borough.create(traced, options);
    // end
    vertx = traced;
    return borough;
  }

  private static Borough withOwnVertx(OpenTelemetry openTelemetry, BoroughOptions options) {
    // snippet: tracing-own
    GlobalOpenTelemetry.set(openTelemetry);
    Borough borough = Borough.create(options.setTracing(true));
    // end
    return borough;
  }

  private static void join(Borough node, String name) {
    // snippet: intercept-incoming
    node.interceptIncoming((call, next) -> {
      if (call.pattern().equals("account/*") && !call.headers().contains("tenant")) {
        return Future.failedFuture(new HandlerException(401, "NO_TENANT", call.method() + " needs a tenant"));
      }
      call.passOn("tenant");
      return next.proceed();
    });
    // end
    node.interceptOutgoing((call, next) -> {
      if (call.principal() != null) {
        call.headers().set("tenant", call.principal().name());
      } else if (call.headers().contains("x-checked-user")) { // stands for a proxy that has checked the user
        call.headers().set("tenant", call.headers().get("x-checked-user"));
      }
      return next.proceed();
    });
    node.task("pay", new TaskOptions().setMaxAttempts(2).setFirstPauseMs(10), task -> switch (task.key()) {
      case "flaky" -> task.attempt() == 1 ? Future.failedFuture("planted") : getRate().map(Payload::of);
      case "stolen" -> Future.failedFuture(new HandlerException(402, "DECLINED", "the card is blocked"));
      default -> Future.failedFuture("planted");
    });
    node.tasks(Printer.class, task -> () -> sdk.getTracer("driver").spanBuilder("query").startSpan().end(),
        new TaskOptions());
    cluster.nodes().add(node);
    await(node.start(() -> Future.all(FunctionHandler.deploy(node, request -> getRate().map(Payload::of)),
        node.deployService("account/*", Account.class, () -> new AccountActor(name), new DeploymentOptions()))));
  }

  private static Future<Buffer> getRate() {
    return CLIENTS.computeIfAbsent(Vertx.currentContext().owner(), Vertx::createHttpClient)
        .request(HttpMethod.GET, routes, "127.0.0.1", "/rate")
        .compose(request -> request.send().compose(HttpClientResponse::body));
  }

  private static Router router() {
    Router router = Router.router(vertx);
    router.get("/rate").handler(route -> route.end("1"));
    router.post("/transfer").handler(route -> {
      BoroughWeb.setUser(route, "ada");
      embedded.service(Account.class, there, BoroughWeb.requestOptions(route).setTimeoutMs(LIMIT.toMillis()))
          .transfer(here, Long.parseLong(route.request().getParam("cents")))
          .onComplete(done -> route.end(), route::fail);
    });
    return router;
  }

  @AfterAll
  static void stop() {
    cluster.close();
    await(vertx.close());
    sdk.close();
    GlobalOpenTelemetry.resetForTest();
  }

  @Test
  @SmokeTest
  void oneTraceRunsFromARouteThroughTheTurnItsMessagesAndItsTimers() throws Exception {
    String trace = newTrace();
    assertThat(post(routes, "/transfer?cents=5", trace).statusCode()).isEqualTo(200);

    String turn = "SERVER POST > CLIENT account/* transfer > SERVER account/* transfer";
    String credit = turn + " > PRODUCER account/* credit > CONSUMER account/* credit";
    awaitPaths(trace, turn + " > CLIENT GET > SERVER GET", turn + " > CLIENT account/* commit",
        credit + " > CLIENT account/* commit", credit + " > PRODUCER account/* remind > CONSUMER account/* remind",
        credit + " > PRODUCER account/* tick > CONSUMER account/* tick");
    SpanData message = awaitSpan(trace, span -> is(span, SpanKind.CONSUMER, "account/* credit"));
    assertThat(attribute(message, "borough.partition")).isEqualTo(here);
    assertThat(attribute(message, "borough.sender")).isEqualTo(there);
    SpanData served = awaitSpan(trace, span -> is(span, SpanKind.SERVER, "account/* transfer"));
    assertThat(spansOf(trace)).filteredOn(span -> span.getParentSpanId().equals(served.getSpanId()))
        .allMatch(child -> child.getEndEpochNanos() <= served.getEndEpochNanos());
    assertThat(USERS)
        .contains(there + " transfer ada", here + " credit ada", here + " remind ada", there + " tick ada");
  }

  @Test
  void aRefusedMessageHasItsCodeAndItsRefusalContinuesTheTrace() throws Exception {
    String trace = newTrace();
    post(routes, "/transfer?cents=500", trace);

    SpanData refused = awaitSpan(trace, span -> is(span, SpanKind.CONSUMER, "account/* credit"));
    assertThat(attribute(refused, "error.type")).isEqualTo("HANDLER_REFUSED");
    assertThat(attribute(refused, "borough.refusal.reason")).isEqualTo("TOO_MUCH");
    SpanData undone = awaitSpan(trace, span -> is(span, SpanKind.CONSUMER, "account/* undo"));
    assertThat(attribute(undone, "borough.kind")).isEqualTo("refusal");
    assertThat(undone.getParentSpanId()).isEqualTo(refused.getParentSpanId());
    assertThat(USERS).contains(there + " undo ada");
  }

  @Test
  void theAttemptsOfATaskAndTheTurnOfItsResultOrFailureContinueTheTrace() {
    Map<String, String> traces = new HashMap<>();
    List.of("flaky", "stolen", "broken").forEach(card -> traces.put(card, traced(() -> account(there).charge(card))));

    String started = "INTERNAL test > CLIENT account/* charge > SERVER account/* charge > PRODUCER account/* pay";
    traces.values().forEach(trace -> awaitPaths(trace, started + " > CONSUMER account/* pay",
        started + " > CONSUMER account/* pay ended > CLIENT account/* commit"));
    awaitPaths(traces.get("flaky"), started + " > CONSUMER account/* pay > CLIENT GET > SERVER GET");
    assertThat(spansOf(traces.get("flaky"))).filteredOn(span -> is(span, SpanKind.CONSUMER, "account/* pay"))
        .extracting(span -> attribute(span, "error.type")).containsExactly("HANDLER_FAILED", null);
    assertThat(USERS).contains(there + " flaky paid test", there + " stolen DECLINED test",
        there + " broken TOO_MANY_FAILURES test");
  }

  @Test
  void theThreadOfABlockingTaskHasTheSpanOfItsAttempt() {
    awaitPaths(traced(() -> account(there).print()), "INTERNAL test > CLIENT account/* print > SERVER account/* print"
        + " > PRODUCER account/* Printer.print > CONSUMER account/* Printer.print > INTERNAL query");
  }

  @Test
  void theGatewayContinuesATraceWithItsStateAndPassesNoIdentity() throws Exception {
    String trace = newTrace();
    String path = "/partitions/" + here.replace("/", "%2F") + "/requests?timeoutMs=60000";
    assertThat(post(gateway, path, trace, "Borough-Method", "remind", "X-Checked-User", "bob", "tracestate", "a=b")
        .statusCode()).isLessThan(300);

    awaitPaths(trace, "SERVER POST > CLIENT account/* remind > SERVER account/* remind > CLIENT account/* commit");
    assertThat(spansOf(trace)).allMatch(span -> "b".equals(span.getSpanContext().getTraceState().get("a")));
    assertThat(post(gateway, path, newTrace(), "Borough-Method", "remind", "tenant", "eve").statusCode())
        .isEqualTo(401);
  }

  @Test
  void theStateOfAMalformedOrReplacedParentEntersNoTrace() throws Exception {
    post(gateway, "/partitions/account%2Fstate/requests?timeoutMs=60000", "malformed", "Borough-Method", "remind",
        "X-Checked-User", "bob", "tracestate", "a=b");
    MultiMap foreign = user().add("traceparent", parent(newTrace())).add("tracestate", "a=b");
    traced(account("account/state", options().setHeaders(foreign))::remind);
    Payload stored = Payload.of(null);
    stored.headers().addAll(foreign).set(ServiceActor.METHOD, "remind").set(Timer.CALLS_METHOD, "true");
    traced(() -> embedded.partition("account/state").setTimer("remind", Instant.EPOCH, stored));

    List<SpanData> turns = Awaitility.await().atMost(LIMIT).until(() -> SPANS.getFinishedSpanItems().stream()
        .filter(span -> "account/state".equals(attribute(span, "borough.partition")))
        .filter(span -> is(span, SpanKind.SERVER, "account/* remind")
            || is(span, SpanKind.CONSUMER, "account/* remind")).toList(), all -> all.size() >= 3);
    assertThat(turns).extracting(span -> span.getSpanContext().getTraceState().get("a")).containsOnlyNulls();
  }

  @Test
  @SmokeTest
  void theRuleOfThePageSelectsFailuresButNoRefusalOrSuccess() {
    // snippet: tracing-failed
    Predicate<SpanData> failed = span -> {
      String error = span.getAttributes().get(stringKey("error.type"));
      return error != null && !error.equals("HANDLER_REFUSED");
    };
    // end
    Account account = account("account/rule");
    Map<String, String> traces = Map.of("crash", traced(() -> account.crash().otherwiseEmpty()),
        "credit", traced(() -> account.credit(500).otherwiseEmpty()), "remind", traced(account::remind));

    for (SpanKind kind : List.of(SpanKind.CLIENT, SpanKind.SERVER)) {
      assertThat(traces.keySet()).filteredOn(method -> failed.test(
          awaitSpan(traces.get(method), span -> is(span, kind, "account/* " + method)))).containsExactly("crash");
    }
  }

  @Test
  void anUnknownMethodNamesNoSpan() throws Exception {
    String trace = newTrace();
    post(gateway, "/partitions/account%2Fx/requests?timeoutMs=60000", trace, "Borough-Method", "guess17",
        "X-Checked-User", "bob");

    awaitPaths(trace, "SERVER POST > CLIENT account/* request > SERVER account/* request",
        "SERVER POST > CLIENT account/* request > SERVER account/* activate");
    assertThat(attribute(awaitSpan(trace, span -> is(span, SpanKind.SERVER, "account/* request")), "rpc.method"))
        .isEqualTo("guess17");
  }

  @Test
  void aHandlerAndAReadHaveSpans() {
    String handled = traced(() -> PatientCalls.of(embedded).request("plain", Payload.of(null)));
    String read = traced(() -> account(there).node());

    awaitPaths(handled, "INTERNAL test > CLIENT * request > SERVER * request > CLIENT GET > SERVER GET");
    awaitPaths(read, "INTERNAL test > CLIENT account/* node > SERVER account/* node");
  }

  /** Their spans overlap on one context, because a turn begins before the one before it is committed. */
  @Test
  void pipelinedTurnsKeepTheirOwnTraces() {
    Map<String, Future<String>> seen = new HashMap<>();
    for (int i = 0; i < 50; i++) {
      String trace = newTrace();
      seen.put(trace, account(there, options().setHeaders(user().add("traceparent", parent(trace)))).currentTrace());
    }
    String untraced = await(account(there).currentTrace());

    assertThat(seen).doesNotContainKey(untraced);
    seen.forEach((trace, inTurn) -> {
      assertThat(await(inTurn)).isEqualTo(trace);
      awaitPaths(trace, "SERVER account/* currentTrace > CLIENT account/* commit");
    });
  }

  @Test
  void aRepeatedRequestOfAnotherTraceGetsTheStoredReplyAndSaysSo() {
    Account once = account(there, options().setRequestId("once"));
    String first = traced(once::remind);
    String second = traced(once::remind);

    for (SpanKind kind : List.of(SpanKind.CLIENT, SpanKind.SERVER)) {
      assertThat(attribute(awaitSpan(first, span -> is(span, kind, "account/* remind")), "borough.replayed")).isNull();
      assertThat(attribute(awaitSpan(second, span -> is(span, kind, "account/* remind")), "borough.replayed"))
          .isEqualTo("true");
    }
    assertThat(spansOf(second)).noneMatch(span -> span.getName().endsWith("commit"));
  }

  @Test
  void aFailedTurnHasItsCodeOnBothSides() {
    String trace = traced(() -> account("account/crash").crash().otherwiseEmpty());

    for (SpanKind kind : List.of(SpanKind.CLIENT, SpanKind.SERVER)) {
      assertThat(attribute(awaitSpan(trace, span -> is(span, kind, "account/* crash")), "error.type"))
          .isEqualTo("TURN_FAILED");
    }
  }

  @Test
  void aHugeFailureIsCutInItsSpan() {
    String trace = traced(() -> account("account/huge").crash().otherwiseEmpty());

    String events = awaitSpan(trace, span -> is(span, SpanKind.SERVER, "account/* crash")).getEvents().toString();
    assertThat(events.length()).isLessThan(100_000);
    assertThat(events).contains("planted");
  }

  @Test
  void eachAttemptOfATimerHasASpanInTheTraceThatSetIt() {
    Payload crash = Payload.of(null);
    crash.headers().addAll(user()).set(ServiceActor.METHOD, "crash").set(Timer.CALLS_METHOD, "true");
    String trace = traced(() -> embedded.partition("account/timed").setTimer("crash", Instant.EPOCH, crash));

    Awaitility.await().atMost(LIMIT).until(() -> spansOf(trace).stream()
        .filter(span -> span.getKind() == SpanKind.CONSUMER && "TURN_FAILED".equals(attribute(span, "error.type")))
        .count() >= 2);
    await(embedded.partition("account/timed").cancelTimer("crash"));
    assertThat(crash.headers().names()).as("the caller's payload").doesNotContain("traceparent");
  }

  @Test
  void eachRunOfAPeriodicTimerBeginsATrace() {
    String trace = traced(account("account/ticking")::startTicking);
    Supplier<List<SpanData>> runs = () -> SPANS.getFinishedSpanItems().stream()
        .filter(span -> is(span, SpanKind.CONSUMER, "account/* timer")).toList();
    Awaitility.await().atMost(LIMIT).until(() -> runs.get().size() >= 2);
    await(account("account/ticking").stopTicking());

    assertThat(runs.get()).noneMatch(span -> span.getParentSpanContext().isValid())
        .extracting(SpanData::getTraceId).doesNotHaveDuplicates().doesNotContain(trace);
  }

  @Test
  void anEndlessSequenceOfMessagesBeginsANewTraceAfter64AlsoWithARequestInIt() {
    String trace = traced(() -> account("account/loop").countDown(66));
    Supplier<List<SpanData>> turns = () -> SPANS.getFinishedSpanItems().stream()
        .filter(span -> is(span, SpanKind.CONSUMER, "account/* countDown")).toList();
    Awaitility.await().atMost(LIMIT).until(() -> turns.get().size() >= 66);

    assertThat(turns.get()).filteredOn(span -> span.getTraceId().equals(trace)).hasSize(64);
    assertThat(turns.get().stream().map(SpanData::getTraceId).distinct()).hasSize(2);
  }

  @Test
  void theLibraryOnTheClassPathAloneSwitchesNoTracerOn(@TempDir Path folder) {
    Vertx plain = Vertx.vertx();
    try {
      Borough node = Borough.create(plain, new BoroughOptions().setDataDir(folder.toString()).setTracing(true));
      assertThat(failure(node.start(), LIMIT)).hasMessageContaining("tracing: the node's Vert.x has no tracer");
    } finally {
      await(plain.close());
    }
  }

  private static MultiMap user() {
    return MultiMap.caseInsensitiveMultiMap().add("tenant", "test");
  }

  private static RequestOptions options() {
    return new RequestOptions().setTimeoutMs(LIMIT.toMillis()).setHeaders(user());
  }

  private static Account account(String name) {
    return account(name, options());
  }

  private static Account account(String name, RequestOptions options) {
    return embedded.service(Account.class, name, options);
  }

  private static String newTrace() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private static String parent(String trace) {
    return "00-" + trace + "-00000000000000aa-01";
  }

  /** Makes a call within a span of the application's, and returns the span's trace. */
  private static String traced(Supplier<Future<?>> call) {
    Span span = sdk.getTracer("test").spanBuilder("test").setNoParent().startSpan();
    await(Future.future(done -> vertx.runOnContext(now -> {
      Scope scope = span.makeCurrent();
      call.get().onComplete(result -> done.complete(), done::fail);
      scope.close();
    })));
    span.end();
    return span.getSpanContext().getTraceId();
  }

  private static HttpResponse<String> post(int port, String path, String trace, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .version(java.net.http.HttpClient.Version.HTTP_1_1).header("traceparent", parent(trace))
        .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString("[]"));
    return java.net.http.HttpClient.newHttpClient()
        .send((headers.length == 0 ? request : request.headers(headers)).build(), HttpResponse.BodyHandlers.ofString());
  }

  private static boolean is(SpanData span, SpanKind kind, String name) {
    return span.getKind() == kind && span.getName().equals(name);
  }

  private static String attribute(SpanData span, String name) {
    return span.getAttributes().get(stringKey(name));
  }

  private static List<SpanData> spansOf(String trace) {
    return SPANS.getFinishedSpanItems().stream().filter(span -> span.getTraceId().equals(trace)).toList();
  }

  private static SpanData awaitSpan(String trace, Predicate<SpanData> which) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(LIMIT)
        .untilAsserted(() -> assertThat(spansOf(trace)).anyMatch(which));
    return spansOf(trace).stream().filter(which).findFirst().orElseThrow();
  }

  /** Waits for spans, each of which is written with its ancestors before it. */
  private static void awaitPaths(String trace, String... expected) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(LIMIT).untilAsserted(() -> {
      Map<String, SpanData> byId = new HashMap<>();
      spansOf(trace).forEach(span -> byId.put(span.getSpanId(), span));
      assertThat(byId.values().stream().map(last -> {
        List<String> path = new ArrayList<>();
        for (SpanData span = last; span != null; span = byId.get(span.getParentSpanId())) {
          path.add(0, span.getKind() + " " + span.getName());
        }
        return String.join(" > ", path);
      })).contains(expected);
    });
  }
}
