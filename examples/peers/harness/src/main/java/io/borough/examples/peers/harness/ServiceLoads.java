package io.borough.examples.peers.harness;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The loads of {@link Services}, and what their checks remember. Thread: any. */
final class ServiceLoads {
  /** How many products a cart has. */
  static final int PRODUCTS = 10;

  private static final String PRODUCT = "#product-"; // stands between a cart's name and the number of its product

  private final Services services;
  private final Ledger pieces; // each product of each cart is a counter
  private final Ledger counts;
  private final Books payments;
  private final AtomicLong draws = new AtomicLong();

  ServiceLoads(Services services) {
    this.services = services;
    this.pieces = new Ledger(this::add, this::storedPieces);
    this.counts = new Ledger(services::count, services::counts);
    this.payments = new Books(services::pay, services::gains);
  }

  Ledger pieces() {
    return pieces;
  }

  Ledger counts() {
    return counts;
  }

  Books payments() {
    return payments;
  }

  /** Puts a piece of each product into so many carts. */
  void fillCarts(int carts) throws Exception {
    new Filling(carts * PRODUCTS, index -> product(index).increment()).run();
  }

  /** Increments each of so many counters, so that later calls find them stored. */
  void fillCounters(int counters) throws Exception {
    new Filling(counters, index -> counter(index).increment()).run();
  }

  Load carts(int carts) {
    List<Ledger.Account> products = IntStream.range(0, carts * PRODUCTS).mapToObj(this::product).toList();
    return random -> products.get(random.nextInt(products.size())).increment();
  }

  /** A loop's own generator begins each round alike, and would ask the few counters that the last round left active. */
  Load counters(int counters) {
    return random -> counter(new SplittableRandom(draws.incrementAndGet()).nextInt(counters)).increment();
  }

  private Ledger.Account counter(int index) {
    return counts.account(Services.COUNTER + index);
  }

  private Ledger.Account product(int index) {
    return pieces.account(Services.CART + index / PRODUCTS + PRODUCT + index % PRODUCTS);
  }

  private CompletableFuture<Long> add(String name) {
    String product = productOf(name);
    return services.add(cartOf(name), product).thenApply(items -> (long) items.getOrDefault(product, 0));
  }

  private List<Long> storedPieces(List<String> names) throws Exception {
    List<String> carts = names.stream().map(ServiceLoads::cartOf).distinct().toList();
    List<Map<String, Integer>> contents = services.carts(carts);
    Map<String, Map<String, Integer>> byCart = new HashMap<>();
    for (int i = 0; i < carts.size(); i++) {
      byCart.put(carts.get(i), contents.get(i));
    }
    return names.stream().map(name -> (long) byCart.get(cartOf(name)).getOrDefault(productOf(name), 0)).toList();
  }

  private static String cartOf(String name) {
    return name.substring(0, name.indexOf(PRODUCT));
  }

  private static String productOf(String name) {
    return name.substring(name.indexOf(PRODUCT) + 1);
  }
}
