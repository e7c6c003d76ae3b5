package io.borough.verticles.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.verticles.ring.AbandonedCluster;
import io.borough.verticles.storage.DataCheck;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Moves a node from the cluster that it has founded alone into another one: checks that it holds no data, stops it,
 * checks again, sets its cluster aside, and starts it with the addresses as its {@code base}.
 *
 * <p>Thread: any. The steps run outside of Vert.x, because the node's own Vert.x ends with the stop.
 */
public final class LoneJoin {
  private final BoroughOptions options;
  private final Machine machine;
  private final Node node;
  private final Promise<Void> ended = Promise.promise();
  private boolean cancelled; // guarded by this
  private volatile String otherName; // the refusal by a node of another cluster name, or null

  /** The node that joins. */
  public interface Node {
    /** Completes when the node runs, and each of its stores has every acknowledged write. */
    Future<Void> caughtUp();

    RoutingTable routes();

    DataCheck dataCheck();

    Future<Void> stop();

    /** Starts the node with the deployments that it had, and calls back when it can send messages. */
    Future<Void> start(Runnable connected);

    /** Completes with the reason when a node of another cluster name refuses this one's connection. */
    Future<String> refusedByOtherCluster();
  }

  public LoneJoin(BoroughOptions options, Machine machine, Node node) {
    this.options = options;
    this.machine = machine;
    this.node = node;
  }

  /** Returns the outcome, as {@link io.borough.Borough#join} describes it. */
  public Future<Void> ended() {
    return ended.future();
  }

  /** Starts the node no more. The caller stops it. */
  public synchronized void cancel() {
    cancelled = true;
  }

  public void begin(List<String> addresses) {
    outside(node::caughtUp).compose(caughtUp -> outside(() -> {
      RoutingTable routes = node.routes();
      DataCheck data = node.dataCheck();
      requireNone(data.whileOpen(shardsOfLoneNode(routes.ring())));
      return node.stop().transform(stopped -> machine.run(() -> {
        requireNone(data.whenClosed(shardsOfLoneNode(routes.ring())));
        return AbandonedCluster.setAside(Path.of(options.getDataDir()), options.getClusterName(), routes.ring());
      })).compose(former -> join(addresses, former), this::startAlone);
    })).recover(cause -> Future.failedFuture(explain(cause))).onComplete(ended);
  }

  private static List<ShardId> shardsOfLoneNode(Ring ring) {
    if (ring.nodes().size() > 1) {
      throw ErrorCode.UNSUPPORTED.failure("join: the node is a member of a cluster already");
    } else if (ring.split().isOpen()) { // the ring does not list the new shard yet
      throw ErrorCode.UNSUPPORTED.failure("join: the node is splitting a shard");
    }
    return ring.shards().stream().map(RingShard::shard).filter(shard -> !shard.isSystem()).toList();
  }

  private static void requireNone(Optional<String> data) {
    if (data.isPresent()) {
      throw refusal(data.get());
    }
  }

  /** Returns the failure for a node that may hold data. */
  public static BoroughException refusal(String why) {
    return ErrorCode.UNSUPPORTED.failure("join: " + why + ". The data of two clusters cannot be merged");
  }

  private Future<Void> join(List<String> addresses, AbandonedCluster former) {
    List<String> before = options.getBase();
    options.setBase(addresses);
    Promise<String> refused = Promise.promise(); // fails when the start has ended
    refused.future().onSuccess(why -> {
      otherName = why;
      node.stop();
    });
    return start(() -> node.refusedByOtherCluster().onSuccess(refused::tryComplete))
        .andThen(started -> refused.tryFail("the start has ended"))
        .compose(up -> refused.future().succeeded() ? Future.failedFuture(otherName) : Future.succeededFuture())
        .compose(joined -> machine.<Void>run(() -> {
          former.delete();
          return null;
        }).otherwiseEmpty(), // the next start deletes what is left
            cause -> outside(node::stop).transform(stopped -> machine.run(former::restore)).compose(restored -> {
              if (!restored) {
                return Future.failedFuture(cause);
              }
              options.setBase(before);
              return startAlone(Failures.of(cause).code() != ErrorCode.UNAVAILABLE ? cause
                  : ErrorCode.NODE_UNREACHABLE.failure("join: " + Failures.messageOf(cause), cause));
            }));
  }

  /** Starts the node as it was, and then fails. */
  private Future<Void> startAlone(Throwable cause) {
    return start(() -> { }).compose(up -> Future.failedFuture(cause));
  }

  private Future<Void> start(Runnable connected) {
    return outside(() -> {
      synchronized (this) {
        return cancelled ? Future.failedFuture("cancelled") : node.start(connected);
      }
    });
  }

  private synchronized BoroughException explain(Throwable cause) {
    return Failures.received(cancelled ? ErrorCode.STOPPED.failure("join: the node was stopped")
        : otherName != null ? ErrorCode.WRONG_CLUSTER.failure("join: " + otherName) : Failures.of(cause));
  }

  private <T> Future<T> outside(Supplier<Future<T>> step) {
    return machine.run(step::get).compose(begun -> begun);
  }
}
