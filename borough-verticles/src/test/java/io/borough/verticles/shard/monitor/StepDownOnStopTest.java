package io.borough.verticles.shard.monitor;

import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which voters a node waits for before it stops. */
@UnitTest
class StepDownOnStopTest {
  private static final NodeId A = new NodeId("a");
  private static final long COMMITTED = 1_000;

  private static GroupState follower(NodeId leader, long applied) {
    return new GroupState(ShardId.of(1), new UUID(0, 1), RaftRole.FOLLOWER, false, 3, leader,
        nodeIds("a", "b", "c"), true, applied, applied);
  }

  private static boolean isWorthWaiting(int voters, GroupState... others) {
    return StepDownOnStop.isWorthWaiting(voters, COMMITTED, List.of(others), 0);
  }

  @Test
  void aVoterThatFollowsNobodyYetIsAwaited() {
    assertThat(isWorthWaiting(3, follower(A, COMMITTED), follower(null, COMMITTED))).isTrue();
    assertThat(isWorthWaiting(3, follower(A, COMMITTED), follower(A, COMMITTED))).isFalse();
  }

  @Test
  void aVoterThatIsBehindIsAwaited() {
    assertThat(isWorthWaiting(3, follower(A, COMMITTED), follower(A, COMMITTED - 1))).isTrue();
    assertThat(isWorthWaiting(3, follower(A, COMMITTED), follower(A, COMMITTED + 1))).isFalse();
  }

  /** It is not there or about to stop as well, so that nothing would come of the wait. */
  @Test
  void aVoterThatIsGoneIsNotAwaited() {
    assertThat(isWorthWaiting(3, follower(A, COMMITTED))).isFalse();
    assertThat(isWorthWaiting(3)).isFalse();
  }

  /** A machine that is busy for half a second is no reason to leave the others without a majority. */
  @Test
  void aVoterThatIsOnlyLateIsAwaited() {
    assertThat(StepDownOnStop.isWorthWaiting(3, COMMITTED, List.of(follower(A, COMMITTED)), 1)).isTrue();
    assertThat(StepDownOnStop.isWorthWaiting(5, COMMITTED, List.of(follower(A, COMMITTED)), 1)).isFalse();
  }

  @Test
  void aMajorityOfTheOthersIsEnough() {
    assertThat(isWorthWaiting(5, follower(A, COMMITTED), follower(A, COMMITTED), follower(A, COMMITTED),
        follower(null, 0))).isFalse();
    assertThat(isWorthWaiting(5, follower(A, COMMITTED), follower(A, COMMITTED), follower(null, 0))).isTrue();
  }

  @Test
  void oneOfTwoVotersAndTheOnlyOneStopAtOnce() {
    assertThat(isWorthWaiting(2, follower(null, 0))).isFalse();
    assertThat(isWorthWaiting(1)).isFalse();
  }
}
