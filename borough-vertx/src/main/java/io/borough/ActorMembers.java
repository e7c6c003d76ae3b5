package io.borough;

import io.borough.impl.service.ActorAccess;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.borough.impl.spi.DecodedEntries;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Gives nodes the package-private members of actors. {@link ActorAccess#load} finds this class by its name. */
final class ActorMembers implements ActorAccess {
  @Override
  public List<Buffer> valueKeys(PartitionActor actor) {
    return actor.closeDeclarations().valueKeys();
  }

  @Override
  public List<String> declarations(PartitionActor actor) {
    return actor.closeDeclarations().descriptions();
  }

  @Override
  public List<DeclaredState> stateOf(PartitionActor actor) {
    return actor.closeDeclarations().stateByName();
  }

  @Override
  public DeclaredState stateOf(StateDeclaration<?, ?> declaration) {
    return new DeclaredState(declaration.name(), declaration.keys, declaration.values);
  }

  @Override
  public Buffer storedKey(DeclaredState state) {
    return state.keys() == null ? Declarations.keyOf("value", state.name(), "")
        : Declarations.keyOf("table", state.name(), "/");
  }

  @Override
  public String describe(DeclaredState state) {
    return Declarations.describe(state.keys() == null ? "value" : "table", state.name());
  }

  @Override
  public List<ServedMethod> methodsOf(ServiceActor actor) {
    return actor.servedMethods();
  }

  @Override
  public boolean serves(ServiceActor actor, String method) {
    return actor.serves(method);
  }

  @Override
  public void checkService(ServiceActor actor) {
    actor.checkService();
  }

  @Override
  public <T> Future<T> call(PartitionActor actor, ReadTurn turn, Function<PartitionActor, Future<T>> method) {
    return actor.declaresState() ? actor.callWithin(turn, () -> method.apply(actor)) : method.apply(actor);
  }

  @Override
  public Future<Boolean> migrate(PartitionActor actor, Turn turn, int from, Map<String, String> progress) {
    actor.decoded = turn instanceof DecodedEntries watcher ? watcher : null;
    return actor.callWithin(turn, new Migration(actor, turn, from, progress)::run)
        .andThen(_ -> actor.decoded = null);
  }

  @Override
  public Map<String, String> progressOf(Migration migration) {
    return migration.progress();
  }
}
