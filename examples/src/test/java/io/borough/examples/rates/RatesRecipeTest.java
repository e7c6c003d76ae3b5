package io.borough.examples.rates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the code of docs/guide/locks.md and docs/guide/singletons.md on one node. {@link RatesTest} has three. */
@NodeTest
@SmokeTest
@BoroughTest(callSeconds = 60)
class RatesRecipeTest {
  private static volatile RatesExample application;

  @Deploy
  static Future<?> deploy(Borough borough, Vertx vertx) {
    application = new RatesExample(borough, BoroughSharedData.create(vertx, borough));
    return application.deploy(() -> Future.succeededFuture(BigDecimal.ONE));
  }

  @Test
  void anImportAndThePollerStoreTheirRates(Borough borough) {
    Rates rates = borough.service(Rates.class, "rates/USD");
    LocalDate day = LocalDate.of(2020, 1, 1);

    application.importDays(Map.of(day, BigDecimal.TEN));

    assertThat(rates.closing(day)).isEqualTo(BigDecimal.TEN);
    await().atMost(Duration.ofMinutes(1)).until(rates::present, BigDecimal.ONE::equals);
  }
}
