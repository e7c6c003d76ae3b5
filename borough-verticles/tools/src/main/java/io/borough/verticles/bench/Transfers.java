package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.parsetools.RecordParser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes transfers between {@link BenchAccount}s, each of which ends when its credit is committed. One stream from each
 * receiver tells that, so that a transfer costs no further request.
 *
 * <p>Thread: the driver's event loop.
 */
final class Transfers {
  private final Borough borough;
  private final Map<Integer, Credits> receivers = new HashMap<>();
  private long made;

  Transfers(Borough borough) {
    this.borough = borough;
  }

  /** The transfers to one account that wait for their credits. */
  private final class Credits {
    private final int account;
    private final Map<Long, Promise<Void>> open = new HashMap<>();
    private Future<Payload> subscribed;

    Credits(int account) {
      this.account = account;
    }

    Future<Payload> subscribe() {
      if (subscribed == null) {
        subscribed = borough.request(BenchAccount.partition(account), Payload.of(null),
            new RequestOptions().setRead(true));
        subscribed.onFailure(this::broken).onSuccess(reply -> RecordParser
            .newFixed(Long.BYTES, reply.stream(BenchAccount.STREAM))
            .exceptionHandler(this::broken)
            .handler(number -> credited(number.getLong(0)))
            .resume());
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
        .compose(reply -> from == BenchAccount.OUTSIDE
            ? borough.request(BenchAccount.partition(to), BenchAccount.transfer(number, from))
            : borough.request(BenchAccount.partition(from), BenchAccount.transfer(number, to)))
        .onFailure(cause -> credits.open.remove(number))
        .compose(debited -> credited.future());
  }
}
