package io.borough.junit5;

import io.borough.PartitionActor;
import io.borough.impl.async.Contexts;
import io.borough.impl.service.ActorCalls;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.ValueCache;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.function.Function;

/** An application's actor with its cache, which a {@link StrictActor} calls. Thread: the actor's context. */
final class LoadedActor {
  private final PartitionActor actor;
  private final Context context;
  private ValueCache values; // null before the activation

  LoadedActor(PartitionActor actor, Context context) {
    this.actor = actor;
    this.context = context;
  }

  PartitionActor actor() {
    return actor;
  }

  /** Loads the declared values, and then activates the actor. */
  Future<Void> activate(ReadableData state) {
    return load(state, called -> called.activate(state));
  }

  /** Loads the declared values, and then makes the actor's first call. */
  <T> Future<T> load(ReadableData data, Function<PartitionActor, Future<T>> first) {
    values = data.cache();
    return values.declare(data, ActorCalls.valueKeys(actor)).compose(loaded -> call(data, first));
  }

  /** Calls the actor in a task of its context, so that it may await, and inherits nothing from the former call. */
  <T> Future<T> call(ReadableData data, Function<PartitionActor, Future<T>> method) {
    Promise<T> ended = Contexts.promise(context);
    Context own = data.ownContext() != null ? data.ownContext() : Contexts.duplicate(context);
    own.runOnContext(now -> Future.succeededFuture().compose(begun -> {
      if (data.hasEnded()) {
        throw data.isOver();
      }
      data.use(values);
      return data.outcomeOf(
          Objects.requireNonNull(ActorCalls.call(actor, data, method), "the actor returned a null future"));
    }).onComplete(ended));
    return ended.future();
  }
}
