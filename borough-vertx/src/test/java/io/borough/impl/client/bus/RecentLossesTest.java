package io.borough.impl.client.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.StatusMessages.SendLoss;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class RecentLossesTest {
  private final ManualTicker ticker = new ManualTicker();
  private final RecentLosses losses = new RecentLosses(ticker);

  @Test
  void anAddressIsReportedUntilItHasLostNothingForThePeriod() {
    losses.add("mail", ErrorCode.TIMEOUT);
    losses.add("log", ErrorCode.TIMEOUT);
    ticker.advanceMs(SendLoss.PERIOD_MS - 1);
    losses.add("mail", ErrorCode.OVERLOADED);
    assertThat(losses.all()).containsExactly(new SendLoss("mail", 2, 0, "OVERLOADED"),
        new SendLoss("log", 1, SendLoss.PERIOD_MS - 1, "TIMEOUT"));

    ticker.advanceMs(1);
    assertThat(losses.all()).containsExactly(new SendLoss("mail", 2, 1, "OVERLOADED"));

    ticker.advanceMs(SendLoss.PERIOD_MS);
    losses.add("mail", ErrorCode.TIMEOUT);
    assertThat(losses.all()).containsExactly(new SendLoss("mail", 1, 0, "TIMEOUT"));
  }

  @Test
  void onlyTheAddressesWithTheLatestLossesAreKept() {
    IntStream.range(0, 100).forEach(number -> losses.add("a" + number, ErrorCode.TIMEOUT));

    assertThat(losses.all()).map(SendLoss::address).hasSize(8).startsWith("a99").endsWith("a92");
  }
}
