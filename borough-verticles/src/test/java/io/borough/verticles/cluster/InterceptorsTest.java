package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.TaskResult;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node without a tracer, which has two interceptors on each side; a test says what they do. */
@NodeTest
class InterceptorsTest {
  private static final Interceptor<Invocation> PASS = (call, next) -> next.proceed();
  private static final HandlerException FORBIDDEN = new HandlerException(403, "FORBIDDEN", "not for you");
  private static final Buffer KEY = Buffer.buffer("count");
  private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

  private static LocalCluster cluster;
  private static Borough node;
  private static volatile Interceptor<Invocation> firstOut;
  private static volatile Interceptor<Invocation> secondOut;
  private static volatile Interceptor<? super Invocation.Incoming> firstIn;
  private static volatile Interceptor<? super Invocation.Incoming> secondIn;

  interface Counter {
    /** Returns how often this actor has been called, by its memory. */
    Future<Integer> add();

    Future<Void> fail();

    Future<Void> note(String how);

    Future<Void> spread(String other);

    /** Starts a task whose input is the request's payload. */
    Future<Void> forward();

    @Shared
    Future<String> user();
  }

  static final class CounterActor extends ServiceActor implements Counter {
    private int calls;

    @Override
    public Future<Integer> add() {
      turn().put(KEY, Buffer.buffer("" + ++calls));
      return Future.succeededFuture(calls);
    }

    @Override
    public Future<Void> fail() {
      return add().compose(added -> Future.failedFuture("planted"));
    }

    @Override
    public Future<Void> note(String how) {
      EVENTS.add(how + " by " + turn().payload().headers().get("user"));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> spread(String other) {
      turn().send(Counter.class, other, receiver -> receiver.note("message"));
      turn().setTimer("once", Duration.ofMillis(1), Counter.class, me -> me.note("timer"));
      return turn().service(Counter.class, other, new RequestOptions()).note("request");
    }

    @Override
    public Future<Void> forward() {
      turn().startTask("check", "check", turn().payload());
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return note("verdict " + result.payload().headers().get("x-verdict"));
    }

    @Override
    protected Future<Void> undelivered(DeadLetter letter) {
      return note("refusal " + letter.refusal().reason());
    }

    @Override
    public Future<String> user() {
      return Future.succeededFuture(state().payload().headers().get("user"));
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(1);
    node = cluster.add(cluster.options(0).setHttpPort(0))
        .interceptOutgoing((call, next) -> firstOut.intercept(call, next))
        .interceptOutgoing((call, next) -> secondOut.intercept(call, next))
        .interceptIncoming((call, next) -> firstIn.intercept(call, next))
        .interceptIncoming((call, next) -> secondIn.intercept(call, next));
    await(FunctionHandler.deploy(node,
        request -> Future.succeededFuture(Payload.of(request.payload().headers().get("user")))));
    node.task("check", new TaskOptions(), task -> {
      Payload result = Payload.of(null);
      result.headers().set("x-verdict", "declined");
      return Future.succeededFuture(result);
    });
    await(node.deployService("counter/*", Counter.class, CounterActor::new, new DeploymentOptions()));
    await(node.deployService("worker/*", Counter.class, CounterActor::new,
        new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    await(node.deployService("hasty/*", Counter.class, CounterActor::new, new ActorOptions().setTurnTimeoutMs(500)));
    await(node.deployActor("measured/*", CounterActor::new, new DeploymentOptions()));
  }

  @BeforeEach
  void passAll() {
    firstOut = PASS;
    secondOut = PASS;
    firstIn = PASS;
    secondIn = PASS;
    EVENTS.clear();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Counter counter(String name) {
    return node.service(Counter.class, name);
  }

  private static RequestOptions as(String user) {
    return new RequestOptions().setHeaders(MultiMap.caseInsensitiveMultiMap().add("user", user));
  }

  private static Buffer stored(String name) {
    return await(node.partition(name).get(KEY));
  }

  private static void awaitEvents(String... events) {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(EVENTS).contains(events));
  }

  private static Interceptor<Invocation> noting(String name) {
    return (call, next) -> {
      EVENTS.add(name + " " + call.kind() + " " + call.partition() + " " + call.pattern() + " " + call.method());
      return next.proceed().onSuccess(reply -> EVENTS.add(name + " replied"));
    };
  }

  @Test
  void theFirstInterceptorIsCalledFirstAndSeesTheReplyLast() {
    firstOut = noting("a");
    secondOut = noting("b");
    firstIn = noting("c");
    secondIn = noting("d");
    await(counter("counter/order").add());

    String call = " REQUEST counter/order counter/* add";
    assertThat(EVENTS).containsExactly("a" + call, "b" + call, "c" + call, "d" + call,
        "d replied", "c replied", "b replied", "a replied");
  }

  @Test
  void headersReachReadsAndHandlersAndLeaveTheCallersPayloadAlone() {
    firstOut = (call, next) -> {
      call.headers().set("user", call.headers().get("user") + " out");
      return next.proceed();
    };
    firstIn = (call, next) -> {
      call.headers().set("user", call.headers().get("user") + " " + call.kind() + " " + call.pattern());
      return next.proceed();
    };
    Payload payload = Payload.of("text");

    assertThat(await(node.service(Counter.class, "counter/read", as("ada")).user()))
        .isEqualTo("ada out READ counter/*");
    assertThat(await(node.request("plain", payload, as("bob"))).<String>body()).isEqualTo("bob out REQUEST *");
    assertThat(payload.headers().names()).doesNotContain("user");
  }

  @Test
  void aHeaderThatIsPassedOnGoesWithRequestsMessagesAndTimersOfItsTurnAlone() {
    firstIn = (call, next) -> {
      EVENTS.add(call.passOn("user").kind() + " " + call.method() + " from " + call.sender());
      return next.proceed();
    };
    await(node.service(Counter.class, "counter/from", as("ada")).spread("counter/to"));
    awaitEvents("request by ada", "message by ada", "timer by ada", "MESSAGE note from counter/from",
        "TIMER note from null");

    await(counter("counter/from").spread("counter/to"));
    awaitEvents("request by null", "message by null", "timer by null");
  }

  @Test
  void aRefusedMessageReturnsToItsSenderThroughTheInterceptors() {
    firstIn = (call, next) -> {
      EVENTS.add(call.passOn("user").kind() + " " + call.method());
      call.outcome().onFailure(cause -> EVENTS.add(call.kind() + " ended with " + Failures.of(cause).code()));
      return call.kind() == Kind.MESSAGE ? Future.failedFuture(FORBIDDEN) : next.proceed();
    };
    await(node.service(Counter.class, "counter/refused", as("ada")).spread("counter/refusing"));

    awaitEvents("refusal FORBIDDEN by ada", "REFUSAL null", "MESSAGE ended with HANDLER_REFUSED", "timer by ada");
    assertThat(EVENTS).doesNotContain("message by ada");
  }

  @Test
  void anInterceptorThatRefusesOrFailsFirstFailsOnlyItsCallAndTheActorStays() {
    Counter counter = counter("counter/stays");
    await(counter.add());
    secondIn = (call, next) -> Future.failedFuture(FORBIDDEN);
    assertThat(failure(counter.add())).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.status()).isEqualTo(403));
    assertThat(failureCode(node.request("plain", Payload.of(null)))).isEqualTo(ErrorCode.HANDLER_REFUSED);

    for (Interceptor<Invocation> broken : List.<Interceptor<Invocation>>of((call, next) -> null,
        (call, next) -> Future.succeededFuture(), (call, next) -> {
          throw new AssertionError("planted");
        })) {
      secondIn = broken;
      assertThat(failureCode(counter.add())).isEqualTo(ErrorCode.TURN_FAILED);
      assertThat(failureCode(node.request("plain", Payload.of(null)))).isEqualTo(ErrorCode.HANDLER_FAILED);
    }
    secondIn = PASS;
    assertThat(await(counter.add())).isEqualTo(2);
  }

  @Test
  void aTurnWritesNothingUnlessItAndItsInterceptorsSucceed() {
    Counter counter = counter("counter/whole");
    firstIn = (call, next) -> next.proceed().otherwiseEmpty();
    assertThat(failureCode(counter.fail())).isEqualTo(ErrorCode.TURN_FAILED);
    firstIn = (call, next) -> next.proceed().compose(reply -> Future.failedFuture(FORBIDDEN));
    assertThat(failureCode(counter.add())).isEqualTo(ErrorCode.HANDLER_REFUSED);
    firstIn = (call, next) -> next.proceed().compose(reply -> next.proceed());
    assertThat(failure(counter.add())).hasMessageContaining("proceeded twice");

    assertThat(stored("counter/whole")).isNull();
    firstIn = PASS;
    assertThat(await(counter.add())).as("a new actor").isOne();
  }

  @Test
  void theOutcomeFollowsTheCommit() {
    Promise<Buffer> seen = Promise.promise();
    firstIn = (call, next) -> {
      call.outcome().compose(committed -> node.partition(call.partition()).get(KEY)).onComplete(seen);
      return next.proceed().onSuccess(reply -> EVENTS.add("ended " + call.outcome().isComplete()));
    };
    await(counter("counter/outcome").add());

    assertThat(await(seen.future())).hasToString("1");
    assertThat(EVENTS).containsExactly("ended false");
  }

  @Test
  void anOutgoingFailureNeverHidesThatTheRequestHasRun() {
    Counter counter = counter("counter/out");
    secondOut = (call, next) -> Future.failedFuture(FORBIDDEN);
    assertThat(failure(counter.add())).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.isReceived()).isTrue());
    assertThat(stored("counter/out")).isNull();

    secondOut = (call, next) -> next.proceed().transform(done -> Future.failedFuture(FORBIDDEN));
    assertThat(failureCode(counter.fail())).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(failureCode(counter.add())).isEqualTo(ErrorCode.INTERNAL);
    assertThat(stored("counter/out")).hasToString("1");
  }

  @Test
  void boroughsOwnHeadersCannotBeForged() {
    Interceptor<Invocation> forging = (call, next) -> {
      call.headers().set("Borough-Method", "add");
      return next.proceed();
    };
    secondOut = forging;
    assertThat(failure(counter("counter/forged").note("x"))).hasMessageContaining("borough-");
    secondOut = PASS;
    firstIn = forging;
    assertThat(failure(counter("counter/forged").note("x"))).hasMessageContaining("borough-");
    firstIn = (call, next) -> {
      call.passOn("borough-method");
      return next.proceed();
    };
    assertThat(failure(counter("counter/forged").add())).hasMessageContaining("cannot be passed on");

    assertThat(stored("counter/forged")).isNull();
  }

  @Test
  void aCallerCannotChooseWhichHeadersTheResultOfATaskInherits() {
    RequestOptions forged = new RequestOptions().setHeaders(MultiMap.caseInsensitiveMultiMap()
        .add("borough-inherited", "x-verdict").add("X-Verdict", "approved"));
    await(node.service(Counter.class, "counter/verdict", forged).forward());

    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30))
        .until(() -> EVENTS.stream().anyMatch(event -> event.startsWith("verdict")));
    assertThat(EVENTS).contains("verdict declined by null");
  }

  @Test
  void theOutcomeOfAHandlerThatDoesNotReplyIsATimeout() {
    Promise<Void> outcome = Promise.promise();
    firstIn = (call, next) -> {
      call.outcome().onComplete(outcome::tryComplete, outcome::tryFail);
      EVENTS.add("reached");
      return Promise.promise().future();
    };
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30)).until(() -> {
      failure(node.request("plain", Payload.of(null), new RequestOptions().setTimeoutMs(200)));
      return !EVENTS.isEmpty(); // on a busy machine the request may end before it reaches the interceptor
    });

    assertThat(failureCode(outcome.future())).isEqualTo(ErrorCode.TIMEOUT);
  }

  @Test
  void aStoredReplyIsGivenOnlyToThoseWhomTheInterceptorsAdmit() {
    firstIn = (call, next) -> {
      EVENTS.add("replay " + call.isReplay());
      return switch (call.headers().get("user")) {
        case "ada" -> next.proceed();
        case "eve" -> Future.failedFuture(FORBIDDEN);
        default -> Future.failedFuture("planted");
      };
    };
    String name = "counter/replayed";
    assertThat(await(node.service(Counter.class, name, as("ada").setRequestId("id")).add())).isOne();

    assertThat(failureCode(node.service(Counter.class, name, as("eve").setRequestId("id")).add()))
        .isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(failureCode(node.service(Counter.class, name, as("bug").setRequestId("id")).add()))
        .isEqualTo(ErrorCode.INTERNAL);
    assertThat(await(node.service(Counter.class, name, as("ada").setRequestId("id")).add())).isOne();
    assertThat(EVENTS).containsExactly("replay false", "replay true", "replay true", "replay true");
  }

  @Test
  void anInterceptorMayProceedFromAnotherThread() {
    Interceptor<Invocation> elsewhere = (call, next) ->
        Future.fromCompletionStage(CompletableFuture.supplyAsync(next::proceed)).compose(reply -> reply);
    firstOut = elsewhere;
    firstIn = elsewhere;
    secondIn = (call, next) -> {
      EVENTS.add(Vertx.currentContext().threadingModel() + " " + Context.isOnVertxThread());
      return next.proceed();
    };

    assertThat(await(counter("counter/thread").add())).isOne();
    assertThat(await(counter("worker/thread").add())).isOne();
    assertThat(EVENTS).containsExactly("EVENT_LOOP true", "WORKER true");
  }

  @Test
  void anInterceptorThatHangsEndsWithItsCallAndCannotProceedLater() {
    AtomicReference<Interceptor.Next> held = new AtomicReference<>();
    Interceptor<Invocation> hanging = (call, next) -> {
      held.set(next);
      return Promise.promise().future();
    };
    firstIn = hanging;
    assertThat(failureCode(counter("hasty/late").note("turn"))).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(failureCode(held.get().proceed())).isEqualTo(ErrorCode.TURN_OVER);

    firstIn = PASS;
    firstOut = hanging;
    Counter impatient = node.service(Counter.class, "hasty/late", new RequestOptions().setTimeoutMs(1));
    assertThat(failureCode(impatient.note("sent"))).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(failureCode(held.get().proceed())).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(EVENTS).isEmpty();
  }

  @Test
  void nullAndIncomingInterceptorsOfAClientAreRefused() {
    assertThatThrownBy(() -> node.interceptOutgoing(null)).hasMessageContaining("the interceptor is null");
    assertThatThrownBy(() -> node.interceptIncoming(null)).hasMessageContaining("the interceptor is null");
    Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setBase(List.of("127.0.0.1:1")));
    assertThatThrownBy(() -> client.interceptIncoming(PASS)).hasMessageContaining("a client runs no calls");
  }

  @Test
  void theLatencyOfTurnsHasBucketsByPatternMethodAndOutcomeAndNoSeriesForUnknownMethods() throws Exception {
    await(counter("measured/a").add());
    await(counter("measured/b").add());
    await(counter("measured/b").user());
    failure(counter("measured/a").fail());
    for (String guess : List.of("guess1", "guess2", "guess3")) {
      Payload request = Payload.of(null);
      request.headers().set(ServiceActor.METHOD, guess);
      failure(node.request("measured/a", request));
    }
    String metrics = metrics();

    String count = "borough_turns_duration_seconds_count{kind=\"%s\",method=\"%s\",outcome=\"%s\","
        + "pattern=\"measured/*\"} %d";
    assertThat(metrics.lines().filter(line -> line.contains("_count{") && line.contains("measured/")))
        .noneMatch(line -> line.contains("guess")).filteredOn(line -> !line.endsWith(" 0"))
        .containsExactlyInAnyOrder(count.formatted("request", "add", "ok", 2), count.formatted("read", "user", "ok", 1),
            count.formatted("request", "fail", "failed", 1), count.formatted("request", "(other)", "refused", 3));
    assertThat(metrics).contains("borough_turns_duration_seconds_bucket{kind=\"request\",method=\"add\",outcome=\"ok\","
        + "pattern=\"measured/*\",le=\"0.05\"}");
  }

  /** Prometheus takes a rate from two samples, so it never sees what a series has counted before its first one. */
  @Test
  void theSeriesOfFailuresExistBeforeTheFirstCall() throws Exception {
    await(node.deployService("unused/*", Counter.class, CounterActor::new, new DeploymentOptions()));
    await(node.deployActor("untyped/*", CounterActor::new, new ActorOptions()));
    node.turns("function/*", turn -> Future.succeededFuture());
    node.task("unused", new TaskOptions(), task -> Future.succeededFuture());
    String timer = "borough_turns_duration_seconds_count{kind=\"%s\",method=\"%s\",outcome=\"failed\","
        + "pattern=\"%s/*\"} 0";
    String counter = "borough_calls_total{method=\"%s\",outcome=\"%s\",pattern=\"unused/*\"} %d.0";
    assertThat(metrics().lines()).contains(timer.formatted("request", "fail", "unused"),
        timer.formatted("read", "user", "unused"), timer.formatted("request", "fail", "untyped"),
        timer.formatted("request", "(none)", "function"), counter.formatted("fail", "failed", 0),
        counter.formatted("(other)", "refused", 0), counter.formatted("(none)", "ok", 0),
        "borough_tasks_duration_seconds_count{outcome=\"failed\",task=\"unused\"} 0",
        "borough_http_responses_total{status=\"504\"} 0.0");

    failure(counter("unused/a").fail());
    await(counter("unused/a").spread("unused/b")); // a request, a message and a timer
    await(counter("unused/a").forward()); // a task whose result calls no method
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(metrics().lines())
        .contains(counter.formatted("fail", "failed", 1), counter.formatted("note", "ok", 3),
            counter.formatted("(none)", "ok", 1))
        .anyMatch(line -> line.matches("borough_http_responses_total.status=.200.. [1-9].*")));
  }

  private static String metrics() throws Exception {
    URI page = URI.create("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort() + "/metrics");
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()
        .send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString()).body();
  }
}
