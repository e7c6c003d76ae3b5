package io.borough.impl.memory;

import io.borough.impl.async.Contexts;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;

/**
 * Bytes of the budget that only make some work faster. None are given while half of the budget is taken, so that they
 * never take the capacity of work that cannot do without.
 *
 * <p>Thread: any.
 */
public final class SpareBytes {
  private final ByteBudget.Account account;

  /**
   * Opens an account.
   *
   * @param share from {@link MemoryPlan}
   * @param maxBytes the bound on a large heap, since the nodes that get the work may have small ones
   */
  public SpareBytes(ByteBudget budget, double share, long maxBytes) {
    account = budget.account(Math.min(share, 1.0 * maxBytes / budget.maxBytes()));
  }

  /** Reserves bytes for work on a context, or returns null when the node has none to spare. */
  public Loan tryLoan(long bytes, Context context) {
    Reservation reservation = bytes > account.maxBytes() || account.isScarce() ? null : account.tryReservation(bytes);
    if (reservation == null) {
      return null;
    }
    Loan loan = new Loan(reservation, context);
    try {
      Contexts.addCloseHook(context, loan);
      return loan;
    } catch (IllegalStateException undeployed) {
      reservation.release();
      return null;
    }
  }

  /** Reserved bytes. They also return when their verticle is undeployed, whose context may run no further task. */
  public static final class Loan implements Closeable {
    private final Reservation reservation;
    private final Context context;

    private Loan(Reservation reservation, Context context) {
      this.reservation = reservation;
      this.context = context;
    }

    /** Returns the bytes. Further calls do nothing. */
    public void release() {
      reservation.release();
      Contexts.removeCloseHook(context, this);
    }

    @Override
    public void close(Completable<Void> completion) {
      reservation.release();
      completion.succeed();
    }
  }
}
