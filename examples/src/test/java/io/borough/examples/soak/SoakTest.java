package io.borough.examples.soak;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.examples.shop.PaymentProvider;
import io.borough.examples.shop.Stock;
import io.borough.examples.soak.SoakNode.Counts;
import io.borough.examples.soak.SoakNode.Till;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.DiskUse;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.storage.format.KeySpace;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shop on three nodes of 256 MiB with the default options, under steady {@link Customers}. Each round kills a node,
 * has a burst, and takes a sample once the burst's data has gone. The first node is never killed, so its process ages.
 *
 * <p>The properties {@code borough.soakMinutes}, {@code borough.soakRate} and {@code borough.soakBurst} set the length,
 * the customers of a second, and those of a burst. The logs need about ten minutes to reach their full size.
 */
@ProcessTest
@LongTest
class SoakTest {
  private static final long MINUTES = Long.getLong("borough.soakMinutes", 60);
  private static final int RATE = Integer.getInteger("borough.soakRate", 5);
  private static final int BURST = Integer.getInteger("borough.soakBurst", 500);
  private static final long FULL_SPEED_SECONDS = Long.getLong("borough.soakSeconds", 180);
  private static final int WAVE = 250;
  private static final int STOCK = 10_000_000;
  private static final int MIB = 1 << 20;
  private static final Duration MEASURED = Duration.ofSeconds(30);
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private final Vertx vertx = Vertx.vertx();
  private final PaymentProvider bank =
      new PaymentProvider(card -> Future.succeededFuture(card.equals(Customers.GOOD_CARD)));
  private ForkedCluster cluster;
  private ForkedNode survivor;
  private Borough client; // its operations on partitions have a minute
  private Customers customers;
  private long beganNanos;

  /** The survivor's heap, disk and files, the cluster's records and backup, and the cost of one customer. */
  private record Sample(long seconds, long heapMib, long diskMib, long files, long threads, long records,
      long backupMib, Cost cost) {}

  /** The processor time of all nodes, and the commands that the survivor has applied. */
  private record Cost(double cpuMs, double commands) {
    @Override
    public String toString() {
      return "%.1f ms and %.1f commands".formatted(cpuMs, commands);
    }
  }

  @BeforeEach
  void start(@TempDir Path folder) {
    System.out.println("-Dborough.seed=" + seed);
    URI provider = await(bank.listen(vertx));
    cluster = new ForkedCluster(folder, "--backup-to", folder.resolve("backups").toString()).onSockets().measured();
    cluster.start(Stream.generate(() -> cluster.make().withMain(SoakNode.class)
        .given(Map.of(SoakNode.PROVIDER, provider.toString()))).limit(3).toList());
    survivor = cluster.node(0);
    client = cluster.client(new BoroughOptions().setRequestTimeoutMs(PATIENT.getTimeoutMs()));
    Customers.PRODUCTS.forEach(product -> await(stock(product).add(STOCK)));
  }

  @AfterEach
  void stop() {
    await(vertx.close());
    cluster.close();
  }

  @Test
  @Timeout(value = 25, unit = TimeUnit.HOURS)
  void theShopCostsAsMuchAtItsEndAsAfterItsFirstThird() {
    customers = new Customers(vertx, cluster.client(new BoroughOptions()), new RequestOptions(), seed);
    List<Sample> samples = new ArrayList<>();
    beganNanos = System.nanoTime();
    customers.arrive(RATE);
    while (seconds() < MINUTES * 60 || samples.size() < 3) {
      killAndBurst();
      samples.add(sample());
      System.out.println(samples.get(samples.size() - 1) + ", failed calls " + customers.failures());
      assertThat(cluster.nodes()).as("the nodes that have not ended by themselves").allMatch(ForkedNode::isAlive);
    }
    customers.stopArriving();
    SoftAssertions.assertSoftly(flat -> {
      assertFlat(flat, "heap", samples, Sample::heapMib, 1.1, 8);
      assertFlat(flat, "disk", samples, Sample::diskMib, 1.2, 32);
      assertFlat(flat, "open files", samples, Sample::files, 1.1, 16);
      assertFlat(flat, "threads", samples, Sample::threads, 1.1, 8);
      assertFlat(flat, "records", samples, Sample::records, 1.1, 1_000);
      assertFlat(flat, "backup", samples, Sample::backupMib, 1.2, 32);
      assertFlat(flat, "commands", samples, sample -> sample.cost().commands(), 1.1, 1);
      assertFlat(flat, "processor time", samples, sample -> sample.cost().cpuMs(), 1.3, 0);
      flat.check(this::assertThatTheBooksAgree);
      flat.check(this::assertThatNothingIsLeft);
    });
  }

  /** Prints the capacity of the last third of {@code borough.soakSeconds}. Each wave waits for the work of the last. */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theBooksAgreeAtFullSpeed() {
    customers = new Customers(vertx, client, PATIENT, seed);
    beganNanos = System.nanoTime();
    wavesUntil(FULL_SPEED_SECONDS * 2 / 3);
    long secondsBefore = seconds();
    long paidBefore = customers.payingOrders.least();
    Cost cost = costDuring(() -> wavesUntil(FULL_SPEED_SECONDS));
    System.out.printf("%d paid orders a second; a customer costs %s; %d MiB of heap%n",
        (customers.payingOrders.least() - paidBefore) / Math.max(1, seconds() - secondsBefore), cost,
        survivor.heapAfterCollection() / MIB);
    assertThat(customers.failures()).as("the calls that have failed").isEmpty();
    assertThatTheBooksAgree();
    assertThatNothingIsLeft();
  }

  private void wavesUntil(long seconds) {
    do {
      await(customers.burst(WAVE));
      awaitBacklogBelow(WAVE);
    } while (seconds() < seconds);
  }

  /** The burst meets two nodes in about half of the rounds, and otherwise a node that has just started. */
  private void killAndBurst() {
    ForkedNode victim = cluster.node(1 + random.nextInt(2));
    boolean whileDown = random.nextBoolean();
    victim.kill();
    if (whileDown) {
      await(customers.burst(BURST));
    }
    cluster.restore();
    if (!whileDown) {
      await(customers.burst(BURST));
    }
    awaitBacklogBelow(10 * RATE);
    last(SoakNode.KEEP_FOR.plusSeconds(10));
    awaitBacklogBelow(10 * RATE);
  }

  private void awaitBacklogBelow(int limit) {
    patiently().until(() -> sum("borough_messages_queued", "borough_tasks_waiting", "borough_timers_due") < limit);
  }

  private Sample sample() {
    Cost cost = costDuring(() -> last(MEASURED));
    long backupBytes = backUp();
    Map<KeySpace, Long> records = FlushedRecords.of(cluster.nodes());
    System.out.println(records);
    long heapBytes = ask(survivor::heapAfterCollection);
    Path process = Path.of("/proc", Long.toString(survivor.pid()));
    return new Sample(seconds(), heapBytes / MIB, DiskUse.bytes(survivor.data()) / MIB,
        process.resolve("fd").toFile().list().length, process.resolve("task").toFile().list().length,
        records.values().stream().mapToLong(Long::longValue).sum(), backupBytes / MIB, cost);
  }

  private Cost costDuring(Runnable time) {
    Cost before = costSoFar();
    long customersBefore = customers.begun();
    time.run();
    Cost after = costSoFar();
    long served = customers.begun() - customersBefore;
    return new Cost((after.cpuMs() - before.cpuMs()) / served, (after.commands() - before.commands()) / served);
  }

  private Cost costSoFar() {
    double commands = ask(() -> survivor.api().metric("borough_storage_commands_total"));
    return new Cost(cluster.nodes().stream().mapToLong(node -> ProcessHandle.of(node.pid()).orElseThrow().info()
        .totalCpuDuration().orElseThrow().toMillis()).sum(), commands);
  }

  /** Returns the bytes of a new backup. */
  private long backUp() {
    return ask(() -> await(client.admin().backup()).bytes());
  }

  /** Every message, timer and payment has taken effect once. */
  private void assertThatTheBooksAgree() {
    patiently().until(customers::areServed);
    last(SoakNode.KEEP_FOR); // by then every cart's timer is due
    patiently().until(() -> isEmpty("order/") && isEmpty("cart/")
        && sum("borough_messages_queued", "borough_messages_delayed") == 0);
    Counts counts = await(client.call(Till.class, SoakNode.TILL, PATIENT, Till::counts));
    assertThat(counts.opened()).isBetween(customers.carts.least(), customers.carts.most());
    assertThat(counts).isEqualTo(new Counts(counts.opened(), counts.opened(), counts.opened()));
    long sold = Customers.PRODUCTS.stream().mapToLong(product -> STOCK - await(stock(product).left())).sum();
    assertThat(sold).isBetween(customers.payingOrders.least(), customers.payingOrders.most());
    assertThat(bank.taken(Customers.GOOD_CARD)).isEqualTo(sold * Customers.CENTS);
    System.out.printf("%,d customers, %,d carts, %,d paid orders; failed calls %s%n", customers.begun(),
        counts.opened(), sold, customers.failures());
    assertThat(sold).as("the paid orders").isGreaterThan(customers.begun() / 3);
    assertThat(customers.unexpected()).isEmpty();
  }

  /** The stocks, the till, the views' heads, the schemas and the shards' own records are a few dozen. */
  private void assertThatNothingIsLeft() {
    for (String name : List.of("orders-by-status", "sales")) {
      View view = client.view(name);
      await(view.awaitCurrent(Duration.ofMinutes(1)));
      assertThat(await(view.list(new ScanOptions())).rows()).as(name).isEmpty();
    }
    assertThat(await(client.view("sales").totals(Buffer.buffer())).count()).isZero();
    patiently().pollInterval(Duration.ofSeconds(10)).untilAsserted(() -> {
      backUp();
      Map<KeySpace, Long> records = FlushedRecords.of(cluster.nodes());
      System.out.println("left after " + seconds() + " s: " + records);
      assertThat(records).doesNotContainKey(KeySpace.MARK);
      assertThat(records.values().stream().mapToLong(Long::longValue).sum()).as("%s", records).isLessThan(200);
    });
  }

  /** Compares the medians of the second and the last third, since the disk rises and falls with the snapshots. */
  private static void assertFlat(SoftAssertions flat, String what, List<Sample> samples, ToDoubleFunction<Sample> value,
      double factor, double slack) {
    int third = samples.size() / 3;
    double earlier = median(samples.subList(third, 2 * third), value);
    double later = median(samples.subList(samples.size() - third, samples.size()), value);
    System.out.printf("%s: %.1f in the second third, %.1f in the last%n", what, earlier, later);
    flat.assertThat(later).as(what).isLessThanOrEqualTo(earlier * factor + slack);
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Sample> value) {
    return samples.stream().mapToDouble(value).sorted().toArray()[samples.size() / 2];
  }

  private boolean isEmpty(String prefix) {
    return await(client.partitions(prefix).collect(Collectors.counting())) == 0;
  }

  private Stock stock(String product) {
    return client.service(Stock.class, "stock/" + product, PATIENT);
  }

  private double sum(String... metrics) {
    return cluster.nodes().stream().mapToDouble(node -> node.api().metric(metrics)).sum();
  }

  private long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
  }

  private void last(Duration time) {
    await(vertx.timer(time.toMillis()));
  }

  private static <T> T ask(Callable<T> question) {
    return patiently().until(question, answer -> true);
  }

  /** Repeats a call that an election or a stall of the machine has failed. */
  private static ConditionFactory patiently() {
    return Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(500))
        .ignoreExceptions().atMost(Duration.ofMinutes(6));
  }
}
