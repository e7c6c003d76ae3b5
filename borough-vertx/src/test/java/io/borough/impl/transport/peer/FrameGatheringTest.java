package io.borough.impl.transport.peer;

import static io.borough.impl.transport.peer.FrameGathering.BUSY_REQUESTS;
import static io.borough.impl.transport.peer.FrameGathering.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** When a request waits for others. */
@UnitTest
class FrameGatheringTest {
  private final FrameGathering gathering = new FrameGathering();

  private long waiting(int requests, long period) {
    long waiting = 0;
    for (int i = 0; i < requests; i++) {
      waiting += gathering.waits(period * PERIOD_NANOS) ? 1 : 0;
    }
    return waiting;
  }

  @Test
  void requestsWaitOnlyRightAfterABusyPeriod() {
    gathering.gatherWhile(() -> true);

    assertThat(waiting(BUSY_REQUESTS - 1, 1)).isZero();
    assertThat(waiting(BUSY_REQUESTS, 2)).isZero();
    assertThat(waiting(BUSY_REQUESTS, 3)).isEqualTo(BUSY_REQUESTS);
    assertThat(waiting(1, 5)).isZero();
  }

  @Test
  void noRequestWaitsWhileTheProcessorsHaveTime() {
    assertThat(waiting(BUSY_REQUESTS, 1) + waiting(BUSY_REQUESTS, 2)).isZero();
  }
}
