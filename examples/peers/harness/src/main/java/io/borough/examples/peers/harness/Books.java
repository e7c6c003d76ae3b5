package io.borough.examples.peers.harness;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Makes transfers and remembers what each account must hold, so that a system that loses or repeats a debit or a credit
 * does not pass as a fast one. It is the only client of its accounts.
 *
 * <p>Thread: any.
 */
final class Books {
  private static final long POLL_MS = 500;

  private final BiFunction<String, String, CompletableFuture<?>> transfer;
  private final Stored balances;
  private final Map<String, Account> byName = new ConcurrentHashMap<>();

  Books(BiFunction<String, String, CompletableFuture<?>> transfer, Stored balances) {
    this.transfer = transfer;
    this.balances = balances;
  }

  Account account(String name) {
    return byName.computeIfAbsent(name, Account::new);
  }

  CompletableFuture<Void> transfer(Account from, Account to) {
    from.shift(-1, 0);
    to.shift(0, 1);
    return transfer.apply(from.name, to.name).thenRun(() -> {
      from.shift(0, -1);
      to.shift(1, 0);
    });
  }

  /**
   * Compares the stored balances with the transfers since the start, and their sum with 0. A transfer that failed or is
   * still unanswered may or may not take effect, but not by half. No transfer may begin meanwhile.
   *
   * @param patience how long the credit of such a transfer may still be on its way
   * @throws IllegalStateException when a balance or the sum is wrong
   */
  void check(Duration patience) throws Exception {
    long deadline = System.nanoTime() + patience.toNanos();
    for (long sum = checkedSum(); sum != 0; sum = checkedSum()) {
      if (System.nanoTime() - deadline >= 0) {
        throw new IllegalStateException("the sum of all balances is " + sum + ", and not 0");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  private long checkedSum() throws Exception {
    List<Expected> expected = byName.values().stream().map(Account::expected).toList(); // before a late reply counts
    List<Long> stored = balances.read(expected.stream().map(Expected::name).toList());
    long sum = 0;
    for (int i = 0; i < expected.size(); i++) {
      expected.get(i).check(stored.get(i));
      sum += stored.get(i);
    }
    return sum;
  }

  private record Expected(String name, long least, long most) {
    void check(long stored) {
      if (stored < least || stored > most) {
        throw new IllegalStateException(name + " is wrong: it holds " + stored + ", and not " + least + " to " + most);
      }
    }
  }

  /** The bounds of one balance, which are equal when all its transfers have succeeded. */
  static final class Account {
    private final String name;
    private long least; // both are guarded by this account: callers and replies come on the clients' threads
    private long most;

    private Account(String name) {
      this.name = name;
    }

    private synchronized void shift(int toLeast, int toMost) {
      least += toLeast;
      most += toMost;
    }

    private synchronized Expected expected() {
      return new Expected(name, least, most);
    }
  }
}
