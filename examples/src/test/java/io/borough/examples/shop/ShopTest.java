package io.borough.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.TaskInfo;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Order.Status;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.borough.testing.SecondTier;
import io.borough.testing.SmokeTest;
import io.borough.workflows.WorkflowState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The example's program deploys the shop, and each test sells a product of its own. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
@SmokeTest
class ShopTest {
  private static final Duration PATIENCE = Duration.ofMinutes(10); // of the payment
  private static final Map<String, SlowCard> SLOW =
      Map.of("late", new SlowCard(), "crash", new SlowCard(), "ada", new SlowCard());
  private static final PaymentProvider PROVIDER = new PaymentProvider(card ->
      SLOW.containsKey(card) ? SLOW.get(card).ask() : Future.succeededFuture(card.equals("good")));

  private static Vertx ofProvider;
  private static URI bank;
  private static List<Status> ofProgram;

  /** A card whose approval waits for the test. */
  private static final class SlowCard {
    private final Promise<Void> asked = Promise.promise();
    private final Promise<Boolean> approval = Promise.promise();
    private final AtomicInteger attempts = new AtomicInteger();

    Future<Boolean> ask() {
      attempts.incrementAndGet();
      asked.tryComplete();
      return approval.future();
    }
  }

  @BeforeAll
  static void start(Borough borough) {
    ofProvider = Vertx.vertx();
    bank = PROVIDER.listen(ofProvider).await();
    ofProgram = ShopExample.run(borough, bank).await();
  }

  @AfterEach
  void endOutage() {
    PROVIDER.setDown(false);
  }

  @AfterAll
  static void stop() {
    ofProvider.close().await();
  }

  /** Orders four of ten pieces with a slow card, and returns when the provider has been asked. */
  private static Order paying(Borough borough, String name) {
    borough.service(Stock.class, "stock/" + name).add(10).await();
    Order order = borough.service(Order.class, "order/" + name);
    order.start(new Purchase(name, 4, name, 1_800)).await();
    SLOW.get(name).asked.future().await();
    return order;
  }

  /** Returns the status that the shop's page shows. */
  private static Status shown(Borough borough, String name) {
    return Status.valueOf(borough.partition("order/" + name).get(Buffer.buffer(":summary")).await().toJsonObject()
        .getString("status"));
  }

  private static long left(Borough borough, String product) {
    return borough.service(Stock.class, "stock/" + product).left().await();
  }

  @Test
  void onlyPaidOrdersCostMoneyAndPieces(Borough borough, BoroughCluster cluster) {
    SalesBoard board = new SalesBoard(borough);
    cluster.awaitDrained();

    assertThat(ofProgram).containsExactly(Status.PAID, Status.DECLINED, Status.SOLD_OUT);
    assertThat(Stream.of("good", "bad").map(PROVIDER::taken)).containsExactly(450L, 0L);
    assertThat(left(borough, "tea")).isEqualTo(9);
    assertThat(board.lines().await()).contains(new SalesBoard.Line("tea", 1, 1, "4.50"));
    borough.view("sales").remove().await(); // so that the other tests do not wait for it
  }

  @Test
  void anOrderLapsesAndFreesItsStockWhileTheBankIsDownAndIsNotLeftCharged(Borough borough, BoroughCluster cluster,
      TestClock clock) {
    Order order = paying(borough, "late");
    SlowCard card = SLOW.get("late");
    PROVIDER.setDown(true);
    card.approval.complete(true); // the card is charged, and the receipt is lost
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> PROVIDER.taken("late") == 1_800);
    assertThat(left(borough, "late")).isEqualTo(6);

    clock.advance(PATIENCE);
    assertThat(shown(borough, "late")).isEqualTo(Status.LAPSED);
    assertThat(left(borough, "late")).isEqualTo(10);
    clock.advance(Duration.ofDays(3));
    assertThat(order.status().await().state()).isEqualTo(WorkflowState.UNDOING);
    assertThat(borough.partition("order/late").tasks(null, 10).await()).map(TaskInfo::name)
        .containsExactly("Payments.cancel");

    int attempts = card.attempts.get();
    PROVIDER.setDown(false);
    clock.advance(Duration.ofHours(1));
    cluster.awaitDrained();
    assertThat(order.status().await().state()).isEqualTo(WorkflowState.FAILED);
    assertThat(card.attempts).hasValue(attempts);
    assertThat(PROVIDER.taken("late")).isZero();
    assertThat(left(borough, "late")).isEqualTo(10);
  }

  @Test
  void onlyItsBuyerCancelsAnOrderAndNoLateAttemptChargesIt(Borough borough, BoroughCluster cluster) {
    Order own = paying(cluster.as("ada"), "ada");
    Order other = cluster.as("bob").service(Order.class, "order/ada");
    other.start(new Purchase("ada", 4, "ada", 1_800)).await(); // a repetition, which does not make Bob the buyer

    assertThatThrownBy(() -> own.stepEnded(2, 0).await()).hasMessageContaining("has no method stepEnded");
    assertThatThrownBy(() -> other.cancel().await()).hasMessageContaining("no such order");
    own.cancel().await();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> own.status().await().state().hasEnded());
    SLOW.get("ada").approval.complete(true); // the first attempt goes on after its undo, and a further one follows it
    String reference = own.status().await().id();
    assertThatThrownBy(() -> new HttpPayments(bank, "late").charge("ada", 1_800, reference).await())
        .hasMessageContaining("declined");

    assertThat(own.status().await().state()).isEqualTo(WorkflowState.CANCELLED);
    assertThat(shown(borough, "ada")).isEqualTo(Status.LAPSED);
    assertThat(PROVIDER.taken("ada")).isZero();
    assertThat(left(borough, "ada")).isEqualTo(10);
  }

  /** The next leader asks the provider again, with the same key. */
  @Test
  @SecondTier
  @BoroughTest(nodes = 3, strict = true, callSeconds = 60)
  void aCardIsChargedOnceWhenTheNodeCrashesDuringThePayment(Borough borough, BoroughCluster cluster) {
    ShopExample.deploy(borough, bank).await();
    Order order = paying(borough, "crash");

    cluster.leaderOf("order/crash").crash();
    SLOW.get("crash").approval.complete(true);
    cluster.awaitDrained();

    assertThat(order.status().await().result()).isNotNull();
    assertThat(shown(borough, "crash")).isEqualTo(Status.PAID);
    assertThat(PROVIDER.taken("crash")).isEqualTo(1_800);
    assertThat(left(borough, "crash")).isEqualTo(6);
  }
}
