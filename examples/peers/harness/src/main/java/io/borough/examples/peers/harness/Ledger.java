package io.borough.examples.peers.harness;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Increments counters and remembers what each must hold, so that a system that loses or repeats increments does not
 * pass as a fast one. It is the only client of its counters.
 *
 * <p>Thread: any.
 */
final class Ledger {
  private final Function<String, CompletableFuture<Long>> increment;
  private final Stored counters;
  private final Map<String, Account> accounts = new ConcurrentHashMap<>();

  Ledger(Function<String, CompletableFuture<Long>> increment, Stored counters) {
    this.increment = increment;
    this.counters = counters;
  }

  Account account(String name) {
    return accounts.computeIfAbsent(name, Account::new);
  }

  /**
   * Compares the stored counters with the increments since the start. An increment that failed or is still unanswered
   * may or may not have taken effect. No increment may begin meanwhile.
   *
   * @return the sum of the counters
   * @throws IllegalStateException when a counter is wrong
   */
  long check() throws Exception {
    List<Expected> expected = accounts.values().stream().map(Account::expected).toList(); // before a late reply counts
    long sum = 0;
    for (int first = 0; first < expected.size(); first += Stored.MAX_NAMES) {
      sum += checkedSum(expected.subList(first, Math.min(expected.size(), first + Stored.MAX_NAMES)));
    }
    return sum;
  }

  private long checkedSum(List<Expected> expected) throws Exception {
    List<Long> stored = counters.read(expected.stream().map(Expected::name).toList());
    long sum = 0;
    for (int i = 0; i < expected.size(); i++) {
      expected.get(i).check(stored.get(i));
      sum += stored.get(i);
    }
    return sum;
  }

  private record Expected(String name, long sent, long acknowledged, long highestReply) {
    void check(long stored) {
      // Replies that all differ reach their number at least.
      if (acknowledged > highestReply || highestReply > stored || stored > sent) {
        throw new IllegalStateException("counter " + name + " is wrong: it holds " + stored + " after " + sent
            + " increments, of which " + acknowledged + " were acknowledged, and its highest reply was "
            + highestReply);
      }
    }
  }

  /** One counter. */
  final class Account {
    private final String name;
    private long sent; // these three are guarded by this account: callers and replies come on the clients' threads
    private long acknowledged;
    private long highestReply;

    private Account(String name) {
      this.name = name;
    }

    CompletableFuture<Void> increment() {
      synchronized (this) {
        sent++;
      }
      return increment.apply(name).thenAccept(this::acknowledge);
    }

    private synchronized void acknowledge(long reply) {
      acknowledged++;
      highestReply = Math.max(highestReply, reply);
    }

    private synchronized Expected expected() {
      return new Expected(name, sent, acknowledged, highestReply);
    }
  }
}
