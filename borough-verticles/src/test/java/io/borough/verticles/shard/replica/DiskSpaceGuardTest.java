package io.borough.verticles.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

@UnitTest
class DiskSpaceGuardTest {
  /** A write that finds no room breaks the log that it should go to: it must be refused before. */
  @Test
  void aDiskIsFullBelowItsBoundAndHasRoomAgainWithAQuarterMore() {
    AtomicLong free = new AtomicLong(1_000);
    DiskSpaceGuard space = new DiskSpaceGuard(1_000, free::get);
    assertThat(space.isFull()).isFalse();
    long[][] steps = {{1_000, 0}, {999, 1}, {1_000, 1}, {1_249, 1}, {1_250, 0}, {1_000, 0}, {0, 1}};
    for (long[] step : steps) {
      free.set(step[0]);
      space.poll();
      assertThat(space.isFull()).as("%d bytes free", step[0]).isEqualTo(step[1] == 1);
      assertThat(space.bytes()).isEqualTo(step[0]);
    }
  }

  @Test
  void withoutABoundThereIsAlwaysRoom() {
    DiskSpaceGuard space = new DiskSpaceGuard(0, () -> 0);
    space.poll();
    assertThat(space.isFull()).isFalse();
  }

  @Test
  void aDiskThatDoesNotAnswerIsWhatItWas() {
    AtomicLong free = new AtomicLong(10);
    DiskSpaceGuard space = new DiskSpaceGuard(1_000, () -> {
      if (free.get() < 0) {
        throw new IOException("gone");
      }
      return free.get();
    });
    space.poll();
    free.set(-1);
    space.poll();
    assertThat(space.isFull()).isTrue();
  }

  /** Removing all data may not free a quarter more than a large bound. */
  @Test
  void aDiskThatStaysAtItsBoundHasRoomAgain() {
    AtomicLong free = new AtomicLong(999);
    DiskSpaceGuard space = new DiskSpaceGuard(1_000, free::get);
    space.poll();
    free.set(1_000);
    for (int polls = 0; polls < 10; polls++) {
      assertThat(space.isFull()).isTrue();
      space.poll();
    }
    assertThat(space.isFull()).isFalse();
  }

  @Test
  void compactionsAndRemovalsLeaveTheLastRoomToTheLogs() {
    long mib = 1 << 20;
    AtomicLong free = new AtomicLong();
    DiskSpaceGuard space = new DiskSpaceGuard(100 * mib, free::get);
    long[][] steps = {{130, 30, 0}, {50, 48, 0}, {1, 0, 1}};
    for (long[] step : steps) {
      free.set(step[0] * mib);
      space.poll();
      assertThat(space.roomBytes()).isEqualTo(step[1] * mib);
      assertThat(space.isExhausted()).isEqualTo(step[2] == 1);
    }
  }
}
