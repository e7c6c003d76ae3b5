package io.borough.verticles.actor.deadlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WaitingTurn;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The search over waits that are given, and that change between two probes. */
@UnitTest
class CircleSearchTest {
  private final Map<String, WaitingTurn> turns = new HashMap<>(); // by partition
  private Consumer<String> afterProbe = partition -> { };
  private int probes;

  /** Gives a partition a turn whose number is also its time. */
  private void waits(int partition, long number, int... called) {
    turns.put("p" + partition, new WaitingTurn("p" + partition, number, number, IntStream.of(called)
        .mapToObj(other -> new OpenCall("p" + other, Buffer.buffer(number + "-" + other), null)).toList()));
  }

  private Circle searchFrom(int partition) {
    return CircleSearch.from(turns.get("p" + partition), (caller, call) -> {
      probes++;
      WaitingTurn holder = turns.get(call.partition());
      afterProbe.accept(call.partition());
      return Future.succeededFuture(holder == null ? WaitReport.NONE : new WaitReport(true, List.of(holder)));
    }).result();
  }

  @Test
  void everyTurnOfACircleChoosesTheYoungestAsTheVictim() {
    waits(0, 5, 9, 1);
    waits(1, 7, 2);
    waits(2, 6, 0);
    for (int start = 0; start < 3; start++) {
      Circle circle = searchFrom(start);
      assertThat(circle.describe(circle.victim().orElseThrow())).contains("p1 -> p2 -> p0 -> p1;");
    }
  }

  /** The first reports show a circle, although the turn of p1 had ended before that of p2 made its call. */
  @Test
  void waitsThatNeverExistedTogetherAreNoCircle() {
    waits(0, 1, 1);
    waits(1, 2, 2);
    afterProbe = partition -> {
      waits(1, 3, 2);
      waits(2, 4, 0);
    };
    assertThat(searchFrom(0)).isNull();
  }

  @Test
  void aTurnThatWaitsForACircleIsNoPartOfIt() {
    waits(0, 9, 1);
    waits(1, 2, 2);
    waits(2, 3, 1);
    assertThat(searchFrom(0)).isNull();
    assertThat(probes).isEqualTo(3);
  }

  @Test
  void aSearchThroughManyWaitsIsBounded() {
    for (int i = 0; i < 100; i++) {
      waits(i, i, IntStream.range(i + 1, 100).toArray());
    }
    assertThat(searchFrom(0)).isNull();
    assertThat(probes).isEqualTo(CircleSearch.MAX_PROBES);
  }

  @Test
  void aLongCircleIsNamedInPart() {
    IntStream.range(0, 100).forEach(i -> waits(i, i, (i + 1) % 100));
    Circle circle = searchFrom(0);
    assertThat(circle.describe(circle.victim().orElseThrow())).contains("p99 -> p0", "p38 -> 60 more -> p99;");
  }
}
