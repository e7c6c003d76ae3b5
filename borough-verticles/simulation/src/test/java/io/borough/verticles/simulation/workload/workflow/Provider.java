package io.borough.verticles.simulation.workload.workflow;

import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.simulation.workload.workflow.Move.Action;
import io.borough.verticles.simulation.workload.workflow.Move.Trouble;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Serves the tasks of {@link Families} outside the cluster. Each step and each undo must have one id of its own, also
 * after a retry, an erasure or a restore. A trouble outlasts the attempts of a task, so the run needs a retry.
 */
final class Provider {
  static final int ATTEMPTS = 2;
  static final String DECLINED = "DECLINED";

  private final World world;
  private final Map<Work, String> ids = new HashMap<>();
  private final Map<String, Work> works = new HashMap<>();
  private final Map<Work, Integer> attempts = new HashMap<>();
  private final Set<Work> ever = new HashSet<>();
  private final Set<Work> ofCluster = new LinkedHashSet<>();

  record Work(Action action, boolean undoes) {}

  interface Supplies {
    /** The token, which may be null, does not tell what is supplied. */
    Future<Void> supply(Action action, String token);

    /** Also voids a supply that arrives later. */
    Future<Void> takeBack(Action action);
  }

  Provider(World world) {
    this.world = world;
  }

  Supplies attempt(Vertx vertx, Task task) {
    return new Supplies() {
      @Override
      public Future<Void> supply(Action action, String token) {
        return serve(vertx, task.id(), new Work(action, false), action.trouble());
      }

      @Override
      public Future<Void> takeBack(Action action) {
        return serve(vertx, task.id(), new Work(action, true), action.undoTrouble());
      }
    };
  }

  private Future<Void> serve(Vertx vertx, String id, Work work, Trouble trouble) {
    if (!ids.computeIfAbsent(work, first -> id).equals(id) || !works.computeIfAbsent(id, first -> work).equals(work)) {
      world.fail(new AssertionError(work + " has a second id, or that of other work: " + id));
    }
    return vertx.timer(work.action.providerMs()).compose(arrived -> {
      int attempt = attempts.merge(work, 1, Integer::sum);
      if (trouble == Trouble.REFUSED && (!work.undoes || attempt == 1)) {
        return Future.failedFuture(new HandlerException(402, DECLINED, "no"));
      } else if (trouble == Trouble.UNREACHABLE && attempt <= ATTEMPTS) {
        return Future.failedFuture("the provider is unreachable");
      }
      ever.add(work);
      ofCluster.add(work);
      return trouble == Trouble.REPLIES_LOST && attempt <= ATTEMPTS ? Future.failedFuture("the reply is lost")
          : Future.succeededFuture();
    });
  }

  /** Notes that a restored cluster takes over, which may decide otherwise than the former one has. */
  void changeCluster() {
    ofCluster.clear();
  }

  /** Returns whether the work was done for any cluster. */
  boolean hasDone(Work work) {
    return ever.contains(work);
  }

  /** Returns what was done for the present cluster. */
  Set<Work> ofCluster() {
    return ofCluster;
  }
}
