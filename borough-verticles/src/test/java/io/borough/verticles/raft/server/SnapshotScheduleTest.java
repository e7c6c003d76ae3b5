package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** A replica with the default of 64 MiB between two snapshots, in a heap of 256 MiB. */
@UnitTest
class SnapshotScheduleTest {
  private final SnapshotSchedule schedule = new SnapshotSchedule(64 << 20, 256 << 20);

  private int entriesUntilDue(int entryBytes) {
    int count = 1;
    while (!schedule.add(entryBytes)) {
      count++;
    }
    schedule.reset();
    return count;
  }

  /** By their bytes alone there would be 670,000, whose records take 110 MB. */
  @Test
  void smallEntriesCountByTheirNumber() {
    assertThat(entriesUntilDue(100)).isEqualTo(32_768);
    assertThat(entriesUntilDue(100)).isEqualTo(32_768);
  }

  @Test
  void largeEntriesCountByTheirBytes() {
    assertThat(entriesUntilDue(1 << 20)).isEqualTo(64);
    assertThat(entriesUntilDue(1 << 20)).isEqualTo(64);
  }
}
