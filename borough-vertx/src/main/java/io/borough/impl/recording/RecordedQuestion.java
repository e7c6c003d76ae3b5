package io.borough.impl.recording;

import io.borough.MessageFailure;
import io.borough.Question;
import io.borough.Turn;
import io.borough.impl.service.ActorCalls.TurnWrites;
import io.borough.impl.spi.TypedTasks;
import io.borough.impl.spi.TypedTasks.Callback;
import io.vertx.core.Future;
import java.lang.reflect.Type;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Records the call of a question, and those of its callbacks. Thread: the actor's context. */
public record RecordedQuestion<R>(TurnWrites writes, TypedTasks.Started asked, Type result) implements Question<R> {
  public static <S, R> Question<R> ask(Turn turn, Class<S> service, String partition, Function<S, Future<R>> call) {
    if (!(turn instanceof TypedTasks asker && turn instanceof TurnWrites writes)) {
      throw new IllegalArgumentException("ask needs a turn of Borough's own, not a " + turn.getClass().getName());
    }
    RecordedTask.Start start = RecordedTask.record(writes, service, call);
    return new RecordedQuestion<>(writes, asker.askTyped(partition, start.request()), start.result());
  }

  @Override
  public <S> Question<R> onSuccess(Class<S> service, BiConsumer<S, R> call) {
    return add(true, () -> RecordedTask.taking(result, service, call));
  }

  @Override
  public <S> Question<R> onSuccess(Class<S> service, Consumer<S> call) {
    return add(true, () -> RecordedTask.callback(RecordedCall.record(service, call), false));
  }

  @Override
  public <S> Question<R> onFailure(Class<S> service, BiConsumer<S, MessageFailure> call) {
    return add(false, () -> RecordedTask.taking(MessageFailure.class, service, call));
  }

  @Override
  public <S> Question<R> onFailure(Class<S> service, Consumer<S> call) {
    return add(false, () -> RecordedTask.callback(RecordedCall.record(service, call), false));
  }

  private Question<R> add(boolean ofSuccess, Supplier<Callback> recording) {
    asked.add(ofSuccess, RecordedCall.refusing(writes, recording));
    return this;
  }
}
