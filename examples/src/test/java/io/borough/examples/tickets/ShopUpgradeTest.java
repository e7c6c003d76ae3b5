package io.borough.examples.tickets;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.tickets.FirstShop.Order;
import io.borough.examples.tickets.FirstShop.Status;
import io.borough.examples.tickets.SecondShop.Wallet;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the code that the guide to changing an application shows. */
@NodeTest
@SmokeTest
@BoroughTest(perTest = true, callSeconds = 60)
class ShopUpgradeTest {
  private static final Payments BANK = (key, cents) -> Future.succeededFuture(key);

  @Deploy
  static Future<?> deploy(Borough node) {
    return new FirstShop(BANK).deploy(node);
  }

  // snippet: evolve-test
  @Test
  void aHoldAndABalanceSurviveTheUpgrade(Borough borough, BoroughCluster cluster, TestClock clock) {
    Order order = borough.service(Order.class, "order/1");
    Wallet wallet = borough.service(Wallet.class, "wallet/ada");
    order.hold("ada", 7, 500, Duration.ofHours(1));
    wallet.deposit(2_000);

    cluster.roll(new SecondShop(BANK)::deploy);
    clock.advance(Duration.ofHours(1));

    assertThat(order.ticket().status()).isEqualTo(Status.LAPSED);
    assertThat(wallet.balance()).isEqualTo(2_000);
  }
  // end

  @Test
  void theWayBackKeepsWalletsOfBothVersions(Borough borough, BoroughCluster cluster) {
    Wallet busy = borough.service(Wallet.class, "wallet/ada");
    Wallet idle = borough.service(Wallet.class, "wallet/bob");
    busy.deposit(2_000);
    idle.deposit(300);
    cluster.roll(new SecondShop(BANK)::deploy);
    busy.reward(5);

    cluster.roll(new RevertedShop(BANK)::deploy);

    assertThat(List.of(busy.balance(), busy.points())).containsExactly(2_000L, 105L);
    assertThat(List.of(idle.balance(), idle.points())).containsExactly(300L, 100L);
  }
}
