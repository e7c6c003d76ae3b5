package io.borough.impl.stream;

import static io.borough.impl.invariant.Invariants.broken;

/**
 * The reader's side of a stream's credit: how much the writer may send.
 *
 * <p>Each frame costs {@link SendCredit#cost}. The window may change with each frame; after it has shrunk, nothing is
 * granted until the bytes in flight fit into it again. Not thread-safe.
 */
final class CreditWindow {
  private long granted;
  private long received;
  private long consumed;

  /** Returns the total to grant at the beginning. */
  long open(long windowBytes) {
    assert granted == 0 || broken("a window is opened twice");
    granted = windowBytes;
    return granted;
  }

  /** Counts a received frame, or returns false when the writer had no credit for it. */
  boolean receive(int bytes) {
    if (received + SendCredit.cost(bytes) > granted) {
      return false;
    }
    received += SendCredit.cost(bytes);
    return true;
  }

  /** Returns the cost of the frames that were received, and neither consumed nor discarded. */
  long held() {
    return received - consumed;
  }

  /** Counts a frame that is not held any more, and grants nothing for it. */
  void discard(int bytes) {
    consumed += SendCredit.cost(bytes);
    assert consumed <= received && received <= granted
        || broken("a window has consumed " + consumed + " of " + received + " received and " + granted + " granted");
  }

  /** Counts a consumed frame; returns the total to grant now, or -1 when that would add less than the least grant. */
  long consume(int bytes, long windowBytes, long leastGrant) {
    discard(bytes);
    long next = consumed + windowBytes;
    if (next - granted < leastGrant) {
      return -1;
    }
    assert next >= granted || broken("a grant falls from " + granted + " to " + next);
    granted = next;
    return granted;
  }
}
