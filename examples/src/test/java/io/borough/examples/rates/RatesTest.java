package io.borough.examples.rates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.Fences;
import io.borough.cluster.SharedDataOptions;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.junit.jupiter.api.Test;

@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class RatesTest {
  private static final Map<Integer, RatesExample> APPLICATIONS = new ConcurrentHashMap<>();

  /** Each node's bank quotes the node's index, so the rate tells where the singleton runs. */
  @Deploy
  static Future<?> deploy(Borough borough, Vertx vertx, TestNode node) {
    SharedDataOptions options = new SharedDataOptions().setLease(Duration.ofSeconds(4));
    RatesExample application = new RatesExample(borough, BoroughSharedData.create(vertx, borough, options));
    APPLICATIONS.put(node.index(), application);
    return application.deploy(() -> Future.succeededFuture(BigDecimal.valueOf(node.index())));
  }

  private static int poller(Rates rates) {
    return await().atMost(Duration.ofMinutes(1)).until(rates::present, rate -> rate != null).intValue();
  }

  @Test
  void anotherNodePollsAfterThePollerHasCrashed(Borough borough, BoroughCluster cluster) {
    Rates rates = borough.service(Rates.class, "rates/USD");
    int first = poller(rates);

    cluster.node(first).crash();

    await().atMost(Duration.ofMinutes(1)).until(() -> poller(rates) != first);
    assertThatThrownBy(() -> rates.quote(1, BigDecimal.TEN)).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.reason()).isEqualTo(Fences.STALE_TOKEN));
  }

  @Test
  void eachNightClosesTheDayBefore(Borough borough, TestClock clock) {
    Rates rates = borough.service(Rates.class, "rates/USD");
    poller(rates);
    LocalDate today = LocalDate.ofInstant(clock.now(), RatesExample.ZONE);

    clock.advance(Duration.ofDays(3), Duration.ofDays(1));

    assertThat(rates.closing(today)).isNotNull();
    assertThat(rates.closing(today.plusDays(1))).isNotNull();
    assertThat(rates.closing(today.plusDays(4))).isNull();
  }

  @Test
  void aCancelledImportStoresNothing(Borough borough) {
    LocalDate day = LocalDate.of(2019, 1, 1);

    assertThatThrownBy(() -> APPLICATIONS.get(0).importDays(Map.of(day, BigDecimal.ONE), Future.succeededFuture()))
        .hasMessageContaining("cancelled");
    assertThat(borough.service(Rates.class, "rates/USD").closing(day)).isNull();
  }

  @Test
  void importsOfThreeNodesDoNotMix(Borough borough) {
    LocalDate first = LocalDate.of(2020, 1, 1);
    List<LocalDate> days = first.datesUntil(first.plusDays(20)).toList();
    List<Integer> imported = APPLICATIONS.keySet().stream().gather(Gatherers.mapConcurrent(3, index -> {
      APPLICATIONS.get(index)
          .importDays(days.stream().collect(Collectors.toMap(day -> day, day -> BigDecimal.valueOf(index))));
      return index;
    })).toList();
    assertThat(imported).hasSize(3);

    Rates rates = borough.service(Rates.class, "rates/USD");
    assertThat(days.stream().map(rates::closing).distinct()).hasSize(1).doesNotContainNull();
    assertThatThrownBy(() -> rates.correct(1, first, BigDecimal.TEN)).isInstanceOf(HandlerException.class);
  }
}
