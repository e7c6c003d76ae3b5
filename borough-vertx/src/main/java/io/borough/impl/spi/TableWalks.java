package io.borough.impl.spi;

import io.borough.Entry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** A turn of a migration, whose node decides how many rows of a table it gets. */
public interface TableWalks {
  /**
   * The rows of one step.
   *
   * @param entries with expiries in the turn's time
   * @param more whether further rows follow; then there is at least one entry
   */
  record Rows(List<Entry> entries, boolean more) {}

  /**
   * Reads the next rows of a table, as the turn's writes so far have left them.
   *
   * @param table what its stored keys begin with
   * @param after the stored key of the last row of the step before, or null
   * @param holders the action and its actor, in whose memory the action may keep something of the rows
   */
  Future<Rows> nextRows(Buffer table, Buffer after, List<?> holders);

  /** Runs the action of a value, or that of a walk for all its rows. No later step repeats what it writes. */
  void runAction(Runnable action);

  /** Notes that a walk gets no rows in this step, because an earlier walk has left some. */
  Future<Void> postponeRows(Buffer table, Buffer after);

  /** Returns whether a call that may change another partition may be sent; false in a rehearsal. */
  boolean clearsCall();
}
