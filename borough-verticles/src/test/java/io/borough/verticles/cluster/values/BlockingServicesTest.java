package io.borough.verticles.cluster.values;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Vector;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A service with plain results may block without an option, and no call of it stops those of other partitions. */
@NodeTest
class BlockingServicesTest {
  @RegisterExtension
  static final ServiceNode NODE = new ServiceNode();

  private static final AtomicInteger DEPLOYMENTS = new AtomicInteger();
  private static final long SHORT_MS = 1_000;

  private final String prefix = "desk" + DEPLOYMENTS.incrementAndGet() + "/";
  private final Map<String, Work> works = new ConcurrentHashMap<>();
  private final Queue<String> events = new ConcurrentLinkedQueue<>();
  private final Semaphore gate = new Semaphore(0);
  private volatile boolean over;
  private String deployment;

  /** Runs the test's code as a turn or a read. */
  interface Desk {
    String run(String work);

    @Shared
    String look(String work);
  }

  private interface Work {
    Object run(DeskActor actor) throws Exception;
  }

  private final class DeskActor extends ServiceActor implements Desk {
    private final Table<String, String> rows = declareTable("rows", String.class, String.class);
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public String run(String work) {
      try {
        return String.valueOf(works.get(work).run(this));
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public String look(String work) {
      return run(work);
    }

    boolean onCommit(Runnable code) {
      count.update(before -> before + 1);
      turn().onCommit(_ -> code.run());
      return true;
    }

    Turn ownTurn() {
      return turn();
    }

    Desk other(String name) {
      return turn().service(Desk.class, prefix + name, patient());
    }
  }

  private void deploy(DeploymentOptions options) {
    deployment = await(NODE.borough().deployService(prefix + "*", Desk.class, DeskActor::new, options));
  }

  private static DeploymentOptions virtual(long turnTimeoutMs) {
    return new ActorOptions().setTurnTimeoutMs(turnTimeoutMs).setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
  }

  @AfterEach
  void undeploy() {
    over = true;
    gate.release(1_000);
    await(NODE.vertx().undeploy(deployment));
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(20_000);
  }

  private String named(Work work) {
    String name = "work " + System.identityHashCode(work);
    works.put(name, work);
    return name;
  }

  private Future<String> run(Object partition, Work work) {
    String name = named(work);
    return NODE.borough().call(Desk.class, prefix + partition, patient(), desk -> desk.run(name));
  }

  private Future<String> look(Object partition, Work work) {
    String name = named(work);
    return NODE.borough().call(Desk.class, prefix + partition, patient(), desk -> desk.look(name));
  }

  private void awaitEvent(String event) {
    Awaitility.await().until(() -> events.contains(event));
  }

  private void assertServes(String partition) {
    assertThat(await(run(partition, actor -> "served"))).isEqualTo("served");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutAnOptionAReadACallAndASleepAreStatements(boolean byClass) {
    deployment = await(byClass ? NODE.borough().deployActor(prefix + "*", DeskActor::new, new DeploymentOptions())
        : NODE.borough().deployService(prefix + "*", Desk.class, DeskActor::new, new ActorOptions()));

    assertThat(await(run("a", actor -> {
      Thread.sleep(1);
      return actor.rows.get("uncached").await() + actor.other("b").run(named(other -> other.rows.get("x").await()));
    }))).isEqualTo("nullnull");
  }

  @Test
  void theDefaultKeepsTheOtherOptions() throws IOException {
    try (URLClassLoader loader = new URLClassLoader(new URL[0], getClass().getClassLoader())) {
      deploy(new DeploymentOptions().setClassLoader(loader).setInstances(2).setWorkerPoolName("desks")
          .setConfig(JsonObject.of("size", 7)));

      assertThat(await(run("a", actor -> List.of(Thread.currentThread().getContextClassLoader() == loader,
          Vertx.currentContext().getInstanceCount(), Vertx.currentContext().config().getInteger("size"),
          NODE.vertx().executeBlocking(() -> Thread.currentThread().getName().startsWith("desks")).await()))))
          .isEqualTo("[true, 2, 7, true]");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void withoutVirtualThreadsAnAwaitFailsAlsoForARowInMemory(ThreadingModel model) {
    deploy(new ActorOptions().setThreadingModel(model));
    await(run("a", actor -> {
      actor.rows.put("key", "cached");
      return "";
    }));

    for (Work work : List.<Work>of(actor -> actor.rows.get("key").await(), actor -> actor.rows.get("other").await(),
        actor -> actor.rows.get("key").map(String::length).await(1, TimeUnit.SECONDS),
        actor -> actor.rows.update("key", before -> "new").await(), actor -> Promise.promise().future().await())) {
      assertThat(failure(run("a", work))).hasMessageContaining("setThreadingModel(VIRTUAL_THREAD)");
    }
  }

  @Test
  void anExpiredAwaitStopsNoCall() {
    deploy(virtual(30_000));
    Promise<Void> late = Promise.promise();

    assertThat(await(run("a", actor -> {
      try {
        return NODE.vertx().timer(300).onComplete(late).await(1, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        return "expired";
      }
    }))).isEqualTo("expired");
    await(late.future());

    assertServes("a");
    assertServes("b");
  }

  /** The reads of one partition share a strand, which the one that waits for the lock must give up. */
  @ParameterizedTest
  @ValueSource(strings = {"turns monitor", "turns lock", "reads monitor", "reads lock"})
  void callsAwaitWithinOneLock(String kind) {
    deploy(virtual(30_000));
    assertServes("a");
    ReentrantLock lock = new ReentrantLock();
    Callable<Void> pause = () -> NODE.vertx().timer(50).await();
    Work locking = actor -> {
      if (kind.endsWith("monitor")) {
        synchronized (lock) {
          return pause.call();
        }
      }
      lock.lockInterruptibly();
      try {
        return pause.call();
      } finally {
        lock.unlock();
      }
    };

    assertThat(await(Future.all(IntStream.range(0, 4)
        .mapToObj(each -> kind.startsWith("turns") ? run(each, locking) : look("a", locking)).toList())).list())
        .containsOnly("null");
  }

  @ParameterizedTest
  @ValueSource(strings = {"turn latch", "turn await", "turn update", "turn twice", "read latch", "read await"})
  void aCallThatWaitsForEverIsInterruptedAndWritesNothing(String kind) {
    deploy(virtual(SHORT_MS));
    assertServes("a");
    Work hanging = actor -> {
      try {
        if (kind.endsWith("latch")) {
          new CountDownLatch(1).await();
        } else if (kind.endsWith("update")) {
          return actor.rows.update("uncached", before -> awaitForEver()).await();
        } else if (kind.endsWith("twice")) {
          awaitForEver();
        }
        return awaitForEver();
      } catch (InterruptedException e) {
        return events.add("interrupted");
      } finally {
        actor.count.set(1L);
      }
    };

    assertThat(failure(kind.startsWith("turn") ? run("a", hanging) : look("a", hanging)).code())
        .isEqualTo(ErrorCode.TURN_FAILED);

    Awaitility.await().until(() -> events.size() == (kind.matches(".*(update|twice)") ? 2 : 1));
    assertThat(await(run("a", actor -> actor.count.get()))).isEqualTo("0");
  }

  private String awaitForEver() {
    try {
      return Promise.<String>promise().future().await();
    } catch (Exception e) {
      events.add(e.getClass().getSimpleName());
      return "late";
    }
  }

  @Test
  void aCycleOfCallsEndsAtItsTimeout() {
    deploy(virtual(SHORT_MS));
    Desk first = NODE.borough().service(Desk.class, prefix + "a", patient());

    assertThat(failure(run("a", a -> a.other("b").run(named(b -> first.run(named(again -> "late")))))).code())
        .isEqualTo(ErrorCode.TURN_FAILED);
    assertServes("a");
    assertServes("b");
  }

  @Test
  void aWaitInNativeCodeStopsNoOtherPartition() throws IOException {
    deploy(virtual(60_000));
    Process silent = new ProcessBuilder("cat").start();
    try {
      Future<String> reading = run("a", actor -> events.add("reads") ? silent.getInputStream().read() : 0);
      awaitEvent("reads");

      assertServes("b");
      assertThat(reading.isComplete()).isFalse();
    } finally {
      silent.getOutputStream().close();
    }
  }

  private Object spin() {
    events.add("spins");
    while (!over) {
      Thread.yield(); // so that one carrier suffices
    }
    return "";
  }

  @Test
  void othersWaitForACallThatComputesUntilItsTimeout() {
    deploy(virtual(3 * SHORT_MS));
    assertServes("b");
    Future<String> spinning = run("a", actor -> {
      long begunNanos = System.nanoTime();
      works.put("since", other -> System.nanoTime() - begunNanos > TimeUnit.MILLISECONDS.toNanos(2_500));
      return spin();
    });
    awaitEvent("spins");

    assertThat(await(run("b", actor -> works.get("since").run(actor)))).isEqualTo("true");
    assertThat(failure(spinning).code()).isEqualTo(ErrorCode.TURN_FAILED);
  }

  @Test
  void withTheOptionOthersRunBesideACallThatComputes() {
    deploy(new ActorOptions().setTurnTimeoutMs(60_000).setConcurrentWhenBlocked(true));
    Future<String> spinning = run("a", actor -> spin());
    awaitEvent("spins");

    assertServes("b");
    assertThat(spinning.isComplete()).isFalse();
  }

  @Test
  void aServiceThatIgnoresInterruptsAndSpinsIsRedeployed() {
    deploy(virtual(60_000));
    run("a", actor -> {
      events.add("waits");
      gate.acquireUninterruptibly();
      return "";
    });
    awaitEvent("waits");
    run("b", actor -> spin());
    awaitEvent("spins");
    works.replaceAll((name, work) -> actor -> "again");

    await(NODE.vertx().undeploy(deployment));
    deploy(virtual(60_000));

    assertServes("a");
    assertServes("b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noCallSeesTheThreadLocalOfAnother(boolean awaitsAndRemoves) {
    deploy(virtual(30_000));
    ThreadLocal<String> local = new InheritableThreadLocal<>();
    Work setting = actor -> {
      String seen = local.get();
      local.set("another call's");
      if (awaitsAndRemoves) {
        NODE.vertx().timer(5).await();
        local.remove();
      }
      return seen;
    };

    assertThat(await(Future.all(IntStream.range(0, 100).mapToObj(each -> run(each, setting)).toList())).list())
        .containsOnly("null");
  }

  @Test
  void noCommitHandlerSeesTheThreadLocalOfACall() {
    deploy(new ActorOptions());
    ThreadLocal<String> local = new ThreadLocal<>();
    Work setting = actor -> {
      local.set("a call's");
      return actor.onCommit(() -> events.add(String.valueOf(local.get())));
    };

    await(Future.all(IntStream.range(0, 300).mapToObj(each -> run(each % 30, setting)).toList()));

    Awaitility.await().until(() -> events.size() == 300);
    assertThat(events).containsOnly("null");
  }

  @Test
  void theUpdatesOfThreadsThatShareATurnAllCount() {
    deploy(new ActorOptions());

    for (int round = 0; round < 5; round++) {
      assertThat(await(run(round, actor -> {
        Turn turn = actor.ownTurn();
        IntStream.range(0, 500).boxed().gather(Gatherers.mapConcurrent(16, each -> {
          actor.rows.in(turn).put("row " + each, "");
          actor.rows.in(turn).update("all", before -> before == null ? "." : before + ".");
          return actor.count.in(turn).update(before -> before + 1);
        })).toList();
        return actor.count.get() + " " + actor.rows.get("all").await().length();
      }))).isEqualTo("500 500");
    }
  }

  @Test
  void aStageOfACallCanBeJoined() {
    deploy(new ActorOptions());

    assertThat(await(run("a", actor -> run("b", other -> "answer").toCompletionStage().toCompletableFuture().join())))
        .isEqualTo("answer");
  }

  @Test
  void aStageOfARowThatIsNotInMemoryCanBeJoined() {
    deploy(new ActorOptions());

    assertThat(await(run("a", actor -> actor.rows.get("x").toCompletionStage().toCompletableFuture().get()
        + actor.rows.get("y").toCompletionStage().thenApply(row -> "!").toCompletableFuture().join())))
        .isEqualTo("null!");
  }

  @Test
  void theTimeoutOfATurnSparesTheCommitHandlerBeforeIt() {
    deploy(new ActorOptions());
    await(run("a", actor -> actor.onCommit(() -> {
      gate.acquireUninterruptibly();
      events.add("interrupted: " + Thread.interrupted());
    })));
    Awaitility.await().until(gate::hasQueuedThreads);
    String late = named(actor -> "late");

    failure(NODE.borough().call(Desk.class, prefix + "a", new RequestOptions().setTimeoutMs(300), at -> at.run(late)));
    assertServes("a");
    gate.release();

    awaitEvent("interrupted: false");
  }

  @Test
  void readsOfOnePartitionAwaitWithAConnectionOfAPool() {
    deploy(new ActorOptions());
    assertServes("a");
    BlockingQueue<String> pool = new ArrayBlockingQueue<>(1, false, List.of("connection"));
    Work using = actor -> {
      String connection = pool.take();
      NODE.vertx().timer(50).await();
      return pool.add(connection);
    };

    assertThat(await(Future.all(look("a", using), look("a", using), look("a", using))).list()).containsOnly("true");
  }

  @Test
  void aReadThatHasLeftItsActorToAnotherIsInterruptedAtItsTimeout() {
    deploy(virtual(600_000));
    assertServes("a");
    Promise<Void> resumed = Promise.promise();
    Future<String> first = look("a", actor -> events.add("awaits") ? resumed.future().await() : null);
    awaitEvent("awaits");
    String waiting = named(actor -> {
      try {
        resumed.complete();
        gate.acquire();
        return "";
      } catch (InterruptedException e) {
        return events.add("interrupted");
      }
    });

    NODE.borough().call(Desk.class, prefix + "a", new RequestOptions().setTimeoutMs(SHORT_MS), at -> at.look(waiting));

    await(first);
    awaitEvent("interrupted");
  }

  @Test
  void aCallbackThatComputesHoldsOthersUpOnlyUntilItsCallsTimeout() {
    deployment = await(NODE.borough().deployActor(prefix + "*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        return turn.partition().endsWith("a") ? NODE.vertx().timer(1).map(_ -> Payload.of(spin()))
            : Future.succeededFuture(Payload.of("served"));
      }
    }, virtual(600_000)));
    NODE.borough().request(prefix + "a", Payload.of(""), new RequestOptions().setTimeoutMs(SHORT_MS));
    awaitEvent("spins");

    assertThat(await(NODE.borough().request(prefix + "b", Payload.of(""), patient())).body(String.class))
        .isEqualTo("served");
  }

  /** Has a getter that waits for the lock of its list. */
  record Lines(List<String> lines) {}

  @Test
  void aReplyWhoseEncodingWaitsForALockStopsNoCall() {
    List<String> lines = new Vector<>(List.of("line"));
    deployment = await(NODE.borough().deployActor(prefix + "*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        if (turn.partition().endsWith("a")) {
          synchronized (lines) {
            events.add("locked");
            NODE.vertx().timer(300).await();
          }
        }
        return Future.succeededFuture(Payload.of(new Lines(lines)));
      }
    }, virtual(600_000)));
    Future<Payload> locking = NODE.borough().request(prefix + "a", Payload.of(""), patient());
    awaitEvent("locked");

    assertThat(await(NODE.borough().request(prefix + "b", Payload.of(""), patient())).body(Lines.class).lines())
        .containsExactly("line");
    await(locking);
  }

  @Test
  void manyCallsBlockAtOnce() {
    deploy(new ActorOptions());
    CountDownLatch all = new CountDownLatch(500);
    Work meeting = actor -> {
      all.countDown();
      return all.await(1, TimeUnit.MINUTES);
    };

    assertThat(await(Future.all(IntStream.range(0, 500).mapToObj(each -> run(each, meeting)).toList())).list())
        .containsOnly("true");
  }
}
