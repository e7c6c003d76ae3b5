package io.borough.verticles.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class LeadershipTransferTest {
  private final List<String> tried = new ArrayList<>();

  /** Offers a leadership to b, c and d. */
  private Future<Void> offer(String taker) {
    List<String> voters = List.of("b", "c", "d");
    return LeadershipTransfer.toFirstOf(voters, voter -> {
      tried.add(voter);
      return voter.equals(taker) ? Future.succeededFuture() : Future.failedFuture("it lags");
    });
  }

  @Test
  void theNextVoterIsTriedWhenOneDoesNotTakeOver() {
    assertThat(offer("c").succeeded()).isTrue();
    assertThat(tried).containsExactly("b", "c");
  }

  @Test
  void aTransferFailsWhenNoVoterTakesOver() {
    assertThat(offer("nobody").failed()).isTrue();
    assertThat(tried).containsExactly("b", "c", "d");
  }

  /** A hung request ends six seconds after it began at the latest, unless its caller gave it longer. */
  @Test
  void requestsGetLongerToEndAfterEachTransferThatTheyPrevented() {
    assertThat(LeadershipTransfer.pauseMs(0) / 2)
        .isGreaterThan(BoroughOptions.DEFAULT_REQUEST_TIMEOUT_MS + 1_000);
    assertThat(LeadershipTransfer.pauseMs(1)).isEqualTo(2 * LeadershipTransfer.pauseMs(0));
    assertThat(LeadershipTransfer.pauseMs(100)).isEqualTo(16 * LeadershipTransfer.pauseMs(0));
  }
}
