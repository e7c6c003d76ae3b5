package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.parsetools.RecordParser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Makes transfers between accounts, each of which ends when its credit is committed. One stream from each receiver
 * tells that, so that a transfer costs no further request.
 *
 * <p>Thread: the driver's event loop.
 */
final class Transfers {
  private final Accounts accounts;
  private final Map<Integer, Credits> receivers = new HashMap<>();
  private long made;

  Transfers(Accounts accounts) {
    this.accounts = accounts;
  }

  /** The calls of one kind of accounts. */
  interface Accounts {
    /** Passes on the numbers of the transfers that an account credits after the returned future has completed. */
    Future<?> follow(int account, LongConsumer credited, Handler<Throwable> broken);

    /** Begins a transfer. */
    Future<?> debit(long number, int from, int to);
  }

  /** The accounts of {@link BenchAccount}. */
  record RawAccounts(Borough borough) implements Accounts {
    @Override
    public Future<?> follow(int account, LongConsumer credited, Handler<Throwable> broken) {
      return borough.request(BenchAccount.partition(account), Payload.of(null), new RequestOptions().setRead(true))
          .onSuccess(reply -> RecordParser.newFixed(Long.BYTES, reply.stream(BenchAccount.STREAM))
              .exceptionHandler(broken)
              .handler(number -> credited.accept(number.getLong(0)))
              .resume());
    }

    @Override
    public Future<?> debit(long number, int from, int to) {
      return from == BenchAccount.OUTSIDE
          ? borough.request(BenchAccount.partition(to), BenchAccount.transfer(number, from))
          : borough.request(BenchAccount.partition(from), BenchAccount.transfer(number, to));
    }
  }

  /** The transfers to one account that wait for their credits. */
  private final class Credits {
    private final int account;
    private final Map<Long, Promise<Void>> open = new HashMap<>();
    private Future<?> subscribed;

    Credits(int account) {
      this.account = account;
    }

    Future<?> subscribe() {
      if (subscribed == null) {
        subscribed = accounts.follow(account, this::credited, this::broken).onFailure(this::broken);
      }
      return subscribed;
    }

    private void credited(long number) {
      Promise<Void> transfer = open.remove(number);
      if (transfer != null) {
        transfer.complete();
      }
    }

    private void broken(Throwable cause) {
      receivers.remove(account, this);
      List<Promise<Void>> lost = List.copyOf(open.values());
      open.clear();
      lost.forEach(transfer -> transfer.fail(cause));
    }
  }

  Future<Void> transfer(int from, int to) {
    Credits credits = receivers.computeIfAbsent(to, Credits::new);
    long number = ++made;
    Promise<Void> credited = Promise.promise();
    credits.open.put(number, credited);
    return credits.subscribe()
        .compose(following -> accounts.debit(number, from, to))
        .onFailure(cause -> credits.open.remove(number))
        .compose(debited -> credited.future());
  }
}
