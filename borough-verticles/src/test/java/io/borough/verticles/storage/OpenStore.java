package io.borough.verticles.storage;

import io.borough.impl.command.Command;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** One shard's store, open during each test of the classes that extend this one. */
abstract class OpenStore {
  static final ShardId SHARD = ShardId.of(1);

  @TempDir
  Path root;

  RocksStores stores;
  RocksStore store;
  long index; // of the last entry that was applied through this class

  @BeforeEach
  void open() {
    stores = new RocksStores(StoreFixture.options());
    stores.open(SHARD, root.resolve("shard"), null);
    store = stores.find(SHARD);
  }

  @AfterEach
  void close() {
    stores.close();
  }

  /** Applies the commands as the next entry of the log. */
  List<CommandResult> apply(long timeMs, Command... commands) {
    return apply(StoreFixture.entry(timeMs, commands));
  }

  /** Applies the next entry of the log. */
  List<CommandResult> apply(byte[] entry) {
    return store.apply(1, ++index, entry);
  }
}
