package io.borough.verticles.bench;

import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * Checks the replies of counters that begin at 0. A count includes every addition that was acknowledged before its call
 * began, and no more additions than have begun. So a lost, a doubled and a stale count show, also after failed calls.
 *
 * <p>Thread: the driver's event loop.
 */
final class Tallies {
  private final String name;
  private final int[] begun;
  private final int[] acknowledged;

  Tallies(String name, int counters) {
    this.name = name;
    this.begun = new int[counters];
    this.acknowledged = new int[counters];
  }

  /** Makes a call that adds 1 to a counter and returns the new count. */
  Future<Void> add(int counter, Supplier<Future<Long>> call) {
    begun[counter]++;
    return checked(counter, acknowledged[counter] + 1, call.get());
  }

  /** Makes a call that returns a counter's count. */
  Future<Void> read(int counter, Supplier<Future<Long>> call) {
    return checked(counter, acknowledged[counter], call.get());
  }

  private Future<Void> checked(int counter, int least, Future<Long> reply) {
    return reply.map(count -> {
      if (count < least || count > begun[counter]) {
        throw new WrongResultException(
            name + " " + counter + " has the count " + count + ", and not " + least + " to " + begun[counter]);
      }
      acknowledged[counter] = Math.max(acknowledged[counter], count.intValue());
      return null;
    });
  }
}
