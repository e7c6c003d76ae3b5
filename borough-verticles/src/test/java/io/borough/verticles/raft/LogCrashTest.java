package io.borough.verticles.raft;

import io.borough.testing.LongTest;
import io.borough.testing.SecondTier;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.verticles.kit.disk.RecordingClassLoader;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Ratis's own log and vote, crashed before and after each of their writes, syncs, renames and deletions: what is left
 * opens, has every acknowledged entry and term, and takes more entries. {@link ShardCrashTest} does so for the store.
 */
@UnitTest
@SecondTier
class LogCrashTest {
  private final ClassLoader loader = new RecordingClassLoader(name -> name.startsWith("io.borough.verticles.raft.")
      || name.startsWith("org.apache.ratis.") && !name.startsWith("org.apache.ratis.thirdparty."));
  private final Map<String, Long> counts = new TreeMap<>();

  @Test
  void afterACrashAtAnyMomentALogHasWhatItHasAcknowledged() {
    crash(1_000);
  }

  /** {@code -Dborough.crashes=} says how many. */
  @Test
  @LongTest
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void afterACrashAtEachOfAHundredThousandMomentsALogHasWhatItHasAcknowledged() {
    crash(Integer.getInteger("borough.crashes", 100_000));
  }

  @SuppressWarnings("unchecked") // the class implements it
  private void crash(int points) {
    ClassLoader former = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader); // Ratis finds its metrics by it
    try {
      while (counts.getOrDefault("crash points", 0L) < points) {
        Trials.run(1, values -> ((ObjLongConsumer<Map<String, Long>>) loader
            .loadClass(LogCrashSequence.class.getName()).getConstructor().newInstance()).accept(counts, values.seed()));
        counts.merge("sequences", 1L, Long::sum);
      }
    } finally {
      Thread.currentThread().setContextClassLoader(former);
    }
    counts.forEach((what, count) -> System.out.println(what + ": " + count));
  }
}
