package io.borough.impl.transport.frame;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;

/**
 * Bounds the bytes of frames that clients have begun to send and not finished. They are apart from the node's budget,
 * because a frame cannot be refused with {@code OVERLOADED} before it is complete: past the bound its connection is
 * closed.
 *
 * <p>Thread: any; each {@link Connection} belongs to one.
 */
public final class UnfinishedFrames {
  /** The reason for which a connection is closed. */
  public static final String REFUSAL = "clients have sent too many bytes of frames that they have not finished";

  /** Not counted for each connection, so that large frames keep no small ones out. */
  public static final int FREE_BYTES = 128 * 1_024;

  private final ByteBudget.Account account =
      new ByteBudget(Math.max(Frame.MAX_BYTES, MemoryPlan.ofJvm().unfinishedFrameBytes())).account(1);

  /** Returns the count of a new connection. */
  public Connection connection() {
    return new Connection();
  }

  /** The unfinished frame of one connection. */
  public final class Connection {
    private long reserved;

    private Connection() {}

    /** Sets how many bytes the connection holds now, 0 when it is closed. Returns false when they do not fit. */
    public boolean hold(int bytes) {
      long more = Math.max(0, bytes - FREE_BYTES) - reserved;
      if (more < 0) {
        account.release(-more);
      } else if (more > 0 && !account.tryReserve(more)) {
        return false;
      }
      reserved += more;
      assert reserved <= account.reserved() || broken("a connection holds more than all connections together");
      return true;
    }
  }
}
