package io.borough.verticles.placement;

import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.NodeId;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class TransferBackoffTest {
  private static final long START = Long.MAX_VALUE - 5_000_000_000L; // nanoTime may overflow

  private static final NodeId B = nodeId("b");

  private final TransferBackoff transferBackoff = new TransferBackoff(START);

  private static long at(long ms) {
    return START + ms * 1_000_000;
  }

  @Test
  void thereIsOneAtATime() {
    assertThat(transferBackoff.begin(B, at(0))).isTrue();
    assertThat(transferBackoff.begin(B, at(100_000))).isFalse();
    transferBackoff.succeeded(at(100_000), TransferBackoff.USED_ENTRIES);
    assertThat(transferBackoff.begin(B, at(100_000 + TransferBackoff.PAUSE_MS - 1))).isFalse();
    assertThat(transferBackoff.begin(B, at(100_000 + TransferBackoff.PAUSE_MS))).isTrue();
  }

  /** A node that cannot take over must not cost its shard an election every tick. */
  @Test
  void failuresAreFollowedByLongerWaits() {
    long now = 0;
    long wait = TransferBackoff.FIRST_WAIT_MS;
    for (int i = 0; i < 10; i++) {
      assertThat(transferBackoff.begin(B, at(now))).isTrue();
      transferBackoff.failed(at(now));
      assertThat(transferBackoff.begin(B, at(now + wait - 1))).isFalse();
      now += wait;
      wait = Math.min(TransferBackoff.LONGEST_WAIT_MS, 2 * wait);
    }
    assertThat(transferBackoff.begin(B, at(now))).isTrue();
    transferBackoff.succeeded(at(now), TransferBackoff.USED_ENTRIES);
    assertThat(transferBackoff.begin(B, at(now + TransferBackoff.PAUSE_MS))).isTrue();
    transferBackoff.failed(at(now + TransferBackoff.PAUSE_MS));
    assertThat(transferBackoff.begin(B, at(now + TransferBackoff.PAUSE_MS + TransferBackoff.FIRST_WAIT_MS))).isTrue();
  }

  /** Otherwise one node that cannot take over would keep all others from what is theirs. */
  @Test
  void anotherNodeDoesNotWaitForTheOneThatFailed() {
    assertThat(transferBackoff.begin(B, at(0))).isTrue();
    transferBackoff.failed(at(0));
    assertThat(transferBackoff.begin(nodeId("c"), at(TransferBackoff.PAUSE_MS))).isTrue();
    transferBackoff.succeeded(at(TransferBackoff.PAUSE_MS), TransferBackoff.USED_ENTRIES);
    assertThat(transferBackoff.begin(B, at(2 * TransferBackoff.PAUSE_MS))).isFalse();
    assertThat(transferBackoff.begin(B, at(TransferBackoff.FIRST_WAIT_MS))).isTrue();
  }

  @Test
  void whatIsPutOffIsNoFailure() {
    assertThat(transferBackoff.begin(B, at(0))).isTrue();
    transferBackoff.putOff(at(0));
    assertThat(transferBackoff.begin(B, at(TransferBackoff.PAUSE_MS))).isTrue();
  }

  @Test
  void noPauseFollowsTheTransferOfAShardThatHasHardlyBeenUsed() {
    assertThat(transferBackoff.begin(B, at(0))).isTrue();
    transferBackoff.succeeded(at(10), TransferBackoff.USED_ENTRIES - 1);
    assertThat(transferBackoff.begin(B, at(10))).isTrue();
  }
}
