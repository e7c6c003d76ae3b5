package io.borough.examples.peers.harness;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Runs workflows and remembers which have ended, so that a system that skips a step or does not store a result does not
 * pass as a fast one. It is the only client of its workflows.
 *
 * <p>Thread: any.
 */
final class Runs {
  private final Workflows workflows;
  private final BitSet answered = new BitSet(); // these four are guarded by this: replies come on the clients' threads
  private int started;
  private int checked;
  private String wrongReply;

  Runs(Workflows workflows) {
    this.workflows = workflows;
  }

  CompletableFuture<Void> run() {
    int number = nextNumber();
    return workflows.run(number).thenAccept(result -> answer(number, result));
  }

  private synchronized int nextNumber() {
    return ++started;
  }

  private synchronized void answer(int number, long result) {
    answered.set(number);
    if (result != resultOf(number)) {
      wrongReply = "run " + number + " is wrong: it has answered " + result;
    }
  }

  private static long resultOf(int number) {
    return number * 1_000L + 123;
  }

  /**
   * Compares the stored results with the runs since the last check. A run whose call failed or is still unanswered may
   * have no result. No run may begin meanwhile.
   *
   * @return how many of these runs have a result
   * @throws IllegalStateException when a reply or a stored result is wrong, or an answered run has none
   */
  long check() throws Exception {
    BitSet needed;
    int first;
    int last;
    synchronized (this) { // before a late reply counts
      if (wrongReply != null) {
        throw new IllegalStateException(wrongReply);
      }
      needed = (BitSet) answered.clone();
      first = checked + 1;
      last = started;
      checked = started;
    }
    long results = 0;
    for (int from = first; from <= last; from += Stored.MAX_NAMES) {
      results += check(from, Math.min(last, from + Stored.MAX_NAMES - 1), needed);
    }
    return results;
  }

  private long check(int first, int last, BitSet needed) throws Exception {
    List<Long> stored =
        workflows.results(IntStream.rangeClosed(first, last).mapToObj(number -> Workflows.PREFIX + number).toList());
    for (int number = first; number <= last; number++) {
      long result = stored.get(number - first);
      if (result != resultOf(number) && (needed.get(number) || result != Workflows.NO_RESULT)) {
        throw new IllegalStateException("run " + number + " is wrong: it has stored "
            + (result == Workflows.NO_RESULT ? "no result" : result));
      }
    }
    return stored.stream().filter(result -> result != Workflows.NO_RESULT).count();
  }
}
