package io.borough.workflows;

import io.borough.error.HandlerException;
import io.borough.testing.Values;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** A generated workflow. Its text shows all its statements. */
record Program(List<Statement> statements) implements BiFunction<Flow, String, String> {
  /** Begins the names of the steps that have an undo. */
  static final String UNDOABLE = "undoable";

  interface Worker {
    Future<String> work(String argument);

    Future<Void> revert(String result);
  }

  /**
   * One call of the method.
   *
   * @param unawaited the steps that have begun, and that the method has not awaited
   * @param uses counts the tasks and calls by their names
   */
  record Pass(List<Step<?>> unawaited, Map<String, Integer> uses, boolean repeatsNames) {
    String stepFor(String name) {
      int use = uses.merge(name, 1, Integer::sum);
      return use == 1 || repeatsNames ? name : name + "-again-" + use;
    }
  }

  interface Statement {
    void run(Flow flow, Pass pass);
  }

  record Effect(String name, boolean isTask, boolean awaits) implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      String given = pass.stepFor(name);
      UndoableStep<Worker, String> step = isTask ? flow.callTask(given, Worker.class, worker -> worker.work(name))
          : flow.call(given, Worker.class, "worker/1", worker -> worker.work(name));
      if (name.startsWith(UNDOABLE)) {
        step.undo((worker, result) -> worker.revert(result));
      }
      if (awaits) {
        step.await();
      } else {
        pass.unawaited.add(step);
      }
    }
  }

  record Sleep() implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      pass.unawaited.add(flow.sleep("sleep", Duration.ofHours(1)));
    }
  }

  record AwaitAll() implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      while (!pass.unawaited.isEmpty()) {
        pass.unawaited.remove(0).await();
      }
    }
  }

  record Commit() implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      flow.commit("commit");
    }
  }

  record Fail() implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      throw new HandlerException(400, "GIVEN_UP", "the method gives up");
    }
  }

  record IfSignalled(Program then, Program otherwise) implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      (flow.signal(RunInMemory.NOTE, Duration.ofHours(1)).await().isPresent() ? then : otherwise).run(flow, pass);
    }
  }

  record Twice(Program body) implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      body.run(flow, pass);
      body.run(flow, pass);
    }
  }

  record Try(Program body, Program handler) implements Statement {
    @Override
    public void run(Flow flow, Pass pass) {
      try {
        body.run(flow, pass);
      } catch (HandlerException refusal) {
        handler.run(flow, pass);
      }
    }
  }

  /** Generates a program that waits for at most so many steps on any path. */
  static Program generate(Values values, int steps) {
    List<Statement> statements = new ArrayList<>();
    for (int left = steps; left > 0; ) {
      int size = values.between(1, left);
      int part = values.between(1, size);
      int kind = values.between(0, 11);
      Statement next = switch (kind) {
        case 0 -> new IfSignalled(generate(values, size - 1), generate(values, size - 1));
        case 1 -> new Twice(generate(values, size / 2));
        case 2, 3 -> new Try(generate(values, part), generate(values, size - part));
        case 4 -> new Sleep();
        default -> effect(values, "");
      };
      left -= kind <= 3 ? size : 1;
      statements.add(next);
      switch (values.between(0, 15)) {
        case 0 -> statements.add(new Fail());
        case 1, 2 -> statements.add(new Commit());
        case 3, 4, 5, 6 -> statements.add(new AwaitAll());
        default -> { }
      }
    }
    return new Program(statements);
  }

  static Effect effect(Values values, String suffix) {
    return new Effect(values.oneOf(UNDOABLE, UNDOABLE, UNDOABLE, "plain") + suffix, values.bool(), values.bool());
  }

  @Override
  public String apply(Flow flow, String input) {
    return call(flow, false);
  }

  /** Returns the method for an inferred run, whose tasks and calls may share their names. */
  BiFunction<Flow, String, String> repeatingNames() {
    return (flow, _) -> call(flow, true);
  }

  private String call(Flow flow, boolean repeatsNames) {
    run(flow, new Pass(new ArrayList<>(), new HashMap<>(), repeatsNames));
    return "result";
  }

  private void run(Flow flow, Pass pass) {
    statements.forEach(statement -> statement.run(flow, pass));
  }
}
