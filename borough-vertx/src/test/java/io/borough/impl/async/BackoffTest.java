package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.borough.testing.UnitTest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class BackoffTest {
  private final Backoff backoff = new Backoff(10, 200);

  @Test
  void theDelayDoublesUpToTheMaximum() {
    assertThat(IntStream.range(0, 7).mapToLong(backoff::delayMs)).containsExactly(10L, 20L, 40L, 80L, 160L, 200L, 200L);
    assertThat(backoff.delayNanos(1)).isEqualTo(20_000_000);
    assertThat(backoff.maxNanos()).isEqualTo(200_000_000);
  }

  /** A plain shift would wrap round, and a long outage would end in a storm of retries. */
  @Test
  void theDelayStaysAtTheMaximumAfterAnyNumberOfRetries() {
    assertThat(IntStream.range(5, 200).mapToLong(backoff::delayMs)).containsOnly(200L);
    assertThat(backoff.delayMs(Integer.MAX_VALUE)).isEqualTo(200);
    assertThat(backoff.delayMs(Integer.MIN_VALUE)).isEqualTo(200);
  }

  @Test
  void boundsThatCannotGrowAreRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(0, 10));
    assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(11, 10));
  }
}
