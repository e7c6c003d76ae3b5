package io.borough.workflows;

import io.borough.BlockingCall;
import io.borough.BlockingRun;
import io.borough.workflows.impl.engine.Replay;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Gives a replay the types that a workflow's method sees. Those are sealed, so their classes must lie in this package.
 *
 * <p>Thread: that of the replay.
 */
record ReplayFlow(Replay<?, ?> replay) implements Flow {
  /** A sleep, or a wait for a signal. */
  record Wait<T>(Replay<?, ?>.Wait<T> step) implements Step<T> {
    @Override
    public T await() {
      return step.await();
    }
  }

  /** A task, a call or a child. */
  record Call<S, T>(Replay<?, ?>.Call<S, T> step) implements UndoableStep<S, T> {
    @Override
    public T await() {
      return step.await();
    }

    @Override
    public UndoableStep<S, T> giveUpAfter(Duration limit) {
      step.giveUpAfter(limit);
      return this;
    }

    @Override
    public Step<T> undo(BlockingRun<S> undo) {
      step.undo(undo);
      return this;
    }

    @Override
    public Step<T> undo(Undo<S, T> undo) {
      step.undo(undo);
      return this;
    }
  }

  @Override
  public <S, R> UndoableStep<S, R> callTask(String name, Class<S> tasks, Function<S, Future<R>> call) {
    return new Call<>(replay.callTask(name, tasks, call));
  }

  @Override
  public <S, R> UndoableStep<S, R> callBlockingTask(String name, Class<S> tasks, BlockingCall<S, R> call) {
    return new Call<>(replay.callBlockingTask(name, tasks, call));
  }

  @Override
  public <S> UndoableStep<S, Void> runBlockingTask(String name, Class<S> tasks, BlockingRun<S> call) {
    return new Call<>(replay.runBlockingTask(name, tasks, call));
  }

  @Override
  public <S, R> UndoableStep<S, R> call(String name, Class<S> service, String partition, Function<S, Future<R>> call) {
    return new Call<>(replay.call(name, service, partition, call));
  }

  @Override
  public <I, R, W extends Workflow<I, R>> UndoableStep<W, R> child(String name, Class<W> workflow, String partition,
      I input) {
    return new Call<>(replay.child(name, workflow, partition, input));
  }

  @Override
  public Step<Void> sleep(String name, Duration duration) {
    return new Wait<>(replay.sleep(name, duration));
  }

  @Override
  public <T> Step<T> signal(Signal<T> signal) {
    return new Wait<>(replay.signal(signal, signal.codec));
  }

  @Override
  public <T> Step<Optional<T>> signal(Signal<T> signal, Duration timeout) {
    return new Wait<>(replay.signal(signal, signal.codec, timeout));
  }

  @Override
  public void awaitAll(List<? extends Step<?>> steps) {
    replay.awaitAll(unwrap(steps));
  }

  @Override
  public <T extends Step<?>> T first(String name, List<T> steps) {
    return steps.get(replay.first(name, unwrap(steps)));
  }

  private static List<Replay.Begun> unwrap(List<? extends Step<?>> steps) {
    return steps.stream().map(ReplayFlow::unwrap).toList();
  }

  private static Replay.Begun unwrap(Step<?> step) {
    return switch (step) {
      case Wait<?> wait -> wait.step;
      case Call<?, ?> call -> call.step;
    };
  }

  @Override
  public <I, R> R continueWith(I input) {
    return replay.continueWith(input);
  }

  @Override
  public void commit(String name) {
    replay.commit(name);
  }

  @Override
  public Instant now() {
    return replay.now();
  }

  @Override
  public String id() {
    return replay.id();
  }

  @Override
  public int version() {
    return replay.version();
  }
}
