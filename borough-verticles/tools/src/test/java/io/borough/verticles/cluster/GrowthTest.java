package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.impl.topology.FeatureLevel;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PreviousBuild;
import io.borough.verticles.kit.SteadyLoad;
import io.borough.verticles.kit.history.Ledger;
import io.borough.verticles.kit.history.LedgerActor;
import io.borough.verticles.kit.history.Payments;
import io.borough.verticles.kit.history.ViewWorkload;
import io.vertx.core.buffer.Buffer;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that the newest release has founded grows from three processes to six while it serves. */
@ProcessTest
@LongTest
class GrowthTest {
  private static final int LEDGERS = 60; // some lie in every shard
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Map<String, String> EAGER = Map.of("BOROUGH_PLACEMENT_SPLIT_AFTER_MS", "2s");

  @TempDir
  private Path folder;

  private final List<Integer> fed = new CopyOnWriteArrayList<>();
  private final AtomicInteger written = new AtomicInteger();
  private final AtomicInteger viewCalls = new AtomicInteger();

  /** A program of that release. It pays until it has input, and exits with 0 if no call has failed. */
  static final class ReleasedClient {
    private ReleasedClient() {}

    public static void main(String[] base) throws IOException, InterruptedException {
      Borough client = Borough.create(
          new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS).setBase(List.of(base)));
      int paid = 0;
      try {
        client.start().await();
        Payments payments = new Payments("released/", LEDGERS, 1);
        for (; System.in.available() == 0; Thread.sleep(50)) {
          payments.pay(client).await();
          System.out.println(++paid);
        }
        client.stop().await();
      } catch (RuntimeException e) {
        e.printStackTrace();
        System.exit(1);
      }
      System.exit(0);
    }
  }

  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void noCallFailsTheSumStaysAndAllSixRunTurns() throws Exception {
    String release = PreviousBuild.RELEASE.classPath() + File.pathSeparator + locationOf(Ledger.class)
        + File.pathSeparator + locationOf(GrowthTest.class);
    String actor = LedgerActor.class.getName();
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--actor", "ledger/*=" + actor,
        "--actor", "released/*=" + actor).onSockets()) {
      cluster.start(Stream.generate(() -> cluster.make().running(release)).limit(3).toList());
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      Payments payments = new Payments("ledger/", LEDGERS, Seeds.forTest());
      try (SteadyLoad load = new SteadyLoad()) {
        Stream.of(1, 2, 3, 4).forEach(payer -> load.add("payment", number -> payments.pay(client)));
        load.awaitServed(100);
        upgrade(cluster, client);

        follow(client, load);
        View view = declareView(client);
        ViewWorkload viewed = new ViewWorkload(client, "viewed", Seeds.forTest());
        viewed.declare(client);

        splitBesideAReleasedClient(cluster, client, release);
        patiently().until(() -> {
          viewed.write(8);
          return await(client.ring()).shards().size() > 5;
        });
        cluster.node(1).kill();
        load.awaitServed(20);
        cluster.restore();
        patiently().until(() -> isGrown(await(client.ring())));
        List<Long> before = cluster.nodes().stream().map(GrowthTest::turns).toList();
        patiently().until(() -> IntStream.range(0, 6).allMatch(i -> turns(cluster.node(i)) > before.get(i)));

        assertThat(load.failures()).isEmpty();
        viewed.verify();
        await(view.awaitCurrent(Duration.ofMinutes(2)));
        assertThat(viewCalls).as("the calls of a view whose entries were written once").hasValue(LEDGERS);
      }
      payments.audit(client, payments.awaitCalls());
      patiently().until(() -> fed.size() >= written.get());
      assertThat(fed.stream().sorted()).as("the feed").isEqualTo(IntStream.range(0, fed.size()).boxed().toList());
      cluster.nodes().forEach(node -> assertThat(node.errors())
          .doesNotContain("this replica stops", "a replica differs", "CORRUPT_DATA"));
    }
  }

  private static void upgrade(ForkedCluster cluster, Borough client) {
    for (ForkedNode node : cluster.nodes()) {
      assertThat(node.stop()).isZero();
      node.running(null).given(EAGER).launch().awaitReady();
      cluster.awaitSettled();
    }
    patiently().until(() -> await(client.ring()).featureLevel() == FeatureLevel.NEWEST);
  }

  /** Writes rising numbers across all shards, and reads them from a feed. */
  private void follow(Borough client, SteadyLoad load) {
    await(client.changes("fed/", new ChangeOptions()).handler(change -> {
      if (!change.isMark()) {
        fed.add(change.value().getInt(0));
      }
    }).started());
    load.add("write", number -> client.partition("fed/" + number % LEDGERS).put(KEY, Buffer.buffer().appendInt(number))
        .onSuccess(revision -> written.incrementAndGet()));
  }

  private View declareView(Borough client) {
    IntStream.range(0, LEDGERS).forEach(number -> await(client.partition("kept/" + number).put(KEY, KEY)));
    View view = client.view("kept", 1, "kept/*", (partition, entry) -> {
      viewCalls.incrementAndGet();
      return List.of(new ViewRow(Buffer.buffer(partition), entry.value()));
    });
    await(view.awaitCurrent(Duration.ofMinutes(2)));
    viewCalls.set(LEDGERS); // an election during the first build may have repeated some
    return view;
  }

  /** Adds three nodes. While the older client runs, only an operator splits. */
  private void splitBesideAReleasedClient(ForkedCluster cluster, Borough client, String release)
      throws IOException, InterruptedException {
    Path paid = folder.resolve("paid");
    Path errors = folder.resolve("errors");
    Process released = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Xmx128m", "-cp", release, ReleasedClient.class.getName(),
        cluster.node(0).address()).redirectOutput(paid.toFile()).redirectError(errors.toFile()).start();
    try {
      patiently().until(() -> Files.size(paid) > 0 || !released.isAlive());
      Stream.generate(() -> cluster.launch(cluster.make().given(EAGER))).limit(3).toList()
          .forEach(ForkedNode::awaitReady);
      patiently().until(() -> await(client.ring()).shards().size() > 4);
      int count = Files.readAllLines(paid).size();
      patiently().until(() -> Files.readAllLines(paid).size() > count + LEDGERS || !released.isAlive());
      released.getOutputStream().write('\n');
      released.getOutputStream().flush();
      assertThat(released.waitFor()).as(Files.readString(errors)).isZero();
      new Payments("released/", LEDGERS, 1).audit(client, Files.readAllLines(paid).size());
    } finally {
      released.destroyForcibly();
    }
  }

  private static boolean isGrown(RingInfo ring) {
    return ring.isSettled()
        && ring.shards().stream().filter(shard -> shard.shard() > 0).map(ShardInfo::leader).distinct().count() == 6;
  }

  static long turns(ForkedNode node) {
    return node.api().send("GET", "/metrics", null).body().lines()
        .filter(line -> line.startsWith("borough_turns_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
  }

  private static Path locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(250)).atMost(Duration.ofMinutes(4));
  }
}
