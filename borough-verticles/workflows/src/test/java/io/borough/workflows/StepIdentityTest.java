package io.borough.workflows;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.borough.impl.recording.DescribedCall;
import io.borough.impl.recording.RecordingWarnings;
import io.borough.testing.UnitTest;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replay meets its steps in another order, or with other arguments. The fields stand for what has changed. */
@UnitTest
class StepIdentityTest {
  private List<String> names = List.of("ann", "bob", "cat");
  private long fee = 1_500;
  private BiFunction<Flow, String, String> method;
  private RunInMemory memory;

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Credit.class), @JsonSubTypes.Type(Debit.class)})
  interface Booking {}

  record Credit(String name) implements Booking {}

  record Debit(String name) implements Booking {}

  record Batch(List<Set<Booking>> sets, Map<String, Set<String>> map, Collection<String> values, JsonObject json) {}

  record Order(String name, long cents) {}

  interface Bank {
    Future<String> pay(String name, long cents);

    Future<String> refund(String what, long cents);

    Future<String> mail(String text);

    Future<String> book(Batch batch, List<Booking> bookings, Map<String, Long> sums);

    Future<String> place(Order order);

    Future<Map<String, Long>> wages();

    Future<List<Long>> owed(List<String> names);

    Future<String> mailAll(List<String> names);
  }

  /** The types of a release that has added fields. */
  interface Grown {
    record Order(String note, double cents, int count, String name) {}

    interface Bank {
      Future<String> place(Order order);
    }
  }

  /** The types of a release that has renamed a field. */
  interface Renamed {
    record Order(String name, long amount) {}

    interface Bank {
      Future<String> place(Order order);
    }
  }

  /** Starts a run that ends with a sleep, and lets some of its steps succeed. */
  private void start(int successes, Consumer<Flow> steps) {
    use(steps);
    memory = RunInMemory.inferred(method);
    for (int i = 0; i < successes; i++) {
      memory.succeed(memory.underWay.get(0));
    }
  }

  private void use(Consumer<Flow> steps) {
    method = (flow, input) -> {
      steps.accept(flow);
      flow.sleep("rest", Duration.ofHours(1)).await();
      return "";
    };
  }

  private WorkflowState finish() {
    memory.load(method);
    memory.finish();
    return memory.state();
  }

  private WorkflowState cancel() {
    memory.load(method);
    memory.cancel();
    return finish();
  }

  private List<String> calls() {
    return memory.begun.stream().filter(step -> step.call() != null)
        .map(step -> step.call().method() + step.call().arguments().toString().replace("\"", "")).toList();
  }

  private UndoableStep<Bank, String> pay(Flow flow, String name) {
    return flow.callTask("pay", Bank.class, bank -> bank.pay(name, fee));
  }

  private static void mail(Flow flow, String text) {
    flow.callTask("mail", Bank.class, bank -> bank.mail(text)).await();
  }

  @Test
  void aStepAndItsUndoHaveTheirArgumentsAsTheyWereAtTheirCalls() {
    start(1, flow -> flow.callTask("mail", Bank.class, bank -> bank.mailAll(names)).undo(bank -> bank.owed(names))
        .await());
    StepRow unchanged = memory.begun.get(0).row();

    start(1, flow -> flow.callTask("mail", Bank.class, bank -> {
      List<String> batch = new ArrayList<>(names);
      Future<String> sent = bank.mailAll(batch);
      batch.clear();
      return sent;
    }).undo(bank -> {
      List<String> batch = new ArrayList<>(names);
      bank.owed(batch);
      batch.clear();
    }).await());

    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).containsExactly("mailAll[[ann,bob,cat]]", "owed[[ann,bob,cat]]");
    assertThat(memory.begun.get(0).row()).extracting(row -> row.digest, row -> row.cause)
        .containsExactly(unchanged.digest, unchanged.cause);
  }

  /** Some releases store the digest of the objects as the step's function has left them. */
  @Test
  void aStepIsAlsoKnownByTheArgumentsThatItsFunctionHasChangedAfterTheCall() {
    for (int done = 0; done < 3; done++) {
      start(done, flow -> names.forEach(name ->
          flow.callTask("mail", Bank.class, bank -> bank.mailAll(List.of(name, "sent"))).await()));
      use(flow -> names.forEach(name -> flow.callTask("mail", Bank.class, bank -> {
        List<String> batch = new ArrayList<>(List.of(name));
        Future<String> sent = bank.mailAll(batch);
        batch.add("sent");
        return sent;
      }).await()));

      assertThat(finish()).isEqualTo(SUCCEEDED);
      assertThat(calls()).map(call -> call.replace(",sent", ""))
          .containsExactly("mailAll[[ann]]", "mailAll[[bob]]", "mailAll[[cat]]");
    }
  }

  /** Stores ten undos with the digest that some releases give an undo whose function adds to its argument. */
  private void startWithUndosAsTheirFunctionsLeaveThem(String name) {
    start(10, flow -> IntStream.range(0, 10)
        .forEach(i -> pay(flow, "ann").undo(bank -> bank.owed(List.of(name, "sent"))).await()));
    use(flow -> IntStream.range(0, 10).forEach(i -> pay(flow, "ann").undo(bank -> {
      List<String> batch = new ArrayList<>(List.of(name));
      bank.owed(batch);
      batch.add("sent");
    }).await()));
  }

  // The run has no space for the arguments of all these undos, so only their digests are stored.
  @Test
  void anUndoIsAlsoKnownByTheArgumentsThatItsFunctionHasChangedAfterTheCall() {
    startWithUndosAsTheirFunctionsLeaveThem("x".repeat(60_000));

    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).filteredOn(call -> call.startsWith("owed")).hasSize(10)
        .noneMatch(call -> call.contains("sent"));
  }

  @Test
  void anUndoWhoseFunctionChangesItsArgumentsIsTheSameTaskAfterARestore() {
    startWithUndosAsTheirFunctionsLeaveThem("ann");
    Map<String, Buffer> backup = new TreeMap<>(memory.entries);
    memory.begun.clear();
    assertThat(cancel()).isEqualTo(CANCELLED);
    List<String> causes = memory.begun.stream().map(step -> step.row().cause).toList();

    memory.entries.clear();
    memory.entries.putAll(backup);
    memory.begun.clear();

    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).hasSize(10).containsOnly("owed[[ann]]");
    assertThat(memory.begun).map(step -> step.row().cause).isEqualTo(causes);
  }

  @Test
  void aLoopInAnyOtherOrderPaysEachOnceOrBlocksAndRefundsThoseThatItHasPaid() {
    for (String order : List.of("ann cat bob", "bob ann cat", "bob cat ann", "cat ann bob", "cat bob ann")) {
      for (int paid = 0; paid < 3; paid++) {
        names = List.of("ann", "bob", "cat");
        start(paid, flow -> names.forEach(name -> pay(flow, name).undo(bank -> bank.refund(name, fee)).await()));
        List<String> begun = calls();
        names = List.of(order.split(" "));
        if (finish() == SUCCEEDED) {
          assertThat(calls()).containsExactlyInAnyOrder("pay[ann,1500]", "pay[bob,1500]", "pay[cat,1500]");
        } else {
          assertThat(memory.run.row.blockedBy.reason()).isEqualTo("CHANGED_CODE");
          assertThat(cancel()).isEqualTo(CANCELLED);
          List<String> expected = new ArrayList<>(begun);
          begun.forEach(call -> expected.add(begun.size(), call.replace("pay", "refund")));
          assertThat(calls()).isEqualTo(expected);
        }
      }
    }
  }

  private void payByNumber(Flow flow) {
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      flow.callTask("pay-" + i, Bank.class, bank -> bank.pay(name, fee)).await();
    }
  }

  @Test
  void numberedStepsInAnotherOrderPayNobodyTwice() {
    for (int paid = 0; paid < 4; paid++) {
      names = List.of("ann", "bob", "cat", "dan");
      start(paid, this::payByNumber);
      names = List.of("dan", "cat", "bob", "ann");
      assertThat(finish()).isEqualTo(BLOCKED);
      assertThat(calls()).doesNotHaveDuplicates();
      assertThat(memory.run.row.blockedBy.message()).contains("cancel", "clock", "random", "versions");
    }
  }

  @Test
  void aReleaseMayGiveAStepTheArgumentsThatAnotherOneKeeps() {
    start(2, this::payByNumber);
    names = List.of("bob", "bob", "cat");

    assertThat(finish()).isEqualTo(SUCCEEDED);
  }

  @Test
  void aListInAnotherOrderBlocksTheRunIfItsResultIsAListToo() {
    names = new ArrayList<>(IntStream.range(0, 50).mapToObj(i -> "p" + i).toList());
    start(0, flow -> flow.callTask("owed", Bank.class, bank -> bank.owed(names)).await());
    Collections.reverse(names);
    memory.load(method);
    memory.succeedWithJson(memory.underWay.get(0), Buffer.buffer("[1,2]"));
    assertThat(memory.state()).isEqualTo(BLOCKED);
    assertThat(cancel()).isEqualTo(CANCELLED);

    start(0, flow -> flow.callTask("mail", Bank.class, bank -> bank.mailAll(names)).await());
    Collections.reverse(names);
    assertThat(finish()).isEqualTo(SUCCEEDED);
  }

  /** Returns what the log and the strict mode get. */
  private static List<String> warningsOf(Runnable work) {
    List<String> warnings = new ArrayList<>();
    Thread test = Thread.currentThread();
    Runnable end = RecordingWarnings.watch(warning -> {
      if (Thread.currentThread() == test) {
        warnings.add(warning);
      }
    });
    try {
      work.run();
    } finally {
      end.run();
    }
    return warnings;
  }

  @Test
  void aRandomArgumentIsWarnedOfAndItsStepCanBeUndone() {
    start(0, flow -> pay(flow, UUID.randomUUID().toString()).undo(bank -> bank.refund("ann", 7)).await());

    assertThat(warningsOf(memory.run::check)).isEmpty();
    assertThat(warningsOf(() -> memory.succeed(memory.underWay.get(0)))).singleElement().asString()
        .contains("Bank.pay", "random");
    assertThat(cancel()).isEqualTo(CANCELLED);

    start(0, flow -> {
      String id = UUID.randomUUID().toString();
      pay(flow, id).undo(bank -> bank.refund(id, fee)).await();
    });
    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).endsWith(calls().get(0).replace("pay", "refund"));
  }

  @Test
  void aRandomAmountIsRefundedAlthoughTheNextOneEqualsAnotherArgument() {
    start(0, flow -> {
      long cents = fee;
      fee = 14;
      flow.callTask("pay", Bank.class, bank -> bank.pay("14", cents)).undo(bank -> bank.refund("14", cents)).await();
    });

    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).containsExactly("pay[14,1500]", "refund[14,1500]");
  }

  @Test
  void whatTheFunctionOfAnUndoChangesReachesNoStepAndNoOtherUndo() {
    start(4, flow -> {
      List<String> paid = new ArrayList<>(names);
      names.forEach(name -> pay(flow, name).undo(bank -> {
        bank.refund(name, paid.size());
        paid.remove(name);
      }));
      mail(flow, paid.toString());
    });

    assertThat(memory.run.check()).isNull();
    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).endsWith("mail[[ann, bob, cat]]", "refund[cat,3]", "refund[bob,3]", "refund[ann,3]");
  }

  @Test
  void aLoopThatNamesItsStepsOrReceiversAfterItsItemsCanBeCancelledInAnotherOrder() {
    start(2, flow -> names.forEach(name -> {
      flow.callTask("pay-" + name, Bank.class, bank -> bank.pay(name, fee))
          .undo((bank, receipt) -> bank.refund(receipt, fee)).await();
      flow.sleep("after-" + name, Duration.ZERO).await();
    }));
    names = List.of("cat", "ann", "bob");
    assertThat(finish()).isEqualTo(BLOCKED);
    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).hasSize(4).endsWith("refund[pay-bob,1500]", "refund[pay-ann,1500]");

    start(1, flow -> names.forEach(name -> flow.call("pay", Bank.class, "bank/" + name, bank -> bank.mail(""))
        .undo(bank -> bank.refund(name, fee)).await()));
    names = List.of("ann", "bob", "cat");
    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).endsWith("refund[ann,1500]", "refund[cat,1500]");
    assertThat(memory.begun).extracting(step -> step.row().partition).endsWith("bank/ann", "bank/cat");
  }

  @Test
  void anUndoThatAwaitsOrSkipsItsCallIsWarnedOfAtOnceAndBlocksWithTheRemedy() {
    List<Consumer<Flow>> methods = List.of(flow -> pay(flow, "ann").undo(bank -> { }), flow -> {
      Step<String> first = pay(flow, "ann");
      pay(flow, "bob").undo(bank -> bank.mail(first.await()));
    });
    for (Consumer<Flow> each : methods) {
      assertThat(warningsOf(() -> start(0, each))).singleElement().asString().contains("Bank.pay", "undo");
      assertThat(cancel()).isEqualTo(BLOCKED);
      assertThat(memory.run.row.blockedBy.message()).contains("into a variable", "any condition");
    }
  }

  @Test
  void stepsSideBySideGetTheirOwnResultsInAnotherOrder() {
    start(1, flow -> {
      Map<String, Step<String>> steps = new TreeMap<>();
      names.forEach(name -> steps.put(name, pay(flow, name)));
      mail(flow, steps.values().stream().map(Step::await).toList().toString());
    });
    names = List.of("cat", "ann", "bob");

    assertThat(finish()).isEqualTo(SUCCEEDED);
    assertThat(calls()).hasSize(4).endsWith("mail[[pay, pay#2, pay#3]]");
  }

  @Test
  void callsAreToldApartByTheirReceivers() {
    start(3, flow -> {
      Map<String, String> results = new TreeMap<>();
      names.forEach(name ->
          results.put(name, flow.call("pay", Bank.class, "bank/" + name, bank -> bank.mail("")).await()));
      flow.sleep("pause", Duration.ZERO).await();
      mail(flow, results.toString());
    });
    names = List.of("cat", "ann", "bob");

    assertThat(finish()).isEqualTo(SUCCEEDED);
    assertThat(calls()).endsWith("mail[{ann=pay, bob=pay#2, cat=pay#3}]");
  }

  @Test
  void anotherItemInTheFirstRoundOfALoopBeginsNoStep() {
    start(0, flow -> {
      flow.callTask("wages", Bank.class, Bank::wages).await();
      names.forEach(name -> mail(flow, name + " has " + pay(flow, name).await()));
    });
    memory.succeedWithJson(memory.underWay.get(0), Buffer.buffer("{\"ann\":1,\"bob\":1,\"cat\":1}"));
    names = List.of("cat", "ann", "bob");

    assertThat(finish()).isEqualTo(BLOCKED);
    assertThat(calls()).containsExactly("wages", "pay[ann,1500]");
  }

  @Test
  void aSignalBetweenReorderedStepsIsNotTakenForAnotherRound() {
    start(1, flow -> names.forEach(name -> {
      pay(flow, name).await();
      flow.signal(RunInMemory.NOTE, Duration.ofHours(1)).await();
    }));
    memory.signal("of ann");
    names = List.of("bob", "ann", "cat");

    assertThat(finish()).isEqualTo(BLOCKED);
  }

  private void startTwoBookings(Consumer<Flow> booking) {
    names = List.of("ann", "bob");
    start(2, booking.andThen(booking));
    names = List.of("bob", "ann");
  }

  @Test
  void theOrderOfMapsAndSetsWithinArgumentsDoesNotCount() {
    startTwoBookings(flow -> {
      Map<String, Set<String>> map = new LinkedHashMap<>();
      Map<String, String> same = new LinkedHashMap<>();
      JsonObject json = new JsonObject();
      for (String name : names) {
        map.put(name, new LinkedHashSet<>(names));
        same.put(name, name);
        json.put(name, new LinkedHashSet<>(names));
      }
      Set<Booking> credits = new LinkedHashSet<>(names.stream().map(Credit::new).toList());
      Batch batch = new Batch(List.of(credits), map, same.values(), json);
      flow.callTask("book", Bank.class, bank -> bank.book(batch, null, null)).await();
    });

    assertThat(finish()).isEqualTo(SUCCEEDED);
  }

  /** Stored digests depend on this form. */
  @Test
  void normalizedArgumentsAreTheseBytes() {
    Batch batch =
        new Batch(List.of(), Map.of("b", Set.of("y", "x"), "a", Set.of()), null, JsonObject.of("n", 1e3, "m", 0));

    assertThat(DescribedCall.of(Bank.class, bank -> bank.book(batch, null, null)).normalizedArguments()).hasToString("""
        [{"json":{"m":0,"n":1000},"map":{"a":[],"b":["x","y"]}}]""");
  }

  @Test
  void theOrderOfAListAnElementsTypeAndAKeyWithoutAnAmountCount() {
    startTwoBookings(flow -> flow.callTask("book", Bank.class,
        bank -> bank.book(null, names.stream().<Booking>map(Credit::new).toList(), null)).await());
    assertThat(finish()).isEqualTo(BLOCKED);
    startTwoBookings(flow -> flow.callTask("book", Bank.class,
        bank -> bank.book(null, List.of(names.get(0).equals("ann") ? new Credit("") : new Debit("")), null)).await());
    assertThat(finish()).isEqualTo(BLOCKED);
    startTwoBookings(flow ->
        flow.callTask("book", Bank.class, bank -> bank.book(null, null, Map.of(names.get(0), 0L))).await());
    assertThat(finish()).isEqualTo(BLOCKED);
  }

  @Test
  void anArgumentMayGainFieldsWithoutValuesAndWiderNumbers() {
    start(2, flow -> names.forEach(name ->
        flow.callTask("place", Bank.class, bank -> bank.place(new Order(name, fee))).await()));
    use(flow -> names.forEach(name ->
        flow.callTask("place", Grown.Bank.class, bank -> bank.place(new Grown.Order(null, fee, 0, name))).await()));

    assertThat(finish()).isEqualTo(SUCCEEDED);
  }

  @Test
  void anUndoKeepsTheArgumentsThatWereFirstKnown() {
    for (int paid = 0; paid < 2; paid++) {
      fee = 1_500;
      start(paid, flow -> pay(flow, "ann").undo(bank -> bank.refund("ann", fee)).await());
      fee = 1_700;
      assertThat(cancel()).isEqualTo(CANCELLED);
      assertThat(calls()).containsExactly("pay[ann,1500]", "refund[ann,1500]");
    }
    start(1, flow -> pay(flow, "ann").undo((bank, receipt) -> bank.refund(receipt, fee)).await());
    fee = 1_900;
    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).containsExactly("pay[ann,1700]", "refund[pay,1700]");
  }

  @Test
  void anUndoThatNeedsTheResultOfAChangedStepRunsOnlyWithWhatThatStepHad() {
    start(0, flow -> pay(flow, "ann").undo((bank, receipt) -> bank.refund(receipt, -fee)).await());
    fee = 1_700;
    assertThat(cancel()).isEqualTo(BLOCKED);
    fee = 1_500;
    memory.retry();
    assertThat(calls()).containsExactly("pay[ann,1500]", "refund[pay,-1500]");

    start(0, flow -> pay(flow, "ann").undo((bank, receipt) -> bank.mail("reverse " + receipt)).await());
    fee = 1_700;
    assertThat(cancel()).isEqualTo(CANCELLED);
  }

  @Test
  void aStoredUndoIsNotMadeWithALostField() {
    start(1, flow -> flow.callTask("place", Bank.class, bank -> bank.place(new Order("ann", fee)))
        .undo(bank -> bank.place(new Order("ann", -fee))).await());
    use(flow -> flow.callTask("place", Renamed.Bank.class, bank -> bank.place(new Renamed.Order("ann", fee)))
        .undo(bank -> bank.place(new Renamed.Order("ann", -fee))).await());
    fee = 1_700;
    assertThat(cancel()).isEqualTo(BLOCKED);
    fee = 1_500;
    memory.retry();
    assertThat(calls()).endsWith("place{name:ann,amount:-1500}");
  }

  @Test
  void aReleaseMayUndoAnUnchangedStepByAnotherMethod() {
    start(1, flow -> pay(flow, "ann").undo(bank -> bank.mail("sorry")).await());
    use(flow -> pay(flow, "ann").undo(bank -> bank.refund("ann", fee)).await());

    assertThat(cancel()).isEqualTo(CANCELLED);
    assertThat(calls()).endsWith("refund[ann,1500]");
  }

  @Test
  void anUndoThatIsTooLargeToKeepBlocksWhenItHasChanged() {
    start(10, flow -> {
      for (int i = 0; i < 10; i++) {
        pay(flow, "ann").undo(bank -> bank.refund("x".repeat(60_000), fee)).await();
      }
    });
    assertThat(memory.entries.values().stream().mapToInt(Buffer::length).sum()).isLessThan(512 << 10);
    fee = 1_700;
    assertThat(cancel()).isEqualTo(BLOCKED);
    fee = 1_500;
    memory.retry();
    assertThat(finish()).isEqualTo(CANCELLED);
  }

  @Test
  void aFaultyUndoDoesNotHoldUpARunThatNeverNeedsIt() {
    start(0, flow -> {
      pay(flow, "ann").undo(bank -> mail(flow, "a step")).await();
      pay(flow, "bob").undo((bank, receipt) -> bank.mail(receipt.substring(100))).await();
    });

    assertThat(finish()).isEqualTo(SUCCEEDED);
  }

  @Test
  void stepsOfAParallelStreamOrOfAnotherThreadDoNotBegin() {
    List<Consumer<Flow>> methods = List.of(
        flow -> List.of("a", "b", "c", "d", "e", "f").parallelStream().forEach(name -> pay(flow, name)),
        flow -> List.of("on the method's own thread").parallelStream().forEach(name -> pay(flow, name)),
        flow -> CompletableFuture.runAsync(() -> pay(flow, "ann"), work -> new Thread(work).start())
            .exceptionally(ignored -> null).join());
    for (Consumer<Flow> each : methods) {
      start(0, each);
      assertThat(memory.begun).isEmpty();
      assertThat(memory.run.row.blockedBy.message()).contains("parallel stream");
    }
  }

  /** Code of feature level 12 stores none of these fields, and drops them from each step that it ends. */
  @Test
  void stepsWithoutDigestsAreKnownByTheirPlaces() {
    start(1, flow -> names.forEach(name -> pay(flow, name).undo(bank -> bank.refund(name, fee)).await()));
    memory.entries.replaceAll((key, value) -> {
      JsonObject json = value.toJsonObject();
      List.of("digest", "values", "undoMethod", "undoDigest", "undoArguments").forEach(json::remove);
      return json.toBuffer();
    });
    fee = 1_700;

    assertThat(finish()).isEqualTo(SUCCEEDED);
    assertThat(calls()).containsExactly("pay[ann,1500]", "pay[bob,1500]", "pay[cat,1700]");
  }
}
