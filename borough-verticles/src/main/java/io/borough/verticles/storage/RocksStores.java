package io.borough.verticles.storage;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.options.FeedOptions;
import io.borough.options.StorageOptions;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import io.borough.verticles.storage.apply.SessionTable;
import io.borough.verticles.storage.erasure.ErasureQuery;
import io.borough.verticles.storage.feed.FeedQueries;
import io.borough.verticles.storage.feed.FeedServer;
import io.borough.verticles.storage.inventory.PendingQuery;
import io.borough.verticles.storage.outbox.OutboxQueries;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.rocks.RocksSettings;
import io.borough.verticles.storage.rocks.StoreFolder;
import io.borough.verticles.storage.rocks.TableVerifier;
import io.borough.verticles.storage.task.TaskQueries;
import io.borough.verticles.storage.timer.TimerQueries;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Holds this node's stores in RocksDB, and the objects that they share.
 *
 * <p>The node creates it before its verticles and closes it after them. Any thread; opening and closing block on the
 * disk.
 */
public final class RocksStores implements ShardStores, AutoCloseable, MetricSource {
  private final Map<ShardId, RocksStore> stores = new ConcurrentHashMap<>();
  private final Set<ShardId> taken = ConcurrentHashMap.newKeySet(); // open, or being opened or closed
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(); // open() reads, close() writes
  private final RocksSettings settings;
  private final SessionTable.Bounds sessionBounds;
  private final ScanRegistry scans;
  private final WriteBuffers buffers;
  private final FeedServer feeds;
  private volatile IntSupplier shards = () -> 1;
  private volatile Consumer<ShardId> beforeClose = shard -> { };
  private boolean closed;

  /** Creates the objects that stores share outside of a node. */
  public RocksStores(StorageOptions options) {
    this(options, Ticker.SYSTEM, SessionTable.Bounds.USUAL);
  }

  /** Creates the objects that the stores of a node share. */
  public RocksStores(StorageOptions options, FeedOptions feed, Ticker ticker) {
    this(options, ticker, SessionTable.Bounds.USUAL,
        new FeedServer(feed, MemoryPlan.of(ticker), options.getMinFreeBytes(), ticker));
  }

  RocksStores(StorageOptions options, Ticker ticker, SessionTable.Bounds sessionBounds) {
    this(options, ticker, sessionBounds, FeedServer.withoutHistory(ticker));
  }

  private RocksStores(StorageOptions options, Ticker ticker, SessionTable.Bounds sessionBounds, FeedServer feeds) {
    this.feeds = feeds;
    this.sessionBounds = sessionBounds;
    settings = new RocksSettings(options, ticker);
    scans = new ScanRegistry(options, ticker);
    buffers = new WriteBuffers(stores.values(), options.getWriteBufferBytes());
  }

  /** Passes on the id of the thread that applies each shard's log, once that thread has applied an entry. */
  public void forEachApplier(BiConsumer<ShardId, Long> action) {
    stores.forEach((shard, store) -> {
      if (store.applierThread() != 0) {
        action.accept(shard, store.applierThread());
      }
    });
  }

  /** Gives each store that opens its share of the process's files, by the number of shards at that time. */
  public void shareFilesAmong(IntSupplier shardCount) {
    shards = shardCount;
  }

  /**
   * Opens a shard's store.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when the store's files are damaged and there is no
   *     snapshot; {@code STORAGE_FAILED} when the disk refuses, or the shard's store is open already
   * @throws io.borough.error.RejectedException {@code FORMAT_TOO_NEW} when a newer version wrote it
   */
  @Override
  public ShardStore open(ShardId shard, Path root, Path snapshot) {
    lock.readLock().lock();
    try {
      if (closed || !taken.add(shard)) {
        throw ErrorCode.STORAGE_FAILED.failure(
            "the store of shard " + shard + (closed ? " cannot open any more" : " is open already"));
      }
      RocksStore store = null;
      try {
        settings.shareFilesAmong(Math.max(shards.getAsInt(), taken.size()));
        store = RocksStore.open(shard, root, snapshot, settings, sessionBounds, scans, buffers, feeds.windows(),
            () -> forget(shard));
        store.beforeClose(() -> beforeClose.accept(shard));
        stores.put(shard, store);
        return store;
      } finally {
        if (store == null) {
          taken.remove(shard);
        }
      }
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Sets who is told when a store has applied its last entry and can still be read. */
  void beforeEachClose(Consumer<ShardId> listener) {
    beforeClose = listener;
  }

  private void forget(ShardId shard) {
    stores.remove(shard);
    taken.remove(shard);
  }

  @Override
  public void giveUp(Path root) {
    StoreFolder.open(root).deactivate();
  }

  /** Returns a shard's store, or null when it is not open. */
  public RocksStore find(ShardId shard) {
    return stores.get(shard);
  }

  /** Returns the partitions that a shard holds; null when its store is not open, or does not know them yet. */
  public Arc arc(ShardId shard) {
    RocksStore store = find(shard);
    return store == null ? null : store.arc();
  }

  /** Returns the open erasures of a shard; none when its store is not open. */
  public List<OpenErasure> erasures(ShardId shard) {
    RocksStore store = find(shard);
    return store == null ? List.of() : store.erasures();
  }

  /** Returns the stored search arc of a shard's erasures; null when there is none, or its store is not open. */
  public Arc searchArc(ShardId shard) {
    RocksStore store = find(shard);
    return store == null ? null : store.searchArc();
  }

  /** Returns whether a step of the sweep would advance the erasures of a shard. */
  public boolean isSweepDue(ShardId shard) {
    RocksStore store = find(shard);
    return store != null && store.isSweepDue();
  }

  /** Returns the open stores. */
  List<RocksStore> all() {
    return List.copyOf(stores.values());
  }

  /** Returns the settings with which stores are opened. */
  public RocksSettings settings() {
    return settings;
  }

  /** Returns the verifier of every store's tables. */
  TableVerifier tables() {
    return settings.tables();
  }

  @Override
  public void verify(Path checkpoint) {
    settings.tables().ensureWhole(checkpoint);
  }

  /** Verifies a file of a checkpoint, if it is a table or the list of the tables. Fails as {@link #verify} does. */
  public void verifyFile(Path file) {
    if (file.getFileName().toString().endsWith(".sst")) {
      settings.tables().verify(file);
    } else if (file.getFileName().toString().startsWith("MANIFEST-")) {
      settings.tables().verifyList(file);
    }
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.storage.memory.bytes", "Bytes of the stores' caches and write buffers",
        this::memoryBytes);
    metrics.register("borough.storage.scans.open", "Scans that callers have not ended", scans::count);
    metrics.register("borough.storage.scans.standby", "Snapshots of unread blobs, and of scans whose readers have left",
        scans::standbyCount);
    metrics.register("borough.storage.verified.bytes.total", "Bytes of the stores' files that were read and verified",
        tables()::bytes);
    metrics.register("borough.storage.damaged.total", "Times that a file of a store was found damaged or unreadable",
        tables()::damaged);
    settings.applied().registerMetrics(metrics);
    feeds.registerMetrics(metrics);
  }

  /** Returns what answers the polls of feeds from the stores' histories. */
  FeedServer feeds() {
    return feeds;
  }

  /** Lets each feature add the queries of its records. */
  void addFeatureQueries(QueryTable<RocksStore> table, Vertx vertx) {
    TimerQueries.addTo(table);
    OutboxQueries.addTo(table);
    TaskQueries.addTo(table);
    ErasureQuery.addTo(table);
    PendingQuery.addTo(table);
    new FeedQueries(vertx, feeds).addTo(table);
  }

  /** Returns the open scans of all stores. */
  ScanRegistry scans() {
    return scans;
  }

  /** Ends the compactions that were requested. */
  void cancelCompactions() {
    stores.values().forEach(RocksStore::cancelCompactions);
  }

  /** Returns the bytes of memory that caches and write buffers use now. */
  private long memoryBytes() {
    lock.readLock().lock();
    try {
      return closed ? 0 : settings.memoryBytes();
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Closes every open store, and the objects that they share. A second close does nothing. */
  @Override
  public void close() {
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        scans.closeAll();
        List.copyOf(stores.values()).forEach(RocksStore::close);
        feeds.close();
        settings.close();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }
}
