package io.borough.verticles.storage.stopped;

import io.borough.error.ErrorCode;
import io.borough.impl.client.export.ExportItems;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.info.ExportInfo;
import io.borough.options.StorageOptions;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.storage.RocksStore;
import io.borough.verticles.storage.RocksStores;
import io.borough.verticles.storage.apply.EntryApplier;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.inventory.ExportCursor;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A store that is made from another store's files outside of a node, for a new replica or to be read. The files that it
 * is made from stay as they are. One thread; blocks on the disk.
 */
public final class StoreSeed implements AutoCloseable {
  private static final long LEAP_REVISIONS = 1L << 40; // five months at 80,000 writes a second
  private static final long LEAP_REVISIONS_PER_MS = 1 << 10; // more than a shard writes
  private static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(3_650); // revisions stay exact in JSON's doubles
  private static final int TRIM_RECORDS = 1 << 16;
  private static final int PAGE_ITEMS = 2_000;
  private static final int PAGE_BYTES = 1 << 20;

  private final ShardId shard;
  private final RocksStores stores;
  private final RocksStore store;
  private boolean hasForeignBytes; // whether the files may have records that a split has removed
  private long dateMs = EntryDate.NONE; // of the last entry, since the store keeps none of feature level 12

  private StoreSeed(ShardId shard, RocksStores stores, RocksStore store) {
    this.shard = shard;
    this.stores = stores;
    this.store = store;
  }

  /**
   * Makes a store.
   *
   * @param root the folder of the new replica; created
   * @param base a database that no one has open, or a snapshot; null for an empty store
   * @throws io.borough.error.BoroughException when the files cannot be copied or opened
   */
  public static StoreSeed make(ShardId shard, Path root, Path base) throws IOException {
    return make(shard, root, base, true);
  }

  /** Makes a store likewise, which RocksDB's own threads compact or not. */
  public static StoreSeed make(ShardId shard, Path root, Path base, boolean compacts) throws IOException {
    Files.createDirectories(root);
    RocksStores stores = new RocksStores(new StorageOptions());
    try {
      if (!compacts) {
        List.of(stores.settings().fresh(), stores.settings().existing())
            .forEach(options -> options.setDisableAutoCompactions(true));
      }
      stores.open(shard, root, base);
      return new StoreSeed(shard, stores, stores.find(shard));
    } catch (RuntimeException e) {
      stores.close();
      throw e;
    }
  }

  /**
   * Applies an entry of the log. Does nothing when the store has it.
   *
   * @param commands null for an entry of Raft's own
   */
  public void apply(long term, long index, byte[] commands) {
    if (commands == null) {
      store.passOver(term, index);
    } else {
      hasForeignBytes |= store.erasures().stream().anyMatch(OpenErasure::isOfSplit);
      store.apply(term, index, commands);
      dateMs = EntryDate.of(commands, EntryDate.NONE);
    }
  }

  /**
   * Applies the next entry of the log, which is not one of Raft's own, and returns its writes to partitions. Leaves out
   * those that only remove timers which have already ended, or were dropped or replaced.
   */
  public List<AppliedWrite> apply(long term, long index, byte[] entry, Predicate<String> partitions) {
    return apply(term, index, entry, partitions, commands -> { });
  }

  /** Applies an entry likewise, but first passes on all its commands, including those that will not take effect. */
  public List<AppliedWrite> apply(long term, long index, byte[] entry, Predicate<String> partitions,
      Consumer<List<EncodedCommand>> ahead) {
    LogEntry decoded = EntryApplier.decode(shard, index, entry);
    ahead.accept(decoded.commands());
    List<AppliedWrite> writes = new ArrayList<>();
    List<FeedRecord.Expired> expired = new ArrayList<>();
    long revision = revision();
    List<Boolean> isWanted = decoded.commands().stream()
        .map(command -> partitions.test(command.partition()) && !removesOnlyGoneTimers(command)).toList();
    store.divertHistory(decoded instanceof LogEntry.Expire ? record -> expired.addAll(record.expired()) : null);
    List<CommandResult> results = store.apply(term, index, entry);
    store.divertHistory(null);
    dateMs = EntryDate.of(entry, EntryDate.NONE);
    for (int i = 0; i < decoded.commands().size(); i++) {
      CommandResult result = results.get(i);
      if (result.status() == CommandResult.Status.APPLIED && result.revision() > revision) { // else it is a repetition
        revision = result.revision();
        if (isWanted.get(i)) {
          writes.add(written(revision, decoded.commands().get(i), List.of()));
        }
      }
    }
    if (!expired.isEmpty()) {
      expired.stream().filter(key -> partitions.test(key.partition()))
          .collect(Collectors.groupingBy(FeedRecord.Expired::partition, TreeMap::new, Collectors.toList())).values()
          .forEach(keys -> writes.add(written(revision(), null, keys)));
    }
    return writes;
  }

  /** To be called before the command's entry is applied: a removal by time is judged by the state before its entry. */
  private boolean removesOnlyGoneTimers(EncodedCommand command) {
    List<Mutation.RemoveTimer> removals = command.onlyTimerRemovals();
    return !removals.isEmpty() && removals.stream()
        .allMatch(removal -> removal.atMs() != 0 && !hasTimer(command.partition(), removal.id(), removal.atMs()));
  }

  private boolean hasTimer(String partition, Buffer id, long atMs) {
    byte[] key = KeyLayout.timer(KeyLayout.prefix(partition), id);
    byte[] stored = store.onCurrent(current -> current.use("read a timer", db -> db.get(key)));
    return stored != null && KeyLayout.expiresMs(stored) == atMs;
  }

  /** Returns the date of the last entry. */
  public long timeMs() {
    return store.dateMs() != EntryDate.NONE ? store.dateMs()
        : Math.max(dateMs, LogEntry.timersMs(store.timeMs(), store.clockLagMs()));
  }

  private AppliedWrite written(long revision, EncodedCommand command, List<FeedRecord.Expired> expired) {
    long timersMs = LogEntry.isUnknownLag(store.clockLagMs()) ? timeMs() : store.timeMs() + store.clockLagMs();
    return new AppliedWrite(timeMs(), timersMs, store.timeMs(), revision, command, expired);
  }

  /** Returns what {@link #timeMs} will be after the next entry, which is not one of Raft's own. */
  public long timeAfter(long index, byte[] entry) {
    LogEntry decoded = EntryApplier.decode(shard, index, entry);
    return EntryDate.of(entry, LogEntry.timersMs(Math.max(store.timeMs(), decoded.timeMs()),
        decoded instanceof LogEntry.SetClockLag set ? set.lagMs() : store.clockLagMs()));
  }

  /** Passes on the lines of a partition's export, from the header to the end. */
  public ExportInfo export(String partition, Consumer<ExportLine> lines) {
    ExportItems items = new ExportItems(partition);
    ExportCursor cursor = store.export(new ExportOpen(shard, partition, PAGE_ITEMS, true, false), PAGE_BYTES, null);
    try {
      ScanPage page;
      do {
        page = cursor.page(0, null);
        page.entries().forEach(item -> lines.accept(items.lineOf(item)));
      } while (!page.last());
    } finally {
      cursor.close();
    }
    lines.accept(items.end());
    return items.info();
  }

  /**
   * Skips the revisions that newer copies of the shard may have given. The leap grows with the age of this copy, so
   * that a second recovery from the same copy also skips the revisions of the first.
   *
   * <p>If the applied entries say that the purge after a split is complete, then the replicas have purged their files,
   * but nobody has purged this store's. So that purge is opened again.
   */
  public void leap(long nowMs) {
    long ageMs = Math.max(0, Math.min(MAX_AGE_MS, nowMs - store.timeMs()));
    store.leap(LEAP_REVISIONS + ageMs * LEAP_REVISIONS_PER_MS);
    if (hasForeignBytes) {
      store.reopenSplitPurge();
    }
  }

  /** Puts a value as if the log had one more entry. */
  public void put(String partition, Buffer key, Buffer value, long timeMs) {
    byte[] command = new Command.Builder(partition).add(new Mutation.Put(key, value)).build().toBytes();
    byte[] entry = new CommandBatch(timeMs, List.of(new CommandBatch.Item(null, command))).toBytes(FeatureLevel.BASE);
    List<CommandResult> results = store.apply(store.appliedTerm(), store.appliedIndex() + 1, entry);
    if (results.size() != 1) {
      throw new IllegalStateException("one command had " + results.size() + " results");
    }
  }

  RocksStore store() {
    return store;
  }

  /** Returns the partitions that the store holds; null when no entry has said it. */
  public Arc arc() {
    return store.arc();
  }

  /** Returns the state of a split while the store has records outside its arc; otherwise null. */
  public Untrimmed untrimmed() {
    return store.untrimmed();
  }

  /**
   * Narrows the store to an arc, as if the log had further entries.
   *
   * @throws io.borough.error.BoroughException {@code CORRUPT_DATA} when the store lacks a part of the arc, or knows a
   *     newer one
   */
  public void trim(Arc arc, int level) {
    do {
      byte[] entry = LogEntry.trim(level, store.timeMs(), arc, TRIM_RECORDS);
      if (store.apply(term(), index() + 1, entry).get(0).status() != CommandResult.Status.APPLIED) {
        throw ErrorCode.CORRUPT_DATA.failure("the store of shard " + shard + " has " + arc() + ", not " + arc);
      }
    } while (untrimmed() != null);
  }

  public StoredArc storedArc() {
    return new StoredArc(arc(), untrimmed());
  }

  /**
   * Ends any split of the store, and leaves it the records of exactly an arc's points. The arc's epoch does not count:
   * the store's own rises by one if it changes. Fails as {@link #trim} does.
   */
  public void fit(Arc points) {
    if (!storedArc().isTrimmedTo(points)) {
      trim(new Arc(points.first(), points.last(), arc().epoch() + 1, List.of(), List.of()), FeatureLevel.LEVEL_11);
    }
  }

  /** Returns whether the store knows that its files may have bytes of the other half of a split. */
  public boolean hasForeignBytes() {
    return untrimmed() != null || store.erasures().stream().anyMatch(OpenErasure::isOfSplit);
  }

  /** Returns a value, or null when there is none. */
  public Buffer get(String partition, Buffer key) {
    return store.reads().getMany(List.of(KeyLayout.key(KeyLayout.prefix(partition), key))).get(0).value();
  }

  public long term() {
    return store.appliedTerm();
  }

  public long index() {
    return store.appliedIndex();
  }

  public long revision() {
    return store.revision();
  }

  /** Returns the digest of the entries that were applied, and of their results. */
  public long digest() {
    return store.appliedDigest();
  }

  /** Writes a snapshot of the present state into a folder that does not exist. */
  public void snapshot(Path target) {
    store.checkpoint(target);
  }

  @Override
  public void close() {
    stores.close();
  }
}
