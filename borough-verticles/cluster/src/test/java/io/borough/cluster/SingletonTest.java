package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.http.HttpServer;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Singletons on clients that have a Vert.x each. With the lease of an hour, only a release can move one. */
@NodeTest
class SingletonTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static LocalCluster cluster;

  private final List<Site> sites = new ArrayList<>();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final List<Long> tokens = new CopyOnWriteArrayList<>();
  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private volatile String running; // the deployment id of the last verticle that has started
  private volatile BooleanSupplier works = () -> false; // whether the consumer or the timer of work() is left
  private String name;

  /** One process of the application. */
  private final class Site {
    private final Vertx vertx = Vertx.vertx().exceptionHandler(reported::add);
    private final Borough borough = Borough.create(vertx, clientOptions());
    private final BoroughSharedData shared;
    private final String label;

    Site(String label, Duration lease) {
      this(label, new SharedDataOptions().setLease(lease));
    }

    Site(String label, SharedDataOptions options) {
      this.label = label;
      shared = BoroughSharedData.create(vertx, borough, options);
      sites.add(this);
    }

    Site started() {
      await(borough.start());
      return this;
    }

    Future<String> stand() {
      return shared.singleton(name, token -> new Worker(label, token), new DeploymentOptions());
    }
  }

  /** Stops slowly, so that a lock that is given back too soon shows in the order of the events. */
  private class Worker extends VerticleBase {
    private final String label;
    private final long token;

    Worker(String label, long token) {
      this.label = label;
      this.token = token;
    }

    @Override
    public Future<?> start() {
      running = context.deploymentID();
      if (works.getAsBoolean()) {
        events.add("a still works");
      }
      tokens.add(token);
      events.add(label + " started");
      return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
      return vertx.timer(100).map(later -> events.add(label + " stopped"));
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder.resolve("nodes")).withShards(1).start(1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void name(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName() + " " + test.getDisplayName();
  }

  @AfterEach
  void close() {
    sites.forEach(site -> await(site.shared.close().compose(closed -> site.vertx.close())));
  }

  private static BoroughOptions clientOptions() {
    return new BoroughOptions().setRole(Role.CLIENT).setBase(List.of(HolderProcess.addressOf(cluster.node(0))))
        .setRequestTimeoutMs(20_000);
  }

  private void awaitEvents(String... first) {
    awaitEvents(events, first);
  }

  private static void awaitEvents(List<String> seen, String... first) {
    Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() -> assertThat(seen).startsWith(first));
  }

  /** Lets b stand beside a, ends a, and expects b to start after a has stopped. */
  private void assertMovesAfter(Runnable end) {
    awaitEvents("a started");
    await(new Site("b", HOUR).started().stand());
    end.run();
    awaitEvents("a started", "a stopped", "b started");
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void itMovesWhenItsSharedDataIsClosed() {
    Site a = new Site("a", HOUR).started();
    await(a.stand());
    assertMovesAfter(() -> {
      await(a.shared.close());
      assertThat(events).contains("a stopped");
    });
    assertThat(failureCode(a.stand())).isEqualTo(ErrorCode.STOPPED);
    assertThat(reported).isEmpty();
  }

  @Test
  void itMovesWhenTheVertxOfItsNodeIsClosed() {
    Site a = new Site("a", HOUR).started();
    await(a.stand());
    assertMovesAfter(() -> await(a.vertx.close()));
    assertThat(reported).isEmpty();
  }

  @Test
  void itMovesWhenTheVertxOfAMainVerticleWithTheSharedNodeIsClosed() {
    Vertx vertx = Vertx.vertx();
    BoroughOptions options = clientOptions();
    try {
      await(vertx.deployVerticle(new BoroughVerticle(options) {
        @Override
        protected Future<?> deployments(Borough borough) {
          return BoroughSharedData.create(vertx, borough, new SharedDataOptions().setLease(HOUR))
              .singleton(name, () -> new Worker("a", 0));
        }
      }));
      assertMovesAfter(() -> await(vertx.close()));
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void itMovesWhenTheEnclosingVerticleIsUndeployed() {
    Site a = new Site("a", HOUR).started();
    String enclosing = await(a.vertx.deployVerticle((Context own) -> a.stand()));
    assertMovesAfter(() -> await(a.vertx.undeploy(enclosing)));
    assertThat(reported).isEmpty();
  }

  @Test
  void itMovesWhenItIsCancelledButNotToACancelledCandidate() {
    Site a = new Site("a", HOUR).started();
    String candidacy = await(a.stand());
    awaitEvents("a started");
    Site c = new Site("c", HOUR).started();
    await(c.vertx.undeploy(await(c.stand())));
    assertMovesAfter(() -> await(a.vertx.undeploy(candidacy)));
  }

  @Test
  void aVerticleThatIsUndeployedByItselfGivesTheLockBackAndReturns() {
    Site a = new Site("a", HOUR).started();
    await(a.stand());
    awaitEvents("a started");
    await(a.vertx.undeploy(running));
    awaitEvents("a started", "a stopped", "a started");
  }

  @Test
  void aFailedStopIsReportedAndGivesTheLockBack() {
    Site a = new Site("a", HOUR).started();
    String candidacy = await(a.shared.singleton(name, () -> new Worker("a", 0) {
      @Override
      public Future<?> stop() {
        events.add("a stopped");
        throw new IllegalStateException("stuck");
      }
    }));
    assertMovesAfter(() -> await(a.vertx.undeploy(candidacy)));
    assertThat(reported).singleElement().satisfies(failure -> assertThat(failure).hasRootCauseMessage("stuck"));
  }

  @Test
  void itWaitsForItsNodeToStartAndMovesALeaseAfterThatHasStopped() {
    Site a = new Site("a", SECOND);
    await(a.stand());
    a.started();
    awaitEvents("a started");
    await(a.borough.stop());
    await(new Site("b", HOUR).started().stand());
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> events.containsAll(List.of("a stopped", "b started")));
  }

  @Test
  void itIsUndeployedWhenItsLockIsLostAndReturnsWithAHigherToken() {
    await(new Site("a", SECOND).started().stand());
    awaitEvents("a started");
    await(cluster.node(0).partition(".shared/default/singleton/" + name).delete(Buffer.buffer("holder")));
    awaitEvents("a started", "a stopped", "a started");
    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void aFailedDeploymentIsReportedAndRetriedAfterGrowingPauses() {
    AtomicInteger attempts = new AtomicInteger();
    await(new Site("a", HOUR).started().shared.singleton(name, () -> switch (attempts.incrementAndGet()) {
      case 1 -> throw new IllegalStateException("no verticle");
      case 2 -> (Context own) -> Future.failedFuture("no start");
      default -> new Worker("a", 0);
    }));
    awaitEvents("a started"); // which needs the lock again
    assertThat(reported).hasSize(2);
    assertThat(reported.get(0)).hasMessageContainingAll(name, "1000 ms").hasRootCauseMessage("no verticle");
    assertThat(reported.get(1)).hasMessageContaining("2000 ms").hasRootCauseMessage("no start");
  }

  @Test
  void allInstancesStopBeforeTheSuccessorStarts() {
    Site a = new Site("a", HOUR).started();
    await(a.shared.singleton(name, () -> new Worker("a", 0), new DeploymentOptions().setInstances(2)));
    awaitEvents("a started", "a started");
    await(new Site("b", HOUR).started().stand());
    await(a.shared.close());
    awaitEvents("a started", "a started", "a stopped", "a stopped", "b started");
  }

  private static Future<?> never() {
    return Promise.promise().future();
  }

  private static Deployable verticle(Function<Vertx, Future<?>> start, Supplier<Future<?>> stop) {
    return new VerticleBase() {
      @Override
      public Future<?> start() {
        return start.apply(vertx);
      }

      @Override
      public Future<?> stop() {
        return stop.get();
      }
    };
  }

  /** Gives the current verticle a consumer and a timer. The result tells whether one of them is left. */
  private static BooleanSupplier beginWork(Vertx vertx) {
    MessageConsumer<String> consumer = vertx.eventBus().localConsumer("work", message -> { });
    long timer = vertx.setTimer(HOUR.toMillis(), due -> { });
    return () -> consumer.isRegistered() || vertx.cancelTimer(timer);
  }

  private Future<?> work(Vertx vertx) {
    works = beginWork(vertx);
    events.add("a works");
    return Future.succeededFuture();
  }

  /** Makes a verticle that calls {@code work} in itself or in a descendant. */
  private interface Unruly {
    Deployable with(Function<Vertx, Future<?>> work);
  }

  private static Unruly withChild(Deployable child) {
    return work -> verticle(vertx -> vertx.deployVerticle(child).compose(id -> work.apply(vertx)),
        Future::succeededFuture);
  }

  static Stream<Named<Unruly>> unruly() {
    Supplier<Future<?>> fine = Future::succeededFuture;
    Function<Supplier<Future<?>>, Deployable> stopping = stop -> verticle(vertx -> fine.get(), stop);
    return Stream.of(
        Named.of("the stop of a child fails", withChild(stopping.apply(() -> Future.failedFuture("stuck")))),
        Named.of("the stop of a child hangs", withChild(stopping.apply(SingletonTest::never))),
        Named.of("the stop of a child returns null", withChild(stopping.apply(() -> null))),
        Named.of("the stop of a grandchild throws an error", withChild(verticle(
            vertx -> vertx.deployVerticle(stopping.apply(() -> {
              throw new AssertionError("stuck");
            })), fine))),
        Named.of("its stop hangs", work -> verticle(work, SingletonTest::never)),
        Named.of("its start hangs", work -> verticle(work.andThen(begun -> never()), fine)),
        Named.of("the start of a child hangs",
            work -> verticle(vertx -> vertx.deployVerticle(verticle(work.andThen(begun -> never()), fine)), fine)),
        Named.of("its constructor works", work -> {
          work.apply(Vertx.currentContext().owner());
          return stopping.apply(fine);
        }));
  }

  private Site impatient() {
    return new Site("a", new SharedDataOptions().setLease(HOUR).setStopTimeout(Duration.ofMillis(200))).started();
  }

  @ParameterizedTest
  @MethodSource("unruly")
  void itEndsBeforeItsSuccessorStartsWhateverItsCodeDoes(Unruly code) {
    Site a = impatient();
    String candidacy = await(a.shared.singleton(name, () -> code.with(this::work)));
    awaitEvents("a works");
    await(new Site("b", HOUR).started().stand());
    Future<Void> withdrawn = a.vertx.undeploy(candidacy);
    awaitEvents("a works", "b started");
    await(withdrawn);
  }

  /** The cases run side by side, since each waits for a renewal and for the pause between two rounds. */
  @TestFactory
  List<DynamicTest> itEndsWithItsLockWhateverItsCodeDoes() {
    return unruly().map(code -> {
      List<String> seen = startAndRemoveLock(name + " " + code.getName(), code.getPayload());
      return DynamicTest.dynamicTest(code.getName(), () -> awaitEvents(seen, "a works", "a started"));
    }).toList();
  }

  /** Returns the events of a singleton whose first verticle has this code. */
  private List<String> startAndRemoveLock(String singleton, Unruly code) {
    List<String> seen = new CopyOnWriteArrayList<>();
    AtomicReference<BooleanSupplier> left = new AtomicReference<>();
    Function<Vertx, Future<?>> work = vertx -> {
      left.set(beginWork(vertx));
      return Future.succeededFuture(seen.add("a works"));
    };
    Deployable next = own ->
        Future.succeededFuture(seen.add(left.get().getAsBoolean() ? "a still works" : "a started"));
    await(new Site("a", SECOND).started().shared.singleton(singleton, () -> seen.isEmpty() ? code.with(work) : next));
    awaitEvents(seen, "a works");
    await(cluster.node(0).partition(".shared/default/singleton/" + singleton).delete(Buffer.buffer("holder")));
    return seen;
  }

  /** Vert.x begins with the children, and does not come to a verticle whose child has failed to stop. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itEndsWhenItIsUndeployedByItselfAlthoughAChildDoesNotStop(boolean hangs) {
    Site a = impatient();
    Deployable child = verticle(vertx -> Future.succeededFuture(), () -> hangs ? never() : Future.failedFuture("no"));
    await(a.shared.singleton(name, () -> !events.isEmpty() ? new Worker("a", 0)
        : verticle(vertx -> vertx.deployVerticle(child).compose(id -> work(vertx))
            .onSuccess(begun -> vertx.undeploy(vertx.getOrCreateContext().deploymentID())), Future::succeededFuture)));
    awaitEvents("a works", "a started");
  }

  @Test
  void theServerAndThePeriodicTimerOfAChildWhoseStopHangsAreClosed() {
    Site a = impatient();
    Promise<HttpServer> listening = Promise.promise();
    AtomicLong periodic = new AtomicLong();
    await(a.shared.singleton(name, () -> withChild(verticle(vertx -> {
      periodic.set(vertx.setPeriodic(HOUR.toMillis(), due -> { }));
      return vertx.createHttpServer().requestHandler(request -> request.response().end()).listen(0, "127.0.0.1")
          .onComplete(listening);
    }, SingletonTest::never)).with(vertx -> Future.succeededFuture())));
    int port = await(listening.future()).actualPort();
    assertThat(failureCode(a.shared.close())).isEqualTo(ErrorCode.TIMEOUT);
    await(a.shared.close());
    assertThat(a.vertx.cancelTimer(periodic.get())).isFalse();
    Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() ->
        assertThatThrownBy(() -> new Socket("127.0.0.1", port).close()).isInstanceOf(ConnectException.class));
  }

  @Test
  void aFailedChildIsReportedAndItsParentIsStoppedAllTheSame() {
    Site a = new Site("a", HOUR).started();
    await(a.shared.singleton(name, () -> new Worker("a", 0) {
      @Override
      public Future<?> start() {
        return vertx.deployVerticle(verticle(own -> Future.succeededFuture(), () -> {
          throw new IllegalStateException("stuck");
        })).compose(id -> super.start());
      }
    }));
    assertMovesAfter(() -> await(a.vertx.close()));
    assertThat(reported).singleElement().satisfies(failure -> assertThat(failure).hasRootCauseMessage("stuck"));
  }

  @Test
  void aFailedStartEndsItsWorkAlthoughAChildFailsToStop() {
    Deployable child = verticle(vertx -> Future.succeededFuture(), () -> Future.failedFuture("stuck"));
    await(new Site("a", HOUR).started().shared.singleton(name, () -> !events.isEmpty() ? new Worker("a", 0)
        : verticle(vertx -> work(vertx).compose(begun -> vertx.deployVerticle(child))
            .compose(id -> Future.failedFuture("no start")), Future::succeededFuture)));
    awaitEvents("a works", "a started");
  }

  @Test
  void aWorkerThatNeverReturnsIsInterrupted() {
    Site a = impatient();
    await(a.shared.singleton(name, () -> (Context own) -> {
      events.add("a blocks");
      try {
        new CountDownLatch(1).await();
      } finally {
        events.add("a interrupted");
      }
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    awaitEvents("a blocks");
    a.shared.close();
    awaitEvents("a blocks", "a interrupted");
  }

  /** Vert.x would never cancel a timer that is set on a context which has been closed. */
  @Test
  void aStartThatCompletesAfterItsTimeIsStoppedAndLeavesNoTimer() {
    Site a = impatient();
    Promise<Void> late = Promise.promise();
    await(a.shared.singleton(name, () -> verticle(vertx -> {
      events.add("a starts");
      return Future.fromCompletionStage(late.future().toCompletionStage(), vertx.getOrCreateContext())
          .compose(now -> work(vertx));
    }, () -> Future.succeededFuture(events.add("a stopped")))));
    awaitEvents("a starts");
    Future<Void> closed = a.shared.close();
    Awaitility.await().atMost(Futures.PATIENCE).until(closed::isComplete);
    late.complete();
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> events.contains("a stopped") && !works.getAsBoolean());
    assertThat(reported).singleElement().satisfies(failure -> assertThat(failure).hasMessageContaining("in time"));
  }

  @Test
  void badArgumentsAreRefusedAtOnce() {
    BoroughSharedData shared = new Site("a", HOUR).shared;
    assertThat(List.of(shared.singleton(null, () -> new Worker("a", 0)), shared.singleton(name, null),
        shared.singleton(name, () -> new Worker("a", 0), new DeploymentOptions().setInstances(0))))
        .allSatisfy(refused -> assertThat(failureCode(refused)).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }
}
