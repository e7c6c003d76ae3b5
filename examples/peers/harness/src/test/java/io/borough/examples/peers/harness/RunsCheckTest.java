package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The driver finds a system that is fast because it skips a step, or does not store a result. */
class RunsCheckTest {
  /** What happens to every tenth run. */
  private enum Fault { NONE, WRONG_REPLY, STORES_ANOTHER, STORES_NOTHING, FAILS_BEFORE_STORING, FAILS_AFTER_STORING }

  private record FaultyWorkflows(Fault fault, Map<String, Long> stored) implements Client, Workflows {
    @Override
    public Workflows workflows() {
      return this;
    }

    @Override
    public CompletableFuture<Long> run(long number) {
      Fault now = number % 10 == 0 ? fault : Fault.NONE;
      long result = Long.parseLong(number + "123");
      long withoutAStep = Long.parseLong(number + "13");
      if (now != Fault.STORES_NOTHING && now != Fault.FAILS_BEFORE_STORING) {
        stored.put(PREFIX + number, now == Fault.STORES_ANOTHER ? withoutAStep : result);
      }
      return now == Fault.FAILS_BEFORE_STORING || now == Fault.FAILS_AFTER_STORING
          ? CompletableFuture.failedFuture(new IllegalStateException())
          : CompletableFuture.completedFuture(now == Fault.WRONG_REPLY ? withoutAStep : result);
    }

    @Override
    public List<Long> results(List<String> names) {
      return names.stream().map(name -> stored.getOrDefault(name, NO_RESULT)).toList();
    }

    @Override
    public void close() {}
  }

  private static Driver driver(Fault fault) {
    return new Driver(new FaultyWorkflows(fault, new HashMap<>()));
  }

  /** Runs 100 workflows, and returns the answer to the check. */
  private static String round(Driver driver) {
    driver.answer("load workflow/10000/s 0.01 count/");
    return driver.answer("check workflow/1 0");
  }

  @Test
  void eachCheckFindsTheResultsOfItsOwnRound() {
    Driver driver = driver(Fault.NONE);

    assertEquals("100", round(driver));
    assertEquals("100", round(driver));
  }

  @Test
  void aRunWhoseCallFailedMayHaveAResultOrNot() {
    assertEquals("90", round(driver(Fault.FAILS_BEFORE_STORING)));
    assertEquals("100", round(driver(Fault.FAILS_AFTER_STORING)));
  }

  @Test
  void aWrongReplyAndAWrongOrMissingResultFailTheCheck() {
    Map.of(
        Fault.WRONG_REPLY, "run 100 is wrong: it has answered 10013",
        Fault.STORES_ANOTHER, "run 10 is wrong: it has stored 1013",
        Fault.STORES_NOTHING, "run 10 is wrong: it has stored no result").forEach((fault, reason) -> {
          String answer = round(driver(fault));

          assertTrue(answer.startsWith(Driver.FAILED) && answer.contains(reason), answer);
        });
  }
}
