package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.SharedCluster;
import io.borough.verticles.kit.Waits;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Circles of turns on real nodes: over sockets, through the gateway, and in real time. */
@NodeTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeadlocksTest extends DeadlocksFixture {
  @RegisterExtension
  private static SharedCluster three = new SharedCluster();

  private LocalCluster one;

  @BeforeAll
  void start(@TempDir Path folder) {
    one = new LocalCluster(folder);
    deploy(one.add(one.options(0).setShards(2).setHttpPort(0)));
    three.nodes().forEach(this::deploy);
  }

  @AfterAll
  void stop() {
    one.close();
  }

  @Override
  Waits waits() {
    return Waits.REAL;
  }

  @Override
  List<Borough> cluster(int nodes) {
    return nodes == 1 ? one.nodes() : three.nodes();
  }

  @Test
  void oneTurnOfACircleFailsAndNamesItAndItsCallHasNoEffect() {
    closeCircle(3, 30);
  }

  /** The fastest of several circles shows the detector's time, and not the machine's load. */
  @Test
  @LongTest
  void aCircleIsBrokenWithinASecond() {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
      long begun = System.nanoTime();
      victimOf(crossing(3, (turn, other) -> call(turn, other, nothing)));
      long ms = (System.nanoTime() - begun) / 1_000_000;
      System.out.println("a circle of two took " + ms + " ms");
      return ms < 1_000;
    });
  }

  /** Forty victims, one in each 150 ms, would need 6 s. */
  @ParameterizedTest
  @LongTest
  @CsvSource({"1, 40", "3, 10"})
  void crossingTransfersAllEndSoon(int nodes, int eachWay) {
    assertThat(crossTransfers(nodes, eachWay)).isLessThan(4_000 + 5 * oneWayMs(nodes, eachWay));
  }

  /** Returns how long so many transfers take when they do not cross: a measure of the machine's load. */
  private long oneWayMs(int nodes, int count) {
    Account from = node(nodes).service(Account.class, name("account"), patient());
    String to = name("account");
    long begun = waits().nanos();
    await(Future.all(IntStream.range(0, count).mapToObj(i -> from.transfer(to, nothing)).toList()));
    return (waits().nanos() - begun) / 1_000_000;
  }

  @Test
  void anHttpCallerGetsTheCodeAndTheCircleAndTheMetricsCountIt() {
    HttpApi http = new HttpApi("http://127.0.0.1:" + await(one.node(0).ring()).nodes().get(0).httpPort());
    long before = metric(http, "borough_turns_deadlocks_total");
    List<String> names = List.of(name("p"), name("p"));
    Meeting meeting = new Meeting(2);
    List<CompletableFuture<HttpApi.Answer>> answers = IntStream.range(0, 2)
        .mapToObj(i -> post(http, names.get(i), meeting.then(turn -> call(turn, names.get(1 - i), nothing)))).toList();
    assertThat(answers).map(CompletableFuture::join).satisfiesExactlyInAnyOrder(
        answer -> assertThat(answer.status()).isEqualTo(200),
        answer -> {
          assertThat(answer.status()).isEqualTo(400);
          assertThat(answer.body()).contains("WOULD_DEADLOCK", names.get(0) + " -> " + names.get(1));
        });
    assertThat(metric(http, "borough_turns_deadlocks_total")).isEqualTo(before + 1);
    assertThat(metric(http, "borough_turns_probes_total")).isPositive();
  }

  private static CompletableFuture<HttpApi.Answer> post(HttpApi http, String partition, String script) {
    String path = "/partitions/" + partition.replace("/", "%2F") + "/requests";
    String body = new JsonObject().put("script", script).encode();
    return CompletableFuture.supplyAsync(() -> http.send("POST", path, body, "Content-Type", "application/json"),
        task -> new Thread(task).start());
  }

  private static long metric(HttpApi http, String name) {
    return http.send("GET", "/metrics", null).body().lines().filter(line -> line.startsWith(name))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
  }
}
