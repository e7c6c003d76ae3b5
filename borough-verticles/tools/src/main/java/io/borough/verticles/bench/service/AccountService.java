package io.borough.verticles.bench.service;

import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;

/** The guide's account, which also tells its readers of each credit. */
public interface AccountService {
  String PREFIX = "bench-bank/";

  /** Debits this account, and sends the credit to another. The caller numbers its transfers. */
  void transfer(long number, String to, long cents);

  /** Credits this account. */
  void credit(long number, long cents);

  /** Streams the numbers of the transfers whose credits are committed from now on. */
  @Shared
  Future<ReadStream<Long>> credits();

  /** An account in its partition. */
  final class Actor extends ServiceActor implements AccountService {
    private static final long OPENING_CENTS = 1_000_000_000;

    private final Value<Long> balance = declareValue("balance", Long.class, OPENING_CENTS);
    private final Subscribers<Long> readers = new Subscribers<>();

    @Override
    public void transfer(long number, String to, long cents) {
      if (balance.get() < cents) {
        throw new HandlerException(402, "NO_FUNDS", "the balance is " + balance.get() + " cents");
      }
      balance.set(balance.get() - cents);
      turn().send(AccountService.class, PREFIX + to, other -> other.credit(number, cents))
          .onRefusal(AccountService.class, me -> me.credit(number, cents));
    }

    @Override
    public void credit(long number, long cents) {
      balance.set(balance.get() + cents);
      turn().onCommit(revision -> readers.publish(number));
    }

    @Override
    public Future<ReadStream<Long>> credits() {
      return Future.succeededFuture(readers.add());
    }
  }
}
