package io.borough.examples.tickets;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ticket shop rolls to its second release and back, over three processes that are killed under load. */
@ProcessTest
@LongTest
class ShopRollTest {
  @TempDir
  private Path bank;

  private final Vertx vertx = Vertx.vertx();
  private Random random;
  private ForkedCluster cluster;
  private Borough client;
  private Buyers buyers;

  @BeforeEach
  void start(@TempDir Path folder) {
    long seed = Seeds.forTest();
    System.out.println("-Dborough.seed=" + seed);
    random = new Random(seed);
    cluster = new ForkedCluster(folder).onSockets();
    cluster.start(Stream.generate(() -> TicketNode.install(cluster.make(), 0, bank)).limit(3).toList());
    client = cluster.client(new BoroughOptions().setRequestTimeoutMs(Buyers.PATIENCE_MS));
    buyers = new Buyers(vertx, client, random.nextLong());
    buyers.begin();
    buyers.awaitOrders(20);
  }

  @AfterEach
  void stop() {
    await(vertx.close());
    cluster.close();
  }

  /** The way back begins at once, so it meets partitions of both versions, and the second shop's pending work. */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void theBooksAgreeAfterARollAndTheWayBack() {
    for (int version = 1; version <= 2; version++) {
      for (ForkedNode node : cluster.nodes()) {
        killAndStart(TicketNode.install(node, version, bank), 10);
      }
    }
    audit(2);
    assertTheFirstViewIsBack();
  }

  /** While the only new node is down, older code leads the partitions that it has migrated. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theBooksAgreeAfterEachRollThoughNewAndOldNodesDie() {
    rollWithMoreKills(1);
    audit(1);
    buyers.begin();
    rollWithMoreKills(2);
    audit(2);
    assertTheFirstViewIsBack();
  }

  private void rollWithMoreKills(int version) {
    for (ForkedNode node : cluster.nodes()) {
      killAndStart(TicketNode.install(node, version, bank), 40);
      killAndStart(node == cluster.node(0) ? node : cluster.node(random.nextInt(3)), 20);
    }
  }

  private void killAndStart(ForkedNode node, int orders) {
    node.kill();
    node.launch().awaitReady();
    buyers.awaitOrders(orders);
  }

  private void audit(int version) {
    assertThat(await(client.admin().migrate("order/*")).hasReached(version)).as("a sweep under load").isTrue();
    buyers.finish();
    assertThat(await(client.admin().migrate("order/*")).versions()).isEqualTo(Map.of(version, buyers.orderCount()));
    assertThat(await(client.admin().migrate("wallet/*")).versions()).isEqualTo(Map.of(version, buyers.walletCount()));
    buyers.assertBooksAgree(TicketNode.payouts(bank));
  }

  private void assertTheFirstViewIsBack() {
    View view = client.view("my-tickets");
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> await(view.info()).servedVersion() == 3);
    await(view.awaitCurrent(Duration.ofMinutes(1)));
    assertThat(Stream.iterate(await(view.list(new ScanOptions())), page -> page != null,
            page -> page.more() ? await(view.list(new ScanOptions(), page.cursor())) : null)
        .flatMap(page -> page.rows().stream()).map(row -> row.valueAs(String.class)))
        .containsExactlyInAnyOrderElementsOf(buyers.statuses());
  }
}
