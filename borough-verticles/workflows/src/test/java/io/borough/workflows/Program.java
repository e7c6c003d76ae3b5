package io.borough.workflows;

import io.borough.error.HandlerException;
import io.borough.testing.Values;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** A generated workflow. Its text shows all its statements. */
record Program(List<Statement> statements) implements BiFunction<Flow, String, String> {
  /** Begins the names of the steps that have an undo. */
  static final String UNDOABLE = "undoable";

  interface Worker {
    Future<String> work(String argument);

    Future<Void> revert(String result);
  }

  interface Statement {
    /** Runs the statement. The list has the steps that have begun, and that the method has not awaited. */
    void run(Flow flow, List<Step<?>> unawaited);
  }

  record Effect(String name, boolean isTask, boolean awaits) implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      UndoableStep<Worker, String> step = isTask ? flow.callTask(name, Worker.class, worker -> worker.work(name))
          : flow.call(name, Worker.class, "worker/1", worker -> worker.work(name));
      if (name.startsWith(UNDOABLE)) {
        step.undo((worker, result) -> worker.revert(result));
      }
      if (awaits) {
        step.await();
      } else {
        unawaited.add(step);
      }
    }
  }

  record Sleep() implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      unawaited.add(flow.sleep("sleep", Duration.ofHours(1)));
    }
  }

  record AwaitAll() implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      while (!unawaited.isEmpty()) {
        unawaited.remove(0).await();
      }
    }
  }

  record Commit() implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      flow.commit("commit");
    }
  }

  record Fail() implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      throw new HandlerException(400, "GIVEN_UP", "the method gives up");
    }
  }

  record IfSignalled(Program then, Program otherwise) implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      (flow.signal(RunInMemory.NOTE, Duration.ofHours(1)).await().isPresent() ? then : otherwise).run(flow, unawaited);
    }
  }

  record Twice(Program body) implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      body.run(flow, unawaited);
      body.run(flow, unawaited);
    }
  }

  record Try(Program body, Program handler) implements Statement {
    @Override
    public void run(Flow flow, List<Step<?>> unawaited) {
      try {
        body.run(flow, unawaited);
      } catch (HandlerException refusal) {
        handler.run(flow, unawaited);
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
    run(flow, new ArrayList<>());
    return "result";
  }

  private void run(Flow flow, List<Step<?>> unawaited) {
    statements.forEach(statement -> statement.run(flow, unawaited));
  }
}
