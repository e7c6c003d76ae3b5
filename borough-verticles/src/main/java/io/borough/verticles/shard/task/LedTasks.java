package io.borough.verticles.shard.task;

import io.borough.impl.async.Backoff;
import io.borough.impl.async.Scheduler;
import io.borough.impl.command.Command;
import io.borough.impl.command.LogEntry;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/**
 * What the tasks of a shard work with during one term: the store, the log, and the time. Its futures complete also
 * after the term, so that their slots are released.
 *
 * <p>Thread: the event loop; {@link #isCurrent} may be asked from any.
 */
final class LedTasks {
  private static final long LOCAL_MS = 10_000;
  private static final Backoff AGAIN = new Backoff(50, 1_000); // after a write has failed

  private final HostedGroup group;
  private final long term;
  private final Messenger messenger;
  private final Scheduler scheduler;
  private volatile boolean current = true;

  LedTasks(HostedGroup group, long term, Messenger messenger, Scheduler scheduler) {
    this.group = group;
    this.term = term;
    this.messenger = messenger;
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

  /** Returns the time by which timers run, and at least that of the last entry: what it has started is due. */
  long nowMs() {
    return Math.max(group.timersMs(), LogEntry.timersMs(group.appliedMs(), group.appliedClockLagMs()));
  }

  long nanos() {
    return messenger.ticker().nanos();
  }

  void end() {
    current = false;
  }

  boolean isCurrent() {
    return current;
  }

  /** Returns whether an attempt or a turn may begin: as far as this node knows, it can store what comes of it. */
  boolean mayBegin() {
    return current && !group.isClosed() && group.servingTerm() == term && group.mayWrite();
  }

  void after(long delayMs, Runnable task) {
    scheduler.after(delayMs, task);
  }

  /** Asks a service of this node. */
  <R extends WireMessage> Future<R> ask(WireMessage request) {
    return ask(request, LOCAL_MS);
  }

  <R extends WireMessage> Future<R> ask(WireMessage request, long timeoutMs) {
    return messenger.request(messenger.busId(), request, timeoutMs);
  }

  /** Writes changes that may be applied twice, beside the partition's turns. Succeeds then, or after the term. */
  Future<Void> write(String partition, List<Command.Mutation> changes) {
    Promise<Void> ended = Promise.promise();
    write(WriteRequest.ofLeader(shard(), new Command(partition, term, List.of(), changes).toBytes()), 0, ended);
    return ended.future();
  }

  private void write(WriteRequest request, int failures, Promise<Void> ended) {
    if (current) {
      ask(request).onSuccess(applied -> ended.complete())
          .onFailure(cause -> after(AGAIN.delayMs(failures), () -> write(request, failures + 1, ended)));
    } else {
      ended.complete();
    }
  }
}
