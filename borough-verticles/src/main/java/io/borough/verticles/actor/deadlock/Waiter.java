package io.borough.verticles.actor.deadlock;

import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.DeadlockMessages.WaitingTurn;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A turn for as long as it has open calls.
 *
 * <p>Thread: the runner's context. Bound: the node's pending calls.
 */
final class Waiter {
  private final CallingTurn turn;
  private final long number;
  private final Map<Long, Supplier<OpenCall>> calls = new LinkedHashMap<>(); // by their places, the oldest first
  private long places;
  private long timer = -1; // of the next search

  Waiter(CallingTurn turn, long number) {
    this.turn = turn;
    this.number = number;
  }

  CallingTurn turn() {
    return turn;
  }

  /**
   * Adds a call, and returns the place by which it is removed.
   *
   * @param call returns null while the call has no id
   */
  long add(Supplier<OpenCall> call) {
    calls.put(++places, call);
    return places;
  }

  void remove(long place) {
    calls.remove(place);
  }

  boolean isWaiting() {
    return !calls.isEmpty() && !turn.hasEnded();
  }

  long timer() {
    return timer;
  }

  void setTimer(long id) {
    timer = id;
  }

  /** Returns the turn with its oldest open calls. */
  WaitingTurn describe(int maxCalls) {
    return new WaitingTurn(turn.partition(), number, turn.begunMs(),
        calls.values().stream().map(Supplier::get).filter(Objects::nonNull).limit(maxCalls).toList());
  }
}
