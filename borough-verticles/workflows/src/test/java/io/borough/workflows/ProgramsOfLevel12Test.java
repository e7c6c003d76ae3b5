package io.borough.workflows;

import static io.borough.workflows.RunInMemory.NOTE;
import static io.borough.workflows.RunInMemory.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Inferred runs of programs that were right on the release with feature level 12. */
@UnitTest
class ProgramsOfLevel12Test {
  private static BiFunction<Flow, String, String> sideBySide(List<Integer> amounts) {
    return (flow, input) -> {
      List<Step<String>> payments = amounts.stream()
          .<Step<String>>map(cents -> flow.callTask("pay", Program.Worker.class, bank -> bank.work("" + cents)))
          .toList();
      flow.awaitAll(payments);
      flow.signal(NOTE).await();
      return IntStream.range(0, amounts.size())
          .allMatch(i -> payments.get(i).await().equals("[\"" + amounts.get(i) + "\"]"))
          ? "each has its own receipt" : "mixed up";
    };
  }

  private static BiFunction<Flow, String, String> reminders(String text) {
    return (flow, input) -> {
      flow.callTask("remind", Program.Worker.class, mail -> mail.work(text + " once")).await();
      flow.callTask("remind", Program.Worker.class, mail -> mail.work(text + " twice")).await();
      return flow.signal(NOTE).await();
    };
  }

  @Test
  void paymentsSideBySideOfWhichSomeAreEqualMayComeInAnotherOrder() {
    List<Integer> amounts = new ArrayList<>(IntStream.range(0, 40).map(i -> 100 + i % 7).boxed().toList());
    RunInMemory memory = RunInMemory.inferred(sideBySide(List.copyOf(amounts)));
    List.copyOf(memory.begun).forEach(step -> memory.succeed(step.row(), step.call().arguments().toString()));

    Collections.reverse(amounts);
    memory.load(sideBySide(amounts));
    memory.signal("go");

    assertThat(memory.written.result).isEqualTo("each has its own receipt");
  }

  @Test
  void rewordedStepsOfOneNameGoOnOnlyIfTheyAreMatchedByPosition() {
    RunInMemory memory = RunInMemory.inferred(reminders("pay"));
    memory.succeed(memory.underWay.get(0));
    memory.succeed(memory.underWay.get(0));
    memory.load(reminders("please pay"));
    memory.signal("paid");
    assertThat(memory.state()).isEqualTo(WorkflowState.BLOCKED);

    memory.load(named(reminders("please pay")).matchStepsByPosition());
    memory.retry();

    assertThat(memory.written.result).isEqualTo("paid");
  }
}
