package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.faults.StepServer.Point;
import io.borough.examples.faults.StepServer.Step;
import io.borough.examples.shop.OrderActor;
import io.borough.examples.shop.PaymentProvider;
import io.borough.examples.shop.StockActor;
import io.borough.examples.transfer.AccountActor;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.Pace;
import io.borough.verticles.kit.history.Bank;
import io.borough.verticles.kit.history.LedgerActor;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Messages, tasks and the examples that use them, on three processes that fail. The tests share the cluster. */
@ProcessTest
class SagasUnderFaultsTest {
  static final Duration LIMIT = Duration.ofMinutes(2);

  private static final long PATIENCE_MS = 80_000; // every call outlasts every fault, so that its outcome is known

  private static Vertx vertx;
  private static PaymentProvider provider;
  private static StepServer steps;
  private static Map<String, String> environment; // of the nodes
  private static Path losses;
  private static ForkedCluster cluster;
  private static Borough client;
  private static int runs;

  private Random random;

  private enum Fault { KILL, PAUSE, LOST_REPLIES, JOIN_AND_LEAVE }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    losses = Files.createDirectory(folder.resolve("losses"));
    vertx = Vertx.vertx();
    provider = Shop.provider(vertx);
    steps = new StepServer(vertx);
    environment = Map.of(ReplyLoss.FOLDER, losses.toString(), SagaNode.STEPS, steps.url(),
        SagaNode.PROVIDER, await(provider.listen(vertx)).toString());
    cluster = new ForkedCluster(folder.resolve("cluster"), "--handler", "loss=" + ReplyLoss.class.getName(),
        "--actor", "ledger/*=" + LedgerActor.class.getName(), "--actor", "account/*=" + AccountActor.class.getName(),
        "--actor", "order/*=" + OrderActor.class.getName(), "--actor", "stock/*=" + StockActor.class.getName(),
        "--actor", "steps/*=" + Steps.Actor.class.getName());
    cluster.start(Stream.generate(SagasUnderFaultsTest::node).limit(3).toList());
    client = cluster.client(new BoroughOptions().setRequestTimeoutMs(PATIENCE_MS));
  }

  private static ForkedNode node() {
    return cluster.make().withMain(SagaNode.class).given(environment);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    await(vertx.close());
  }

  @BeforeEach
  void seed() {
    long seed = Seeds.forTest();
    System.out.println("-Dborough.seed=" + seed);
    random = new Random(seed);
    cluster.restore();
  }

  static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(PATIENCE_MS);
  }

  @Test
  void everyTransferEndsOnceAndInOrderThroughEachFault() {
    transferThroughFaults(1, 6);
  }

  @Test
  @LongTest
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  void everyTransferEndsOnceAndInOrderThroughManyFaults() {
    transferThroughFaults(Integer.getInteger("borough.rounds", 5), 32);
  }

  @Test
  void eachStepOfAnOrderIsChargedOnceThoughItsNodeIsKilledAroundIt() {
    killAroundSteps();
  }

  @Test
  @LongTest
  @Timeout(value = 4, unit = TimeUnit.HOURS)
  void eachStepOfManyOrdersIsChargedOnce() {
    for (int round = 0; round < Integer.getInteger("borough.rounds", 10); round++) {
      killAroundSteps();
      cluster.restore();
    }
  }

  /** Stops an order at each point of each step, all in one shard, and kills that shard's leader. */
  private void killAroundSteps() {
    String prefix = "steps/" + ++runs + "-";
    int shard = shardOf(prefix + random.nextInt());
    List<String> orders = IntStream.iterate(0, number -> number + 1).mapToObj(number -> prefix + number)
        .filter(order -> shardOf(order) == shard).limit((long) Steps.COUNT * Point.values().length).toList();
    for (int i = 0; i < orders.size(); i++) {
      steps.stopAt(new Step(orders.get(i), 1 + i % Steps.COUNT), Point.values()[i / Steps.COUNT]);
      await(client.service(Steps.class, orders.get(i), patient()).begin());
    }
    Awaitility.await().atMost(LIMIT).until(steps::allHaveStopped);
    cluster.leaderOf(shard).kill();
    for (String order : orders) {
      awaitNoTasks(order);
      List<String> charged = new ArrayList<>();
      for (int number = 1; number <= Steps.COUNT; number++) {
        Step step = new Step(order, number);
        assertThat(steps.seen(step)).as("the ids of %s", step).hasSize(1);
        assertThat(steps.charged(step)).as("the charges of %s", step).hasSize(1);
        charged.addAll(steps.charged(step));
      }
      assertThat(await(client.service(Steps.class, order, patient()).receipts())).as(order).isEqualTo(charged);
    }
  }

  /** Has each fault happen once in a round, in an order by chance. */
  private void transferThroughFaults(int rounds, int payers) {
    String run = ++runs + "-";
    Bank bank = new Bank(client, "ledger/" + run);
    Accounts accounts = new Accounts(client, run);
    Shop shop = new Shop(client, provider, run);
    try (Callers callers = new Callers(random.nextLong())) {
      callers.add(payers, 40, bank::pay);
      callers.add(2, 40, accounts::transfer);
      callers.add(1, 150, shop::buy);
      Runnable progress = () -> callers.awaitReplies(5 * payers);
      for (int round = 0; round < rounds; round++) {
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
          progress.run();
          String account = bank.busyAccount(random);
          long begun = System.nanoTime();
          happen(fault, account, progress);
          bank.drop(account);
          Pace.duringStart(cluster::restore);
          System.out.printf("%s: %d ms%n", fault, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
        }
      }
      callers.finish();
    }
    awaitEmptyOutboxes(client, Stream.of(bank.accounts(), accounts.partitions(), shop.awaitDecisions())
        .flatMap(List::stream).toList());
    bank.audit();
    accounts.audit();
    shop.audit();
    cluster.nodes().forEach(node -> assertThat(node.errors()).doesNotContain("a replica differs", "CORRUPT_DATA"));
  }

  /**
   * Has a fault hit the leader of a partition.
   *
   * @param progress returns when the callers have got some more replies
   */
  private static void happen(Fault fault, String partition, Runnable progress) {
    ForkedNode leader = cluster.leaderOf(shardOf(partition));
    switch (fault) {
      case KILL -> leader.kill();
      case PAUSE -> {
        leader.pause();
        await(client.partition(partition).delete(Buffer.buffer("absent"))); // another leader has answered
        progress.run();
        leader.resume();
      }
      case LOST_REPLIES -> {
        for (int i = 0; i < 5; i++) {
          ReplyLoss.lose(losses, Delivered.class);
          ReplyLoss.lose(losses, HandlerReply.class);
        }
      }
      default -> replace(cluster, leader, node());
    }
  }

  /** Has one node join, and then another leave. */
  static void replace(ForkedCluster nodes, ForkedNode leaving, ForkedNode joining) {
    Pace.duringStart(() -> {
      nodes.launch(joining).awaitReady();
      return nodes.awaitSettled();
    });
    leaving.api().send("POST", "/nodes/" + leaving.nodeId() + "/leave", null);
    Awaitility.await().atMost(LIMIT).until(() -> !leaving.isAlive());
    nodes.nodes().remove(leaving);
  }

  private static int shardOf(String partition) {
    return await(client.partition(partition).info()).shard();
  }

  static void awaitNoTasks(String partition) {
    Awaitility.await().atMost(LIMIT)
        .untilAsserted(() -> assertThat(await(client.partition(partition).tasks(null, 10))).as(partition).isEmpty());
  }

  /** Looks thrice, because an answer, and its answer, may enter an outbox that a pass has found empty. */
  static void awaitEmptyOutboxes(Borough borough, List<String> partitions) {
    for (int pass = 0; pass < 3; pass++) {
      partitions.stream().map(borough::partition).forEach(partition -> Awaitility.await().atMost(LIMIT)
          .untilAsserted(() -> assertThat(await(partition.outbox(null, 10))).as(partition.name()).isEmpty()));
    }
    partitions.forEach(name -> assertThat(await(borough.partition(name).deadLetters(0, 10))).as(name).isEmpty());
  }
}
