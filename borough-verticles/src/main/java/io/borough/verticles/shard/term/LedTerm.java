package io.borough.verticles.shard.term;

import io.borough.impl.async.Backoff;
import io.borough.impl.async.Scheduler;
import io.borough.impl.command.Command;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * What a shard's leader works with during one term: the store, the log, and the time.
 *
 * <p>Thread: the event loop; {@link #isCurrent} may be asked from any.
 */
public final class LedTerm {
  private static final long LOCAL_MS = 10_000;
  private static final Backoff AGAIN = new Backoff(50, 1_000); // after a write has failed

  private final Replica replica;
  private final long term;
  private final Messenger messenger;
  private final Scheduler scheduler;
  private final long pollMs;
  private final LateResults late;
  private final OwnerThread owner;
  private volatile boolean current = true;

  /** What becomes of the futures and timers that are open when the term ends. */
  public enum LateResults {
    /** No future completes and no timer runs, so the work need not ask whether its term has passed. */
    DROPPED,
    /** Futures complete and timers run, so that the work can release what it shares with other terms. */
    DELIVERED
  }

  LedTerm(Replica replica, long term, LateResults late, Messenger messenger, Scheduler scheduler, long pollMs,
      OwnerThread owner) {
    this.replica = replica;
    this.term = term;
    this.messenger = messenger;
    this.scheduler = scheduler;
    this.pollMs = pollMs;
    this.late = late;
    this.owner = owner;
  }

  public ShardId shard() {
    return replica.shard();
  }

  long term() {
    return term;
  }

  public MemoryPlan memory() {
    return MemoryPlan.of(messenger.ticker());
  }

  public ShardStore store() {
    return replica.store();
  }

  /** Returns the time by which timers run. */
  public long timersMs() {
    return replica.timersMs();
  }

  /** Returns the time by which timers run, and at least that of the last entry: what it has started is due. */
  public long tasksMs() {
    return Math.max(replica.timersMs(), LogEntry.timersMs(replica.appliedMs(), replica.appliedClockLagMs()));
  }

  public long nanos() {
    return messenger.ticker().nanos();
  }

  public RandomGenerator random() {
    return messenger.ticker().environment().random();
  }

  void end() {
    current = false;
  }

  public boolean isCurrent() {
    return current;
  }

  /** Asserts that the caller runs on the event loop of the term's driver. */
  public boolean checkThread() {
    return owner.isCurrent();
  }

  /** Returns whether an attempt or a turn may begin: as far as this node knows, it can store what comes of it. */
  public boolean mayBegin() {
    return current && !replica.isClosed() && replica.servingTerm() == term && replica.mayWrite();
  }

  public void after(long delayMs, Runnable task) {
    assert owner.isCurrent();
    scheduler.after(delayMs, () -> {
      if (current || late == LateResults.DELIVERED) {
        task.run();
      }
    });
  }

  public <Q> DueAlarm<Q> newAlarm() {
    return new DueAlarm<>(this::after, pollMs);
  }

  /** Returns the result of a call, unless it is late and late results are dropped. */
  public <T> Future<T> resultOf(Future<T> call) {
    return late == LateResults.DELIVERED ? call : Future.future(result -> call.onComplete(done -> {
      if (current) {
        result.handle(done);
      }
    }));
  }

  /** Asks a service of this node. */
  public <R extends WireMessage> Future<R> ask(WireMessage request) {
    return ask(request, LOCAL_MS);
  }

  public <R extends WireMessage> Future<R> ask(WireMessage request, long timeoutMs) {
    assert owner.isCurrent();
    return resultOf(messenger.request(messenger.busId(), request, timeoutMs));
  }

  /** Writes changes beside the partition's turns. */
  public Future<Void> write(String partition, List<Command.Mutation> changes) {
    return ask(requestOf(partition, changes)).mapEmpty();
  }

  /** Writes changes as {@link #write} does, in the entry of another write if one comes soon. */
  public Future<Void> writeAsRider(String partition, List<Command.Mutation> changes) {
    return ask(WriteRequest.rider(shard(), commandOf(partition, changes))).mapEmpty();
  }

  /**
   * Proposes an entry of the leader's own. Succeeds when the entry was applied or has failed.
   *
   * @param encoder returns the entry with the given clock
   */
  public Future<Void> propose(LongFunction<byte[]> encoder) {
    return resultOf(Future.future(ended -> replica.propose(encoder, ended::complete)));
  }

  /** Repeats a write of changes that may be applied twice. Succeeds when they are applied, or after the term. */
  public Future<Void> writeUntilApplied(String partition, List<Command.Mutation> changes) {
    Promise<Void> ended = Promise.promise();
    repeat(requestOf(partition, changes), 0, ended);
    return ended.future();
  }

  private WriteRequest requestOf(String partition, List<Command.Mutation> changes) {
    return WriteRequest.ofLeader(shard(), commandOf(partition, changes));
  }

  private byte[] commandOf(String partition, List<Command.Mutation> changes) {
    return new Command(partition, term, List.of(), changes).toBytes();
  }

  private void repeat(WriteRequest request, int failures, Promise<Void> ended) {
    if (current) {
      ask(request).onSuccess(applied -> ended.complete())
          .onFailure(cause -> after(AGAIN.delayMs(failures), () -> repeat(request, failures + 1, ended)));
    } else {
      ended.complete();
    }
  }
}
