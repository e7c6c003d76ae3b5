package io.borough.verticles.kit.history;

import io.borough.Internal;
import io.borough.Page;
import io.borough.Shared;
import io.vertx.core.Future;
import java.util.Random;

/** An account that may be overdrawn, and has a journal of all that has taken effect in it. */
public interface Ledger {
  /** Debits this account, and sends the credit. */
  Future<Void> pay(Payment payment);

  /** Takes a payment, or refuses it. */
  Future<Void> credit(Payment payment);

  /** Takes a refused payment back. */
  @Internal
  Future<Void> undo(Payment payment);

  /** Stops all changes until the partition is dropped: payments are refused, and messages fail and come again. */
  Future<Void> freeze();

  /** Returns the balance, which begins with 0. */
  @Shared
  Future<Long> balance();

  /** Returns the lines of the journal by their sequence numbers. */
  @Shared
  Future<Page<Long, Line>> journal(String cursor);

  /** A transfer between two partitions, which says whether its receiver is to refuse it. */
  record Payment(long id, String from, String to, long cents, long delayMs, boolean refused) {

    /** Chooses a payment. A fifth of them is refused, and a tenth is delayed. */
    public static Payment random(long id, String from, String to, Random random) {
      return new Payment(id, from, to, 1 + random.nextInt(1_000), random.nextInt(10) == 0 ? random.nextInt(1_000) : 0,
          random.nextInt(5) == 0);
    }
  }

  /** What a turn has done with a payment. */
  enum Effect { SENT, CREDITED, UNDONE }

  /** A line of the journal. */
  record Line(Effect effect, Payment payment) {}
}
