package io.borough.workflows;

import static io.borough.workflows.RunInMemory.NOTE;
import static io.borough.workflows.RunInMemory.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A signal that the method has never read is still waiting. The parameter says whether the run is named. */
@UnitTest
class UnreadSignalsTest {
  private static void work(Flow flow, String name) {
    flow.callTask(name, Program.Worker.class, worker -> worker.work(name)).await();
  }

  /** Races two waits that have begun before a task, and returns the winner's signal. */
  private static String takeAfterWork(Flow flow, String task) {
    List<Step<String>> waits = List.of(flow.signal(NOTE), flow.signal(OTHER));
    work(flow, task);
    return flow.first("next", waits).await();
  }

  private static void finishWork(RunInMemory memory) {
    memory.succeed(memory.underWay.stream().filter(step -> step.hasEffect()).findFirst().orElseThrow());
  }

  private static List<String> carriedOver(RunInMemory memory) {
    assertThat(memory.written.nextInput).as("the next round's input").isNotNull();
    return memory.run.inbox.waitingEntries().entrySet().stream().map(Object::toString).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSignalOfALoserReachesTheNextRound(boolean named) {
    RunInMemory memory = RunInMemory.of(named, (flow, input) -> flow.continueWith(takeAfterWork(flow, "work")));
    memory.signal(NOTE, "add");
    memory.signal(OTHER, "remove");
    memory.signal(OTHER, "later");

    finishWork(memory);

    assertThat(carriedOver(memory)).containsExactly(":signal.other/0001=\"remove\"", ":signal.other/0002=\"later\"");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSignalsOfSeveralLosersReachTheNextRoundInTheirOrder(boolean named) {
    RunInMemory memory = RunInMemory.of(named, (flow, input) -> {
      List<Step<String>> waits = List.of(flow.signal(NOTE), flow.signal(OTHER), flow.signal(OTHER));
      work(flow, "work");
      return flow.continueWith(flow.first("next", waits).await());
    });
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");
    memory.signal(OTHER, "c");

    finishWork(memory);

    assertThat(carriedOver(memory)).containsExactly(":signal.other/0001=\"b\"", ":signal.other/0002=\"c\"");
  }

  @Test
  void theSignalOfALoserReachesTheNextWaitOfANamedRoundAlsoAfterAnEviction() {
    BiFunction<Flow, String, String> method = (flow, input) ->
        takeAfterWork(flow, "one") + takeAfterWork(flow, "two") + takeAfterWork(flow, "three");
    RunInMemory memory = RunInMemory.of(true, method);
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");
    memory.signal(OTHER, "c");

    for (int task = 0; task < 3; task++) {
      memory.load(method);
      finishWork(memory);
    }

    assertThat(memory.written.result).isEqualTo("abc");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLoserThatIsAwaitedLaterHasItsSignalAndNoOtherWaitGetsIt(boolean named) {
    RunInMemory memory = RunInMemory.of(named, (flow, input) -> {
      Step<String> note = flow.signal(NOTE);
      Step<String> other = flow.signal(OTHER);
      work(flow, "before");
      flow.first("next", note, other);
      work(flow, "after");
      return flow.continueWith(other.await());
    });
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");

    finishWork(memory);
    finishWork(memory);

    assertThat(memory.written.nextInput).isEqualTo("b");
    assertThat(carriedOver(memory)).isEmpty();
  }

  @Test
  void inAnInferredRunALoserKeepsItsSignalBesideAWaitThatIsNotAwaitedYet() {
    RunInMemory memory = RunInMemory.of(false, (flow, input) -> {
      Step<String> note = flow.signal(NOTE);
      Step<String> other = flow.signal(OTHER);
      work(flow, "before");
      flow.first("next", note, other);
      Step<String> further = flow.signal(OTHER);
      work(flow, "after");
      return other.await() + further.await();
    });
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");

    finishWork(memory);
    finishWork(memory);
    memory.signal(OTHER, "c");

    assertThat(memory.written.result).isEqualTo("bc");
  }

  @Test
  void inAnInferredRunALoserMayBeAwaitedAfterALaterWaitOfItsName() {
    RunInMemory memory = RunInMemory.of(false, (flow, input) -> {
      Step<String> note = flow.signal(NOTE);
      Step<String> other = flow.signal(OTHER);
      work(flow, "before");
      flow.first("next", note, other);
      return flow.signal(OTHER).await() + other.await();
    });
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");

    finishWork(memory);
    memory.signal(OTHER, "c");

    assertThat(memory.written.result).isEqualTo("cb");
  }

  @Test
  void inAnInferredRunTheNextRoundGetsNoSignalThatALaterOneHasOvertaken() {
    RunInMemory memory = RunInMemory.of(false, (flow, input) ->
        flow.continueWith(takeAfterWork(flow, "one") + takeAfterWork(flow, "two")));
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");
    memory.signal(OTHER, "c");

    finishWork(memory);
    finishWork(memory);

    assertThat(memory.written.nextInput).isEqualTo("ac");
    assertThat(carriedOver(memory)).isEmpty();
  }

  @Test
  void inAnInferredRunTheSignalOfALoserEndsNoWaitThatHoldsItsRound() {
    RunInMemory memory = RunInMemory.of(false, (flow, input) -> {
      String winner = takeAfterWork(flow, "work");
      flow.signal(OTHER);
      return flow.continueWith(winner);
    });
    memory.signal(NOTE, "a");
    memory.signal(OTHER, "b");

    finishWork(memory);
    assertThat(memory.written.nextInput).isNull();
    memory.signal(OTHER, "c");

    assertThat(memory.written.nextInput).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ofTwoOverdueSleepsTheShorterOneWins(boolean named) {
    RunInMemory memory = RunInMemory.of(named, (flow, input) -> {
      Step<Void> late = flow.sleep("late", Duration.ofHours(2));
      Step<Void> early = flow.sleep("early", Duration.ofHours(1));
      work(flow, "work");
      return flow.first("race", late, early) == early ? "early" : "late";
    });
    memory.pass(Duration.ofHours(3));

    finishWork(memory);

    assertThat(memory.written.result).isEqualTo("early");
  }

  @Test
  void aNamedRoundLeavesTheSignalsOfAllWaitsThatItHasNotAwaited() {
    RunInMemory memory = RunInMemory.of(true, (flow, input) -> {
      flow.signal(NOTE);
      flow.signal(OTHER);
      work(flow, "work");
      return flow.continueWith("again");
    });
    memory.signal(NOTE, "a");

    finishWork(memory);

    assertThat(carriedOver(memory)).containsExactly(":signal.note/0001=\"a\"");
  }

  @Test
  void inAnInferredRunAWaitThatIsNotAwaitedHoldsItsRoundUntilItsSignal() {
    RunInMemory memory = RunInMemory.of(false, (flow, input) -> {
      flow.signal(NOTE);
      return flow.continueWith("again");
    });
    assertThat(memory.written.nextInput).isNull();

    memory.signal(NOTE, "tick");

    assertThat(carriedOver(memory)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOverdueSleepWithoutATimerEndsAtTheNextEvent(boolean named) {
    RunInMemory memory = RunInMemory.of(named, (flow, input) -> {
      Step<Void> rest = flow.sleep("rest", Duration.ofHours(1));
      work(flow, "work");
      rest.await();
      return "rested";
    });
    memory.pass(Duration.ofHours(2));

    finishWork(memory);

    assertThat(memory.written.result).isEqualTo("rested");
  }
}
