package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The driver finds a system that is fast because it transfers wrongly. */
class BalancesCheckTest {
  /** Does with the tenth transfer what it is told, and the others right. */
  private static final class FaultyAccounts implements Accounts {
    private final Map<String, Long> balances = new HashMap<>();
    private final long debit;
    private final long credit;
    private final boolean fails;
    private int calls;
    private Runnable afterRead = () -> {};

    FaultyAccounts(long debit, long credit, boolean fails) {
      this.debit = debit;
      this.credit = credit;
      this.fails = fails;
    }

    @Override
    public CompletableFuture<?> transfer(String from, String to) {
      assertNotEquals(from, to);
      boolean faulty = ++calls == 10;
      balances.merge(from, faulty ? -debit : -1, Long::sum);
      balances.merge(to, faulty ? credit : 1, Long::sum);
      if (faulty) {
        afterRead = () -> balances.merge(to, debit - credit, Long::sum); // it has only been late
      }
      return faulty && fails ? CompletableFuture.failedFuture(new IllegalStateException())
          : CompletableFuture.completedFuture(null);
    }

    @Override
    public List<Long> balances(List<String> names) {
      List<Long> read = names.stream().map(name -> balances.getOrDefault(name, 0L)).toList();
      afterRead.run();
      afterRead = () -> {};
      return read;
    }

    @Override
    public void close() {}
  }

  private static String audit(Accounts accounts, int patienceSeconds) {
    Driver driver = new Driver(accounts);
    driver.answer("load transfer/10000/s@3 0.01 count/");
    return driver.answer("check transfer/1@2 " + patienceSeconds);
  }

  @Test
  void correctTransfersPass() {
    FaultyAccounts accounts = new FaultyAccounts(1, 1, false);

    assertEquals("done", audit(accounts, 0));
    assertEquals(100, accounts.calls);
    assertEquals(Set.of("account-count/0", "account-count/1", "account-count/2"), accounts.balances.keySet());
  }

  @Test
  void aTransferThatWasAcknowledgedMustHaveTakenEffectOnceOnBothSides() {
    for (int[] fault : new int[][] {{0, 0}, {1, 0}, {0, 1}, {1, 2}, {2, 2}}) {
      String answer = audit(new FaultyAccounts(fault[0], fault[1], false), 0);

      assertTrue(answer.startsWith(Driver.FAILED) && answer.contains("is wrong"), answer);
    }
  }

  @Test
  void aTransferThatFailedMayHaveTakenEffectOrNotButNotByHalf() {
    assertEquals("done", audit(new FaultyAccounts(0, 0, true), 0));
    assertEquals("done", audit(new FaultyAccounts(1, 1, true), 0));
    assertTrue(audit(new FaultyAccounts(1, 0, true), 0).endsWith("the sum of all balances is -1, and not 0"));
  }

  @Test
  void theCreditOfATransferThatFailedIsAwaited() {
    assertEquals("done", audit(new FaultyAccounts(1, 0, true), 60));
  }
}
