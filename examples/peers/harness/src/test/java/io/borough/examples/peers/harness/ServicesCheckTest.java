package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The driver asks services as their works promise, and finds those that store something else than they were told. */
class ServicesCheckTest {
  private final MemoryServices services = new MemoryServices();
  private final Driver driver = new Driver(services);

  private static final class MemoryServices implements Client, Services {
    private final Map<String, Map<String, Integer>> carts = new HashMap<>();
    private final Map<String, Long> numbers = new HashMap<>(); // of counters and accounts

    @Override
    public Services services() {
      return this;
    }

    @Override
    public CompletableFuture<Map<String, Integer>> add(String cart, String product) {
      carts.computeIfAbsent(cart, none -> new HashMap<>()).merge(product, 1, Integer::sum);
      return CompletableFuture.completedFuture(Map.copyOf(carts.get(cart)));
    }

    @Override
    public List<Map<String, Integer>> carts(List<String> names) {
      return names.stream().map(name -> carts.getOrDefault(name, Map.of())).toList();
    }

    @Override
    public CompletableFuture<Long> count(String counter) {
      return CompletableFuture.completedFuture(numbers.merge(counter, 1L, Long::sum));
    }

    @Override
    public List<Long> counts(List<String> names) {
      return names.stream().map(name -> numbers.getOrDefault(name, 0L)).toList();
    }

    @Override
    public CompletableFuture<?> pay(String from, String to) {
      numbers.merge(from, -1L, Long::sum);
      return count(to);
    }

    @Override
    public List<Long> gains(List<String> names) {
      return counts(names);
    }

    @Override
    public void close() {}
  }

  private void assertWrong(String work, String name) {
    String answer = driver.answer("check " + work + " 0");
    assertTrue(answer.startsWith(Driver.FAILED) && answer.contains(name), answer);
  }

  @Test
  void everyCartHasTenProductsBeforeAndAfterALoad() {
    driver.answer("prepare cart/1@3");
    assertEquals(List.of(10, 10, 10), services.carts.values().stream().map(Map::size).toList());

    driver.answer("load cart/10000/s@3 0.01 count/");
    assertEquals(List.of(10, 10, 10), services.carts.values().stream().map(Map::size).toList());
    assertEquals("130", driver.answer("check cart/1@3 0"));
  }

  @Test
  void aPieceThatIsStoredUnderAnotherProductFailsTheCheck() {
    driver.answer("prepare cart/1@3");
    services.carts.get("cart/1").putAll(Map.of("product-4", 0, "product-5", 2));

    assertWrong("cart/1@3", "cart/1#product-");
  }

  /** Otherwise a round would find the actors of the round before, and measure no activation. */
  @Test
  void eachRoundAsksOtherCountersOfAMillion() {
    driver.answer("load count/10000/s@1000000 0.01 count/");
    driver.answer("load count/10000/s@1000000 0.01 count/");

    assertEquals(200, services.numbers.size());
    assertEquals("200", driver.answer("check count/1 0"));
  }

  @Test
  void aLostCounterIsFoundAmongMoreThanAreReadAtOnce() {
    int counters = 2 * Stored.MAX_NAMES + 1;
    driver.answer("prepare count/1@" + counters);
    assertEquals(Integer.toString(counters), driver.answer("check count/1 0"));

    services.numbers.remove("counter/17");
    assertWrong("count/1", "counter/17 is wrong");
  }

  @Test
  void aCreditThatIsStoredTwiceFailsTheCheck() {
    driver.answer("load pay/10000/s@3 0.01 count/");
    assertEquals("done", driver.answer("check pay/1@3 0"));

    services.count("bank/2");
    assertWrong("pay/1@3", "bank/2 is wrong");
  }
}
