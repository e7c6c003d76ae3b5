package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import io.borough.testing.InferredRow;
import io.borough.testing.UnitTest;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Run;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A run begins anew, as after a restore, and its loop has the items only within longer texts or as keys of maps. */
@UnitTest
class MentionedItemsTest {
  private static final Run.Moment NOW = new Run.Moment(Instant.EPOCH, 1, step -> { });
  private static final Signal<Payroll> APPROVED = Signal.of("approved", Payroll.class);
  private static final Payroll NOBODY = listOf();

  /** Where the method gets its collections. */
  enum Source { INPUT, RESULT, SIGNAL }

  record Payroll(String month, Map<String, String> ibans, List<String> persons, Flags flags) {}

  record Line(String article, int quantity) {}

  /** Jackson writes its map's entries as its own fields. */
  static final class Flags {
    private final Map<String, Boolean> byPerson = new TreeMap<>();

    @JsonAnyGetter
    Map<String, Boolean> all() {
      return byPerson;
    }

    @JsonAnySetter
    void put(String person, Boolean flag) {
      byPerson.put(person, flag);
    }
  }

  interface Bank {
    Future<Payroll> payroll();

    Future<List<String>> unpaid();

    Future<List<Line>> lines();

    Future<JsonObject> login();

    Future<Void> pay(String account, String month, String token);

    Future<Void> payIban(String iban);

    Future<Void> payAll(Map<String, Long> cents, String month);

    Future<Void> payOneOf(String account, Payroll payroll);
  }

  private static Payroll listOf(String... persons) {
    return new Payroll("May", Map.of(), List.of(persons), null);
  }

  /** The entries have no values that tell them apart. */
  private static Payroll mapOf(String... persons) {
    Map<String, String> ibans = new TreeMap<>();
    Stream.of(persons).forEach(person -> ibans.put(person, null));
    return new Payroll("May", ibans, List.of(), null);
  }

  /** Returns what the ids of the payments follow from. The task "ask" has the outcome as its result. */
  private static <T> List<String> causes(Payroll input, T outcome, BiConsumer<Flow, Payroll> method) {
    WorkflowDeclaration<Payroll, Void> code = WorkflowDeclaration.named(Payroll.class, Void.class, (flow, payroll) -> {
      method.accept(flow, payroll);
      return null;
    }).signals(APPROVED);
    RunRow row = RunRow.read(InferredRow.IDS_BY_ARGUMENTS.of("id", Instant.EPOCH));
    Run<Payroll, Void> run = new Run<>(code.code(), () -> input, row, new TreeMap<>());
    run.signal(APPROVED.name(), Json.encodeToBuffer(outcome));
    run.advance(NOW);
    while (!run.open().isEmpty()) {
      StepRow step = run.open().get(0);
      run.succeeded(step, Json.encodeToBuffer(step.name.startsWith("ask") ? outcome : null), Instant.EPOCH);
      run.advance(NOW);
    }
    assertThat(run.row.blockedBy).isNull();
    return run.steps.stream().filter(step -> step.name.startsWith("pay")).map(step -> step.cause).toList();
  }

  private static List<String> causes(Source source, Payroll payroll, BiConsumer<Flow, Payroll> method) {
    return causes(source == Source.INPUT ? payroll : NOBODY, payroll, (flow, input) -> method.accept(flow,
        switch (source) {
          case INPUT -> input;
          case RESULT -> flow.callTask("ask", Bank.class, Bank::payroll).await();
          case SIGNAL -> flow.signal(APPROVED).await();
        }));
  }

  private static void pay(Flow flow, String account, String token) {
    flow.callTask("pay", Bank.class, bank -> bank.pay(account, "May", token));
  }

  private static void assertKeepIdsInAnotherOrder(Source source, Payroll payroll, List<String> order,
      BiConsumer<Flow, String> round) {
    Function<List<String>, List<String>> causesOf = items ->
        causes(source, payroll, (flow, got) -> items.forEach(item -> round.accept(flow, item)));
    List<String> first = causesOf.apply(order);

    assertThat(first).doesNotHaveDuplicates();
    assertThat(causesOf.apply(List.of(order.get(1), order.get(0)))).as("%s", order)
        .containsExactly(first.get(1), first.get(0));
  }

  @ParameterizedTest
  @EnumSource
  void aTaskWhoseTextContainsItsItemKeepsItsIdInAnotherOrder(Source source) {
    for (List<String> persons : List.of(List.of("ann", "bob"), List.of("ann", "ann-marie"), List.of("7", "17"))) {
      for (String account : List.of("account/%s", "%s@example.com", "acct%s", "2027/annual/%s")) {
        String[] all = persons.toArray(String[]::new);
        Stream.of(mapOf(all), listOf(all)).forEach(payroll -> assertKeepIdsInAnotherOrder(source, payroll, persons,
            (flow, person) -> pay(flow, account.formatted(person), "token")));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aTaskThatHasItsItemAsTheKeyOfAMapKeepsItsIdInAnotherOrder(Source source) {
    assertKeepIdsInAnotherOrder(source, mapOf("ann", "bob"), List.of("ann", "bob"),
        (flow, person) -> flow.callTask("pay", Bank.class, bank -> bank.payAll(Map.of(person, 100L), "May")));
  }

  @ParameterizedTest
  @EnumSource
  void aTaskThatHasTheWholeCollectionBesideItsItemKeepsItsIdInAnotherOrder(Source source) {
    Payroll payroll = mapOf("ann", "bob");
    assertKeepIdsInAnotherOrder(source, payroll, List.of("ann", "bob"),
        (flow, person) -> flow.callTask("pay", Bank.class, bank -> bank.payOneOf("acct" + person, payroll)));
  }

  @ParameterizedTest
  @EnumSource
  void theKeysOfAnAnyGetterAreItemsAlthoughTheirValuesAreFalse(Source source) {
    Flags flags = new Flags();
    flags.put("ann", false);
    flags.put("bob", false);
    assertKeepIdsInAnotherOrder(source, new Payroll("May", Map.of(), List.of(), flags), List.of("ann", "bob"),
        (flow, person) -> pay(flow, "acct" + person, "token"));
  }

  @Test
  void aTaskForAValueOfTheInputsMapKeepsItsIdInAnotherOrder() {
    assertKeepIdsInAnotherOrder(Source.INPUT, new Payroll("May", Map.of("ann", "DE01", "bob", "DE02"), List.of(), null),
        List.of("DE01", "DE02"), (flow, iban) -> pay(flow, iban, "token"));
  }

  @Test
  void theTasksOfNestedLoopsKeepTheirIdsInAnotherOrder() {
    Payroll payroll = new Payroll("May", mapOf("ann", "bob").ibans(), List.of("bonus", "wage"), null);
    assertKeepIdsInAnotherOrder(Source.INPUT, payroll, List.of("ann", "bob"),
        (flow, person) -> pay(flow, "acct" + person, "bonus"));
  }

  @Test
  void thePersonsWhoRemainInAResultKeepTheirIds() {
    for (String prefix : List.of("", "acct")) {
      Function<List<String>, List<String>> causesOf = unpaid -> causes(NOBODY, unpaid, (flow, input) ->
          flow.callTask("ask", Bank.class, Bank::unpaid).await()
              .forEach(person -> pay(flow, prefix + person, "token")));
      List<String> first = causesOf.apply(List.of("ann", "bob", "cat"));

      assertThat(causesOf.apply(List.of("bob", "cat"))).isEqualTo(first.subList(1, 3));
      assertThat(causesOf.apply(List.of("cat"))).isEqualTo(first.subList(2, 3));
    }
  }

  @Test
  void aTaskWhoseTextContainsAnItemOfTheInputKeepsItsIdWithAnotherToken() {
    Function<String, List<String>> causesWith = token -> causes(Source.INPUT, mapOf("ann", "bob", "id", "17"),
        (flow, got) -> List.of("ann", "bob").forEach(person -> pay(flow, "acct" + person, token)));

    assertThat(causesWith.apply("id9x-17ab-x3id")).hasSize(2).isEqualTo(causesWith.apply("old"));
  }

  @ParameterizedTest
  @EnumSource(names = {"INPUT", "RESULT"})
  void aNumberInADateOrAUuidNamesNoItem(Source source) {
    Function<String, List<String>> causesWith = token -> causes(source, listOf("12", "4711", "99"),
        (flow, got) -> pay(flow, "card", token));

    assertThat(List.of("2027-03-12", "0f8fad5b-4711-469f-a165-70867728950e"))
        .allMatch(token -> causesWith.apply(token).equals(causesWith.apply("other")));
  }

  @Test
  void aQuantityNamesNoItem() {
    assertThat(Stream.of("tok_1", "tok_2").map(token -> causes(NOBODY, List.of(new Line("pen", 1), new Line("ink", 12)),
        (flow, input) -> {
          flow.callTask("ask", Bank.class, Bank::lines).await();
          pay(flow, "card", token);
        })).collect(Collectors.toSet())).hasSize(1);
  }

  @Test
  void theResultOfAnEarlierRoundDoesNotChangeTheIdOfALaterOne() {
    for (String prefix : List.of("", "acct")) {
      Function<List<String>, List<String>> causesOf = persons -> causes(listOf("ann", "bob"), listOf("payment", "fee"),
          (flow, input) -> persons.forEach(person -> {
            pay(flow, prefix + person, "Your payment");
            flow.callTask("ask", Bank.class, Bank::payroll).await();
          }));
      List<String> first = causesOf.apply(List.of("ann", "bob"));

      assertThat(causesOf.apply(List.of("bob", "ann"))).containsExactly(first.get(1), first.get(0));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aTaskThatIsNamedAfterItsItemKeepsItsIdWhateverElseChanges(Source source) {
    for (Payroll payroll : List.of(listOf("ann"), listOf("aaron", "bob", "ann"), mapOf("ann"), mapOf("ann", "bob"))) {
      for (String account : List.of("ann", "acctann", "DE01")) {
        assertThat(causes(source, payroll, (flow, got) ->
            flow.callTask("pay-ann", Bank.class, bank -> bank.pay(account, got.month(), "token"))))
            .as("%s of %s", account, payroll).containsExactly("pay-ann");
      }
    }
  }

  private static List<String> causesOfLines(Function<Line, String> nameOf, Line... lines) {
    return causes(NOBODY, List.of(lines), (flow, input) -> flow.callTask("ask", Bank.class, Bank::lines).await()
        .forEach(line -> flow.callTask(nameOf.apply(line), Bank.class, bank -> bank.payIban(line.article()))));
  }

  @Test
  void aTaskThatIsNamedAfterTheNumberOfItsItemKeepsItsIdWhenTheItemsChange() {
    Function<Line, String> nameOf = line -> "pay-" + line.quantity();

    assertThat(causesOfLines(nameOf, new Line("17", 1), new Line("pencil", 17), new Line("ink", 18)))
        .containsAll(causesOfLines(nameOf, new Line("pen", 17), new Line("ink", 18)));
  }

  @Test
  void aConstantNameThatEndsWithAnItemsValueLeavesTheIdsIndependentOfTheOrder() {
    for (String name : List.of("pay-1", "pay-article", "pay-pen")) {
      List<String> first = causesOfLines(line -> name, new Line("pen", 1), new Line("ink", 2));

      assertThat(causesOfLines(line -> name, new Line("ink", 2), new Line("pen", 1)))
          .containsExactly(first.get(1), first.get(0)).doesNotHaveDuplicates();
    }
  }

  @Test
  void aListOfOneWithinAResultMakesNoLoop() {
    assertThat(causes(Source.RESULT, listOf("payments"), (flow, got) -> pay(flow, "/v1/payments", "token")))
        .containsOnlyNulls();
  }

  @Test
  void aTaskOutsideALoopKeepsItsIdWhenItsTextNamesAFieldOrAllItems() {
    for (String text : List.of("this month", "Paid ann and bob", "Paid bob and ann")) {
      assertThat(causes(Source.INPUT, mapOf("ann", "bob"), (flow, got) -> pay(flow, text, "token")))
          .isEqualTo(Collections.singletonList(null));
    }
  }

  @Test
  void theKeysAndValuesOfAJsonObjectNameNoItem() {
    assertThat(Stream.of("old", "new").map(token -> causes(NOBODY, JsonObject.of("token", token, "type", "Bearer"),
        (flow, input) -> pay(flow, "type/7", flow.callTask("ask", Bank.class, Bank::login).await().getString("token"))))
        .collect(Collectors.toSet())).hasSize(1);
  }
}
