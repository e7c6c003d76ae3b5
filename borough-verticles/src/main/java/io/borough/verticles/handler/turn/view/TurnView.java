package io.borough.verticles.handler.turn.view;

import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.TypedTurn;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.BatchClient;
import io.borough.impl.client.Overlay;
import io.borough.impl.client.request.StoredTimer;
import io.borough.impl.command.Command;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.transport.Inbound;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A partition as a turn sees it: a {@link ReadView} with the writes that the turn has collected so far.
 *
 * <p>Thread: the actor's context.
 */
public final class TurnView extends ReadView implements Turn {
  private final BatchClient batch;
  private final Overlay own;
  private final Timer timer;
  private final List<Handler<Long>> commitHandlers = new ArrayList<>();
  private final ByteBudget.Account account;
  private final long formerBytes; // the writes of former turns, which stay in memory while this turn is open
  private long reservedBytes; // guarded by this, because an actor may write on another thread
  private boolean released;
  private HandlerException aborted; // null unless the actor has called abort

  /**
   * Makes the view of a turn.
   *
   * @param leader this node's leadership in whose term the turn has begun
   * @param payload the request
   * @param inbound by which the request has come
   * @param request names the partitions whose turns wait for this one
   * @param before the writes of former turns that may not be applied yet; not changed
   */
  TurnView(ViewedPartition partition, LeaderHint leader, Payload payload, Inbound<?> inbound,
      HandlerRequest request, Overlay before) {
    this(partition, leader, payload, null, inbound, request, before, new Overlay());
  }

  /** Makes the view of a timer's turn. */
  TurnView(ViewedPartition partition, LeaderHint leader, Timer timer, Overlay before) {
    this(partition, leader, timer.payload(), timer, null, null, before, new Overlay());
  }

  private TurnView(ViewedPartition partition, LeaderHint leader, Payload payload, Timer timer,
      Inbound<?> inbound, HandlerRequest request, Overlay before, Overlay own) {
    super(partition, leader, payload, inbound, request, List.of(own, before));
    this.own = own;
    this.timer = timer;
    this.batch = new BatchClient(partition.calls());
    this.account = partition.turnWrites().get();
    this.formerBytes = before.bytes();
    if (formerBytes >= ByteBudget.COUNTED_BYTES) {
      reservedBytes = formerBytes;
      account.reserve(reservedBytes);
    }
  }

  @Override
  public Turn put(Buffer key, Buffer value) {
    Buffer ownKey = copy(key);
    Buffer ownValue = copy(value);
    check(() -> batch.put(ownKey, ownValue));
    own.put(ownKey, ownValue);
    return this;
  }

  @Override
  public Turn put(Buffer key, Buffer value, Duration ttl) {
    Buffer ownKey = copy(key);
    Buffer ownValue = copy(value);
    check(() -> batch.put(ownKey, ownValue, ttl));
    own.put(ownKey, ownValue);
    return this;
  }

  @Override
  public Turn delete(Buffer key) {
    Buffer ownKey = copy(key);
    check(() -> batch.delete(ownKey));
    own.put(ownKey, null);
    return this;
  }

  @Override
  public Turn clear(KeyRange range) {
    check(() -> batch.clear(range));
    own.clear(range);
    return this;
  }

  @Override
  public Timer timer() {
    return timer;
  }

  @Override
  public Turn setTimer(String id, Instant due, Payload given) {
    check(() -> batch.setTimer(id, () -> StoredTimer.at(due), () -> 0, given));
    return this;
  }

  @Override
  public Turn setTimer(String id, Duration delay, Payload given) {
    check(() -> batch.setTimer(id, () -> StoredTimer.after(delay), () -> 0, given));
    return this;
  }

  @Override
  public Turn setPeriodic(String id, Duration every, Payload given) {
    check(() -> batch.setPeriodic(id, every, given));
    return this;
  }

  @Override
  public Turn cancelTimer(String id) {
    check(() -> batch.cancelTimer(id));
    return this;
  }

  @Override
  public Turn onCommit(Handler<Long> handler) {
    if (hasEnded()) {
      throw isOver();
    }
    commitHandlers.add(Objects.requireNonNull(handler, "handler"));
    return this;
  }

  @Override
  public void abort(HandlerException why) {
    if (hasEnded()) {
      throw isOver();
    }
    aborted = aborted != null ? aborted : Objects.requireNonNull(why, "why");
  }

  /** Returns why the actor has aborted the turn, or null. */
  public HandlerException aborted() {
    return aborted;
  }

  public boolean hasCommitHandlers() {
    return !commitHandlers.isEmpty();
  }

  /**
   * Calls the handlers of {@link #onCommit}.
   *
   * @param revision the one of the turn's writes, or 0
   * @param failure takes what a handler throws
   */
  public void committed(long revision, Handler<Throwable> failure) {
    for (Handler<Long> handler : commitHandlers) {
      try {
        handler.handle(revision);
      } catch (Throwable thrown) { // user code; the turn has taken effect all the same
        failure.handle(thrown);
      }
    }
  }

  private static Buffer copy(Buffer bytes) {
    return bytes == null ? null : bytes.copy(); // the actor may change its own buffer before the turn ends
  }

  private void check(Runnable write) {
    if (hasEnded()) {
      throw isOver();
    }
    write.run();
    if (batch.refusal() == null && !reserve(formerBytes + batch.bytes())) {
      batch.refuse(ByteBudget.exhausted());
    }
    if (batch.refusal() != null) {
      throw batch.refusal();
    }
  }

  /** Raises the reservation, or returns false. Reserves all at once, so that a lone turn may exceed its share. */
  private synchronized boolean reserve(long bytes) {
    if (bytes - reservedBytes < ByteBudget.COUNTED_BYTES || released) {
      return true;
    }
    account.release(reservedBytes);
    if (!account.tryReserve(bytes)) {
      account.reserve(reservedBytes);
      return false;
    }
    reservedBytes = bytes;
    return true;
  }

  /** Returns whether a write was refused because the node holds too many bytes. */
  public boolean isOverloaded() {
    return batch.refusal() != null && batch.refusal().code() == ErrorCode.OVERLOADED;
  }

  /** Takes the turn out of the node's budget for good. */
  private synchronized void releaseMemory() {
    if (!released && reservedBytes > 0) {
      account.release(reservedBytes);
    }
    released = true;
  }

  @Override
  public void end() {
    releaseMemory(); // the request that carries the writes to the log is counted by itself
    super.end();
  }

  @Override
  public <K, V> TypedTurn<K, V> as(Codec<K> keys, Codec<V> values) {
    return new Typed<>(this, Objects.requireNonNull(keys, "keys"), Objects.requireNonNull(values, "values"));
  }

  /** Returns whether the turn has written something, or has tried to. */
  public boolean hasWrites() {
    return batch.refusal() != null || !batch.isEmpty();
  }

  /**
   * Returns the turn's writes as one command, which counts in the turn's Raft term alone.
   *
   * @param reply the turn's reply, stored with the writes
   * @param former the id of the request whose turn this one builds on, or null when that is applied: if its writes are
   *     not in the log, these do not count either
   * @throws io.borough.error.RejectedException when one of the writes was refused
   */
  public Command command(Command.Mutation.StoreReply reply, Buffer former) {
    return batch.command(reply, former).withTerm(leader().term());
  }

  /**
   * Returns the writes of a timer's turn as one command, which counts in the turn's Raft term alone.
   *
   * @param outcome what becomes of the timer; the turn's own changes of it come after that
   * @throws io.borough.error.RejectedException when one of the writes was refused
   */
  public Command command(Command.Mutation outcome) {
    return batch.commandAfter(outcome).withTerm(leader().term());
  }

  /** Adds the turn's writes to those of former turns. */
  public void addTo(Overlay writes) {
    writes.add(own);
  }

  /** A turn with typed keys and values. */
  private record Typed<K, V>(Turn turn, Codec<K> keys, Codec<V> values) implements TypedTurn<K, V> {
    @Override
    public Future<V> get(K key) {
      return turn.get(keys.encode(key)).map(value -> value == null ? null : values.decode(value));
    }

    @Override
    public TypedTurn<K, V> put(K key, V value) {
      turn.put(keys.encode(key), values.encode(value));
      return this;
    }

    @Override
    public TypedTurn<K, V> put(K key, V value, Duration ttl) {
      turn.put(keys.encode(key), values.encode(value), ttl);
      return this;
    }

    @Override
    public TypedTurn<K, V> delete(K key) {
      turn.delete(keys.encode(key));
      return this;
    }
  }
}
