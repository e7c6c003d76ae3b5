package io.borough.verticles.simulation.run;

import io.borough.verticles.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs seeds side by side, each on one thread, and continues after a failure. */
final class Search {
  private static final int THREADS =
      Integer.getInteger("borough.simulationThreads", Math.min(4, Runtime.getRuntime().availableProcessors()));

  private static final Map<Long, RandomRun> RECALLED = new ConcurrentHashMap<>(); // by seed

  private final PrimitiveIterator.OfLong seeds;
  private final List<RandomRun> passed = new ArrayList<>();
  private final SortedMap<Long, Throwable> failed = new TreeMap<>();

  private Search(LongStream seeds) {
    this.seeds = seeds.iterator();
  }

  /** Prints a line for each seed, and returns the runs. If a seed has failed, throws an {@link AssertionError}. */
  static List<RandomRun> run(LongStream seeds) throws InterruptedException {
    long beginNanos = System.nanoTime();
    Duration usedBefore = processorTime();
    Search search = new Search(seeds);
    List<Thread> threads = Stream.generate(() -> new Thread(search::work, "simulation")).limit(THREADS).toList();
    threads.forEach(thread -> thread.setDaemon(true)); // so that a run without an end fails by its test's timeout
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    int faults = search.passed.stream().mapToInt(RandomRun::faultCount).sum();
    System.out.printf(Locale.ROOT, "%d seeds passed %d faults: %.0f a minute, %.0f a minute of processor time%n",
        search.passed.size(), faults, faults * 60e9 / (System.nanoTime() - beginNanos),
        faults * 60e9 / processorTime().minus(usedBefore).toNanos());
    if (!search.failed.isEmpty()) {
      Throwable first = search.failed.get(search.failed.firstKey());
      throw new AssertionError("The seeds " + search.failed.keySet() + " fail. The first: " + first.getMessage(),
          first.getCause() == null ? first : first.getCause());
    }
    search.passed.sort(Comparator.comparingLong(RandomRun::seed));
    return search.passed;
  }

  /** Returns the runs of some seeds, and runs only those that no earlier call in this JVM has run. */
  static List<RandomRun> runOrRecall(List<Long> seeds) throws InterruptedException {
    long[] fresh = seeds.stream().filter(seed -> !RECALLED.containsKey(seed)).mapToLong(Long::longValue).toArray();
    if (fresh.length > 0) {
      run(LongStream.of(fresh)).forEach(run -> RECALLED.put(run.seed(), run));
    }
    return seeds.stream().map(RECALLED::get).toList();
  }

  private void work() {
    for (Long seed = next(); seed != null; seed = next()) {
      try {
        pass(RandomRun.of(seed));
      } catch (RuntimeException | Error failure) { // the thread's own handler would let the search pass
        fail(seed, failure);
      }
    }
  }

  private synchronized Long next() {
    return seeds.hasNext() ? seeds.next() : null;
  }

  private synchronized void pass(RandomRun run) {
    passed.add(run);
    System.out.println(run);
  }

  private synchronized void fail(long seed, Throwable failure) {
    failed.put(seed, failure);
    System.out.println("seed " + seed + ForkedRuns.FAILS + Simulation.summaryOf(failure));
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
