package io.borough.verticles.storage;

import static org.rocksdb.AbstractEventListener.EnabledEventCallback.ON_FILE_CLOSE_FINISH;
import static org.rocksdb.AbstractEventListener.EnabledEventCallback.ON_FILE_SYNC_FINISH;
import static org.rocksdb.AbstractEventListener.EnabledEventCallback.ON_FILE_WRITE_FINISH;
import static org.rocksdb.AbstractEventListener.EnabledEventCallback.SHOULD_BE_NOTIFIED_ON_FILE_IO;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.verticles.kit.disk.RecordedFolder;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import io.borough.verticles.storage.apply.SessionTable;
import io.borough.verticles.storage.feed.FeedServer;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import io.borough.verticles.storage.rocks.StoreFolder;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.FileOperationInfo;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

/**
 * Stores as a node has them, for one shard, whose RocksDB reports every write and sync of its tables and manifests to a
 * recorded folder, on the thread that has just done it.
 */
public final class RecordedStores implements ShardStores, AutoCloseable {
  private final RocksSettings settings = new RocksSettings(StoreFixture.options(), Ticker.SYSTEM);
  private final ScanRegistry scans = new ScanRegistry(StoreFixture.options(), Ticker.SYSTEM);
  private final Reports reports;
  private RocksStore store;

  /** Returns options for stores of little data. */
  public static StorageOptions options() {
    return StoreFixture.options();
  }

  /** Creates stores for a shard in this folder. */
  public RecordedStores(RecordedFolder folder) {
    reports = new Reports(folder);
    settings.existing().setListeners(List.of(reports));
    settings.fresh().setListeners(List.of(reports));
  }

  @Override
  public ShardStore open(ShardId shard, Path root, Path snapshot) {
    store = RocksStore.open(shard, root, snapshot, settings, SessionTable.Bounds.USUAL, scans,
        new WriteBuffers(List.of(), 0), FeedServer.withoutHistory(Ticker.SYSTEM).windows(), () -> { });
    return store;
  }

  @Override
  public void giveUp(Path root) {
    StoreFolder.open(root).deactivate();
  }

  @Override
  public void verify(Path checkpoint) {
    settings.tables().ensureWhole(checkpoint);
  }

  /** Brings what is in memory to the disk, as RocksDB does by itself when there is much. */
  public void flush() {
    store.onCurrent(database -> database.use("flush", RecordedStores::flush));
  }

  private static Void flush(OverlaidRocksDb db) throws RocksDBException {
    try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
      db.flush(options);
      return null;
    }
  }

  /** Merges all tables, as RocksDB does by itself when there are many. */
  public void compact() {
    for (String partition : StoreModel.PARTITIONS) {
      store.compact(partition, Buffer.buffer(), null);
    }
  }

  /** Closes what the stores shared. The store must be closed. */
  @Override
  public void close() {
    settings.close();
    reports.close();
  }

  private static final class Reports extends AbstractEventListener {
    private final RecordedFolder folder;

    Reports(RecordedFolder folder) {
      super(ON_FILE_WRITE_FINISH, ON_FILE_SYNC_FINISH, ON_FILE_CLOSE_FINISH, SHOULD_BE_NOTIFIED_ON_FILE_IO);
      this.folder = folder;
    }

    @Override
    public boolean shouldBeNotifiedOnFileIO() {
      return true;
    }

    @Override
    public void onFileWriteFinish(FileOperationInfo write) {
      folder.wrote();
    }

    @Override
    public void onFileSyncFinish(FileOperationInfo sync) {
      folder.synced(Path.of(sync.getPath()));
    }

    /** RocksDB syncs the folder of a table after it has closed the table, and before the manifest names it. */
    @Override
    public void onFileCloseFinish(FileOperationInfo close) {
      if (close.getPath().endsWith(".sst")) {
        folder.synced(Path.of(close.getPath()).getParent());
      }
    }
  }
}
