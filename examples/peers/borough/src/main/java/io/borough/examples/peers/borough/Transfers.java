package io.borough.examples.peers.borough;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Makes transfers between accounts, each of which ends when its credit is committed. One stream from each
 * receiver tells that, so that a transfer costs no further request.
 *
 * <p>Thread: any.
 */
final class Transfers {
  private final Route route;
  private final Map<String, Credits> receivers = new ConcurrentHashMap<>();
  private final AtomicLong lastNumber = new AtomicLong();

  /** How a kind of accounts is called. */
  interface Route {
    /** Asks an account for the numbers of the transfers whose credits it commits; completes when it will tell them. */
    Future<?> subscribe(String account, LongConsumer credited, Handler<Throwable> broken);

    /** Asks an account to debit one and to send the credit. */
    Future<?> debit(String from, String to, long number);
  }

  Transfers(Route route) {
    this.route = route;
  }

  CompletableFuture<Void> transfer(String from, String to) {
    return receivers.compute(to, (name, known) -> known == null || known.broken != null ? new Credits(name) : known)
        .transferFrom(from);
  }

  /** The transfers to one account that wait for their credits. */
  private final class Credits {
    private final String account;
    private final Map<Long, CompletableFuture<Void>> open = new ConcurrentHashMap<>(); // bounded by the loops
    private final Future<?> subscribed;
    private volatile Throwable broken; // why the stream tells nothing any more

    Credits(String account) {
      this.account = account;
      subscribed = route.subscribe(account, this::credited, this::breakOff).onFailure(this::breakOff);
    }

    CompletableFuture<Void> transferFrom(String from) {
      long number = lastNumber.incrementAndGet();
      CompletableFuture<Void> credited = new CompletableFuture<>();
      open.put(number, credited);
      if (broken != null) { // after the put: either this or breakOff sees the other
        fail(number, broken);
      } else {
        subscribed.compose(reply -> route.debit(from, account, number))
            .onFailure(cause -> fail(number, cause));
      }
      return credited;
    }

    private void credited(long number) {
      CompletableFuture<Void> transfer = open.remove(number);
      if (transfer != null) {
        transfer.complete(null);
      }
    }

    private void fail(long number, Throwable cause) {
      CompletableFuture<Void> transfer = open.remove(number);
      if (transfer != null) {
        transfer.completeExceptionally(cause);
      }
    }

    private void breakOff(Throwable cause) {
      broken = cause;
      open.keySet().forEach(number -> fail(number, cause));
    }
  }
}
