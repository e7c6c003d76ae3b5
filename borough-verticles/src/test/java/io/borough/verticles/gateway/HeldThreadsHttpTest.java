package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.gateway.StatusHttpTest.concern;
import static io.borough.verticles.gateway.StatusHttpTest.eventually;
import static io.borough.verticles.gateway.StatusHttpTest.items;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.TaskInfo;
import io.borough.impl.async.Environment;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.Machine;
import io.borough.verticles.node.RealMachine;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The application's code holds threads of a real node. The class is alone in its JVM, to which it gives two carriers.
 * The watchdog polls often, and each of its polls can advance the ticker, so that no test spins for long.
 */
@NodeTest
class HeldThreadsHttpTest {
  private static final VirtualThreadSchedulerMXBean CARRIERS =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private static final String SLOW = SlowActor.class.getName();
  private static final InheritableThreadLocal<String> USER = new InheritableThreadLocal<>();

  private final int parallelism = CARRIERS.getParallelism();
  private final PrintStream err = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicInteger holding = new AtomicInteger();
  private final AtomicInteger polls = new AtomicInteger();
  private final AtomicLong skippedMs = new AtomicLong();
  private final Queue<String> users = new ConcurrentLinkedQueue<>();
  private final List<Future<?>> calls = new ArrayList<>();
  private volatile long skippedByPollMs;
  private volatile boolean lacksThreads;
  private Borough node;
  private int port;

  interface Slow {
    void spin();

    void hang();

    void nap();

    void offload();

    void startTask(String name);

    long ping();
  }

  interface Jobs {
    void render();

    void note();
  }

  final class SlowActor extends ServiceActor implements Slow {
    @Override
    public void spin() {
      compute();
    }

    @Override
    public void hang() {
      waitForRelease();
    }

    @Override
    public void nap() {
      holding.incrementAndGet();
      while (!released.isDone()) {
        LockSupport.parkNanos(50_000_000);
        Thread.interrupted(); // or the next wait would end at once, and this method would spin too
      }
      holding.decrementAndGet();
    }

    @Override
    public void offload() {
      Vertx.currentContext().executeBlocking(Executors.callable(HeldThreadsHttpTest.this::compute), false).await();
    }

    @Override
    public void startTask(String name) {
      if (name.equals("render")) {
        turn().runBlockingTask(name, Jobs.class, Jobs::render);
      } else {
        turn().runBlockingTask(name, Jobs.class, Jobs::note);
      }
    }

    @Override
    public long ping() {
      return 1;
    }
  }

  final class Printer implements Jobs {
    @Override
    public void render() {
      compute();
    }

    @Override
    public void note() {
      String before = USER.get();
      USER.set("ada");
      users.add(before + (Thread.currentThread().isDaemon() ? " on a daemon" : ""));
    }
  }

  final class SlowHandler extends RequestVerticle {
    @Override
    public Future<Payload> handle(Request request) {
      waitForRelease();
      return Future.succeededFuture();
    }
  }

  private final class TestTicker implements Ticker, Environment {
    @Override
    public long nanos() {
      return System.nanoTime() + skippedMs.get() * 1_000_000;
    }

    @Override
    public Environment environment() {
      return this;
    }

    @Override
    public ExecutorService newBlockingPool(String name, int threads) {
      return !lacksThreads ? Environment.super.newBlockingPool(name, threads) : Executors.newThreadPerTaskExecutor(
          task -> Thread.ofPlatform().stackSize(lacksThreads ? Long.MAX_VALUE / 2 : 0).daemon().unstarted(task));
    }
  }

  private void compute() {
    holding.incrementAndGet();
    while (!released.isDone()) {
      Thread.onSpinWait();
    }
    holding.decrementAndGet();
  }

  private void waitForRelease() {
    holding.incrementAndGet();
    released.join();
    holding.decrementAndGet();
  }

  @BeforeEach
  void start(@TempDir Path folder) {
    CARRIERS.setParallelism(2);
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    BoroughOptions options = new BoroughOptions().setHost("127.0.0.1").setTransport(Transport.SOCKETS).setShards(1)
        .setPort(0).setHttpPort(0).setDataDir(folder.toString()).setRequestTimeoutMs(600_000);
    options.getRaft().setFsync(false).setPollMs(50).setElectionTimeoutMs(400);
    Ticker ticker = new TestTicker();
    Machine real = new RealMachine(options, null, HostResolver.OF_MACHINE, ticker);
    Machine machine = (Machine) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Machine.class},
        (proxy, method, arguments) -> {
          Object result = method.invoke(real, arguments);
          return result instanceof Machine.Watch watch ? counted(watch) : result;
        });
    node = NodeProvider.dataNode(null, options, machine, ticker, NodeClock.SYSTEM);
    node.tasks(Jobs.class, task -> new Printer(), new TaskOptions().setTimeoutMs(600_000).setFirstPauseMs(50));
    await(node.start());
    port = await(node.ring()).nodes().getFirst().httpPort();
  }

  private Machine.Watch counted(Machine.Watch watch) {
    return new Machine.Watch(watch.add(), watch.blocked(), listener -> watch.onPoll().accept(() -> {
      skippedMs.addAndGet(skippedByPollMs);
      listener.run();
      polls.incrementAndGet();
    }));
  }

  @AfterEach
  void stop() {
    try {
      release();
      await(node.stop());
    } finally {
      CARRIERS.setParallelism(parallelism);
      System.setErr(err);
      err.print(log());
    }
  }

  private void release() {
    skippedByPollMs = 0;
    released.complete(null);
    eventually(holding::get, count -> count == 0);
    await(Future.join(calls).otherwiseEmpty());
  }

  private String log() {
    return log.toString(StandardCharsets.UTF_8);
  }

  private void deploy(String name, ThreadingModel model) {
    ActorOptions options = new ActorOptions().setTurnTimeoutMs(600_000);
    options.setThreadingModel(model);
    await(node.deployService(name + "/*", Slow.class, SlowActor::new, options));
    await(ping(name + "/1"));
  }

  private Future<Long> ping(String partition) {
    return node.call(Slow.class, partition, Slow::ping);
  }

  private void hold(String partition, Consumer<Slow> method) {
    int before = holding.get();
    calls.add(node.run(Slow.class, partition, method::accept));
    eventually(holding::get, count -> count > before);
  }

  private JsonObject statusWith(Predicate<JsonObject> condition) {
    return eventually(() -> new JsonObject(RawHttp.ask(port, "GET", "/status").text()),
        status -> items(status, "nodes").getFirst().containsKey("time") && condition.test(status));
  }

  /** Lets the time pass until the status has an item with all of these texts. */
  private JsonObject awaitItem(String kind, String... texts) {
    skippedByPollMs = 1_000;
    JsonObject status =
        statusWith(each -> List.of(texts).stream().allMatch(concern(each, kind).getString("message", "")::contains));
    skippedByPollMs = 0;
    return concern(status, kind);
  }

  private RawHttp.Answer readiness(int status) {
    return eventually(() -> RawHttp.ask(port, "GET", "/health/ready"), answer -> answer.status() == status);
  }

  private void awaitPolls(int count) {
    int before = polls.get();
    eventually(polls::get, now -> now > before + count);
  }

  private void assertRecovers() {
    release();
    readiness(200);
    statusWith(status -> concern(status, "NO_TURNS").isEmpty() && concern(status, "HELD_THREAD").isEmpty());
  }

  @Test
  void tasksThatComputeStopNoServiceAndNoTaskOfAnotherName() {
    deploy("shop", ThreadingModel.VIRTUAL_THREAD);
    hold("shop/1", slow -> slow.startTask("render"));
    hold("shop/2", slow -> slow.startTask("render"));

    await(node.run(Slow.class, "shop/3", slow -> slow.startTask("note")));
    eventually(users::size, count -> count == 1);
    await(node.run(Slow.class, "shop/4", slow -> slow.startTask("note")));
    eventually(users::size, count -> count == 2);
    assertThat(users).as("what each attempt has found in a thread-local").containsOnly("null on a daemon");
    release();
    eventually(() -> Thread.getAllStackTraces().keySet(),
        threads -> threads.stream().noneMatch(thread -> thread.getName().startsWith("borough-task-")));
  }

  @Test
  void anAttemptThatGetsNoThreadFailsWithTheCauseAndIsRepeated() {
    deploy("shop", ThreadingModel.VIRTUAL_THREAD);
    lacksThreads = true;
    await(node.run(Slow.class, "shop/1", slow -> slow.startTask("note")));

    TaskInfo task =
        eventually(() -> await(node.partition("shop/1").tasks(null, 1)).getFirst(), each -> each.failures() > 0);
    assertThat(task.lastFailure()).contains("unable to create native thread");
    lacksThreads = false;
    eventually(users::size, count -> count == 1);
  }

  @Test
  void codeThatServicesPassToExecuteBlockingStopsNoService() {
    deploy("shop", ThreadingModel.VIRTUAL_THREAD);
    hold("shop/1", Slow::offload);
    hold("shop/2", Slow::offload);

    assertThat(await(ping("shop/3"))).isOne();
  }

  @Test
  void methodsThatKeepAllCarriersAreNamedAndTheNodeIsNotReadyUntilTheyEnd() {
    List.of("a", "b", "healthy").forEach(name -> deploy(name, ThreadingModel.VIRTUAL_THREAD));
    hold("healthy/2", Slow::nap);
    hold("a/1", Slow::spin);
    hold("b/1", Slow::spin);
    calls.add(ping("healthy/1"));

    JsonObject item = awaitItem("NO_TURNS", SLOW + ".spin, of the actors of a/*", "the actors of b/*");
    assertThat(item.getString("severity")).isEqualTo("critical");
    assertThat(item.getString("message")).contains("HeldThreadsHttpTest.compute(").doesNotContain("healthy", "a/1");
    assertThat(item.getString("partition")).isIn("a/1", "b/1");
    assertThat(readiness(503).json().getString("message")).contains("turns: ", SLOW + ".spin").doesNotContain("a/");
    assertThat(await(node.readiness()).causes()).contains(SLOW + ".spin");
    eventually(this::log, text -> text.contains("This node cannot run turns") && text.contains("for partition a/1"));
    skippedMs.addAndGet(10_000);
    awaitPolls(2);
    assertThat(items(statusWith(any -> true), "attention")).map(JsonObject::encode)
        .noneMatch(text -> text.contains("healthy"));
    assertRecovers();
    assertThat(await(ping("healthy/3"))).isOne();
    assertThat(eventually(this::log, text -> text.contains("runs turns again"))).doesNotContain("healthy/");
  }

  @Test
  void virtualThreadsOfTheApplicationThatKeepAllCarriersAreNamed() {
    deploy("shop", ThreadingModel.VIRTUAL_THREAD);
    Thread.startVirtualThread(this::compute);
    Thread.startVirtualThread(this::compute);

    awaitItem("NO_TURNS", getClass().getName() + ".compute, which is not deployed in Borough");
    readiness(503);
    assertRecovers();
  }

  @Test
  void aNodeWithoutServicesOnVirtualThreadsNeedsNoCarrier() {
    deploy("shop", ThreadingModel.EVENT_LOOP);
    Thread.startVirtualThread(this::compute);
    Thread.startVirtualThread(this::compute);
    skippedByPollMs = 1_000;
    awaitPolls(6);

    assertThat(log()).doesNotContain("cannot run turns");
  }

  @ParameterizedTest
  @CsvSource({"VIRTUAL_THREAD, spin, has kept a carrier", "VIRTUAL_THREAD, hang, has waited",
      "WORKER, hang, has held up its instance", "EVENT_LOOP, hang, has blocked an event loop"})
  void oneMethodThatHoldsItsThreadIsNamedAndTheNodeStaysReady(ThreadingModel model, String method, String does) {
    deploy("slow", model);
    deploy("healthy", ThreadingModel.VIRTUAL_THREAD);
    hold("slow/1", method.equals("spin") ? Slow::spin : Slow::hang);

    JsonObject item = awaitItem("HELD_THREAD", SLOW + "." + method + ", of the actors of slow/*, " + does);
    assertThat(item.getString("partition")).isEqualTo("slow/1");
    readiness(200);
    eventually(this::log, text -> text.contains("A thread is held: " + SLOW + "." + method));
    assertRecovers();
    assertThat(log()).containsOnlyOnce("A thread is held").doesNotContain("cannot run turns");
  }

  @ParameterizedTest
  @CsvSource({"EVENT_LOOP", "WORKER"})
  void aNodeWhoseOnlyInstanceIsHeldIsNotReady(ThreadingModel model) {
    deploy("slow", model);
    hold("slow/1", Slow::hang);

    awaitItem("NO_TURNS", SLOW + ".hang, of the actors of slow/*");
    readiness(503);
    assertRecovers();
  }

  @Test
  void aNodeWhoseHandlersBlockAllTheirEventLoopsIsNotReady() {
    for (String name : List.of("a", "b")) {
      await(node.deploy(name + "/*", SlowHandler::new, new DeploymentOptions()));
    }
    List.of("a/1", "b/1").forEach(partition -> calls.add(node.request(partition, Payload.of(null))));

    awaitItem("NO_TURNS", SlowHandler.class.getName() + ".handle, of the handlers of a/*", "the handlers of b/*");
    readiness(503);
    assertRecovers();
  }
}
