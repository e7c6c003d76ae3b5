package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Task;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Thousands of partitions each block in a call of another service, on nodes with 256 MiB. {@code borough.partitions}
 * sets their number.
 */
@ProcessTest
@LongTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class BlockedCallsTest {
  private static final int PARTITIONS = Integer.getInteger("borough.partitions", 20_000);
  private static final long TIMEOUT_MS = 60_000;

  @TempDir
  private Path folder;
  private ForkedCluster cluster;
  private Borough client;

  /** Calls the stock of its own number. */
  public interface Buyer {
    long buy(int number, long round);

    @Shared
    long bought();

    void hang();

    void compute();
  }

  /** Takes a while to answer. */
  public interface Stock {
    long take();

    @Shared
    long taken();
  }

  /** The tasks that compute. */
  public interface Printer {
    void print();
  }

  public static final class BuyerActor extends ServiceActor implements Buyer {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public long buy(int number, long round) {
      turn().service(Stock.class, "stock/" + number, once("take " + round)).take();
      return count.update(before -> before + 1);
    }

    @Override
    public long bought() {
      return count.get();
    }

    @Override
    public void hang() {
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void compute() {
      turn().runBlockingTask("first", Printer.class, Printer::print);
      turn().runBlockingTask("second", Printer.class, Printer::print);
    }
  }

  public static final class StockActor extends ServiceActor implements Stock {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public long take() {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
      return count.update(before -> before + 1);
    }

    @Override
    public long taken() {
      return count.get();
    }
  }

  public static final class EndlessPrinter implements Printer {
    public EndlessPrinter(Task task) {}

    @Override
    public void print() {
      while (!Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
    }
  }

  @BeforeEach
  void start() {
    cluster = new ForkedCluster(folder, "--actor", "buyer/*=" + BuyerActor.class.getName(), "--actor",
        "stock/*=" + StockActor.class.getName(), "--tasks",
        Printer.class.getName() + "=" + EndlessPrinter.class.getName()).onSockets().measured().withHeapMib(256)
        .start(3);
    client = cluster.client(new BoroughOptions());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void eachCallCountsOnceThroughARedeploymentAndAKillBesideAHangAndTwoComputingTasks() throws Exception {
    client.service(Buyer.class, "buyer/printing").compute();
    AtomicInteger done = new AtomicInteger();
    AtomicBoolean calm = new AtomicBoolean();
    long[] bought = new long[PARTITIONS];
    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        callers.submit(() -> keepHanging(calm));
        var all = IntStream.range(0, PARTITIONS).mapToObj(i -> callers.submit(() -> buyUntil(calm, i, done))).toList();

        awaitDone(done, PARTITIONS / 10);
        for (ForkedNode node : cluster.nodes()) {
          assertThat(node.stop()).isZero();
          cluster.restore();
        }
        System.out.println(done + " calls had ended after the redeployment");
        cluster.node(0).kill();
        cluster.restore();
        System.out.println(done + " calls had ended after the kill");
        calm.set(true);
        for (int i = 0; i < PARTITIONS; i++) {
          bought[i] = all.get(i).get();
        }
      } finally {
        callers.shutdownNow();
      }
    }
    for (int i = 0; i < PARTITIONS; i += 1_000) {
      List<Future<Long>> counts = IntStream.range(i, Math.min(PARTITIONS, i + 1_000)).boxed()
          .flatMap(each -> Stream.of(client.call(Buyer.class, "buyer/" + each, patient(), Buyer::bought),
              client.call(Stock.class, "stock/" + each, patient(), Stock::taken))).toList();
      assertThat(await(Future.all(counts)).<Long>list()).isEqualTo(IntStream.range(i, i + counts.size() / 2).boxed()
          .flatMap(each -> Stream.of(bought[each], bought[each])).toList());
    }
    assertThat(cluster.nodes()).allMatch(ForkedNode::isAlive).noneMatch(node -> node.errors().contains("OutOfMemory"));
  }

  private Void keepHanging(AtomicBoolean calm) throws InterruptedException {
    while (!calm.get()) {
      client.run(Buyer.class, "buyer/hanging", Buyer::hang).otherwiseEmpty().await();
      TimeUnit.SECONDS.sleep(1);
    }
    return null;
  }

  /** Keeps one call of a partition open until the faults are over, and returns how many there were. */
  private long buyUntil(AtomicBoolean calm, int number, AtomicInteger done) throws InterruptedException {
    long count = 0;
    do {
      long round = ++count;
      assertThat(retried(() -> client.service(Buyer.class, "buyer/" + number, once("buy " + round)).buy(number, round)))
          .isEqualTo(round);
      done.incrementAndGet();
    } while (!calm.get());
    return count;
  }

  private void awaitDone(AtomicInteger done, int count) {
    Awaitility.await().atMost(15, TimeUnit.MINUTES).pollInterval(100, TimeUnit.MILLISECONDS)
        .failFast("a node has ended", () -> !cluster.nodes().stream().allMatch(ForkedNode::isAlive))
        .until(() -> done.get() >= count);
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(TIMEOUT_MS);
  }

  private static RequestOptions once(String id) {
    return patient().setRequestId(id);
  }

  /** Repeats a call with its request id, as a caller does whom an overload or a fault has turned away. */
  private static long retried(LongSupplier call) throws InterruptedException {
    while (true) {
      try {
        return call.getAsLong();
      } catch (BoroughException e) {
        TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(1_000, 10_000));
      }
    }
  }
}
