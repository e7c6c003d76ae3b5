package io.borough.examples.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long the demo waits, by a load that is given. The load is read at the end of each period. */
@UnitTest
class PatienceTest {
  private static final Duration PERIOD = Duration.ofMillis(1);

  private final CompletableFuture<String> step = new CompletableFuture<>();
  private int periods;

  @Test
  void aStepMayTakeLongerOnABusyMachineAlsoWhenTheLoadFallsMeanwhile() throws Exception {
    Patience patience = new Patience(() -> {
      if (++periods == 5) {
        step.complete("done");
      }
      return periods == 1 ? 15 : 0;
    });

    assertThat(patience.await(step, PERIOD)).isEqualTo("done");
  }

  @ParameterizedTest
  @CsvSource({"-1, 1, false", "0.5, 1, false", "6, 6, true", "1000, 15, true"})
  void aStepThatHangsFailsAndOnlyABusyMachineIsBlamed(double load, int expectedPeriods, boolean blamed) {
    Patience patience = new Patience(() -> {
      periods++;
      return load;
    });

    assertThatThrownBy(() -> patience.await(step, PERIOD)).isInstanceOf(TimeoutException.class);
    assertThat(periods).isEqualTo(expectedPeriods);
    assertThat(patience.advice().isPresent()).isEqualTo(blamed);
  }
}
