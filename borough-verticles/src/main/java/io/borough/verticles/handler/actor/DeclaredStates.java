package io.borough.verticles.handler.actor;

import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.topology.NamePattern;
import io.borough.verticles.handler.Deployment;
import io.borough.verticles.handler.Deployment.Actors;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;

/**
 * Finds a value or table by its name among the declarations of a node's actors, for a reader that has no types.
 *
 * <p>Thread: any.
 */
public final class DeclaredStates {
  private final Map<String, Deployment> deployments;

  /** Looks into a live map, whose keys are the deployments' patterns. */
  public DeclaredStates(Map<String, Deployment> deployments) {
    this.deployments = deployments;
  }

  /**
   * Returns the declaration that the actors of some partitions have. Throws unless there is exactly one.
   *
   * @param partitions the name of a partition, or the beginning of names
   */
  public DeclaredState find(String partitions, boolean byPrefix, String name, boolean isTable) {
    String scope = byPrefix ? partitions + "*" : partitions;
    String wanted = (isTable ? "the table " : "the value ") + name;
    String enclosing = NamePattern.longest(deployments.keySet(), scope);
    List<Actors> deployed = deployments.values().stream().filter(Actors.class::isInstance).map(Actors.class::cast)
        .filter(each -> each.pattern().equals(enclosing) || byPrefix && each.pattern().startsWith(partitions)).toList();
    if (deployed.isEmpty()) {
      throw ErrorCode.UNSUPPORTED.failure(
          "this node has no actors for " + scope + ", and so cannot decode " + wanted + "; ask a node that has them");
    }
    List<DeclaredState> all = deployed.stream().flatMap(each -> stateOf(each).stream()).toList();
    List<DeclaredState> found =
        all.stream().filter(each -> each.name().equals(name) && (each.keys() != null) == isTable).toList();
    if (found.isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the actors of " + scope + " do not declare " + wanted
          + "; they declare " + all.stream().map(DeclaredState::toString).distinct().toList());
    }
    DeclaredState first = found.get(0);
    if (!found.stream().allMatch(each -> same(each.keys(), first.keys()) && same(each.values(), first.values()))) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "the actors of " + scope + " declare " + wanted + " with different types; give a longer prefix");
    }
    return first;
  }

  private static List<DeclaredState> stateOf(Actors actors) {
    boolean starting = actors.isHeld() || actors.context() == null; // first: the state is known before the release
    List<DeclaredState> state = actors.state();
    if (state != null) {
      return state;
    }
    throw starting ? ErrorCode.NOT_STARTED.failure("the actors of " + actors.pattern() + " are being deployed")
        : ErrorCode.UNSUPPORTED.failure("this node does not know what the actors of " + actors.pattern()
            + " declare: it has not checked their schema, and has not had one of them yet");
  }

  private static boolean same(Codec<?> one, Codec<?> other) {
    Type type = StateCodecs.typeOf(one);
    return one == other
        || type != null && type.equals(StateCodecs.typeOf(other)) && one.contentType().equals(other.contentType());
  }
}
