package io.borough.verticles.shard.outbox;

import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.Command;
import io.borough.impl.message.OutboxMessages.Delivered;
import io.borough.impl.message.OutboxMessages.QueuedMessage;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.util.List;

/**
 * What the delivery of a shard's messages works with during one term: the store, the log, and the receivers' nodes.
 * After {@link #end} no future completes and no task runs, so its users need not ask whether the term has passed.
 *
 * <p>Thread: the event loop.
 */
final class LedOutbox {
  private static final long LOCAL_MS = 10_000;

  private final HostedGroup group;
  private final long term;
  private final Messenger messenger;
  private final RoutingTable routes;
  private final Courier courier;
  private final Scheduler scheduler;
  private boolean ended;

  LedOutbox(HostedGroup group, long term, Messenger messenger, RoutingTable routes, Courier courier,
      Scheduler scheduler) {
    this.group = group;
    this.term = term;
    this.messenger = messenger;
    this.routes = routes;
    this.courier = courier;
    this.scheduler = scheduler;
  }

  ShardId shard() {
    return group.shard();
  }

  long term() {
    return term;
  }

  ShardStore store() {
    return group.stateMachine().store();
  }

  /** Returns the time by which timers run. */
  long nowMs() {
    return group.timersMs();
  }

  /** Returns the ring, or null while this node does not know it. */
  Ring ring() {
    return routes.ring();
  }

  /** Returns whether the cluster was restored, and its messages wait until it is resumed. */
  boolean isResting() {
    return routes.isResting();
  }

  void end() {
    ended = true;
  }

  boolean hasEnded() {
    return ended;
  }

  void after(long delayMs, Runnable task) {
    scheduler.after(delayMs, () -> {
      if (!ended) {
        task.run();
      }
    });
  }

  /** Asks a service of this node. */
  <R extends WireMessage> Future<R> ask(WireMessage request) {
    return inTerm(messenger.request(messenger.busId(), request, LOCAL_MS));
  }

  /** Writes to a partition's outbox, beside its turns. */
  Future<Void> write(String partition, List<Command.Mutation> changes) {
    return ask(WriteRequest.ofLeader(shard(), new Command(partition, term, List.of(), changes).toBytes())).mapEmpty();
  }

  Future<Delivered> deliver(String receiver, List<QueuedMessage> messages) {
    return inTerm(courier.deliver(receiver, messages));
  }

  private <T> Future<T> inTerm(Future<T> call) {
    return Future.future(result -> call.onComplete(done -> {
      if (!ended) {
        result.handle(done);
      }
    }));
  }
}
