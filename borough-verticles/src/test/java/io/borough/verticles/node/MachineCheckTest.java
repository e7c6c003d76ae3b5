package io.borough.verticles.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.options.BoroughOptions;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** A node that would start and later fail is refused by a line that names the limit. */
@UnitTest
class MachineCheckTest {
  private static final long MIB = 1 << 20;

  private final StorageOptions storage =
      new StorageOptions().setBlockCacheBytes(64 * MIB).setWriteBufferBytes(64 * MIB);

  @Test
  void tooFewFilesAreRefused() {
    MachineCheck.check(512, 512 * MIB, 128 * MIB, storage);
    MachineCheck.check(-1, 512 * MIB, 128 * MIB, storage); // the system does not tell
    assertThatThrownBy(() -> MachineCheck.check(511, 512 * MIB, 128 * MIB, storage))
        .hasMessageContainingAll("511 files", "ulimit -n");
  }

  @Test
  void aHeapThatLeavesTheStoresNoMemoryIsRefused() {
    assertThatThrownBy(() -> MachineCheck.check(512, 512 * MIB, 400 * MIB, storage))
        .hasMessageContainingAll("-Xmx", "528 MiB", "512 MiB");
  }

  @Test
  void aContainerWithoutRoomForTheJvmItselfIsRefused() {
    assertThatThrownBy(() -> MachineCheck.check(512, 256 * MIB, 64 * MIB, storage)).hasMessageContaining("JVM");
  }

  @Test
  void moreShardsThanTheDirectMemoryHoldsAreRefused() {
    MachineCheck.checkShards(new BoroughOptions().setShards(37), 256 * MIB);
    assertThatThrownBy(() -> MachineCheck.checkShards(new BoroughOptions().setShards(38), 256 * MIB))
        .hasMessageStartingWith("shards: ");
  }
}
