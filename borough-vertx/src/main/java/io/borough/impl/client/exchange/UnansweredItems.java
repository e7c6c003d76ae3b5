package io.borough.impl.client.exchange;

import io.borough.error.BoroughException;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.WriteQueue;
import io.borough.impl.memory.ByteBudget;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/**
 * The write queue of an exchange: the lines that have no answer yet. The present request has the taken ones.
 *
 * <p>Thread: any.
 */
final class UnansweredItems extends WriteQueue<Buffer> {
  static final int FULL_ITEMS = 1_024;

  private static final Limits LIMITS = new Limits(FULL_ITEMS, 16_384, 64 << 20, true,
      "the exchange was written to after its end", (items, bytes) -> items + " items of the exchange wait for their"
          + " answers: pass them to writeAll(items), or stop writing while writeQueueFull() is true");
  private static final int CHUNK_BYTES = 16_384; // short lines share a frame

  private long answered;

  UnansweredItems(ByteBudget.Account lender) {
    super(LIMITS, lender);
  }

  /** Adds a line, or throws why it is refused. */
  void add(Buffer line, Promise<Void> written) {
    Throwable refusal = offer(new Write<>(line, line.length(), written));
    if (refusal != null) {
      throw Failures.of(refusal);
    }
  }

  /** Returns why further items are refused, or null. */
  synchronized BoroughException refusal() {
    return failure() == null ? null : Failures.of(failure());
  }

  /** Ends the items, unless one was refused: the handler must not take the earlier ones for all. */
  @Override
  public synchronized void end() {
    if (isOpen()) {
      super.end();
    }
  }

  /** Returns whether the present request has taken the last item of the exchange. */
  synchronized boolean isAllSent() {
    return hasEnded() && peek() == null;
  }

  /** Returns the number of the first unanswered item, from 1. */
  synchronized long firstNumber() {
    return answered + 1;
  }

  /** Returns the next lines for the present request, or null if it has taken all. */
  synchronized Buffer nextLines() {
    if (peek() == null) {
      return null;
    }
    Buffer lines = Buffer.buffer(peek().bytes());
    while (peek() != null && lines.length() < CHUNK_BYTES) {
      lines.appendBuffer(take().item());
    }
    return lines;
  }

  /** Returns whether the present request has taken an item that has no answer. */
  boolean expectsAnswer() {
    return hasTaken();
  }

  /** Removes the first item that was sent, and returns the promise of its write. */
  synchronized Promise<Void> answer() {
    answered++;
    return confirm().done();
  }
}
