package io.borough.examples.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures records from Kafka and transfers in alternating rounds, each until its last credit has taken effect. Three
 * nodes, the broker and the client share one JVM. It runs only with {@code -Dtest=KafkaRate}; {@code -Drounds} and
 * {@code -Dcount} set its size, and the first rounds warm the JVM.
 */
@BoroughTest(nodes = 3, callSeconds = 60, timeoutSeconds = 600)
class KafkaRate {
  private static final int ROUNDS = Integer.getInteger("rounds", 6);
  private static final int COUNT = Integer.getInteger("count", 20_000);
  private static final int IN_FLIGHT = 512;
  private static final int PARTITIONS = 3;
  private static final List<String> ACCOUNTS = IntStream.range(0, 1_000).mapToObj(String::valueOf).toList();

  @Configure
  static void configure(BoroughOptions options) {
    options.getRaft().setFsync(true);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(AccountActor.deploy(node), InletActor.deploy(node));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void measure(Borough borough, BoroughCluster cluster, @TempDir Path folder) throws IOException {
    Vertx vertx = Vertx.vertx();
    try (Broker broker = new Broker(folder)) {
      long sum = 0;
      for (int round = 1; round <= ROUNDS; round++) {
        Topic topic = Topic.create(broker, "round-" + round, PARTITIONS);
        sum += topic.credit(ACCOUNTS, COUNT);
        List<Inlet> inlets = IntStream.range(0, PARTITIONS).mapToObj(number -> topic.inlet(borough, number)).toList();
        double records = perSecond(cluster, () -> {
          vertx.deployVerticle(new TopicReader(borough, broker.clientConfig(), topic.name(), System.err::println));
          await().atMost(Duration.ofMinutes(10)).until(() -> inlets.stream().mapToLong(Inlet::offset).sum() == COUNT);
        });
        vertx.deploymentIDs().forEach(id -> vertx.undeploy(id).await());
        AtomicInteger started = new AtomicInteger();
        double transfers = perSecond(cluster, () ->
            Future.all(IntStream.range(0, IN_FLIGHT).mapToObj(i -> transfer(borough, started)).toList()).await());
        System.out.printf("round %d: %.0f records a second, %.0f transfers a second, ratio %.2f%n",
            round, records, transfers, records / transfers);
      }
      List<Future<Long>> balances =
          ACCOUNTS.stream().map(name -> borough.call(Account.class, "account/" + name, Account::balance)).toList();
      assertThat(balances.stream().mapToLong(balance -> balance.await()).sum()).isEqualTo(sum);
    } finally {
      vertx.close().await();
    }
  }

  private static double perSecond(BoroughCluster cluster, Runnable work) {
    long start = System.nanoTime();
    work.run();
    cluster.awaitDrained();
    return COUNT * 1e9 / (System.nanoTime() - start);
  }

  /** Makes one transfer after another. */
  private static Future<Void> transfer(Borough borough, AtomicInteger started) {
    int number = started.getAndIncrement();
    int from = number % ACCOUNTS.size();
    String to = ACCOUNTS.get((from + 1 + number / ACCOUNTS.size()) % ACCOUNTS.size());
    return number >= COUNT ? Future.succeededFuture()
        : borough.run(Account.class, "account/" + ACCOUNTS.get(from), account -> account.transfer(to, 1))
            .compose(done -> transfer(borough, started));
  }
}
