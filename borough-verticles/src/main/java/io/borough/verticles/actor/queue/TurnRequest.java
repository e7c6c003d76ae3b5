package io.borough.verticles.actor.queue;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.MigrateRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.outbox.OutboxMessages.Deliver;
import io.borough.impl.message.task.TaskMessages.EndTask;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.transport.Inbound;
import io.borough.options.RequestOptions;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A request that waits for its partition's actor, or a {@link Trigger}.
 *
 * @param inbound replies to the caller
 * @param message what is asked
 * @param leader this node's leadership of the shard when the request came
 * @param read whether the request only reads
 * @param repeated of a turn, whether another attempt of the request may have come before; of a read, whether it has
 *     run and must run again alone, because the partition was written to meanwhile
 * @param bytes what the request counts as in the node's budget
 * @param trigger null for a request
 * @param arrivedNanos when it was passed to the runner
 */
public record TurnRequest(Inbound<?> inbound, HandlerRequest message, LeaderHint leader, boolean read,
    boolean repeated, int bytes, Trigger trigger, long arrivedNanos) {
  private static final long TRIGGER_MS = 30_000; // the longest turn of a trigger
  private static final long STORING_MS = 10_000; // to store its outcome
  /** The least time of a turn, and of its write: see {@link #workMs}. */
  private static final long MIN_MS = 5_000;

  /** A request of a caller. */
  public TurnRequest(Inbound<?> inbound, HandlerRequest message, LeaderHint leader, boolean read, boolean repeated) {
    this(inbound, message, leader, read, repeated, message.heldBytes(), null, inbound.ticker().nanos());
  }

  /** Returns the first of the timers that are due. */
  public static TurnRequest ofTimers(Inbound<FireTimer> inbound, LeaderHint leader) {
    return of(inbound, leader, inbound.message().partition(), new TimerBatch.Item(new TimerBatch(inbound), 0, null));
  }

  /** Returns the first of the messages of a delivery. */
  public static TurnRequest ofMessages(Inbound<Deliver> inbound, LeaderHint leader) {
    return of(inbound, leader, inbound.message().receiver(), new MessageBatch.Item(new MessageBatch(inbound), 0));
  }

  /** Returns the outcome of a task. */
  public static TurnRequest ofTask(Inbound<EndTask> inbound, LeaderHint leader) {
    return of(inbound, leader, inbound.message().task().partition(), new EndedTask(inbound));
  }

  /** Returns a request that {@link #onlyMigrates}. */
  public static TurnRequest ofMigration(Inbound<MigrateRequest> inbound, LeaderHint leader) {
    return of(inbound, leader, inbound.message().partition(), null);
  }

  private static TurnRequest of(Inbound<?> inbound, LeaderHint leader, String partition, Trigger first) {
    PayloadParts nothing = new PayloadParts(BodyCodec.KIND_NULL, "", Buffer.buffer(), List.of(), List.of());
    HandlerRequest message =
        new HandlerRequest(leader.shard(), partition, nothing, Buffer.buffer(), false, false, List.of());
    return new TurnRequest(inbound, message, leader, false, false, 0, first, inbound.ticker().nanos());
  }

  /** Returns the request of another trigger of the same batch. */
  public TurnRequest with(Trigger other) {
    return new TurnRequest(inbound, message, leader, read, repeated, bytes, other, arrivedNanos);
  }

  /**
   * Returns how long this node works on a turn that has begun: until its caller's deadline, and some seconds at least.
   * To break it off would end the actor, and with it the streams of all its readers, so that one caller who does not
   * wait could end them again and again.
   */
  public long workMs() {
    return Math.max(MIN_MS, longestMs());
  }

  /** Returns how long the caller may yet wait. With an idle timeout, it resets the streams of a turn that stalls. */
  public long longestMs() {
    return message.idleTimeoutMs() > 0 ? RequestOptions.MAX_TIMEOUT_MS : inbound.remainingMs();
  }

  /** Returns {@link #longestMs} in nanoseconds. */
  public long remainingNanos() {
    return TimeUnit.MILLISECONDS.toNanos(longestMs());
  }

  /** Returns how long the partition is kept from direct writes at most: while its actor is made, and for the turn. */
  public long openMs() {
    return workMs() + MIN_MS;
  }

  /** Returns how long the actor has. That of a trigger leaves time to store the turn's outcome. */
  public long callMs() {
    if (trigger == null && !read) {
      return workMs();
    }
    long remainingMs = longestMs();
    return Math.max(1, trigger == null ? remainingMs : Math.min(TRIGGER_MS, remainingMs - STORING_MS));
  }

  /** Returns whether too little time is left to call the actor, or to store why a timer's turn has failed. */
  public boolean isLate() {
    return inbound.expiresWithin(trigger == null || !trigger.mayCallActor() ? 1 : TRIGGER_MS + STORING_MS);
  }

  /** Returns the failure of a request that {@link #isLate}. */
  public static BoroughException late() {
    return ErrorCode.UNAVAILABLE.failure("the turn did not begin before the request's deadline");
  }

  /**
   * Returns whether the request may have been answered before: then a stored reply counts. So it may when it was sent
   * to the leader of another term: it was under way for long, and another attempt may have been faster.
   */
  public boolean mayBeKnown() {
    return !read && (repeated || message.named() || message.term() != leader.term());
  }

  /** Returns whether other reads may run at the same time. A stream of the request could not be read again. */
  public boolean mayShare() {
    return read && !repeated && message.payload().streams().isEmpty();
  }

  /** Returns the read that is to run again. */
  public TurnRequest again() {
    return new TurnRequest(inbound, message, leader, read, true, bytes, null, arrivedNanos);
  }

  /** Returns whether the request has its answer when the partition has the version of its actors. */
  public boolean onlyMigrates() {
    return inbound.message() instanceof MigrateRequest;
  }

  /** Returns the request with the time of a turn, so that an impatient reader does not fail a migration. */
  public TurnRequest asTurn() {
    return new TurnRequest(inbound, message, leader, false, repeated, bytes, trigger, arrivedNanos);
  }

  /** The outcome of a task, which waits for its turn. It is a batch of its own. */
  public record EndedTask(Inbound<EndTask> inbound) implements Trigger {
    @Override
    public boolean refused(BoroughException failure) {
      inbound.fail(failure);
      return true;
    }
  }
}
