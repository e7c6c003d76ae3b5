package io.borough.verticles.kit.history;

import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.verticles.kit.history.Ledger.Effect;
import io.borough.verticles.kit.history.Ledger.Line;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import java.time.Duration;

/** A ledger in its partition. It has no defence of its own against repeated or reordered messages. */
public final class LedgerActor extends ServiceActor implements Ledger {
  static final String FROZEN = "FROZEN";

  private final Value<Long> balance = declareValue("balance", Long.class, 0L);
  private final Value<Long> lines = declareValue("lines", Long.class, 0L);
  private final Value<Boolean> frozen = declareValue("frozen", Boolean.class, false);
  private final Table<Long, Line> journal = declareTable("journal", Long.class, Line.class);

  @Override
  public Future<Void> pay(Payment payment) {
    if (frozen.get()) {
      throw new HandlerException(409, FROZEN, "the account is about to be dropped");
    }
    turn().sendAfter(Duration.ofMillis(payment.delayMs()), Ledger.class, payment.to(), other -> other.credit(payment))
        .onRefusal(Ledger.class, me -> me.undo(payment));
    return book(Effect.SENT, payment, -payment.cents());
  }

  @Override
  public Future<Void> credit(Payment payment) {
    if (payment.refused()) {
      throw new HandlerException(409, "UNWANTED", "the payment asks for a refusal");
    }
    return book(Effect.CREDITED, payment, payment.cents());
  }

  @Override
  public Future<Void> undo(Payment payment) {
    return book(Effect.UNDONE, payment, payment.cents());
  }

  private Future<Void> book(Effect effect, Payment payment, long cents) {
    if (frozen.get()) {
      return Future.failedFuture("the account is about to be dropped");
    }
    balance.update(former -> former + cents);
    journal.put(lines.update(number -> number + 1), new Line(effect, payment));
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> freeze() {
    frozen.set(true);
    return Future.succeededFuture();
  }

  @Override
  public Future<Long> balance() {
    return Future.succeededFuture(balance.get());
  }

  @Override
  public Future<Page<Long, Line>> journal(String cursor) {
    return journal.page(cursor, 1_000);
  }
}
