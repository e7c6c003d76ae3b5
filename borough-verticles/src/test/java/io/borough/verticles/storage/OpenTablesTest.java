package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NodeTest
class OpenTablesTest {
  private static final int TABLES = 40;

  @Test
  void aStoreKeepsOnlyItsShareOfTheProcessesFilesOpen(@TempDir Path root) throws IOException {
    File descriptors = new File("/proc/self/fd");
    assumeTrue(descriptors.isDirectory(), "the system does not list open files");
    try (RocksStores stores = new RocksStores(StoreFixture.options())) {
      stores.shareFilesAmong(() -> Integer.MAX_VALUE);
      stores.settings().fresh().setDisableAutoCompactions(true);
      stores.open(ShardId.of(1), root, null);
      RocksStore store = stores.find(ShardId.of(1));
      for (int i = 1; i <= TABLES; i++) {
        store.apply(1, i, StoreFixture.entry(StoreFixture.put("p", "key " + i, "value")));
        store.onCurrent(current -> current).flush();
      }

      List<String> open = new ArrayList<>();
      for (File descriptor : descriptors.listFiles()) {
        open.add(descriptor.getCanonicalPath());
      }
      String folder = root.toRealPath().toString();
      assertThat(store.tableBytes()).hasSizeGreaterThanOrEqualTo(TABLES);
      assertThat(open).filteredOn(file -> file.startsWith(folder) && file.endsWith(".sst")).hasSizeBetween(1, 20);
    }
  }
}
