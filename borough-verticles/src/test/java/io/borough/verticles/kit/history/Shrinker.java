package io.borough.verticles.kit.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Leaves out what a failing sequence does not need to fail: first halves, then ever smaller parts. */
public final class Shrinker {
  private Shrinker() {}

  /**
   * Returns the shortest sequence that was seen to fail.
   *
   * @param failing a sequence that fails
   * @param fails tries a sequence
   * @param maxTries how many sequences are tried
   */
  public static <T> List<T> shrink(List<T> failing, Predicate<List<T>> fails, int maxTries) {
    List<T> shortest = failing;
    int tries = 0;
    for (int part = Math.max(1, failing.size() / 2); part > 0; part /= 2) {
      boolean shorter = true;
      while (shorter) {
        shorter = false;
        for (int from = 0; from < shortest.size(); ) {
          List<T> without = new ArrayList<>(shortest.subList(0, from));
          without.addAll(shortest.subList(Math.min(shortest.size(), from + part), shortest.size()));
          if (without.isEmpty()) {
            break;
          }
          if (tries++ == maxTries) {
            return shortest;
          }
          if (fails.test(without)) {
            shortest = without;
            shorter = part == 1;
          } else {
            from += part;
          }
        }
      }
    }
    return shortest;
  }
}
