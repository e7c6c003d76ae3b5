package io.borough.verticles.simulation.workload.stream;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.stream.Stream;

/** What the callers of this package's workloads share. */
final class Callers {
  /** Outlasts all faults of a run, so that no fault explains a timeout. */
  static final long PATIENT_MS = 90_000;

  private Callers() {}

  /** Returns whether a node has not crashed, left or begun to stop. */
  static boolean isUp(Users users, Borough node) {
    return serving(users, node).anyMatch(each -> !each.isAboutToStop());
  }

  /** Returns whether the end of a caller's node explains a failure. A node that has left serves until it stops. */
  static boolean hasGone(Users users, Borough node, Throwable cause) {
    boolean isStopped = Failures.of(cause).code() == ErrorCode.STOPPED
        || cause instanceof ReplyException reply && (reply.getMessage().startsWith("{\"code\":\"STOPPED\"")
            || reply.failureType() == ReplyFailure.NO_HANDLERS); // the stop has closed the node's addresses
    return serving(users, node).allMatch(each -> isStopped && each.isAboutToStop());
  }

  private static Stream<SimulatedNode> serving(Users users, Borough node) {
    return Stream.concat(users.cluster().running().stream(), users.cluster().clients().stream())
        .filter(each -> each.borough() == node && each.isUp());
  }

  /** Runs a task on the present context, usually soon and sometimes after seconds. */
  static void later(Users users, Runnable task) {
    int maxMs = users.random().nextInt(8) == 0 ? 2_000 : 100;
    Vertx.currentContext().owner().setTimer(1 + users.random().nextInt(maxMs), timer -> task.run());
  }

  /** Fails the run unless a fact holds. A stream would take an error that its handler throws for its own failure. */
  static void require(Users users, boolean holds, String otherwise) {
    if (!holds) {
      users.cluster().world().fail(new AssertionError(otherwise));
    }
  }

  /** Returns a call's failure, which fails the run unless the caller's own node has gone. */
  static <T> Future<T> unexplained(Users users, Borough node, String call, Throwable cause) {
    return Future.failedFuture(hasGone(users, node, cause)
        ? ErrorCode.CONNECTION_LOST.failure("the caller's node has stopped")
        : new AssertionError(call + " has failed: " + cause, cause));
  }
}
