package io.borough.verticles.actor.deadlock;

import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WaitingTurn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Turns each of which waits for the next, and the last for the first.
 *
 * @param waits one or more
 */
record Circle(List<Wait> waits) {
  private static final int MAX_NAMED = 40; // partitions in a failure's text

  /** The order of turns by age, the oldest first. It is the same on every node, whatever their clocks say. */
  private static final Comparator<WaitingTurn> AGE = Comparator.comparingLong(WaitingTurn::begunMs)
      .thenComparing(WaitingTurn::partition).thenComparingLong(WaitingTurn::number);

  /**
   * The call by which a turn waits for the next turn.
   *
   * @param queued whether the call has not begun, so that it can be withdrawn
   */
  record Wait(WaitingTurn turn, OpenCall call, boolean queued) {}

  /** Returns whether a later report on the call at a place shows the same wait, and the next call still open. */
  boolean isConfirmedBy(int place, WaitReport report) {
    Wait next = waits.get((place + 1) % waits.size());
    return report.queued() == waits.get(place).queued() && report.turns().stream()
        .anyMatch(turn -> turn.number() == next.turn().number() && turn.calls().contains(next.call()));
  }

  /**
   * Returns the wait to end: that of the youngest turn whose call is queued. Every turn that finds the circle chooses
   * the same one, and an old turn is not made to fail by those that queue up behind it.
   */
  Optional<Wait> victim() {
    return waits.stream().filter(Wait::queued).max(Comparator.comparing(Wait::turn, AGE));
  }

  /** Returns the text of the victim's failure, which names the partitions from the victim's on. */
  String describe(Wait victim) {
    int first = waits.indexOf(victim);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < Math.min(MAX_NAMED, waits.size()); i++) {
      names.add(waits.get((first + i) % waits.size()).turn().partition());
    }
    if (waits.size() > MAX_NAMED) {
      names.add((waits.size() - MAX_NAMED) + " more");
    }
    names.add(victim.turn().partition());
    return "turns wait for one another: " + String.join(" -> ", names) + "; the call to partition "
        + victim.call().partition() + " was withdrawn before it began";
  }
}
