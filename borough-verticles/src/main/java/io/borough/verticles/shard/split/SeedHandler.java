package io.borough.verticles.shard.split;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.SplitMessages.CheckRoom;
import io.borough.impl.message.SplitMessages.PrepareSeed;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.chore.Chore;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.read.RaftReplica;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.replica.ShardResources;
import io.vertx.core.Vertx;
import java.io.IOException;
import org.slf4j.Logger;

/**
 * Does a replica's part of a split: says whether its node has room for the child, prepares the seed, and deletes the
 * seeds of splits that were abandoned.
 *
 * <p>Thread: the event loop; workers use the disk.
 */
public final class SeedHandler {
  private static final Logger LOG = EscapingLogger.of(SeedHandler.class);
  private static final long POLL_MS = 5;
  private static final long CLEANUP_PAUSE_MS = 2_000;

  private final Vertx vertx;
  private final RaftConfig setup;
  private final Replicas replicas;
  private final RoutingTable routes;
  private final DiskSpaceGuard space;
  private final ShardResources resources;
  private final Chore cleanup;

  @FunctionalInterface
  private interface DiskWork {
    void run(Replica parent) throws IOException;
  }

  /** Creates the handler of a node. */
  public SeedHandler(Vertx vertx, RaftConfig setup, Replicas replicas, RoutingTable routes, DiskSpaceGuard space,
      ShardResources resources) {
    this.vertx = vertx;
    this.setup = setup;
    this.replicas = replicas;
    this.routes = routes;
    this.space = space;
    this.resources = resources;
    this.cleanup = new Chore(setup.ticker(), CLEANUP_PAUSE_MS);
  }

  /** Fails if the node lacks direct memory for another group, or disk space for both halves to rewrite their files. */
  public void checkRoom(Inbound<CheckRoom> inbound) {
    int count = replicas.all().size();
    if (count >= ShardResources.maxReplicas(setup.options(), resources.directBytes())) {
      inbound.fail(ErrorCode.OVERLOADED.failure("its direct memory has room for no more than its " + count
          + " replicas: raise -Xmx or -XX:MaxDirectMemorySize, or lower raft.maxEntryBytes"));
      return;
    }
    whenApplied(inbound, inbound.message().parent(), inbound.message().index(), parent -> {
      long bytes = parent.store().approximateBytes();
      if (space.isFull() || space.roomBytes() < bytes) {
        throw ErrorCode.DISK_FULL.failure("its disk has " + space.bytes() + " bytes free, and the split needs " + bytes
            + " above storage.minFreeBytes");
      }
    });
  }

  /** Prepares the seed, as soon as this node's replica has made it. */
  public void prepare(Inbound<PrepareSeed> inbound) {
    PrepareSeed request = inbound.message();
    whenApplied(inbound, request.split().parent(), request.index(), parent -> replicas.seeds().prepare(request));
  }

  private void whenApplied(Inbound<?> inbound, ShardId shard, long index, DiskWork work) {
    Replica parent = replicas.held(inbound, shard);
    if (parent == null) {
      return;
    } else if (parent.isClosed()) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("its replica has stopped"));
    } else if (parent.appliedIndex() >= index) {
      resources.workers().call(vertx, () -> {
        work.run(parent);
        return new Ack();
      }).onComplete(inbound::reply, cause -> inbound.fail(parent.failureOfTask(cause)));
    } else if (inbound.expiresWithin(RaftReplica.REPLY_MARGIN_MS + POLL_MS)) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("its replica is behind its leader"));
    } else {
      vertx.setTimer(POLL_MS, timer -> whenApplied(inbound, shard, index, work));
    }
  }

  /** Deletes unused seeds again and again, since a replica that lags may make its seed after the split has ended. */
  public void poll() {
    Ring ring = routes.ring();
    if (ring == null || ring.split().equals(RingSplit.NONE) && !ring.mayBeRestored()) {
      return;
    }
    cleanup.run(() -> resources.workers().call(vertx, () -> {
      replicas.seeds().deleteUnused(ring, setup.nodeId());
      return null;
    }).onFailure(cause -> LOG.warn("The seed of an ended split is not deleted yet: {}", Failures.messageOf(cause))));
  }
}
