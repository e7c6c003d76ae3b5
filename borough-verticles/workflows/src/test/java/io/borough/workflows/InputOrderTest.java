package io.borough.workflows;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.InferredRow;
import io.borough.testing.UnitTest;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Run;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A process reads the input's map in another order, and the steps of the loop over it do not have the map's keys. */
@UnitTest
class InputOrderTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final Map<String, Long> DAYS = Map.of("ann", 1L, "bob", 30L, "cat", 90L);
  private static final List<String> FORWARD = List.of("ann", "bob");
  private static final List<String> BACKWARD = List.of("bob", "ann");

  private final SortedMap<String, Buffer> entries = new TreeMap<>();
  private InferredRow firstRow = InferredRow.IDS_BY_ARGUMENTS;

  record Terms(Map<String, Long> days) {}

  interface Bank {
    Future<Void> book(String text, long amount);

    Future<Void> seat(String person, long number, long fee);
  }

  /** Starts or loads the run, and lets it take some events. */
  private Run<Terms, Void> advance(int events, List<String> order, BiConsumer<Flow, Terms> method) {
    WorkflowDeclaration<Terms, Void> code = WorkflowDeclaration.named(Terms.class, Void.class, (flow, terms) -> {
      method.accept(flow, terms);
      return null;
    });
    Terms input = new Terms(new LinkedHashMap<>());
    order.forEach(name -> input.days().put(name, DAYS.get(name)));
    Run<Terms, Void> run = new Run<>(code.code(), () -> input,
        RunRow.read(entries.getOrDefault(RunRow.KEY, firstRow.of("id", NOW))), entries);
    for (int i = 0; i < events; i++) {
      List.copyOf(run.open()).forEach(step -> run.succeeded(step, Buffer.buffer("null"), NOW));
      run.advance(new Run.Moment(NOW, 1, step -> { })).rows
          .forEach(step -> entries.put(StepRow.KEYS + StepRow.keyOf(step.number), step.toBuffer()));
    }
    entries.put(RunRow.KEY, run.toBuffer());
    return run;
  }

  private static void book(Flow flow, String step, String text, long amount) {
    flow.callTask(step, Bank.class, bank -> bank.book(text, amount)).await();
  }

  private static void payWhenDue(Flow flow, Terms terms) {
    terms.days().forEach((name, days) -> {
      flow.sleep("wait", Duration.ofDays(days)).await();
      book(flow, "pay", name, 100);
    });
  }

  private void assertBlocksInItsFirstStep(BiConsumer<Flow, Terms> method) {
    advance(1, FORWARD, method);
    Run<Terms, Void> run = advance(9, BACKWARD, method);
    assertThat(run.row.state).isEqualTo(BLOCKED);
    assertThat(run.steps).hasSize(1);
    assertThat(advance(9, FORWARD, method).row.state).isEqualTo(SUCCEEDED);
  }

  @Test
  void theSleepOfOneItemIsNotTakenForThatOfAnother() {
    assertBlocksInItsFirstStep(InputOrderTest::payWhenDue);
  }

  @Test
  void theFirstTaskIsKnownByTheValueOfItsEntry() {
    assertBlocksInItsFirstStep((flow, terms) -> terms.days().forEach((name, days) -> {
      book(flow, "check", "account/" + name, days);
      book(flow, "pay", "account/" + name, days);
    }));
  }

  /** Returns what the ids of the tasks follow from, in a run that begins anew as after a restore. */
  private List<String> causes(List<String> order, long fee) {
    entries.clear();
    return advance(9, order, payEach(fee)).steps.stream().map(step -> step.cause).toList();
  }

  private static BiConsumer<Flow, Terms> payEach(long fee) {
    return (flow, terms) -> terms.days().keySet().forEach(name -> book(flow, "pay", name, fee));
  }

  @Test
  void aReleaseMayRaiseTheFeeInALoopOverTheInputUnlessTheOrderChangesToo() {
    for (int begun = 1; begun <= 2; begun++) {
      entries.clear();
      advance(begun, FORWARD, payEach(1_500));
      assertThat(advance(9, BACKWARD, payEach(1_700)).row.state).isEqualTo(BLOCKED);

      Run<Terms, Void> run = advance(9, FORWARD, payEach(1_700));

      assertThat(run.row.state).isEqualTo(SUCCEEDED);
      assertThat(run.steps).hasSize(2);
    }
  }

  @Test
  void aReleaseMayRaiseTheFeeInARunThatHasStartedBelowLevel13() {
    firstRow = InferredRow.OF_LEVEL_12;
    advance(1, FORWARD, payEach(1_500));

    assertThat(advance(9, FORWARD, payEach(1_700)).row.state).isEqualTo(SUCCEEDED);
  }

  @Test
  void anInnerLoopInAnotherOrderIsNotTakenForARaisedFee() {
    Function<List<Long>, BiConsumer<Flow, Terms>> nested = fees -> (flow, terms) ->
        terms.days().keySet().forEach(name -> fees.forEach(fee -> book(flow, "pay", name, fee)));
    advance(1, FORWARD, nested.apply(List.of(5L, 6L, 7L)));

    Run<Terms, Void> run = advance(9, FORWARD, nested.apply(List.of(7L, 6L, 5L)));

    assertThat(run.row.state).isEqualTo(BLOCKED);
    assertThat(run.steps).hasSize(1);
  }

  @Test
  void aValueThatMovesToTheNextItemIsNotTakenForARaisedFee() {
    advance(1, FORWARD, payEach(5));

    Run<Terms, Void> run = advance(9, FORWARD, (flow, terms) -> {
      book(flow, "pay", "ann", 6);
      book(flow, "pay", "bob", 5);
    });

    assertThat(run.row.state).isEqualTo(BLOCKED);
  }

  @Test
  void aValueThatMovesBetweenStoredStepsIsNotTakenForARaisedFee() {
    Function<List<Long>, BiConsumer<Flow, Terms>> paying = amounts -> (flow, terms) -> {
      book(flow, "pay", "ann", amounts.get(0));
      book(flow, "pay", "bob", amounts.get(1));
    };
    advance(2, FORWARD, paying.apply(List.of(5L, 6L)));

    assertThat(advance(9, FORWARD, paying.apply(List.of(6L, 5L))).row.state).isEqualTo(BLOCKED);
    assertThat(advance(9, FORWARD, paying.apply(List.of(6L, 7L))).row.state).as("each is raised by one")
        .isEqualTo(SUCCEEDED);
  }

  @Test
  void numbersThatRotateAmongStoredStepsAreNotTakenForRaisedFees() {
    List<String> persons = List.of("ann", "bob", "cat");
    Function<List<Long>, BiConsumer<Flow, Terms>> seating = seats -> (flow, terms) ->
        persons.forEach(name -> book(flow, "seat", name, seats.get(persons.indexOf(name))));
    advance(3, persons, seating.apply(List.of(5L, 6L, 7L)));

    assertThat(advance(9, persons, seating.apply(List.of(6L, 7L, 5L))).row.state).isEqualTo(BLOCKED);
    assertThat(advance(9, persons, seating.apply(List.of(6L, 7L, 8L))).row.state).isEqualTo(SUCCEEDED);
  }

  @Test
  void twoRaisedNumbersOfEachStepAreNotTakenForARotation() {
    Function<Long, BiConsumer<Flow, Terms>> raised = by -> (flow, terms) -> {
      flow.callTask("seat", Bank.class, bank -> bank.seat("ann", 101 + by, 110 + by)).await();
      flow.callTask("seat", Bank.class, bank -> bank.seat("bob", 102 + by, 105 + by)).await();
      flow.callTask("seat", Bank.class, bank -> bank.seat("cat", 106 + by, 109 + by)).await();
    };
    advance(3, List.of("ann", "bob", "cat"), raised.apply(0L));

    assertThat(advance(9, List.of("ann", "bob", "cat"), raised.apply(1L)).row.state).isEqualTo(SUCCEEDED);
  }

  @Test
  void aRaisedFeeDoesNotHideNumbersThatRotate() {
    List<String> persons = List.of("ann", "bob", "cat");
    BiFunction<List<Long>, Long, BiConsumer<Flow, Terms>> seating = (seats, fee) -> (flow, terms) -> persons.forEach(
        name -> flow.callTask("seat", Bank.class, bank -> bank.seat(name, seats.get(persons.indexOf(name)), fee))
            .await());
    advance(3, persons, seating.apply(List.of(5L, 6L, 7L), 1_500L));

    assertThat(advance(9, persons, seating.apply(List.of(6L, 7L, 5L), 1_700L)).row.state).isEqualTo(BLOCKED);
    assertThat(advance(9, persons, seating.apply(List.of(6L, 7L, 8L), 1_700L)).row.state).isEqualTo(SUCCEEDED);
  }

  @Test
  void theTaskForAnItemOfTheInputKeepsItsIdWhateverItsOtherArgumentsAre() {
    List<String> first = causes(FORWARD, 1_500);

    assertThat(causes(BACKWARD, 1_700)).containsExactly(first.get(1), first.get(0)).doesNotHaveDuplicates();
  }

  @Test
  void aLoopWhoseSleepsHaveAllEndedGoesOn() {
    advance(4, FORWARD, InputOrderTest::payWhenDue);

    assertThat(advance(1, BACKWARD, InputOrderTest::payWhenDue).row.state).isEqualTo(SUCCEEDED);
  }

  @Test
  void aReleaseMayStillRewordAMailAndLengthenTheSleepsOfALoop() {
    advance(3, FORWARD, (flow, terms) -> remind(flow, "hello", 1));
    assertThat(advance(1, FORWARD, (flow, terms) -> remind(flow, "hello", 30)).row.blockedBy).isNull();

    assertThat(advance(9, BACKWARD, (flow, terms) -> remind(flow, "good day", 2)).row.state).isEqualTo(SUCCEEDED);
  }

  private static void remind(Flow flow, String text, int days) {
    book(flow, "mail", text, 30);
    for (int i = 0; i < 4; i++) {
      flow.sleep("wait", Duration.ofDays(days)).await();
    }
  }
}
