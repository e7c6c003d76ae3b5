package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Invocation.Kind;
import io.borough.error.ErrorCode;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class TriggerFailuresTest {
  @Test
  void aFailingQueueThatIsStuckByItsAgeCountsOnce() {
    TriggerFailures failures = new TriggerFailures(() -> 0);
    for (String sender : List.of("old", "young")) {
      failures.failed(new TriggerFailures.Id(Kind.MESSAGE, sender, "receiver"), 1,
          ErrorCode.TURN_FAILED.failure("the message cannot be read"), false);
    }

    assertThat(failures.addedTo(new Affected(1, List.of("old")), Kind.MESSAGE).count()).isEqualTo(2);
  }
}
