package io.borough.impl.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StatusMessages.RefusalCount;
import io.borough.testing.UnitTest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@UnitTest
class OverloadRefusalsTest {
  private static final BoroughException FULL = ErrorCode.OVERLOADED.failure("it is full");

  private long second = -7;
  private final OverloadRefusals refusals = new OverloadRefusals(() -> TimeUnit.SECONDS.toNanos(second));

  private void refuseFor(int seconds, int each) {
    for (long end = second + seconds; second < end; second++) {
      for (int i = 0; i < each; i++) {
        refusals.note(FULL);
      }
    }
  }

  @Test
  void aSingleRefusalIsReportedByItsLimitForFifteenMinutes() {
    refuseFor(1, 2);
    refusals.refused("stream.maxStreams", FULL);
    second += 898;

    assertThat(refusals.recent())
        .containsExactly(new RefusalCount("stream.maxStreams", 1, 898_000), new RefusalCount("calls", 2, 899_000));
    second += 2;
    assertThat(refusals.recent()).isEmpty();
  }

  @Test
  void aBurstIsCountedButDoesNotLast() {
    refuseFor(4, 1_000);

    assertThat(refusals.total()).isEqualTo(4_000);
    assertThat(refusals.lasting()).isZero();
  }

  @Test
  void refusalsLastUntilTheyLeaveTheWindow() {
    refuseFor(100, 2);
    assertThat(refusals.lasting()).isEqualTo(2 * 59);

    second += 54;
    assertThat(refusals.lasting()).isEqualTo(2 * 5);
    second++;
    assertThat(refusals.lasting()).isZero();
    assertThat(refusals.total()).isEqualTo(200);
  }

  @Test
  void onlyTheNodesOwnRefusalsForOverloadCount() {
    refusals.note(Failures.metIn("a request to partition p", FULL));
    refusals.note(new HandlerException(429, "RATE_LIMITED", "slow down"));
    refusals.note(ErrorCode.DISK_FULL.failure("no space"));
    refusals.note(MessageType.FIRE_TIMER, FULL);

    assertThat(refusals.total()).isZero();
  }
}
