package io.borough.verticles.placement;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@UnitTest
class MoveFailuresTest {
  private static final BoroughException FULL = ErrorCode.STORAGE_FAILED.failure("No space left on device");

  private final ManualTicker ticker = new ManualTicker();
  private final MoveFailures failures = new MoveFailures(300_000, ticker);

  private static RingShard row(long epoch) {
    return new RingShard(ShardId.of(1), 0, new UUID(1, 2), epoch, nodeId("a"), nodeIds("a"),
        new ShardMove(nodeId("b"), null));
  }

  private void pass(long seconds) {
    ticker.advance(Duration.ofSeconds(seconds));
  }

  @Test
  void aTargetThatFailsForAMinuteIsGivenUp() {
    assertThat(failures.isGivenUp(row(2))).isFalse();
    failures.failed(row(2), FULL);
    pass(59);
    failures.failed(row(2), FULL);
    assertThat(failures.isGivenUp(row(2))).isFalse();
    pass(1);
    assertThat(failures.isGivenUp(row(2))).isTrue();
  }

  @Test
  void theNextMoveOfTheShardStartsAnew() {
    failures.failed(row(2), FULL);
    pass(100);
    assertThat(failures.isGivenUp(row(3))).isFalse();
    failures.failed(row(3), FULL);
    assertThat(failures.isGivenUp(row(3))).isFalse();
  }

  @Test
  void whatSaysNothingOfTheTargetDoesNotCount() {
    failures.failed(row(2), ErrorCode.NODE_UNREACHABLE.failure("silent"));
    failures.failed(row(2), ErrorCode.STALE_EPOCH.failure("an older ring"));
    failures.failed(row(2), ErrorCode.NOT_LEADER.failure("this node was paused, and another one leads"));
    failures.failed(row(2), ErrorCode.NO_QUORUM.failure("the other voters were paused"));
    pass(100);
    assertThat(failures.isGivenUp(row(2))).isFalse();
  }
}
