package io.borough.workflows;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.BlockingRun;
import io.borough.Shared;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.workflows.Program.Statement;
import io.borough.workflows.Program.Worker;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.engine.Replay;
import io.borough.workflows.impl.engine.Replay.NewStep;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.SavedRuns;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions of {@link Run} and {@link Replay}, without nodes. */
@UnitTest
class RunTest {
  /** The schedules of a program grow faster than the factorial of its steps. */
  private static final int STEPS = 3;
  private static final int PROGRAMS = 40;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void inEveryScheduleEachSuccessIsKeptOrUndoneOnceAndTheLastFirst(boolean isNamed) {
    Trials.run(PROGRAMS, values -> {
      Program program = Program.generate(values, STEPS);
      Map<String, String> paths = new HashMap<>();
      List<List<Integer>> schedules = new ArrayList<>(List.of(List.of()));
      while (!schedules.isEmpty()) {
        Play play = new Play(program, isNamed, values.bool());
        try {
          play.follow(schedules.remove(schedules.size() - 1), schedules);
          play.checkUndos();
          play.checkPath(paths);
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(program + " after " + play.history + ": " + e, e);
        }
      }
    });
  }

  /** One run of a program, with its own account of what has happened. */
  private static final class Play {
    private final BiFunction<Flow, String, String> method;
    private final boolean evicts;
    private final RunInMemory memory;
    private final List<String> history = new ArrayList<>();
    private final Set<String> succeeded = new HashSet<>(); // tasks and calls, and waits that have got a signal
    private boolean triedToCancel;
    private boolean cancelled;

    private record Event(String name, Runnable action) {}

    Play(Program program, boolean isNamed, boolean evicts) {
      this.method = isNamed ? program : program.repeatingNames();
      this.evicts = evicts;
      this.memory = RunInMemory.of(isNamed, method);
    }

    /** Makes the given choices and then always the first, and adds each choice that it passes over as a schedule. */
    void follow(List<Integer> given, List<List<Integer>> schedules) {
      List<Integer> made = new ArrayList<>();
      while (!memory.state().hasEnded()) {
        assertNull(memory.run.row.blockedBy);
        assertFalse(memory.underWay.isEmpty(), "the run waits for nothing");
        List<Event> events = possibleEvents();
        boolean isGiven = made.size() < given.size();
        for (int other = 1; !isGiven && other < events.size(); other++) {
          List<Integer> schedule = new ArrayList<>(made);
          schedule.add(other);
          schedules.add(schedule);
        }
        made.add(isGiven ? given.get(made.size()) : 0);
        happen(events.get(made.get(made.size() - 1)));
      }
      assertEquals(List.of(), memory.underWay);
    }

    private List<Event> possibleEvents() {
      List<Event> events = new ArrayList<>();
      for (StepRow step : memory.underWay) {
        events.add(new Event(step.name + " ends", () -> {
          if (step.hasEffect()) {
            succeeded.add(step.name);
          }
          memory.succeed(step);
          assertNull(memory.run.awaiting(step.number, step.revision), "the step would take a second outcome");
        }));
        if (step.hasEffect() && step.undoes == 0) {
          events.add(new Event(step.name + " is refused", () -> memory.refuse(step)));
        } else if (step.kind == Kind.SIGNAL) {
          events.add(new Event(step.name + " arrives", () -> {
            succeeded.add(step.name);
            memory.signal("text");
          }));
        }
      }
      if (!triedToCancel) {
        events.add(new Event("cancel", this::cancel));
      }
      return events;
    }

    private void cancel() {
      triedToCancel = true;
      if (lastCommit() > 0) {
        assertEquals("RUN_COMMITTED", assertThrows(HandlerException.class, memory::cancel).reason());
      } else {
        cancelled = !memory.run.hasStopped();
        memory.cancel();
      }
    }

    private void happen(Event event) {
      history.add(event.name());
      if (evicts) {
        memory.load(method);
      }
      boolean hadStopped = memory.run.hasStopped();
      int before = memory.begun.size();
      event.action().run();
      for (NewStep step : memory.begun.subList(before, memory.begun.size())) {
        if (step.row().undoes == 0) {
          assertFalse(hadStopped || cancelled, "a run that has stopped has begun a step");
        } else {
          assertEquals(List.of(step.row()), memory.underWay, "an undo must run alone");
        }
      }
      assertTrue(!memory.run.hasStopped() || memory.underWay.stream().allMatch(StepRow::hasEffect), "a wait goes on");
    }

    private int lastCommit() {
      return memory.run.steps.stream().filter(step -> step.kind == Kind.COMMIT).mapToInt(step -> step.number).max()
          .orElse(0);
    }

    /** An undo has its step's result as its argument, and that result is the step's name. */
    void checkUndos() {
      assertEquals(cancelled, memory.state() == CANCELLED);
      List<String> expected = new ArrayList<>();
      List<String> undone = new ArrayList<>();
      for (NewStep step : memory.begun) {
        StepRow row = step.row();
        if (step.call() != null && step.call().method().equals("revert")) {
          undone.add(new JsonArray(step.call().arguments()).getString(0));
        } else if (memory.state() != SUCCEEDED && succeeded.contains(row.name) && row.number > lastCommit()
            && row.name.startsWith(Program.UNDOABLE)) {
          expected.add(0, row.name);
        }
      }
      assertEquals(expected, undone);
    }

    /** The map has what follows each list of outcomes in other schedules, which must follow it in this one too. */
    void checkPath(Map<String, String> paths) {
      if (!cancelled) {
        StringBuilder outcomes = new StringBuilder();
        for (StepRow step : memory.run.stepsOfMethod()) {
          assertEquals(paths.computeIfAbsent(outcomes.toString(), absent -> step.toString()), step.toString());
          outcomes.append(step).append(succeeded.contains(step.name));
        }
        String end = memory.state().name();
        assertEquals(paths.computeIfAbsent(outcomes.toString(), absent -> end), end);
      }
    }
  }

  @Test
  void insertedRemovedAndSwappedStepsBlockAnInferredRunUntilItsCodeIsBack() {
    Trials.run(100, values -> {
      List<Statement> statements = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        statements.add(Program.effect(values, "-" + i));
      }
      RunInMemory memory = RunInMemory.inferred(new Program(statements));
      for (int i = values.between(0, 4); i > 0; i--) {
        memory.succeed(memory.underWay.get(values.between(0, memory.underWay.size() - 1)));
      }
      int begun = memory.begun.size();
      int place = values.between(0, begun - 1);
      List<Statement> changed = new ArrayList<>(statements);
      switch (values.between(0, 2)) {
        case 0 -> changed.add(place, Program.effect(values, "-new"));
        case 1 -> changed.remove(place);
        default -> Collections.swap(changed, place, (place + values.between(1, 4)) % 5);
      }
      boolean cancels = values.bool();

      memory.load(new Program(changed));
      assertEquals("CHANGED_CODE", memory.run.check().reason());
      if (cancels) {
        memory.cancel();
      }
      memory.finish();
      assertBlocked("CHANGED_CODE", begun, memory);

      memory.load(new Program(statements));
      memory.retry();
      memory.finish();
      assertEquals(cancels ? CANCELLED : SUCCEEDED, memory.state());
    });
  }

  private static void assertBlocked(String reason, int steps, RunInMemory memory) {
    assertEquals(BLOCKED, memory.state());
    assertEquals(reason, memory.run.row.blockedBy.reason());
    assertEquals(reason, assertThrows(HandlerException.class, memory::retry).reason());
    assertEquals(steps, memory.begun.size());
    assertEquals(steps, SavedRuns.stepsIn(memory.entries).size());
  }

  private static UndoableStep<Worker, String> work(Flow flow, String name, String argument) {
    return flow.callTask(name, Worker.class, worker -> worker.work(argument));
  }

  /** Runs a method that begins with one undoable step, which succeeds. */
  private static RunInMemory afterOneStep(Consumer<Flow> rest) {
    return afterOneStep(true, rest);
  }

  private static RunInMemory afterOneStep(boolean isNamed, Consumer<Flow> rest) {
    RunInMemory memory = RunInMemory.of(isNamed, (flow, input) -> {
      work(flow, "work", input).undo((worker, result) -> worker.revert(result)).await();
      rest.accept(flow);
      return "result";
    });
    memory.succeed(memory.underWay.get(0));
    return memory;
  }

  private static void assertBlocksAndCanBeUndone(String reason, Consumer<Flow> rest) {
    assertBlocksAndCanBeUndone(reason, afterOneStep(true, rest));
    assertBlocksAndCanBeUndone(reason, afterOneStep(false, rest));
  }

  private static void assertBlocksAndCanBeUndone(String reason, RunInMemory memory) {
    assertBlocked(reason, 1, memory);
    memory.cancel();
    memory.finish();
    assertEquals(CANCELLED, memory.state());
    assertEquals(List.of("work", "work#undo"), memory.begun.stream().map(step -> step.row().name).toList());
  }

  @Test
  void aMethodThatCatchesItsSuspensionBeginsNoStep() {
    List<Consumer<Flow>> handlers = List.of(Flow::id, flow -> work(flow, "instead", "").await(), flow -> {
      throw new HandlerException(500, "WRAPPED", "something has failed");
    });
    handlers.forEach(handler -> assertBlocksAndCanBeUndone("FAULTY_CODE", flow -> {
      try {
        work(flow, "guarded", "").await();
      } catch (Throwable e) {
        handler.accept(flow);
      }
    }));
  }

  @Test
  void aStepInFinallyBeginsNoStep() {
    assertBlocksAndCanBeUndone("FAULTY_CODE", flow -> {
      try {
        work(flow, "guarded", "").await();
      } finally {
        work(flow, "clean up", "");
      }
    });
  }

  @Test
  void aMethodThatThrowsOrMisnamesAStepBeginsNoStep() {
    assertBlocksAndCanBeUndone("FAULTY_CODE", flow -> {
      work(flow, "before the bug", "");
      throw new IllegalStateException("a bug");
    });
    assertBlocksAndCanBeUndone("FAULTY_CODE", flow -> flow.sleep("", Duration.ZERO));
    List.of("a#2", "a\n", "x".repeat(49)).forEach(name -> // a named run stores a hash of such a name
        assertBlocksAndCanBeUndone("FAULTY_CODE", afterOneStep(false, flow -> flow.sleep(name, Duration.ZERO))));
    assertBlocksAndCanBeUndone("FAULTY_CODE", flow -> flow.signal(Signal.of("undeclared", String.class)));
  }

  interface Meter {
    @Shared
    int read();
  }

  private static String readMeter(Flow flow, String input) {
    return "" + flow.call("read", Meter.class, "meter/1", DescribedCall.plain(Meter::read)).await();
  }

  @Test
  void aCallOfASharedMethodBlocksTheRunWithTheRemedyAndTheLineOfTheWorkflow() {
    String message = new RunInMemory(RunTest::readMeter).run.row.blockedBy.message();

    assertTrue(message.contains("RunTest.readMeter(RunTest.java:"), message);
    assertTrue(message.contains("call a method without that mark"), message);
  }

  interface Printer {
    String print();
  }

  @Test
  void aTaskWithoutAFutureIsBegunOnlyAsABlockingOne() {
    assertBlocksAndCanBeUndone("FAULTY_CODE",
        flow -> flow.callTask("print", Printer.class, DescribedCall.plain(Printer::print)));
  }

  @Test
  void anUndoThatThrowsOrCallsNoMethodBlocksTheRun() {
    List<BlockingRun<Worker>> undos = List.of(worker -> { }, worker -> {
      worker.revert("");
      throw new IOException("a checked exception");
    });
    for (BlockingRun<Worker> undo : undos) {
      BiFunction<Flow, String, String> method = (flow, input) -> work(flow, "work", input).undo(undo).await();
      RunInMemory named = new RunInMemory(method);
      RunInMemory inferred = RunInMemory.inferred(method);
      for (RunInMemory memory : List.of(named, inferred)) {
        memory.cancel();
        memory.finish();
      }
      assertEquals("UNDO_REFUSED", named.run.row.blockedBy.reason());
      assertEquals(1, named.begun.size());
      assertBlocked("FAULTY_CODE", 1, inferred);
    }
  }

  @Test
  void aRefusalThatNobodyAwaitsFailsTheRun() {
    RunInMemory memory = afterOneStep(flow -> work(flow, "forgotten", ""));
    memory.refuse(memory.underWay.get(0));
    memory.finish();

    assertEquals(FAILED, memory.state());
    assertEquals("forgotten", memory.run.row.failure.step());
  }

  private static Consumer<Flow> times(int count, BiConsumer<Flow, String> step) {
    return flow -> IntStream.range(0, count).forEach(i -> step.accept(flow, "step-" + i));
  }

  @Test
  void aRunHasAThousandStepsAndAHundredOpenOnes() {
    assertEquals(SUCCEEDED, afterOneStep(times(999, Flow::commit)).state());
    assertBlocksAndCanBeUndone("BOUND_PASSED", times(1_000, Flow::commit));
    assertEquals(100, afterOneStep(times(100, (flow, name) -> work(flow, name, ""))).underWay.size());
    assertBlocksAndCanBeUndone("BOUND_PASSED", times(101, (flow, name) -> work(flow, name, "")));
  }

  @Test
  void theBytesOfArgumentsOutcomesAndTheResultAreBounded() {
    String large = "x".repeat(60_000);
    assertBlocksAndCanBeUndone("BOUND_PASSED", times(35, (flow, name) -> work(flow, name, large)));
    assertBlocked("BOUND_PASSED", 0, new RunInMemory((flow, input) -> large.repeat(5)));

    RunInMemory memory = afterOneStep(times(20, (flow, name) -> work(flow, name, "").await()));
    while (!memory.underWay.isEmpty()) {
      memory.succeed(memory.underWay.get(0), large);
    }
    assertBlocked("BOUND_PASSED", 1 + 18, memory);
  }

  @Test
  void aSignalTooManyIsRefusedAndTheOthersAreTakenInOrder() {
    List<String> taken = new ArrayList<>();
    RunInMemory memory = afterOneStep(flow -> {
      work(flow, "before", "").await();
      taken.clear();
      times(3, (_, _) -> taken.add(flow.signal(RunInMemory.NOTE).await())).accept(flow);
      work(flow, "after", "").await();
    });
    for (int i = 0; i < 1_000; i++) {
      memory.signal("s" + i);
    }
    assertEquals("TOO_MANY_SIGNALS", assertThrows(HandlerException.class, () -> memory.signal("lost")).reason());

    memory.succeed(memory.underWay.get(0));
    assertEquals(List.of("s0", "s1", "s2"), taken);
    memory.signal("fits again");
  }

  private static String storedBytes(boolean isNamed) {
    RunInMemory memory = afterOneStep(isNamed, flow -> {
      flow.signal(RunInMemory.NOTE, Duration.ofHours(1)).await();
      flow.call("ask", Worker.class, "worker/1", worker -> worker.work("")).await();
    });
    memory.signal("text");
    memory.refuse(memory.underWay.get(0));
    return memory.entries.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void aRunIsStoredAsTheseBytes() {
    assertEquals("""
        :run {"format":1,"id":"id","version":1,"state":"UNDOING","number":4,"started":"2030-01-01T00:00:00Z",\
        "open":["work#undo"],"failure":{"step":"ask","status":409,"reason":"NO","message":"refused"},\
        "level":1000,"idsByPosition":true}
        :signal.note/0001 "text"
        :steps/0001 {"name":"work","kind":"TASK","method":"Worker.work","state":"SUCCEEDED",\
        "began":"2030-01-01T00:00:00Z","revision":1,"ended":"2030-01-01T00:00:01Z","undoable":true,\
        "digest":"f23c18dcb460f68a018029f40b818b6b","undoService":"io.borough.workflows.Program$Worker",\
        "undoMethod":"revert","undoDigest":"fcc6f95d95b7da9ae217e5e25a5b1329","undoArguments":"[\\"work\\"]",\
        "result":"work"}
        :steps/0002 {"name":"note","kind":"SIGNAL","state":"SUCCEEDED","began":"2030-01-01T00:00:01Z","revision":2,\
        "until":"2030-01-01T01:00:01Z","ended":"2030-01-01T00:00:02Z","signal":1}
        :steps/0003 {"name":"ask","kind":"CALL","method":"work","partition":"worker/1","state":"REFUSED",\
        "began":"2030-01-01T00:00:02Z","revision":3,"ended":"2030-01-01T00:00:03Z",\
        "failure":{"status":409,"reason":"NO","message":"refused"},"digest":"3b8b15b482b3fc885e306c5cd2afba15"}
        :steps/0004 {"name":"work#undo","kind":"TASK","method":"Worker.revert","state":"OPEN",\
        "began":"2030-01-01T00:00:03Z","revision":4,"undoes":1}""", storedBytes(true));
  }

  @Test
  void anInferredRunIsStoredAsTheseBytes() {
    assertEquals("""
        :run {"format":1,"id":"id","version":1,"state":"UNDOING","number":4,"started":"2030-01-01T00:00:00Z",\
        "open":["work#undo"],"failure":{"step":"ask","status":409,"reason":"NO","message":"refused"}}
        :signal.note/0001 "text"
        :steps/0001 {"name":"work","kind":"TASK","method":"Worker.work","state":"SUCCEEDED",\
        "began":"2030-01-01T00:00:00Z","revision":1,"ended":"2030-01-01T00:00:01Z","undoable":true,\
        "digest":"f23c18dcb460f68a018029f40b818b6b","values":"b05065ae","undoMethod":"revert",\
        "undoDigest":"fcc6f95d95b7da9ae217e5e25a5b1329","undoArguments":"[\\"work\\"]","result":"work"}
        :steps/0002 {"name":"note","kind":"SIGNAL","state":"SUCCEEDED","began":"2030-01-01T00:00:01Z","revision":2,\
        "until":"2030-01-01T01:00:01Z","ended":"2030-01-01T00:00:02Z","signal":1}
        :steps/0003 {"name":"ask","kind":"CALL","method":"work","partition":"worker/1","state":"REFUSED",\
        "began":"2030-01-01T00:00:02Z","revision":3,"ended":"2030-01-01T00:00:03Z",\
        "failure":{"status":409,"reason":"NO","message":"refused"},\
        "digest":"3b8b15b482b3fc885e306c5cd2afba15","values":"07b9df6f00000000"}
        :steps/0004 {"name":"work#undo","kind":"TASK","method":"Worker.revert","state":"OPEN",\
        "began":"2030-01-01T00:00:03Z","revision":4,"undoes":1}""", storedBytes(false));
  }
}
