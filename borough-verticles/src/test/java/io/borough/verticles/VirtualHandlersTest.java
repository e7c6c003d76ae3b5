package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Handlers on virtual threads whose requests, timers and consumers await, lock and hang. */
@NodeTest
@ExtendWith(VertxExtension.class)
class VirtualHandlersTest {
  private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();
  private static final AtomicInteger PATTERNS = new AtomicInteger();

  @TempDir
  private static Path folder;

  private static Vertx vertx;
  private static Borough borough;

  private final String prefix = "virtual" + PATTERNS.incrementAndGet() + "/";
  private final CountDownLatch testEnd = new CountDownLatch(1);
  private final CompletableFuture<Void> testEndDespiteInterrupts = new CompletableFuture<>();
  private final Set<String> events = ConcurrentHashMap.newKeySet();

  private enum Way { BOROUGH, OWN_PATTERN, VERTX }

  private interface Answer {
    Future<Payload> to(Request request, String body) throws Exception;
  }

  /** Answers "ping" by itself. */
  private class Handler extends RequestVerticle {
    private final Answer answer;

    Handler(Answer answer) {
      super(prefix + "*");
      this.answer = answer;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      String body = request.payload().body() instanceof String text ? text : "";
      try {
        return body.equals("ping") ? reply("pong") : answer.to(request, body);
      } catch (Exception e) {
        return Future.failedFuture(e);
      }
    }
  }

  @BeforeAll
  static void deployNode(Vertx given) {
    vertx = given;
    await(vertx.deployVerticle(new BoroughVerticle(DeployedHandlersTest.options(folder))));
    borough = Borough.shared(vertx);
  }

  @AfterEach
  void releaseThreads() {
    testEnd.countDown();
    testEndDespiteInterrupts.complete(null);
  }

  private String deploy(Way way, Supplier<RequestVerticle> handler) {
    DeploymentOptions options =
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD).setConfig(JsonObject.of("a", 1));
    return await(switch (way) {
      case BOROUGH -> borough.deploy(prefix + "*", handler, options);
      case OWN_PATTERN -> borough.deploy(handler, options);
      case VERTX -> vertx.deployVerticle(handler, options);
    });
  }

  private String serve(Way way, Answer answer) {
    return deploy(way, () -> new Handler(answer));
  }

  private static Future<Payload> reply(Object body) {
    return Future.succeededFuture(Payload.of(String.valueOf(body)));
  }

  private Future<String> ask(String body) {
    return borough.request(prefix + body, Payload.of(body)).map(Payload::body);
  }

  private Future<Payload> askBriefly(String body) {
    return borough.request(prefix + body, Payload.of(body), new RequestOptions().setTimeoutMs(500));
  }

  private List<String> askAll(List<String> bodies) {
    return await(Future.all(bodies.stream().map(this::ask).toList())).list();
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  private void awaitEvents(String... expected) {
    Awaitility.await().atMost(Futures.PATIENCE).pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> assertThat(events).contains(expected));
  }

  /** Notes the beginning of a wait, and its interrupt. */
  private Future<Payload> hang(String name, Callable<?> wait) {
    events.add(name);
    try {
      wait.call();
    } catch (Exception e) {
      events.add(name + (e instanceof InterruptedException ? " interrupted" : " failed: " + e));
    }
    return reply(name);
  }

  private Future<Payload> block(String name) {
    return hang(name, () -> testEnd.await(1, TimeUnit.HOURS));
  }

  private Future<Payload> suspend(String name) {
    return hang(name, () -> Promise.promise().future().await());
  }

  private Future<Payload> ignoreInterrupts(String name) {
    return hang(name, testEndDespiteInterrupts::join);
  }

  private static String awaitTooBriefly() {
    try {
      vertx.timer(300).await(50, TimeUnit.MILLISECONDS);
      return "in time";
    } catch (TimeoutException e) {
      return "expired";
    }
  }

  @ParameterizedTest
  @EnumSource
  void anExpiredAwaitInStartOrInARequestStopsNoLaterRequest(Way way) {
    String id = deploy(way, () -> new Handler((_, _) -> {
      String outcome = awaitTooBriefly();
      vertx.timer(300).await(); // until the timer that nobody awaits any more has fired
      return reply(outcome);
    }) {
      @Override
      public Future<?> start() {
        events.add(awaitTooBriefly());
        return Future.succeededFuture();
      }
    });
    assertThat(askAll(numbers(3))).containsOnly("expired");
    assertThat(await(ask("ping"))).isEqualTo("pong");
    await(vertx.undeploy(id));
  }

  @ParameterizedTest
  @EnumSource
  void requestsAwaitWithinOneMonitor(Way way) {
    serve(way, (_, body) -> {
      synchronized (events) {
        vertx.timer(20).await();
        return reply(body);
      }
    });
    assertThat(askAll(numbers(5))).isEqualTo(numbers(5));
  }

  /** These tasks share one strand, so the second one's wait for the monitor would keep the first from continuing. */
  @Test
  void tasksThatRequestsGiveToTheVerticlesContextAwaitWithinOneMonitor() {
    deploy(Way.VERTX, () -> new Handler(null) {
      @Override
      protected Future<Payload> handle(Request request) {
        return Future.future(answered -> context.runOnContext(_ -> {
          synchronized (events) {
            vertx.timer(20).await();
            answered.complete(request.payload());
          }
        }));
      }
    });
    assertThat(askAll(numbers(10))).isEqualTo(numbers(10));
  }

  @ParameterizedTest
  @EnumSource(names = {"BOROUGH", "VERTX"})
  void anEndlessWaitStopsNoOtherRequestAndIsInterruptedAfterItsDeadline(Way way) {
    serve(way, (_, body) -> body.equals("awaits") ? suspend(body) : block(body));
    Future<String> patient = ask("patient");
    List<Future<Payload>> brief = List.of(askBriefly("blocks"), askBriefly("awaits"));
    awaitEvents("patient", "blocks", "awaits");
    assertThat(await(ask("ping"))).isEqualTo("pong");
    brief.forEach(each -> assertThat(failureCode(each)).isEqualTo(ErrorCode.TIMEOUT));
    awaitEvents("blocks interrupted", "awaits interrupted");
    testEnd.countDown();
    assertThat(await(patient)).isEqualTo("patient");
    assertThat(events).doesNotContain("patient interrupted");
  }

  @ParameterizedTest
  @EnumSource(names = {"BOROUGH", "VERTX"})
  void aHandlerIsRedeployedAlthoughItsRequestsAndTimersHang(Way way) {
    String id = deploy(way, () -> new Handler((_, body) -> {
      if (body.equals("background")) {
        vertx.runOnContext(_ -> suspend("awaits"));
        vertx.runOnContext(_ -> block("blocks"));
        return reply(body);
      }
      return ignoreInterrupts(body);
    }) {
      @Override
      public Future<?> start() {
        vertx.setTimer(1, _ -> ignoreInterrupts("stuck timer"));
        vertx.setTimer(2, _ -> block("timer"));
        return Future.succeededFuture();
      }

      @Override
      public Future<?> stop() {
        vertx.timer(1).await();
        events.add("stopped");
        return Future.succeededFuture();
      }
    });
    ask("background");
    askBriefly("stuck");
    awaitEvents("stuck", "awaits", "blocks", "stuck timer", "timer");
    await(vertx.undeploy(id));
    awaitEvents("stopped", "awaits interrupted", "blocks interrupted", "timer interrupted");
    serve(way, null);
    assertThat(await(ask("ping"))).isEqualTo("pong");
  }

  @Test
  void aCallbackThatComputesPastItsDeadlineIsInterruptedAndLeftBehind() {
    serve(Way.VERTX, (_, body) -> vertx.timer(1).compose(_ -> hang(body, () -> {
      while (testEnd.getCount() > 0) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      return null;
    })));
    askBriefly("spins");
    awaitEvents("spins interrupted");
    assertThat(await(ask("ping"))).isEqualTo("pong");
  }

  @Test
  void aRequestThatCatchesItsInterruptAndWaitsAgainIsInterruptedAgain() {
    serve(Way.VERTX, (_, _) -> block("first").compose(_ -> suspend("second")));
    askBriefly("retries");
    awaitEvents("first interrupted", "second interrupted");
  }

  /** A call that is sent again keeps its place among those of one original context. */
  @Test
  void theCallsOfAllRequestsCountAsThoseOfOneCaller() {
    deploy(Way.VERTX, () -> new Handler(null) {
      @Override
      protected Future<Payload> handle(Request request) {
        return reply(Contexts.original(Vertx.currentContext()) == context);
      }
    });
    assertThat(await(ask("a"))).isEqualTo("true");
  }

  @Test
  void aNodeStopsAlthoughARequestHangs(@TempDir Path own) {
    Borough node = Borough.create(DeployedHandlersTest.options(own));
    await(node.start(() -> node.deploy(() -> new Handler((_, body) -> ignoreInterrupts(body)),
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD).setInstances(2))));
    try {
      await(node.request(prefix + "a", Payload.of("ping")));
      node.request(prefix + "a", Payload.of("stuck"), new RequestOptions().setTimeoutMs(500));
      awaitEvents("stuck");
    } finally {
      await(node.stop());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BOROUGH", "VERTX"})
  void noRequestSeesTheInheritableThreadLocalOfAnother(Way way) {
    serve(way, (_, body) -> {
      String found = USER.get();
      USER.set(body);
      try {
        vertx.timer(20).await();
        return reply(found + " " + body.equals(USER.get()));
      } finally {
        if (body.length() > 1) { // the first ten forget it
          USER.remove();
        }
      }
    });
    assertThat(askAll(numbers(100))).containsOnly("null true");
  }

  @Test
  void aVerticleThatReadsAStreamAndBlocksForLongGetsAllItemsInOrder() {
    Channel<String> items = Channel.create();
    List<String> seen = new CopyOnWriteArrayList<>();
    deploy(Way.VERTX, () -> new Handler(null) {
      @Override
      public Future<?> start() {
        items.reader().endHandler(_ -> events.add("end")).handler(item -> {
          if (item.equals("0")) {
            vertx.runOnContext(_ -> events.add("beside"));
            block("reader");
          }
          seen.add(item);
        });
        return Future.succeededFuture();
      }
    });
    items.write("0");
    awaitEvents("beside");
    numbers(200).stream().skip(1).forEach(items::write);
    testEnd.countDown();
    items.end();
    awaitEvents("end");
    assertThat(seen).isEqualTo(numbers(200));
  }

  @ParameterizedTest
  @EnumSource(names = {"BOROUGH", "VERTX"})
  void theCodeOfOneVerticleThatOnlyAwaitsNeverRunsInParallel(Way way) {
    AtomicInteger running = new AtomicInteger();
    Runnable work = () -> {
      int others = running.getAndIncrement();
      for (long end = System.nanoTime() + 200_000; System.nanoTime() - end < 0;) {
        Thread.onSpinWait();
      }
      events.add(others == 0 ? "alone" : "parallel");
      running.decrementAndGet();
    };
    Runnable steps = () -> IntStream.range(0, 5).forEach(_ -> {
      work.run();
      vertx.timer(1).await();
    });
    String id = deploy(way, () -> new Handler((_, body) -> {
      vertx.eventBus().send(prefix, body);
      steps.run();
      return reply(body);
    }) {
      @Override
      public Future<?> start() {
        vertx.setPeriodic(1, _ -> work.run());
        steps.run();
        return vertx.eventBus().consumer(prefix, _ -> steps.run()).completion();
      }

      @Override
      public Future<?> stop() {
        steps.run();
        return Future.succeededFuture();
      }
    });
    askAll(numbers(30));
    await(vertx.undeploy(id));
    assertThat(events).containsExactly("alone");
  }

  @Test
  void aRequestHasTheConfigurationDataLocalsAndExceptionHandlerOfItsVerticle() {
    String id = deploy(Way.BOROUGH, () -> new Handler((_, _) -> {
      Context own = Vertx.currentContext();
      own.runOnContext(_ -> {
        throw new IllegalStateException("thrown");
      });
      Contexts.addCloseHook(own, done -> {
        events.add("closed");
        done.succeed();
      });
      return reply(List.of(own.config(), own.get("data"), Contexts.locals(own).put("local", "of a request")));
    }) {
      @Override
      public Future<?> start() {
        config().put("b", 2);
        context.put("data", "shared");
        Contexts.locals(context).put("local", "of start");
        context.exceptionHandler(thrown -> events.add(thrown.getMessage()));
        return Future.succeededFuture();
      }
    });
    assertThat(askAll(numbers(2))).containsOnly("[{\"a\":1,\"b\":2}, shared, of start]");
    await(vertx.undeploy(id));
    awaitEvents("thrown", "closed");
  }

  @Test
  void aFunctionThatBlocksAndAwaitsKeepsItsOrderAndStopsNoOtherRequest() {
    List<Integer> seen = new CopyOnWriteArrayList<>();
    serve(Way.VERTX, (request, _) -> request.answerEach(Integer.class, Integer.class, item -> {
      if (item == 3) {
        block("function");
      }
      vertx.timer(1).await();
      seen.add(item);
      return Future.succeededFuture(item);
    }));
    List<Integer> items = IntStream.range(0, 20).boxed().toList();
    Exchange<Integer, Integer> exchange = borough.exchange(prefix + "a", Integer.class, Integer.class);
    Future<List<Integer>> answers = exchange.collect(Collectors.toList());
    exchange.writeAll(new ListStream<>(items, null));
    awaitEvents("function");
    assertThat(await(ask("ping"))).isEqualTo("pong");
    testEnd.countDown();
    assertThat(await(answers)).isEqualTo(items).isEqualTo(seen);
  }

  /** The second request's interrupt shows that the first, which is older, has outlasted its own deadline. */
  @Test
  void aFunctionOutlastsItsRequestsDeadlineAndIsInterruptedWhenItsCallerHasLeft() {
    serve(Way.VERTX, (request, body) -> body.equals("later") ? block(body)
        : request.answerEach(String.class, String.class, item -> block(item).map(item)));
    Channel<String> items = Channel.create();
    items.write("function");
    Payload reply = await(borough.request(prefix + "a", Payload.of(null).items("body", String.class, items.reader()),
        new RequestOptions().setTimeoutMs(500)));
    var answers = reply.items("body", String.class);
    answers.handler(_ -> { });
    awaitEvents("function");
    askBriefly("later");
    awaitEvents("later interrupted");
    assertThat(events).doesNotContain("function interrupted");
    answers.close();
    awaitEvents("function interrupted");
  }

  @Test
  void aRequestWhoseUploadMakesProgressIsNotInterruptedAtItsFirstDeadline() {
    serve(Way.VERTX, (request, body) -> body.equals("later") ? block(body)
        : reply(request.payload().items("body", String.class).collect(Collectors.counting()).await() > 0));
    Channel<String> items = Channel.create();
    long writer = vertx.setPeriodic(50, _ -> items.write("item"));
    Future<Payload> reply = borough.request(prefix + "a", Payload.of(null).items("body", String.class, items.reader()),
        new RequestOptions().setTimeoutMs(300).setIdleTimeoutMs(10_000));
    askBriefly("later");
    try {
      awaitEvents("later interrupted");
    } finally {
      vertx.cancelTimer(writer);
    }
    items.end();
    assertThat(await(reply).<String>body()).isEqualTo("true");
  }

  /** Otherwise a handler that stores each value by JDBC would not end with the last one. */
  @Test
  void theSendsToAnIdempotentAddressWaitForOneThatBlocks() {
    List<String> seen = new CopyOnWriteArrayList<>();
    serve(Way.VERTX, (_, body) -> {
      Thread.sleep(body.equals("0") ? 200 : 0);
      seen.add(body);
      return reply(body);
    });
    await(borough.expose("readings", prefix + "a", new BusOptions().setIdempotent(true)));
    numbers(20).forEach(number -> vertx.eventBus().send("readings", number));
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> seen.size() == 20);
    assertThat(seen).isEqualTo(numbers(20));
  }
}
