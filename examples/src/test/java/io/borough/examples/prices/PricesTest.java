package io.borough.examples.prices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
@SmokeTest
class PricesTest {
  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("prices/*", Prices.class, PricesActor::new, new DeploymentOptions());
  }

  @Test
  void anImportShutsOutThePreviousHolder(Borough borough, BoroughCluster cluster) {
    BoroughSharedData shared = BoroughSharedData.create(cluster.node(0).vertx(), borough);
    Prices prices = borough.service(Prices.class, "prices/imported");
    long previous = shared.fencedLock("import", Duration.ZERO).compose(lock -> lock.unlock().map(lock.token())).await();

    PriceImport.run(shared, prices).eventually(shared::close).await();

    assertThatThrownBy(() -> prices.set(previous, "tea", 1).await()).isInstanceOf(HandlerException.class);
    assertThat(prices.get("tea").await()).isEqualTo(450);
  }

  @Test
  void theNextPollerTakesOver(Borough borough, BoroughCluster cluster) {
    Prices prices = borough.service(Prices.class, "prices/polled");
    for (long cents : new long[] {450, 480}) {
      BoroughSharedData shared = BoroughSharedData.create(cluster.node(0).vertx(), borough);
      PricePoller.stand(shared, () -> Future.succeededFuture(cents), prices).await();
      Awaitility.await().atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(prices.get("tea").await()).isEqualTo(cents));
      shared.close().await();
    }
  }
}
