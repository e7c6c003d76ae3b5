package io.borough.impl.client.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingGroup;
import io.borough.impl.message.PendingMessages.PendingPage;
import io.borough.impl.topology.ShardId;
import io.borough.info.PendingWork;
import io.borough.info.PendingWork.Kind;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Counts while the second of two shards splits. Each third of the ring has one timer and one task. */
@UnitTest
class PendingWalkTest {
  private static final long SECOND = 100;
  private static final long CHILD = 200;

  private int pages;

  /** Counts with one page for each kind of a shard; {@code isSplit} takes the page's number, from 0. */
  private Future<PendingWork> count(IntPredicate isSplit) {
    pages = 0;
    return new PendingWalk((point, from) -> {
      boolean split = isSplit.test(pages++);
      long end = point < SECOND ? SECOND - 1 : point < CHILD && split ? CHILD - 1 : -1;
      long found = LongStream.of(0, SECOND, CHILD).filter(at -> at >= point && (end == -1 || at <= end)).count();
      PendingGroup group = new PendingGroup("*", from == null ? Kind.TIMER : Kind.TASK, null);
      return Future.succeededFuture(new PendingPage(ShardId.of(1), List.of(new PendingCount(group, found, "p")),
          from == null ? Buffer.buffer("tasks") : null, end));
    }, ms -> Future.succeededFuture(), Promise.promise()).run();
  }

  @Test
  void aSplitBeforeAnyPageCountsNothingTwice() {
    for (int page = 0; page < 5; page++) {
      int first = page;
      assertThat(count(now -> now >= first).result().rows()).map(PendingWork.Row::count).containsExactly(3L, 3L);
    }
  }

  @Test
  void aSplitThatIsAbandonedBeforeAnyPageLeavesNothingOut() {
    for (int page = 0; page < 7; page++) {
      int first = page;
      assertThat(count(now -> now < first).result().rows()).map(PendingWork.Row::count).containsExactly(3L, 3L);
    }
  }

  @Test
  void anArcThatChangesWithEveryPageFailsTheCount() {
    assertThat(Failures.of(count(now -> now % 2 == 0).cause()).code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }
}
