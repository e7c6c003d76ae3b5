package io.borough.impl.service;

import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.StateDeclaration;
import io.borough.Turn;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The members of the API's actors that are not for applications, for {@link ActorCalls}, which describes them. */
public interface ActorAccess {
  /** Returns the only implementation, which is not public so that the API does not show it. */
  static ActorAccess load() {
    try {
      Constructor<? extends ActorAccess> constructor =
          Class.forName("io.borough.ActorMembers").asSubclass(ActorAccess.class).getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("borough-vertx is incomplete", e);
    }
  }

  List<Buffer> valueKeys(PartitionActor actor);

  List<String> declarations(PartitionActor actor);

  List<DeclaredState> stateOf(PartitionActor actor);

  DeclaredState stateOf(StateDeclaration<?, ?> declaration);

  Buffer storedKey(DeclaredState state);

  String describe(DeclaredState state);

  List<ServedMethod> methodsOf(ServiceActor actor);

  boolean serves(ServiceActor actor, String method);

  void checkService(ServiceActor actor);

  <T> Future<T> call(PartitionActor actor, ReadTurn turn, Function<PartitionActor, Future<T>> method);

  Future<Boolean> migrate(PartitionActor actor, Turn turn, int from, Map<String, String> progress);

  Map<String, String> progressOf(Migration migration);
}
