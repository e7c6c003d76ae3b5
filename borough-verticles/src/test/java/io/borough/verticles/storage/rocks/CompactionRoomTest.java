package io.borough.verticles.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.impl.async.Ticker;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When RocksDB may compact by itself. */
@UnitTest
class CompactionRoomTest {
  private static final long MIB = 1 << 20;
  private static final long TIB = 1L << 40;

  @Test
  void aSmallStoreNeedsItsSizeAndSomeSpaceForTheLog() {
    assertThat(new CompactionRoom(0).suffices(108 * MIB - 1, 100 * MIB)).isFalse();
    assertThat(new CompactionRoom(0).suffices(108 * MIB, 100 * MIB)).isTrue();
  }

  /** With the default options, a store that accepts writes must not open paused: its new tables would pile up. */
  @Test
  void aLargeStoreNeedsNoMoreThanTheDefaultMinimum() {
    assertThat(new CompactionRoom(0).suffices(StorageOptions.DEFAULT_MIN_FREE_BYTES - 1, TIB)).isFalse();
    assertThat(new CompactionRoom(0).suffices(StorageOptions.DEFAULT_MIN_FREE_BYTES, TIB)).isTrue();
  }

  /** The compactions of several small stores would share the rest of the disk. */
  @Test
  void aFullDiskHasNoRoomForAnyStore() {
    assertThat(new CompactionRoom(512 * MIB).suffices(512 * MIB - 1, MIB)).isFalse();
    assertThat(new CompactionRoom(512 * MIB).suffices(512 * MIB, MIB)).isTrue();
  }

  @Test
  void aDatabaseThatOpensOnAFullDiskIsPausedUntilThereIsRoom(@TempDir Path folder) throws IOException {
    assumeTrue(folder.toFile().getUsableSpace() < TIB, "no option makes this disk count as full");
    try (RocksSettings full = new RocksSettings(new StorageOptions().setMinFreeBytes(TIB), Ticker.SYSTEM);
        RocksSettings roomy = new RocksSettings(new StorageOptions().setMinFreeBytes(0), Ticker.SYSTEM)) {
      GuardedRocksDb.create(roomy, folder.resolve("db")).close();
      GuardedRocksDb database = GuardedRocksDb.open(full, folder.resolve("db"));
      try {
        database.resumeCompactionsIfRoom(full);
        assertThat(isPaused(database)).isTrue();
        database.resumeCompactionsIfRoom(roomy);
        assertThat(isPaused(database)).isFalse();
      } finally {
        database.close();
      }
    }
  }

  /** Reads the file in which RocksDB records its options: its Java API cannot parse those of a store. */
  private static boolean isPaused(GuardedRocksDb database) throws IOException {
    Path newest = DurableFiles.list(database.folder()).stream()
        .filter(file -> file.getFileName().toString().matches("OPTIONS-\\d+")).max(Path::compareTo).orElseThrow();
    return Files.readString(newest).contains("disable_auto_compactions=true");
  }
}
