package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.borough.testing.InferredRow;
import io.borough.testing.UnitTest;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Run;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A run begins anew, as after a restore, and makes a payment for each signal. */
@UnitTest
class SignalledTaskIdsTest {
  private static final Run.Moment NOW = new Run.Moment(Instant.EPOCH, 1, step -> { });
  private static final Payroll NOBODY = new Payroll(Map.of());

  record Payroll(Map<String, String> ibans) {}

  record Approval(String person, long cents) {}

  record NotedApproval(String person, long cents, String note, boolean urgent) {}

  record Renamed(@JsonAlias("person") String payee, long cents, String note, boolean urgent) {
    public int getNoteLength() {
      return note.length();
    }
  }

  record Decision(String month, Map<String, Boolean> bonuses) {}

  interface Bank {
    Future<Void> pay(String account, long cents, String token);

    Future<Void> payAt(String account, String month, Instant time);
  }

  /** Returns what the ids of the payments follow from. */
  private static <T> List<String> causes(Payroll input, Class<T> type, List<?> signals, BiConsumer<Flow, T> round) {
    Signal<T> approved = Signal.of("approved", type);
    WorkflowDeclaration<Payroll, Void> code = WorkflowDeclaration.named(Payroll.class, Void.class, (flow, payroll) -> {
      while (true) {
        round.accept(flow, flow.signal(approved).await());
      }
    }).signals(approved);
    RunRow row = RunRow.read(InferredRow.IDS_BY_ARGUMENTS.of("id", Instant.EPOCH));
    Run<Payroll, Void> run = new Run<>(code.code(), () -> input, row, new TreeMap<>());
    for (Object signal : signals) {
      run.signal(approved.name(), Json.encodeToBuffer(signal));
      run.advance(NOW);
    }
    return run.steps.stream().filter(StepRow::hasEffect).map(step -> step.cause).toList();
  }

  private static List<String> causes(String token, UnaryOperator<String> accountOf, String... persons) {
    return causes(NOBODY, Approval.class, Stream.of(persons).map(person -> new Approval(person, 100)).toList(),
        (flow, approval) -> pay(flow, accountOf.apply(approval.person()), approval.cents(), token));
  }

  private static void pay(Flow flow, String account, long cents, String text) {
    flow.callTask("pay", Bank.class, bank -> bank.pay(account, cents, text));
  }

  private static void assertDiffersByPerson(Function<String, List<String>> causesOf) {
    assertThat(causesOf.apply("bob")).hasSize(1).doesNotContainAnyElementsOf(causesOf.apply("cat"));
  }

  @Test
  void theTaskForASignalKeepsItsIdWhateverItsOtherArgumentsAndItsPositionAre() {
    List<String> first = causes("old token", person -> person, "ann", "bob");

    assertThat(causes("new token", person -> person, "bob", "ann")).containsExactly(first.get(1), first.get(0));
  }

  @Test
  void theTasksForOtherSignalsAndForRepeatedOnesHaveOtherIds() {
    assertThat(causes("token", person -> person, "bob", "bob", "bob")).hasSize(3).doesNotHaveDuplicates()
        .doesNotContainAnyElementsOf(causes("token", person -> person, "ann"));
  }

  @Test
  void anEqualAmountDoesNotMakeTheTaskOfAnotherPersonTheSame() {
    assertThat(causes("token", person -> "account/" + person, "bob")).hasSize(1)
        .doesNotContainAnyElementsOf(causes("token", person -> "account/" + person, "ann"));
  }

  @Test
  void aSignalMayGainFieldsWithoutValues() {
    assertThat(causes(NOBODY, NotedApproval.class, List.of(new NotedApproval("ann", 100, null, false)),
        (flow, approval) -> pay(flow, approval.person(), approval.cents(), "token")))
        .isEqualTo(causes("token", person -> person, "ann"));
  }

  @Test
  void theNameOfAFieldWithoutAValueMayOccurInAnArgument() {
    assertThat(causes(NOBODY, NotedApproval.class, List.of(new NotedApproval("ann", 100, null, false)),
        (flow, approval) -> pay(flow, approval.person(), approval.cents(), "urgent/note/9cents0")))
        .isEqualTo(causes("token", person -> person, "ann"));
  }

  @Test
  void theTasksForTheKeysOfASignalsMapKeepTheirIdsInAnotherOrder() {
    List<Decision> signal = List.of(new Decision("2027-01", Map.of("ann", true, "bob", true)));
    for (String account : List.of("account/%s", "%s@example.com", "acct%s")) {
      Function<List<String>, List<String>> causesOf = keys -> causes(NOBODY, Decision.class, signal,
          (flow, decision) -> keys.forEach(key -> pay(flow, account.formatted(key), 100, decision.month())));
      List<String> first = causesOf.apply(List.of("ann", "bob"));

      assertThat(causesOf.apply(List.of("bob", "ann"))).containsExactly(first.get(1), first.get(0));
    }
  }

  @Test
  void aKeyThatOccursInATimeDoesNotChangeTheId() {
    List<Decision> signal = List.of(new Decision("2027-01", Map.of("17", true, "23", true)));
    Function<String, List<String>> causesAt = time -> causes(NOBODY, Decision.class, signal, (flow, decision) ->
        flow.callTask("pay", Bank.class, bank -> bank.payAt("account/17", decision.month(), Instant.parse(time))));

    assertThat(causesAt.apply("2027-01-02T14:23:05Z")).hasSize(1).isEqualTo(causesAt.apply("2027-01-02T14:31:05Z"));
  }

  @Test
  void aStoredSignalKeepsItsIdInAClassWithARenamedFieldAndAGetterThatThrows() {
    assertThat(causes(NOBODY, Renamed.class, List.of(new NotedApproval("ann", 100, null, false)),
        (flow, approval) -> pay(flow, approval.payee(), approval.cents(), "token")))
        .isEqualTo(causes("token", person -> person, "ann"));
  }

  @Test
  void aSignalledAmountAloneDoesNotIdentifyATask() {
    assertDiffersByPerson(person ->
        causes(NOBODY, Long.class, List.of(200L), (flow, cents) -> pay(flow, person, cents, "token")));
  }

  @Test
  void theKeysOfASignalsMapIdentifyATask() {
    for (String value : List.of("100", "DE01")) {
      assertDiffersByPerson(person -> causes(NOBODY, Payroll.class, List.of(new Payroll(Map.of(person, value))),
          (flow, signal) -> signal.ibans().forEach((key, text) -> pay(flow, "account/" + key, 100, text))));
    }
  }

  @Test
  void aKeyOfASignalsMapIdentifiesATaskAlthoughItsValueIsFalse() {
    for (String prefix : List.of("", "account/")) {
      assertDiffersByPerson(person -> causes(NOBODY, Decision.class,
          List.of(new Decision("2027-01", Map.of(person + " \"jr\"", false))),
          (flow, signal) -> signal.bonuses().keySet().forEach(key -> pay(flow, prefix + key, 100, signal.month()))));
    }
  }

  @Test
  void aKeyOfTheInputIdentifiesATaskBesideASignalAlthoughItsValueIsNull() {
    assertDiffersByPerson(person -> causes(new Payroll(Collections.singletonMap(person, null)), String.class,
        List.of("2027-01"), (flow, month) -> pay(flow, person, 100, month)));
  }

  @Test
  void aValueOfTheInputIdentifiesATaskBesideASignal() {
    Payroll input = new Payroll(Map.of("ann", "DE01", "bob", "DE02"));
    Function<List<String>, List<String>> causesOf = ibans -> causes(input, String.class, List.of("2027-01"),
        (flow, month) -> ibans.forEach(iban -> pay(flow, iban, 100, month)));
    List<String> first = causesOf.apply(List.of("DE01", "DE02"));

    assertThat(causesOf.apply(List.of("DE02", "DE01"))).containsExactly(first.get(1), first.get(0));
  }
}
