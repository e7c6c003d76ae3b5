package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Slow partitions on a real node, with a bound on the time by which another partition's timer is late. */
@NodeTest
@LongTest
class SlowPartitionsInTimeTest extends SlowPartitionsContract {
  /** The promise is half a second on a machine that does nothing else: {@code -Dborough.lateMs=500}. */
  private static final long LATE_MS = Long.getLong("borough.lateMs", 3_000);

  @BeforeEach
  void start(@TempDir Path folder) {
    startRealNode(folder);
  }

  @Override
  long heapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  @Override
  void timerWasLate(long ms) {
    super.timerWasLate(ms);
    assertThat(ms).isLessThan(LATE_MS);
  }
}
