package io.borough.impl.memory;

import io.borough.impl.transport.Inbound;

/** The bytes that a call has on an account until it is answered: its message, and a reply that waits. Thread: any. */
public final class CallBytes {
  private final ByteBudget.Account account;
  private int messageBytes; // this and all below are guarded by this
  private int replyBytes;
  private boolean ended;

  /**
   * Takes over a reservation.
   *
   * @param messageBytes reserved on the account already
   */
  public CallBytes(ByteBudget.Account account, int messageBytes) {
    this.account = account;
    this.messageBytes = messageBytes;
  }

  /** Does what {@link Inbound#holdReply} says. */
  public synchronized void holdReply(int bytes) {
    if (!ended) {
      account.reserve((long) bytes - replyBytes);
      replyBytes = bytes;
    }
  }

  /** Does what {@link Inbound#hasUnreadReplies} says. The call's own bytes do not count: it may be a large one. */
  public synchronized boolean hasUnreadReplies() {
    return account.reserved() - messageBytes - replyBytes > account.maxBytes();
  }

  /** Releases the message's bytes. A reply goes on counting, because the service still keeps it. */
  public synchronized void releaseMessage() {
    if (messageBytes > 0) {
      account.release(messageBytes);
      messageBytes = 0;
    }
  }

  /** Releases all bytes; returns false when the call had been answered before. */
  public synchronized boolean end() {
    boolean wasOpen = !ended;
    ended = true;
    if (messageBytes > 0 || replyBytes > 0) {
      account.release((long) messageBytes + replyBytes);
      messageBytes = 0;
      replyBytes = 0;
    }
    return wasOpen;
  }
}
