package io.borough.verticles.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.storage.compaction.CompactionPlan.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which compaction is worth its writing. */
@UnitTest
class CompactionPlanTest {
  private static final long MIB = 1 << 20;
  private static final long ROOM = Long.MAX_VALUE;

  private static Table table(int level, char first, char last, long mib, long obsoleteMib) {
    return new Table(
        level + "-" + first, level, new byte[] {(byte) first}, new byte[] {(byte) last}, mib * MIB, obsoleteMib * MIB);
  }

  @Test
  void aSmallGainCountsOnlyOnAFullDisk() {
    List<Table> tables = List.of(table(6, 'a', 'b', 64, 8));
    assertThat(CompactionPlan.best(tables, ROOM, false)).isNull();
    assertThat(CompactionPlan.best(tables, ROOM, true).freedBytes()).isEqualTo(8 * MIB);
  }

  @Test
  void theCheapestGainComesFirst() {
    List<Table> tables = List.of(table(6, 'a', 'b', 64, 32), table(6, 'c', 'd', 64, 60), table(6, 'e', 'f', 64, 0));
    assertThat(CompactionPlan.best(tables, ROOM, false))
        .isEqualTo(new CompactionPlan(tables.get(1), 60 * MIB, 4 * MIB));
  }

  /** The newest table spans all keys, but is merged only with the level below it. */
  @Test
  void aTableAboveDrawsInAllThatItOverlaps() {
    List<Table> tables = List.of(table(0, 'a', 'z', 1, 0), table(5, 'a', 'd', 2, 0), table(5, 'e', 'z', 4, 0),
        table(6, 'a', 'b', 64, 64), table(6, 'c', 'd', 16, 0), table(6, 'e', 'z', 1_000, 0));
    assertThat(CompactionPlan.best(tables, ROOM, false).writtenBytes()).isEqualTo((1 + 2 + 4 + 16) * MIB);
  }

  /** Its output would take the last room, and stop every log on the disk. */
  @Test
  void aCompactionThatDoesNotFitIsNotBegun() {
    List<Table> tables = List.of(table(6, 'a', 'b', 64, 32));
    assertThat(CompactionPlan.best(tables, 32 * MIB, true)).isNull();
    assertThat(CompactionPlan.best(tables, 40 * MIB, true)).isNotNull();
  }
}
