package io.borough.verticles.backup;

import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.backup.store.BackupTarget;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;

/**
 * The parts of a node that its coordinators use, and that outlast a {@link Leadership}. Thread: the event loop.
 *
 * @param target null when this node has none
 * @param worker calls the target for backups
 * @param logWorker calls the target for log backups, so that they do not wait for a cleanup
 */
record BackupHost(Vertx vertx, Messenger messenger, RequestRouter router, LiveNodes nodes, BackupTarget target,
    BackupVerticle.Setup setup, BackupWorker worker, BackupWorker logWorker) {
  /** Returns this node's copy of the ring, or null. */
  Ring ring() {
    return router.routes().ring();
  }

  /** Returns whether this node leads the system shard, as far as it knows. */
  boolean leads() {
    LeaderHint leader = router.routes().leaderOf(ShardId.SYSTEM);
    return leader != null && leader.nodeId().equals(setup.nodeId()) && ring() != null;
  }

  /** Returns the time between log backups; 0 without the option. */
  long logEveryMs() {
    return setup.options().getLogEveryMs();
  }

  /** Calls the target on the worker of backups, after the calls before it. */
  <T> Future<T> ask(Callable<T> call) {
    return target == null ? Future.failedFuture(setup.noTarget()) : worker.ask(target, call);
  }
}
