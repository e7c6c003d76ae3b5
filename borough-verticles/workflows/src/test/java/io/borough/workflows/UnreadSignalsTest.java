package io.borough.workflows;

import static io.borough.workflows.RunInMemory.NOTE;
import static io.borough.workflows.RunInMemory.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.HandlerException;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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

  /** Begins each wait before it asks, and leaves the wait if the supplier refuses. */
  private static String quote(Flow flow, String input) {
    for (String supplier : List.of("first", "second", "third")) {
      Step<Optional<String>> reply = flow.signal(NOTE, Duration.ofHours(1));
      try {
        work(flow, supplier);
      } catch (HandlerException refusal) {
        continue;
      }
      return reply.await().orElse("no reply");
    }
    return "nobody";
  }

  private static RunInMemory afterRefusals(int count) {
    RunInMemory memory = new RunInMemory(UnreadSignalsTest::quote);
    for (int i = 0; i < count; i++) {
      memory.refuse(memory.underWay.stream().filter(step -> step.hasEffect()).findFirst().orElseThrow());
    }
    return memory;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aWaitThatWasLeftTakesNoReplyAndDoesNotHoldTheRun(int refusals) {
    RunInMemory memory = afterRefusals(refusals);
    finishWork(memory);

    memory.signal("300 euros");

    assertThat(memory.written.result).isEqualTo("300 euros");
    assertThat(memory.run.row.unreadSignals).isEmpty();
    assertThat(memory.underWay).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aWaitThatIsAwaitedAfterItsTimeoutHasTheOldestReplyThatCameInTime(int refusals) {
    RunInMemory memory = afterRefusals(refusals);
    memory.signal("300 euros");
    memory.signal("later");
    memory.pass(Duration.ofHours(2));
    memory.load(UnreadSignalsTest::quote);

    finishWork(memory);

    assertThat(memory.written.result).isEqualTo("300 euros");
    assertThat(memory.run.row.unreadSignals).containsOnlyKeys("note").containsValue(1L);
  }

  @Test
  void aWaitThatHasTimedOutGetsTheReplyThatALeftWaitHadKeptInTime() {
    RunInMemory memory = afterRefusals(1);
    memory.signal("300 euros");
    memory.pass(Duration.ofHours(2));

    finishWork(memory);

    assertThat(memory.written.result).isEqualTo("300 euros");
  }

  @Test
  void aSignalAfterAWaitsTimeoutDoesNotReachItFromALeftWait() {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      flow.signal(NOTE);
      Step<Optional<String>> reply = flow.signal(NOTE, Duration.ofHours(1));
      work(flow, "work");
      return reply.await().orElse("no reply");
    });
    memory.pass(Duration.ofHours(2));
    memory.retry();
    memory.signal("late");

    finishWork(memory);

    assertThat(memory.written.result).isEqualTo("no reply");
  }

  @Test
  void signalsReachWaitsInTheOrderInWhichTheyAreAwaitedOrRaced() {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      Step<Optional<String>> last = flow.signal(NOTE, Duration.ofDays(1));
      List<Step<String>> both = List.of(flow.signal(NOTE), flow.signal(NOTE));
      Step<String> raced = flow.signal(NOTE);
      flow.first("race", raced, flow.sleep("limit", Duration.ofDays(1)));
      flow.awaitAll(both);
      return raced.await() + both.get(0).await() + both.get(1).await() + last.await().orElse(" and no more");
    });
    List.of("a", "b", "c").forEach(memory::signal);

    memory.succeed(memory.underWay.stream().filter(step -> step.until != null).findFirst().orElseThrow());

    assertThat(memory.written.result).isEqualTo("abc and no more");
  }

  private static String raceBesideALeftWait(Flow flow, String input) {
    flow.signal(NOTE);
    Step<String> reply = flow.signal(NOTE);
    return flow.first("answer", reply, flow.sleep("limit", Duration.ofHours(1))) == reply ? reply.await() : "no reply";
  }

  @Test
  void aLeftWaitDoesNotCostTheRaceOfABlockedRunItsReply() {
    RunInMemory memory = new RunInMemory(UnreadSignalsTest::raceBesideALeftWait);
    memory.load((flow, input) -> {
      throw new IllegalStateException("a faulty release");
    });
    memory.signal("300 euros");
    memory.pass(Duration.ofHours(2));
    memory.load(UnreadSignalsTest::raceBesideALeftWait);

    memory.retry();

    assertThat(memory.written.result).isEqualTo("300 euros");
  }

  @Test
  void aLeftWaitDoesNotCostARaceWithALateTimerItsReply() {
    RunInMemory memory = new RunInMemory(UnreadSignalsTest::raceBesideALeftWait);
    memory.pass(Duration.ofHours(1));

    memory.signal("300 euros");

    assertThat(memory.written.result).isEqualTo("300 euros");
  }

  @Test
  void leftWaitsDoNotCountAsOpenSteps() {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      for (int i = 0; i < 150; i++) {
        flow.signal(NOTE, Duration.ofDays(1));
        work(flow, "ask-" + i);
      }
      return flow.signal(NOTE).await();
    });
    for (int i = 0; i < 150; i++) {
      finishWork(memory);
    }

    memory.signal("300 euros");

    assertThat(memory.written.result).isEqualTo("300 euros");
  }

  @Test
  void aLeftWaitKeepsTheSignalThatItHasTakenInAnEarlierRelease() {
    RunInMemory memory = afterRefusals(1);
    memory.signal("taken");
    memory.entries.replaceAll((_, row) -> Buffer.buffer(row.toString().replace(",\"holds\":true", "")));
    memory.load(UnreadSignalsTest::quote);
    finishWork(memory);

    memory.signal("next");

    assertThat(memory.written.result).isEqualTo("next");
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
