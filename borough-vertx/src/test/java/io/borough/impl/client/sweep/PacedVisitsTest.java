package io.borough.impl.client.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.info.MigrationReport;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class PacedVisitsTest {
  private final ManualTicker ticker = new ManualTicker();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<Long> begunMs = new ArrayList<>();

  private PacedVisits visits(int count, int rate, Function<String, Future<Integer>> visit) {
    return new PacedVisits(IntStream.range(0, count).mapToObj(i -> "p" + i).toList(), name -> {
      begunMs.add(ticker.nanos() / 1_000_000);
      return visit.apply(name);
    }, rate, Deadline.after(ticker, 2_000), ms -> Future.future(due -> timers.add(() -> {
      ticker.advanceMs(ms);
      due.complete();
    })));
  }

  private void runTimers() {
    while (!timers.isEmpty()) {
      timers.remove().run();
    }
  }

  @Test
  void stepsInARowKeepTheRate() {
    Future<Void> ended = visits(3, 10, name -> Future.succeededFuture(1)).run()
        .compose(first -> visits(2, 10, name -> Future.succeededFuture(1)).run());
    runTimers();
    assertThat(ended.succeeded()).isTrue();
    assertThat(begunMs).containsExactly(0L, 100L, 200L, 300L, 400L);
  }

  @Test
  void noBurstFollowsAStall() {
    visits(4, 10, name -> Future.succeededFuture(1)).run();
    ticker.advanceMs(900);
    runTimers();
    assertThat(begunMs).containsExactly(0L, 1_000L, 1_090L, 1_190L);
  }

  @Test
  void slowVisitsAreBoundedAndCutTheStep() {
    Promise<Integer> slow = Promise.promise();
    PacedVisits visits = visits(100, 1_000, name -> slow.future());
    Future<Void> ended = visits.run();
    runTimers();
    assertThat(begunMs).hasSize(PacedVisits.MAX_OPEN);
    assertThat(ended.isComplete()).isFalse();
    ticker.advanceMs(2_000);
    slow.complete(2);
    assertThat(ended.succeeded()).isTrue();
    assertThat(visits.cutAfter()).isEqualTo("p15");
    assertThat(visits.report(0).versions()).isEqualTo(Map.of(2, 16L));
  }

  @Test
  void allFailuresAreCountedAndTheFirstAreNamed() {
    PacedVisits visits = visits(1_000, 100_000, name -> {
      throw ErrorCode.OVERLOADED.failure("busy");
    });
    visits.run();
    runTimers();
    MigrationReport twice = visits.report(0.5).plus(visits.report(1));
    assertThat(twice.failed()).isEqualTo(2_000);
    assertThat(twice.failures()).hasSize(MigrationReport.MAX_FAILURES);
    assertThat(twice.hasReached(0)).isFalse();
  }
}
