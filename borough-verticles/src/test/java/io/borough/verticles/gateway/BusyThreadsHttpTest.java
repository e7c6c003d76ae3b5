package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.gateway.StatusHttpTest.eventually;
import static io.borough.verticles.gateway.StatusHttpTest.items;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Turn;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.Machine;
import io.borough.verticles.node.ProcessorTimes;
import io.borough.verticles.node.RealMachine;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real node finds and names its threads. Only the long test counts on getting a whole processor. In the other test
 * the node's machine says that the chosen threads never wait, and the test advances the ticker to make that last.
 */
@NodeTest
class BusyThreadsHttpTest {
  private static final Payload BODY = Payload.of("body");
  private static final long TURN_NANOS = Duration.ofMillis(20).toNanos();

  private final AtomicLong skippedMs = new AtomicLong();
  private final Ticker ticker = () -> System.nanoTime() + skippedMs.get() * 1_000_000;
  private volatile LongPredicate isBusy = thread -> false;
  private volatile boolean stopping;
  private Borough node;
  private int port;

  private void start(Path folder, UnaryOperator<ProcessorTimes> readings) {
    BoroughOptions options = new BoroughOptions().setHost("127.0.0.1").setTransport(Transport.SOCKETS).setShards(1)
        .setPort(0).setHttpPort(0).setDataDir(folder.toString()).setRequestTimeoutMs(60_000);
    options.getRaft().setFsync(false).setPollMs(50);
    Machine real = new RealMachine(options, null, HostResolver.OF_MACHINE, ticker);
    Machine machine = (Machine) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Machine.class},
        (proxy, method, arguments) -> {
          Object result = method.invoke(real, arguments);
          return result instanceof ProcessorTimes times ? readings.apply(times) : result;
        });
    node = NodeProvider.dataNode(null, options, machine, ticker, NodeClock.SYSTEM);
    await(node.start());
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  private ProcessorTimes withBusyThreads(ProcessorTimes real) {
    Map<Long, Long> threadNanos = new TreeMap<>(real.threadNanos());
    threadNanos.replaceAll((thread, nanos) -> isBusy.test(thread) ? ticker.nanos() : nanos);
    return new ProcessorTimes(16, real.processNanos(), 0, threadNanos);
  }

  @AfterEach
  void stop() {
    stopping = true;
    if (node != null) {
      await(node.stop());
    }
  }

  private List<String> messagesLater() {
    skippedMs.addAndGet(10_000);
    return messages();
  }

  private List<String> messages() {
    return items(eventually(() -> new JsonObject(RawHttp.ask(port, "GET", "/status").text()),
        status -> items(status, "nodes").get(0).containsKey("time")), "attention").stream()
        .filter(item -> item.getString("kind").equals("BUSY_THREAD")).map(item -> item.getString("message")).toList();
  }

  private double metric(String series) {
    return RawHttp.ask(port, "GET", "/metrics").text().lines().filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findFirst().orElseThrow();
  }

  @Test
  void aBusyThreadIsNamedWithItsRemedyUntilItRests(@TempDir Path folder) {
    start(folder, this::withBusyThreads);
    AtomicLong ofActors = new AtomicLong();
    await(node.deployActor("cart/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        ofActors.set(Thread.currentThread().threadId());
        return Future.succeededFuture(BODY);
      }
    }, new ActorOptions()));
    await(node.request("cart/1", BODY));

    isBusy = thread -> thread == ofActors.get();
    assertThat(eventually(this::messagesLater, all -> !all.isEmpty())).singleElement().asString()
        .contains(node.nodeId(), "the actors of cart/*", "ActorOptions.setInstances", "--actor-instances");
    assertThat(metric("borough_threads_limiting")).isOne();
    assertThat(metric("borough_threads_busy_percent{name=\"cart/*\",work=\"actors\"}")).isGreaterThanOrEqualTo(85);

    isBusy = thread -> false;
    eventually(this::messagesLater, List::isEmpty);
    assertThat(metric("borough_threads_limiting")).isZero();

    node.turns("sum/*", turn -> Future.succeededFuture(BODY));
    await(node.request("sum/1", BODY));
    await(node.deploy("echo/*", () -> new RequestVerticle() {
      @Override
      public Future<Payload> handle(Request request) {
        return Future.succeededFuture(BODY);
      }
    }, new DeploymentOptions()));
    await(node.partition("plain").put(Buffer.buffer("key"), Buffer.buffer("value")));
    isBusy = thread -> true;
    List<String> others = List.of("the functions of sum/*", "the handlers of echo/*", "the node's shards",
        "the writes of shard 1", "borough split");
    eventually(() -> String.join(" ", messagesLater()), all -> others.stream().allMatch(all::contains));
  }

  interface Oven {
    void bake();
  }

  private final class OvenActor extends ServiceActor implements Oven {
    @Override
    public void bake() {
      while (!stopping) {
        Thread.yield();
      }
    }
  }

  @Test
  void anInstanceOnVirtualThreadsCountsAsOneThread(@TempDir Path folder) {
    start(folder, UnaryOperator.identity());
    await(node.deployService("oven/*", Oven.class, OvenActor::new));
    node.run(Oven.class, "oven/1", new RequestOptions().setTimeoutMs(60_000), Oven::bake);

    eventually(() -> {
      skippedMs.addAndGet(1_000);
      return RawHttp.ask(port, "GET", "/metrics").text();
    }, text -> text.lines().anyMatch(line -> line.matches("borough_threads_busy_percent.name=.oven/.*\\} [1-9].*")));
  }

  /** Needs half a minute in which other processes leave one and a half processors free. */
  @Test
  @LongTest
  void anActorsThreadThatReallySpinsIsNamedWithItsOption(@TempDir Path folder) {
    assumeTrue(Runtime.getRuntime().availableProcessors() > 1, "a second processor must be idle");
    start(folder, UnaryOperator.identity());
    await(node.deployActor("cart/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < TURN_NANOS) {
          Thread.onSpinWait();
        }
        return Future.succeededFuture(BODY);
      }
    }, new ActorOptions()));

    AtomicReference<Throwable> failure = new AtomicReference<>();
    for (int cart = 0; cart < 4; cart++) { // several callers, so that the thread never waits for a request
      keepCalling("cart/" + cart, failure);
    }
    List<String> messages = Awaitility.await().atMost(Duration.ofMinutes(4)).pollInterval(Duration.ofSeconds(1))
        .until(this::messages, all -> !all.isEmpty() || failure.get() != null);

    assertThat(failure.get()).isNull();
    assertThat(messages).singleElement().asString()
        .contains(node.nodeId(), "the actors of cart/*", "ActorOptions.setInstances", "--actor-instances");
  }

  private void keepCalling(String partition, AtomicReference<Throwable> failure) {
    if (!stopping) {
      node.request(partition, BODY).onSuccess(reply -> keepCalling(partition, failure)).onFailure(failure::set);
    }
  }
}
