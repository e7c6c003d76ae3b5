package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The driver finds a system that is fast because it counts wrongly. */
class CountersCheckTest {
  /** What happens to every tenth increment. */
  private enum Fault { NONE, LOST, TWICE, STALE_REPLY, FAILS_BEFORE_WRITING, FAILS_AFTER_WRITING }

  private static final class FaultyCounters implements Counters {
    private final Map<String, Long> counts = new HashMap<>();
    private final Fault fault;
    private int calls;

    FaultyCounters(Fault fault) {
      this.fault = fault;
    }

    @Override
    public CompletableFuture<Long> increment(String name) {
      Fault now = ++calls % 10 == 0 ? fault : Fault.NONE;
      long before = counts.getOrDefault(name, 0L);
      counts.put(name, before + switch (now) {
        case LOST, FAILS_BEFORE_WRITING -> 0;
        case TWICE -> 2;
        default -> 1;
      });
      return switch (now) {
        case FAILS_BEFORE_WRITING, FAILS_AFTER_WRITING -> CompletableFuture.failedFuture(new IllegalStateException());
        default -> CompletableFuture.completedFuture(now == Fault.STALE_REPLY ? before : before + 1);
      };
    }

    @Override
    public List<Long> stored(List<String> names) {
      return names.stream().map(name -> counts.getOrDefault(name, 0L)).toList();
    }

    @Override
    public void close() {}
  }

  /** Sends 100 increments twice, and returns the answer to the check. */
  private static String check(Counters counters, int partitions) {
    Driver driver = new Driver(counters);
    driver.answer("load turn/10000/s@" + partitions + " 0.01 count/");
    driver.answer("load turn/10000/s@" + partitions + " 0.01 count/");
    return driver.answer("check turn/1 0");
  }

  @Test
  void correctCountersSumToTheIncrementsOfAllRuns() {
    FaultyCounters counters = new FaultyCounters(Fault.NONE);

    assertEquals("200", check(counters, 3));
    assertEquals(Set.of("count/0", "count/1", "count/2"), counters.counts.keySet());
  }

  @Test
  void anIncrementThatFailedMayHaveTakenEffectOrNot() {
    assertEquals("180", check(new FaultyCounters(Fault.FAILS_BEFORE_WRITING), 3));
    assertEquals("200", check(new FaultyCounters(Fault.FAILS_AFTER_WRITING), 3));
  }

  @Test
  void lostAndRepeatedIncrementsAndStaleRepliesFailTheCheck() {
    for (Fault fault : List.of(Fault.LOST, Fault.TWICE, Fault.STALE_REPLY)) {
      String answer = check(new FaultyCounters(fault), 1);

      assertTrue(answer.startsWith(Driver.FAILED) && answer.contains("count/0 is wrong"), fault + ": " + answer);
    }
  }

  @Test
  void correctRepliesOfCountersThatWereNotStoredFailTheCheck() {
    FaultyCounters counters = new FaultyCounters(Fault.NONE);
    Driver driver = new Driver(counters);
    driver.answer("load turn/10000/s 0.01 count/");
    counters.counts.put("count/0", 99L);

    String answer = driver.answer("check turn/1 0");
    assertTrue(answer.contains("it holds 99 after 100 increments"), answer);
  }
}
