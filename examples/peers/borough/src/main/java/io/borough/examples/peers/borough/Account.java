package io.borough.examples.peers.borough;

import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Subscribers;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.examples.peers.harness.Services;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;

/** The guide's account, which also tells its readers of each credit. */
public interface Account {
  /** Debits this account, and sends the credit to another. The caller numbers its transfers. */
  void transfer(long number, String to, long cents);

  /** Credits this account. */
  void credit(long number, long cents);

  /** Streams the numbers of the transfers whose credits are committed from now on. */
  @Shared
  Future<ReadStream<Long>> credits();

  /** An account in its partition. */
  final class Actor extends ServiceActor implements Account {
    private final Value<Long> balance = declareValue("balance", Long.class, Services.OPENING_CENTS);
    private final Subscribers<Long> readers = new Subscribers<>();

    /** Called by the node for each partition. */
    public Actor() {}

    @Override
    public void transfer(long number, String to, long cents) {
      if (balance.get() < cents) {
        throw new HandlerException(402, "NO_FUNDS", "the balance is " + balance.get() + " cents");
      }
      balance.set(balance.get() - cents);
      turn().send(Account.class, to, other -> other.credit(number, cents))
          .onRefusal(Account.class, me -> me.credit(number, cents));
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
