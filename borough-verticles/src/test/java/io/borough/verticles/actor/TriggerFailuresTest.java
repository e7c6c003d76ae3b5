package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Invocation.Kind;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.stream.IntStream;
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

  @Test
  void triggersWithTheLongestNamesAreKeptWithinAFewMegabytes() {
    TriggerFailures failures = new TriggerFailures(() -> 0);
    List<TriggerFailures.Id> ids = IntStream.range(0, 5_000)
        .mapToObj(i -> new TriggerFailures.Id(Kind.MESSAGE, i + "s".repeat(500), "r".repeat(500))).toList();
    BoroughException unreadable = ErrorCode.TURN_FAILED.failure("the message cannot be read");
    Affected none = new Affected(0, List.of());

    ids.forEach(id -> failures.failed(id, 1, unreadable, false));
    assertThat(failures.addedTo(none, Kind.MESSAGE).count()).isBetween(500L, 1_000L);

    ids.forEach(id -> failures.ended(() -> id));
    failures.failed(ids.get(4_999), 1, unreadable, false);
    assertThat(failures.addedTo(none, Kind.MESSAGE).count()).isOne();
  }
}
