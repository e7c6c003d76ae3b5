package io.borough.examples.tickets;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.examples.tickets.FirstShop.Order;
import io.borough.examples.tickets.FirstShop.Status;
import io.borough.examples.tickets.FirstShop.Ticket;
import io.borough.examples.tickets.FirstShop.Wallet;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughSchema;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each change is first made as an IDE makes it, and then as the guide advises. The callers do not change. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60)
class ShopChangesTest {
  private static final ShopSource FIRST = ShopSource.read();
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ShopSource WITH_ROW = FIRST.replace("Status status) {}", "Status status, int row) {}")
      .replace("price, Status.HELD)", "price, Status.HELD, 12)").replace("(), status))", "(), status, was.row()))");

  private final Map<String, Long> payouts = new ConcurrentHashMap<>();
  private final Shop first = new FirstShop(this::payOut);
  private volatile boolean bankIsDown;
  private BoroughCluster cluster;
  private Order order;
  private Wallet wallet;

  @TempDir
  private Path classes;

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.setHttpPort(0);
  }

  @BeforeEach
  void holdASeat(Borough borough, BoroughCluster started) {
    cluster = started;
    await(first.deploy(borough));
    order = borough.service(Order.class, "order/1");
    wallet = borough.service(Wallet.class, "wallet/ada");
    wallet.deposit(2_000);
    order.hold("ada", 7, 500, HOUR);
  }

  @Test
  void aRenamedFieldIsRefusedUnlessItKeepsItsStoredName() {
    ShopSource renamed = FIRST.replace("cents", "priceCents");
    assertRefused(renamed, "order/*", "the value ticket", "priceCents", "@JsonProperty(\"cents\")");

    roll(renamed.prepend("long priceCents", "@JsonProperty(\"cents\")"));
    order.pay(Duration.ZERO);
    assertPaidInFull();
  }

  @Test
  void aTimersRenamedMethodIsRefusedUnlessItKeepsItsStoredName() {
    ShopSource renamed = FIRST.replace("lapse(", "expire(");
    assertRefused(renamed, "order/1", "@MethodName(\"lapse\")");

    roll(renamed.prepend("void expire();", "@MethodName(\"lapse\")"));
    cluster.clock().advance(HOUR);
    assertThat(order.ticket().status()).isEqualTo(Status.LAPSED);
  }

  @Test
  void aRenamedTaskIsRefusedUnlessItKeepsItsStoredName() {
    cluster.roll(first::deploy); // the cluster remembers only the tasks that a node has at its start
    bankIsDown = true;
    order.pay(Duration.ZERO);
    Awaitility.await().atMost(Futures.PATIENCE)
        .until(() -> await(cluster.borough().admin().pending("order/*")).count("payout") == 1);
    ShopSource renamed = FIRST.replace("\"payout\"", "\"payOrganizer\"");
    assertRefused(renamed, "order/1", "setStoredName(\"payout\")");

    roll(renamed.replace("new TaskOptions()", "new TaskOptions().setStoredName(\"payout\")"));
    bankIsDown = false;
    assertPaidInFull();
  }

  @Test
  void aMessagesRenamedMethodIsRefusedUnlessItKeepsItsStoredName() {
    order.pay(HOUR);
    ShopSource renamed = FIRST.replace("debit(", "withdraw(");
    assertRefused(renamed, "wallet/*", "@MethodName(\"debit\")");

    roll(renamed.prepend("void withdraw(Debit request);", "@MethodName(\"debit\")"));
    assertPaidInFull();
  }

  @Test
  void aRenamedFieldOfAWaitingMessageIsRefusedUnlessItKeepsItsStoredName() {
    order.pay(HOUR);
    ShopSource renamed = FIRST.replace("amount", "total");
    assertRefused(renamed, "the method debit", "total", "@JsonProperty(\"amount\")");

    roll(renamed.prepend("long total", "@JsonProperty(\"amount\")"));
    assertPaidInFull();
  }

  @Test
  void aRemovedConstantIsRefusedUnlessAnotherOneReadsIt() {
    cluster.clock().advance(HOUR);
    ShopSource removed = FIRST.replace(", LAPSED }", " }").replace("Status.LAPSED", "Status.CANCELLED")
        .replace("declareView(node, 1)", "declareView(node, 2)");
    assertRefused(removed, "the value ticket", "@JsonAlias(\"LAPSED\")");
    cluster.node(0).restart();
    assertThat(myTickets()).as("the view after the refusal").containsExactly("LAPSED");

    roll(removed.prepend("CANCELLED }", "@JsonAlias(\"LAPSED\")"));
    assertThat(order.ticket().status()).isEqualTo(Status.CANCELLED);
    awaitViewVersion(2);
    assertThat(myTickets()).containsExactly("CANCELLED");
  }

  @Test
  void anotherTypeOfKeyIsRefusedUnlessAMigrationMovesTheRows() {
    order.pay(Duration.ZERO);
    cluster.awaitDrained();
    ShopSource changed = FIRST.replace("Table<Long,", "Table<Double,").replace("\"seats\", Long", "\"seats\", Double")
        .replace("seats.put(", "seats.put((double) ").replace("seats.get(", "seats.get((double) ");
    assertRefused(changed, "the key of the table seats", "setVersion");
    assertRefused(versioned(changed), "the key of the table seats", "migrateState");

    roll(versioned(changed).replace("\"seats\"", "\"places\"").prepend("final Value<Long> balance", """
        // snippet: evolve-table
        protected Future<Boolean> migrateState(Migration migration) {
          Table<Long, Long> old = migration.table("seats", Long.class, Long.class);
          return migration.forEachRow(old, (seat, paid) -> {
            seats.put((double) seat, paid);
            old.delete(seat);
          });
        }
        // end
        """));
    assertPaidInFull();
  }

  @Test
  void theFormerJarReportsItsViewUntilThatGetsAHigherVersion() {
    roll(FIRST.replace("declareView(node, 1)", "declareView(node, 2)").replace("name()", "name() + '!'"));
    awaitViewVersion(2);
    assertThat(myTickets()).containsExactly("HELD!");

    cluster.roll(first::deploy);
    order.pay(Duration.ZERO);
    Awaitility.await().atMost(Futures.PATIENCE)
        .untilAsserted(() -> assertThat(status()).contains("UNKEPT_VIEW", "my-tickets"));

    roll(FIRST.replace("declareView(node, 1)", "declareView(node, 3)"));
    awaitViewVersion(3);
    assertPaidInFull();
    Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() -> assertThat(status()).doesNotContain("UNKEPT_VIEW"));
  }

  @Test
  void aNewFieldIsRefusedWithoutAVersion() {
    assertRefused(WITH_ROW, "the value ticket", "the new field row", "setVersion(1)");
  }

  @Test
  void olderCodeLeavesANewFieldAloneWithAVersion(Borough borough) {
    holdAndGoBack(versioned(WITH_ROW));

    RequestOptions impatient = new RequestOptions().setTimeoutMs(1_000);
    Awaitility.await().atMost(Futures.PATIENCE) // a stall ends a call with a timeout
        .untilAsserted(() -> assertThat(Futures.failureCode(
            borough.run(Order.class, "order/1", impatient, held -> held.pay(HOUR)))).isEqualTo(ErrorCode.NO_HANDLER));

    assertThat(storedTicket()).contains("HELD", "\"row\":12");
  }

  private void holdAndGoBack(ShopSource withRow) {
    roll(withRow);
    order.hold("ada", 7, 500, HOUR);
    cluster.roll(first::deploy);
    assertThat(storedTicket()).contains("\"row\":12");
  }

  private static ShopSource versioned(ShopSource source) {
    return source.replace("new ActorOptions()", "new ActorOptions().setVersion(1)");
  }

  private void roll(ShopSource source) {
    Function<Borough, Future<?>> deployments = source.compile(classes, this::payOut);
    BoroughSchema.of(deployments).assertCompatibleWith(BoroughSchema.of(first::deploy));
    cluster.roll(deployments);
  }

  /** Both checks refuse the shop. The cluster's names these words, of which the last is the remedy. */
  private void assertRefused(ShopSource source, String... words) {
    Function<Borough, Future<?>> deployments = source.compile(classes, this::payOut);
    assertThatThrownBy(() -> BoroughSchema.of(deployments).assertCompatibleWith(BoroughSchema.of(first::deploy)))
        .isInstanceOf(AssertionError.class).hasMessageContaining(words[words.length - 1]);
    assertThatThrownBy(() -> cluster.roll(deployments)).hasMessageContainingAll(words).isInstanceOfSatisfying(
        BoroughException.class, refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA));
  }

  private void assertPaidInFull() {
    cluster.clock().advance(HOUR);
    cluster.awaitDrained();
    assertThat(order.ticket()).isEqualTo(new Ticket("ada", 7, 500, Status.PAID));
    assertThat(wallet.balance()).isEqualTo(1_500);
    assertThat(wallet.paidFor(7)).isEqualTo(500);
    assertThat(payouts.values()).containsExactly(500L);
    assertThat(myTickets()).containsExactly("PAID");
  }

  private Future<String> payOut(String key, long cents) {
    if (bankIsDown) {
      return Future.failedFuture("the bank is down");
    }
    payouts.put(key, cents);
    return Future.succeededFuture(key);
  }

  private void awaitViewVersion(int version) {
    Awaitility.await().atMost(Futures.PATIENCE)
        .until(() -> await(cluster.borough().view("my-tickets").info()).servedVersion() == version);
  }

  private List<String> myTickets() {
    View view = cluster.borough().view("my-tickets");
    await(view.awaitCurrent(Futures.PATIENCE));
    return await(view.list(new ScanOptions())).rows().stream().map(row -> row.valueAs(String.class)).toList();
  }

  private String storedTicket() {
    return await(cluster.borough().partition("order/1").get(Buffer.buffer(":ticket"))).toString();
  }

  private String status() {
    return new HttpApi("http://127.0.0.1:" + cluster.node(0).httpPort()).send("GET", "/status", null).body();
  }
}
