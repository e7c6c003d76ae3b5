package io.borough.verticles.actor;

import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.ShardId;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a runner remembers of the activations that have failed within one second. */
@UnitTest
class FailedActivationsTest {
  private static final LeaderHint LEADER = new LeaderHint(ShardId.of(1), nodeId("n1"), 1);

  private long keptOfThousand(String message) {
    FailedActivations failed = new FailedActivations(new ManualTicker(0));
    IntStream.range(0, 1_000).forEach(i -> failed.add("p" + i, LEADER, 0, message));
    assertThat(failed.of("p999", LEADER, 0)).hasMessageContaining(message);
    return IntStream.range(0, 1_000).filter(i -> failed.of("p" + i, LEADER, 0) != null).count();
  }

  @Test
  void theLongestMessagesTakeAtMostAMebibyte() {
    assertThat(keptOfThousand("short")).isEqualTo(1_000);
    assertThat(keptOfThousand("x".repeat(16_000))).isLessThanOrEqualTo(32);
  }
}
