package io.borough.examples.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.borough.testing.SecondTier;
import io.borough.testing.SmokeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
@SmokeTest
class TransferTest {
  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("account/*", Account.class, AccountActor::new, new DeploymentOptions());
  }

  @Test
  @SecondTier
  @BoroughTest(nodes = 3, strict = true, callSeconds = 60)
  void transfersInBothDirectionsSurviveACrash(Borough borough, BoroughCluster cluster) {
    Account x = borough.service(Account.class, "account/x");
    Account y = borough.service(Account.class, "account/y");
    x.open(10_000);
    y.open(10_000);
    Future.all(Stream.generate(() -> Future.all(
        borough.run(Account.class, "account/x", account -> account.transfer("y", 1)),
        borough.run(Account.class, "account/y", account -> account.transfer("x", 100)))).limit(10).toList()).await();

    cluster.leaderOf("account/x").crash();
    cluster.awaitDrained();

    assertThat(List.of(x.balance(), y.balance())).containsExactly(10_990L, 9_010L);
  }

  @Test
  void aRefusedTransferHasComeBackOnceADayLater(Borough borough, TestClock clock) {
    Account ada = borough.service(Account.class, "account/ada");
    ada.open(100);
    ada.transfer("nobody", 30);

    clock.advance(Duration.ofDays(1));

    assertThat(ada.balance()).isEqualTo(100);
  }
}
