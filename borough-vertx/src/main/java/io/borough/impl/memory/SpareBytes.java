package io.borough.impl.memory;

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

  /** Reserves bytes, or returns null when the node has none to spare. */
  public Reservation tryReservation(long bytes) {
    return bytes > account.maxBytes() || account.isScarce() ? null : account.tryReservation(bytes);
  }
}
