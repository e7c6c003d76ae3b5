package io.borough.impl.transport;

import io.borough.error.BoroughException;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.BusId;
import io.borough.impl.wire.WireMessage;
import java.util.function.LongSupplier;

/**
 * A message that has arrived, with the means to reply to it.
 *
 * <p>{@link #reply} and {@link #fail} may be called from any thread; the first call counts and later calls are ignored.
 * A one-way message ignores all of them.
 *
 * @param <M> the message's class
 */
public interface Inbound<M extends WireMessage> {
  M message();

  /** Returns the message's type. Implementations that know it override this method, which saves a look-up. */
  default MessageType type() {
    return MessageType.of(message());
  }

  /** Returns the bus id of the sending node; this node's own for a message from another of its services. */
  BusId from();

  /** Returns the caller's deadline by {@link #ticker}; for a one-way message, a minute after its arrival. */
  long deadlineNanos();

  /** Takes the deadline from a function from now on. A call within a node has its caller's deadline in any case. */
  default void moveDeadline(LongSupplier deadlineNanos) {}

  /** Returns the ticker of the node at which the message has arrived. */
  Ticker ticker();

  /** Returns the milliseconds until {@link #deadlineNanos}, 0 when it has passed. */
  default long remainingMs() {
    return Math.max(0, (deadlineNanos() - ticker().nanos()) / 1_000_000);
  }

  /**
   * Returns whether {@link #deadlineNanos} has passed or will pass soon.
   *
   * @param ms what counts as soon; 0 asks only whether it has passed
   */
  default boolean expiresWithin(long ms) {
    return deadlineNanos() - ticker().nanos() <= ms * 1_000_000;
  }

  /**
   * Returns whether there is capacity for a large reply. A service asks before it reads values for the reply, and fails
   * the call with {@link ByteBudget#exhausted} when there is none.
   */
  default boolean mayTakeLargeReply() {
    return true;
  }

  /** Returns whether a reply may be larger than it must be, without taking the capacity of the caller's other calls. */
  default boolean hasSpareBytes() {
    return true;
  }

  /**
   * Returns whether earlier replies to the caller have taken more than its share of the budget. A service that cannot
   * refuse its reply asks before it begins, and then fails the call with {@link ByteBudget#exhausted}.
   */
  default boolean hasUnreadReplies() {
    return false;
  }

  /**
   * Counts a reply that must wait on the caller's account, until another reply is counted or the service replies or
   * fails. The service must reply or fail after the deadline too.
   */
  default void holdReply(int bytes) {}

  /** Returns whether this is another node's call for an application, which may be refused under load. */
  default boolean isOfRemoteCaller() {
    return false;
  }

  void reply(WireMessage reply);

  void fail(BoroughException failure);

  /** A one-way message: replies are dropped. */
  record OneWay<M extends WireMessage>(BusId from, MessageType type, M message, long deadlineNanos, Ticker ticker)
      implements Inbound<M> {
    private static final long LIFE_NANOS = 60_000_000_000L;

    public OneWay(BusId from, MessageType type, M message, Ticker ticker) {
      this(from, type, message, ticker.nanos() + LIFE_NANOS, ticker);
    }

    @Override
    public void reply(WireMessage reply) {
      // there is no caller
    }

    @Override
    public void fail(BoroughException failure) {
      // there is no caller
    }
  }
}
