package io.borough.examples.bridges;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.error.HandlerException;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/** An account in its partition. */
public final class AccountActor extends ServiceActor implements Account {
  /** The balance in cents. */
  public static final ValueDeclaration<Long> BALANCE = ValueDeclaration.of("balance", Long.class, 0L);
  /** The cents of each withdrawal, by its number. */
  public static final TableDeclaration<Long, Long> PAYOUTS = TableDeclaration.of("payouts", Long.class, Long.class);
  private static final long MAX_CENTS = 100_000_000; // of one payment

  private final Value<Long> balance = declareValue(BALANCE);
  private final Table<Long, Long> payouts = declareTable(PAYOUTS);
  private final Value<Long> lastPayout = declareValue("lastPayout", Long.class, 0L);

  /** Deploys the accounts on a data node. */
  public static Future<String> deploy(Borough borough) {
    return borough.deployService("account/*", Account.class, AccountActor::new, new DeploymentOptions());
  }

  @Override
  public void credit(long cents) {
    balance.set(balance.get() + checked(cents));
  }

  @Override
  public void transfer(String to, long cents) {
    debit(cents);
    turn().send(Account.class, "account/" + to, other -> other.credit(cents));
  }

  // snippet: bridge-event
  @Override
  public void withdraw(long cents, String note) {
    debit(cents);
    addPayout(cents);
    String event = JsonObject.of("cents", cents, "note", note).encode();
    turn().send(Outlet.class, Outlet.of(turn().partition()), outlet -> outlet.append(event));
  }
  // end

  @Override
  public long balance() {
    return balance.get();
  }

  private void debit(long cents) {
    if (balance.get() < checked(cents)) {
      throw new HandlerException(402, "NO_FUNDS", "the balance is " + balance.get() + " cents");
    }
    balance.set(balance.get() - cents);
  }

  private void addPayout(long cents) {
    lastPayout.set(lastPayout.get() + 1);
    payouts.put(lastPayout.get(), cents);
  }

  private static long checked(long cents) {
    if (cents < 1 || cents > MAX_CENTS) {
      throw new HandlerException(400, "BAD_AMOUNT", "an amount is 1 to " + MAX_CENTS + " cents");
    }
    return cents;
  }
}
