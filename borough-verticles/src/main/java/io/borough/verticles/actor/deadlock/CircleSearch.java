package io.borough.verticles.actor.deadlock;

import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WaitingTurn;
import io.borough.verticles.actor.deadlock.Circle.Wait;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * One search for a circle of waits that leads back to a turn.
 *
 * <p>The reports are of different moments, so the waits that they show may never have existed together. Therefore each
 * wait of a circle is probed a second time, after all first reports have come. A wait that has ended does not return,
 * so waits that were seen twice all existed between the two rounds.
 *
 * <p>Thread: the runner's context. Bound: {@value #MAX_PROBES} probes, and as many to confirm a circle.
 */
final class CircleSearch {
  static final int MAX_PROBES = 512;

  private final BiFunction<String, OpenCall, Future<WaitReport>> probe;
  private final WaitingTurn start;
  private final Set<Long> visited = new HashSet<>(); // the numbers of turns
  private final Promise<Circle> found = Promise.promise();
  private int sent;
  private int open = 1; // probes without a report, and one until the first probes are sent

  private CircleSearch(BiFunction<String, OpenCall, Future<WaitReport>> probe, WaitingTurn start) {
    this.probe = probe;
    this.start = start;
  }

  /**
   * Returns a confirmed circle through a turn, or null when none was found.
   *
   * @param probe asks which turns the call of a partition waits for, and never fails
   */
  static Future<Circle> from(WaitingTurn start, BiFunction<String, OpenCall, Future<WaitReport>> probe) {
    CircleSearch search = new CircleSearch(probe, start);
    search.follow(start, List.of());
    search.answered();
    return search.found.future().compose(circle -> circle == null ? Future.succeededFuture() : search.confirm(circle));
  }

  /** Probes the calls of a turn that the start waits for by a path. */
  private void follow(WaitingTurn turn, List<Wait> path) {
    for (OpenCall call : turn.calls()) {
      if (sent == MAX_PROBES || found.future().isComplete()) {
        return;
      }
      sent++;
      open++;
      probe.apply(turn.partition(), call).onSuccess(report -> {
        List<Wait> longer = new ArrayList<>(path);
        longer.add(new Wait(turn, call, report.queued()));
        report.turns().forEach(next -> reached(next, longer));
        answered();
      });
    }
  }

  private void reached(WaitingTurn turn, List<Wait> path) {
    if (turn.number() == start.number()) {
      found.tryComplete(new Circle(path));
    } else if (visited.add(turn.number())) { // a circle that the start is not part of is found by its own turns
      follow(turn, path);
    }
  }

  private void answered() {
    if (--open == 0) {
      found.tryComplete(null);
    }
  }

  private Future<Circle> confirm(Circle circle) {
    List<Future<WaitReport>> reports =
        circle.waits().stream().map(wait -> probe.apply(wait.turn().partition(), wait.call())).toList();
    return Future.all(reports).map(all -> IntStream.range(0, reports.size())
        .allMatch(place -> circle.isConfirmedBy(place, reports.get(place).result())) ? circle : null);
  }
}
