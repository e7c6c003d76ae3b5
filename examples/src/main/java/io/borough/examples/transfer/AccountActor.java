package io.borough.examples.transfer;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;

/** An account in its partition. */
public final class AccountActor extends ServiceActor implements Account {
  private static final long MAX_CENTS = 100_000_000; // of one payment

  // snippet: transfer
  private final Value<Long> balance = declareValue("balance", Long.class, null); // null until the account is opened

  @Override
  public void transfer(String to, long cents) {
    if (funds() < checked(cents)) {
      throw new HandlerException(402, "NO_FUNDS", "the balance is " + funds() + " cents");
    }
    balance.set(funds() - cents);
    turn().send(Account.class, "account/" + to, other -> other.credit(cents))
        .onRefusal(Account.class, me -> me.credit(cents));
  }

  @Override
  public void credit(long cents) {
    balance.set(funds() + checked(cents));
  }

  private long funds() {
    if (balance.get() == null) {
      throw new HandlerException(404, "NO_ACCOUNT", state().partition() + " was not opened");
    }
    return balance.get();
  }
  // end

  @Override
  public void open(long cents) {
    if (balance.get() != null) {
      throw new HandlerException(409, "ALREADY_OPEN", state().partition() + " is open");
    }
    balance.set(checked(cents));
  }

  @Override
  public long balance() {
    return funds();
  }

  private static long checked(long cents) {
    if (cents < 1 || cents > MAX_CENTS) {
      throw new HandlerException(400, "BAD_AMOUNT", "an amount is 1 to " + MAX_CENTS + " cents");
    }
    return cents;
  }
}
