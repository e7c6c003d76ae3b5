package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.InferredRow;
import io.borough.testing.ProcessTest;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Run;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Continues the inferred runs of another process. The order of {@link Map#copyOf} changes with each process. */
@ProcessTest
class HashOrderTest {
  private static final int MOST_PEOPLE = 12; // two processes do not agree on the orders of all sizes up to this
  private static final WorkflowDeclaration<Payroll, Void> PAYROLL =
      WorkflowDeclaration.named(Payroll.class, Void.class, HashOrderTest::pay);

  record Payroll(Map<String, Long> wages) {
    Payroll {
      wages = Map.copyOf(wages);
    }

    static Payroll of(int people) {
      return new Payroll(IntStream.range(0, people).boxed().collect(Collectors.toMap(i -> "p" + i, i -> 100L)));
    }
  }

  interface Bank {
    Future<String> pay(String name, long cents, List<Set<String>> teams);

    Future<String> mail(String name, String receipt);
  }

  private static Void pay(Flow flow, Payroll payroll) {
    payroll.wages().forEach((name, cents) -> {
      String receipt =
          flow.callTask("pay", Bank.class, bank -> bank.pay(name, cents, List.of(Set.of("a", "b", "c", "d")))).await();
      flow.callTask("mail", Bank.class, bank -> bank.mail(name, receipt)).await();
    });
    return null;
  }

  /**
   * Loads or starts a run, lets it begin steps up to a number, and saves it. A step's result is its first argument.
   *
   * @param saved the run's entries, and the arguments of its steps
   */
  private static WorkflowState advance(JsonObject saved, int steps) {
    SortedMap<String, Buffer> entries = new TreeMap<>();
    JsonObject rows = saved.getJsonObject("rows");
    JsonArray calls = saved.getJsonArray("calls");
    rows.fieldNames().forEach(key -> entries.put(key, Buffer.buffer(rows.getString(key))));
    Run<Payroll, Void> run = new Run<>(PAYROLL.code(), () -> Payroll.of(saved.getInteger("people")),
        RunRow.read(entries.getOrDefault(RunRow.KEY, InferredRow.OF_LEVEL_12.of("id", Instant.EPOCH))), entries);
    do {
      for (StepRow open : List.copyOf(run.open())) {
        String name = calls.getJsonArray(open.number - 1).getString(0);
        run.succeeded(open, Buffer.buffer('"' + name + '"'), Instant.EPOCH);
      }
      run.advance(new Run.Moment(Instant.EPOCH, 1, step -> { })).begun
          .forEach(step -> calls.add(step.call().arguments().toJsonArray()));
    } while (calls.size() < steps && !run.open().isEmpty());
    rows.put(RunRow.KEY, run.toBuffer().toString());
    run.steps.forEach(step -> rows.put(StepRow.KEYS + StepRow.keyOf(step.number), step.toBuffer().toString()));
    return run.row.state;
  }

  /** Saves a run for each size and each step in which its process may die. */
  public static void main(String[] arguments) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int people = 2; people <= MOST_PEOPLE; people++) {
      for (int steps = 1; steps <= 2 * people; steps++) {
        JsonObject saved = JsonObject.of("people", people, "rows", new JsonObject(), "calls", new JsonArray());
        advance(saved, steps);
        lines.add(saved.encode());
      }
    }
    Files.write(Path.of(arguments[0]), lines);
  }

  @Test
  void anotherProcessPaysEachPersonOnceOrBeginsNoStep(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("runs");
    Path log = folder.resolve("log");
    Process first = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), getClass().getName(), file.toString())
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(first.waitFor(5, TimeUnit.MINUTES) && first.exitValue() == 0).as(Files.readString(log)).isTrue();
    } finally {
      first.destroyForcibly();
    }
    for (String line : Files.readAllLines(file)) {
      JsonObject saved = new JsonObject(line);
      JsonArray calls = saved.getJsonArray("calls");
      int begun = calls.size();
      int people = saved.getInteger("people");
      if (advance(saved, Integer.MAX_VALUE) == WorkflowState.BLOCKED) {
        assertThat(calls.size()).as("%s", calls).isEqualTo(begun).isLessThan(2 * people);
      } else {
        List<String> paid = IntStream.range(0, people).mapToObj(i -> calls.getJsonArray(2 * i).getString(0)).toList();
        assertThat(paid).doesNotHaveDuplicates();
        IntStream.range(0, people)
            .forEach(i -> assertThat(calls.getJsonArray(2 * i + 1)).containsExactly(paid.get(i), paid.get(i)));
      }
    }
  }
}
