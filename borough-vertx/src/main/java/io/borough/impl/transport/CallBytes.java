package io.borough.impl.transport;

import java.util.concurrent.atomic.AtomicLong;

/** The bytes that a call has on an account until it ends: its message, and a reply that waits. Thread: any. */
final class CallBytes {
  private static final long ENDED = -1;

  private final ByteBudget.Account account;
  private final int messageBytes;
  private final AtomicLong held;

  /**
   * Takes over a reservation.
   *
   * @param messageBytes reserved on the account already
   */
  CallBytes(ByteBudget.Account account, int messageBytes) {
    this.account = account;
    this.messageBytes = messageBytes;
    this.held = new AtomicLong(messageBytes);
  }

  /** Does what {@link Inbound#holdReply} says. */
  void holdReply(int bytes) {
    long next = (long) messageBytes + bytes;
    long before = held.getAndUpdate(now -> now == ENDED ? ENDED : next);
    if (before != ENDED) {
      account.reserve(next - before);
    }
  }

  /** Does what {@link Inbound#hasUnreadReplies} says. The call's own bytes do not count: it may be a large one. */
  boolean hasUnreadReplies() {
    return account.reserved() - held.get() > account.maxBytes();
  }

  /** Releases the bytes; returns false when the call had ended before. */
  boolean end() {
    long before = held.getAndSet(ENDED);
    if (before > 0) {
      account.release(before);
    }
    return before != ENDED;
  }
}
