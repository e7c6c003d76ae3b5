package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.borough.examples.peers.borough.Cart.Content;
import io.borough.examples.peers.borough.Cart.Item;
import io.borough.examples.peers.harness.Services;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Calls carts, counters and accounts through their interfaces. Thread: any. */
final class BoroughServices implements Services {
  private final Borough borough;
  private final Transfers payments;

  BoroughServices(Borough borough) {
    this.borough = borough;
    this.payments = new Transfers(new TypedRoute(borough));
  }

  @Override
  public CompletableFuture<Map<String, Integer>> add(String name, String product) {
    Item item = new Item(product, 1);
    return BoroughStore.completable(borough.call(Cart.class, name, cart -> cart.add(item)).map(Content::items));
  }

  @Override
  public List<Map<String, Integer>> carts(List<String> names) {
    return StoredValues.declared(borough, names, "content", Content.class, new Content(Map.of())).stream()
        .map(Content::items).toList();
  }

  @Override
  public CompletableFuture<Long> count(String name) {
    return BoroughStore.completable(borough.call(Counter.class, name, counter -> counter.add(1)));
  }

  @Override
  public List<Long> counts(List<String> names) {
    return StoredValues.declared(borough, names, "count", Long.class, 0L);
  }

  @Override
  public CompletableFuture<?> pay(String from, String to) {
    return payments.transfer(from, to);
  }

  @Override
  public List<Long> gains(List<String> names) {
    return StoredValues.declared(borough, names, "balance", Long.class, OPENING_CENTS).stream()
        .map(balance -> balance - OPENING_CENTS).toList();
  }

  /** Reaches {@link Account}s. */
  private record TypedRoute(Borough borough) implements Transfers.Route {
    @Override
    public Future<?> subscribe(String account, LongConsumer credited, Handler<Throwable> broken) {
      return borough.service(Account.class, account).credits()
          .onSuccess(numbers -> numbers.exceptionHandler(broken).handler(credited::accept).resume());
    }

    @Override
    public Future<?> debit(String from, String to, long number) {
      return borough.run(Account.class, from, account -> account.transfer(number, to, 1));
    }
  }
}
