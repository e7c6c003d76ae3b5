package io.borough.impl.client.routing;

import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.impl.client.AloneNode;
import io.borough.impl.message.Service;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a caller gets when a node refuses its first attempt, and the second attempt meets the deadline. */
@UnitTest
class LastAttemptTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final long DEADLINE_MS = 1_000;

  private final ManualTicker ticker = new ManualTicker();
  private final AloneNode node = new AloneNode(new BoroughOptions(), ticker);
  private final Partition partition = node.client.cluster().partition("orders", DEADLINE_MS);
  private final AtomicInteger attempts = new AtomicInteger();
  private ErrorCode first = ErrorCode.UNAVAILABLE;

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "NO_QUORUM"})
  void aWriteThatLackedTheTimeReportsTheEarlierRefusal(ErrorCode late) {
    refuseTwice(90, late);
    assertThat(failure(partition.put(KEY, KEY))).hasMessageContaining("the first refusal");
    assertThat(attempts).hasValue(2);
  }

  @Test
  void aReadThatLackedTheTimeReportsTheEarlierRefusal() {
    refuseTwice(90, ErrorCode.READ_TIMEOUT);
    assertThat(failure(partition.get(KEY))).hasMessageContaining("the first refusal");
    assertThat(attempts).hasValue(2);
  }

  @Test
  void anAttemptThatHadTheTimeReportsItsOwnRefusal() {
    refuseTwice(900, ErrorCode.NO_QUORUM);
    assertThat(failure(partition.put(KEY, KEY))).hasMessageContaining("the second refusal");
  }

  @Test
  void theLeadersLateRefusalSaysMoreThanThatOfAFollower() {
    first = ErrorCode.NOT_LEADER;
    refuseTwice(90, ErrorCode.NO_QUORUM);
    assertThat(failure(partition.put(KEY, KEY)).code()).isEqualTo(ErrorCode.NO_QUORUM);
  }

  @Test
  void aLateAttemptThatMayHaveWrittenLeavesTheOutcomeUnknown() {
    refuseTwice(90, ErrorCode.LEADERSHIP_LOST);
    assertThat(failure(partition.put(KEY, KEY)).code()).isEqualTo(ErrorCode.LEADERSHIP_LOST);
  }

  @Test
  void aCallThatIsWokenWithTooLittleTimeIsNotSentAgain() {
    refuseTwice(30, ErrorCode.TIMEOUT);
    RequestRouter router = node.client.router();
    Future<Long> write = partition.put(KEY, KEY);
    Awaitility.await().until(() -> attempts.get() > 0 && router.waiting() == 1);
    router.waiting.wake(ShardId.of(1));
    Awaitility.await().until(() -> router.waiting() == 1 || write.isComplete());
    ticker.advanceMs(30);
    assertThat(failure(write)).hasMessageContaining("the first refusal");
    assertThat(attempts).hasValue(1);
  }

  /** Refuses the first attempt when so much time is left, and the second one in the call's last millisecond. */
  private void refuseTwice(long leftMs, ErrorCode second) {
    node.serve(Service.RAFT, inbound -> {
      if (attempts.incrementAndGet() == 1) {
        ticker.advanceMs(DEADLINE_MS - leftMs);
        inbound.fail(first.failure("the first refusal"));
      } else {
        ticker.advanceNanos(leftMs * 1_000_000 - 1);
        inbound.fail(second.failure("the second refusal"));
      }
    });
  }
}
