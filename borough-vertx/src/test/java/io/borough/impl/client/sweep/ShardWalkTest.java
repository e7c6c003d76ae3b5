package io.borough.impl.client.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.error.Failures;
import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingGroup;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.PendingWork;
import io.borough.info.PendingWork.Kind;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Walks over two shards, the second of which is split, or has its split abandoned, between two pages. */
@UnitTest
class ShardWalkTest {
  private static final long SECOND = 100;
  private static final long CHILD = 200;
  private static final List<Long> HASHES = List.of(0L, 99L, SECOND, 150L, 199L, CHILD, 250L, ShardWalk.LAST_HASH);

  private int pages;
  private int pauses;

  private static long endAt(long point, boolean split) {
    return !isUpTo(SECOND, point) ? SECOND - 1 : split && !isUpTo(CHILD, point) ? CHILD - 1 : ShardWalk.LAST_HASH;
  }

  private static boolean isUpTo(long hash, long last) {
    return Long.compareUnsigned(hash, last) <= 0;
  }

  /** Returns a walk over {@link #HASHES} with one in each page; {@code isSplit} takes the page's number, from 0. */
  private ShardWalk<Long, Long> walk(IntPredicate isSplit) {
    pages = 0;
    return new ShardWalk<>(Position.first(), (from, limit) -> {
      long end = endAt(from.point(), isSplit.test(pages++));
      List<Long> found = HASHES.stream()
          .filter(hash -> isUpTo(from.point(), hash) && isUpTo(hash, end) && !hash.equals(from.after())).limit(1)
          .toList();
      return Future.succeededFuture(
          new Page<>(found, found.isEmpty() ? null : new Position<>(found.get(0), found.get(0)), end));
    });
  }

  /** Counts one timer and one task in each third of the ring, with one page for each kind of a shard. */
  private Future<PendingWork> count(IntPredicate isSplit) {
    pages = 0;
    return new ShardWalk<String, PendingCount>(Position.first(), (from, limit) -> {
      long end = endAt(from.point(), isSplit.test(pages++));
      long found = LongStream.of(0, SECOND, CHILD).filter(at -> at >= from.point() && isUpTo(at, end)).count();
      PendingGroup group = new PendingGroup("*", from.after() == null ? Kind.TIMER : Kind.TASK, null);
      return Future.succeededFuture(new Page<>(List.of(new PendingCount(group, found, "p")),
          from.after() == null ? new Position<>(from.point(), "tasks") : null, end));
    }).sum(PendingSum.NONE, PendingSum::plus, Promise.promise()).map(PendingSum::toWork);
  }

  /** The new shard begins at 200, and the walk is at {@code point} when the split happens. */
  @ParameterizedTest
  @CsvSource({"1, 0", "3, 100", "5, 150", "6, 199", "7, 200", "8, 250"})
  void aListHasEachItemOnceWhetherASplitIsBeforeAtOrBehindItsPosition(int page, long point) {
    ShardWalk<Long, Long> unsplit = walk(now -> false);
    IntStream.range(0, page).forEach(read -> unsplit.next(1));
    assertThat(unsplit.position().point()).isEqualTo(point);

    assertThat(walk(now -> now >= page).list(99, Promise.promise()).result()).isEqualTo(HASHES);
    assertThat(walk(now -> now < page).list(99, Promise.promise()).result()).isEqualTo(HASHES);
  }

  @Test
  void aListEndsAtItsLimitAndPausesOnlyBetweenThePagesOfOneShard() {
    assertThat(walk(now -> false).paced(ms -> {
      pauses++;
      return Future.succeededFuture();
    }).list(4, Promise.promise()).result()).isEqualTo(HASHES.subList(0, 4));
    assertThat(pages).as("three of the first shard, and two of the second").isEqualTo(5);
    assertThat(pauses).isEqualTo(3);
  }

  @Test
  void aNameBeyondTheEndOfItsShardDoesNotSkipTheBeginningOfTheNext() {
    long end = PartitionHash.of("left over") - 1_000;
    ShardWalk<String, String> walk = new ShardWalk<>(Position.first(),
        (from, limit) -> Future.succeededFuture(Page.upTo("left over", List.of(), end)));
    walk.next(1);
    assertThat(walk.position()).isEqualTo(new Position<>(end + 1, null));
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
