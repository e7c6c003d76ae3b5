package io.borough.impl.client.admin;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches that run out of time, against shards whose pages have a few names each. */
@UnitTest
class PartitionSearchTest {
  private static final List<String> NAMES = IntStream.range(0, 3_000).mapToObj(i -> (i % 100 == 0 ? "own/" : "x") + i)
      .sorted(Comparator.comparing(PartitionHash::of, Long::compareUnsigned)).toList();

  /** Examines so many names, as a shard does that has all of them. */
  private static Future<Page<String, String>> page(Position<String> from, int limit, int examined) {
    List<String> found = new ArrayList<>();
    int at = 0;
    while (at < NAMES.size() && Long.compareUnsigned(PartitionHash.of(NAMES.get(at)), from.point()) < 0) {
      at++;
    }
    at += from.after() == null ? 0 : 1;
    for (int end = at + examined; at < end && found.size() < limit; at++) {
      if (at == NAMES.size()) {
        return Future.succeededFuture(Page.upTo(null, found, ShardWalk.LAST_HASH));
      } else if (NAMES.get(at).startsWith("own/")) {
        found.add(NAMES.get(at));
      }
    }
    return Future.succeededFuture(Page.upTo(NAMES.get(at - 1), found, ShardWalk.LAST_HASH));
  }

  private static Future<PartitionSearch.Found> search(PartitionSearch.Pages pages, String cursor, long searchMs) {
    Deadline deadline = Deadline.after(RunningTime.TICKER, searchMs);
    return new PartitionSearch(pages, PartitionSearch.positionOf(cursor), 4, deadline).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 37, 1_000})
  void eachSearchMakesProgressAndItsCursorShowsNoOtherName(int examined) {
    List<String> names = new ArrayList<>();
    Set<String> cursors = new HashSet<>();
    String cursor = null;
    do {
      PartitionSearch.Found found = await(search((from, limit, ms) -> page(from, limit, examined), cursor, 0));
      names.addAll(found.names());
      cursor = found.cursor();
      assertThat(cursors.add(cursor)).isTrue();
      Position<String> shown = PartitionSearch.positionOf(cursor);
      if (shown.after() == null) {
        assertThat(shown.point() << 16).isZero();
      } else {
        assertThat(found.names()).endsWith(shown.after());
      }
    } while (cursor != null);
    assertThat(names).isEqualTo(NAMES.stream().filter(name -> name.startsWith("own/")).toList());
  }

  @Test
  void aShardThatFailsOrIsLateEndsASearchThatHasMadeProgressAndFailsTheNext() {
    Position<String> second = new Position<>(Long.MIN_VALUE, null);
    Future<Page<String, String>> failed = Future.failedFuture(ErrorCode.NO_QUORUM.failure("no majority"));
    for (Future<Page<String, String>> bad : List.of(failed, Promise.<Page<String, String>>promise().future())) {
      PartitionSearch.Found found = await(search((from, limit, ms) -> from.equals(second) ? bad
          : Future.succeededFuture(Page.upTo(null, List.of("a"), second.point() - 1)), null, 50));
      assertThat(found.names()).containsExactly("a");
      assertThat(found.searched()).isEqualTo(0.5);
      assertThat(PartitionSearch.positionOf(found.cursor())).isEqualTo(second);
      assertThat(search((from, limit, ms) -> failed, found.cursor(), 50).cause()).isSameAs(failed.cause());
    }
  }
}
