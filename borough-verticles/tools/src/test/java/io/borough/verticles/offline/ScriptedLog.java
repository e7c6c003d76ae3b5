package io.borough.verticles.offline;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.stream.Digests;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills a target from real stores, with entries whose times and contents a test chooses. It begins with one shard, and
 * entries go to the shard that was chosen last.
 */
public final class ScriptedLog implements AutoCloseable {
  static final int LEVEL = FeatureLevel.NEWEST;
  private static final ShardId SHARD = ShardId.of(1);
  private static final NodeId NODE = new NodeId("n1");

  private final UUID cluster = UUID.randomUUID();
  private final Path folder;
  private final BackupTarget target;
  private final List<Shard> shards = new ArrayList<>();
  private final List<Moment.Split> splits = new ArrayList<>();
  private StoreSeed store;
  private List<LogFile.Entry> pending;
  private long number;
  private boolean anew; // the next moment continues none

  private record Shard(ShardId id, StoreSeed store, List<LogFile.Entry> pending) {}

  public ScriptedLog(Path folder) throws IOException {
    this.folder = folder;
    target = new BackupTarget(BackupStores.open("--from", folder.resolve("target").toString()));
    shards.add(new Shard(SHARD, StoreSeed.make(SHARD, folder.resolve("store"), null), new ArrayList<>()));
    choose(1).store.apply(1, 1, null);
  }

  /** Sends the next entries to a shard. */
  ScriptedLog choose(int shard) {
    store = shards.get(shard - 1).store();
    pending = shards.get(shard - 1).pending();
    return this;
  }

  /** Splits a shard at a point. Each half applies some entries, is trimmed, and completes its purge. */
  void split(long timeMs, int parent, long point, byte[]... untrimmed) throws IOException {
    Arc whole = choose(parent).store.arc();
    ShardId child = ShardId.of(shards.size() + 1);
    long epoch = whole.epoch() + 1;
    append(LogEntry.split(LEVEL, timeMs,
        new RingSplit(epoch, ShardId.of(parent), point, child, UUID.randomUUID(), RingSplit.State.OPEN, "")));
    splits.add(new Moment.Split(ShardId.of(parent), store.index(), child, point));
    Path seed = folder.resolve("seed-" + child);
    store.snapshot(seed);
    shards.add(new Shard(child, StoreSeed.make(child, folder.resolve("store-" + child), seed), new ArrayList<>()));
    trim(timeMs, new Arc(whole.first(), point - 1, epoch + 1, List.of(), List.of()), untrimmed);
    choose(child.number()).trim(timeMs, new Arc(point, whole.last(), epoch + 1, List.of(), List.of()), untrimmed);
  }

  private void trim(long timeMs, Arc arc, byte[]... untrimmed) {
    Stream.of(untrimmed).forEach(this::append);
    append(LogEntry.trim(LEVEL, timeMs, arc, 1_000));
    long purge = -store.index();
    append(LogEntry.erasure(LEVEL, timeMs, ErasureStep.SWEEP));
    append(LogEntry.erasure(LEVEL, timeMs, new ErasureStep(List.of(purge), 0)));
    assertThat(store.hasForeignBytes()).isFalse();
  }

  /** Returns the splits that the next moment lists, which a test may change. */
  List<Moment.Split> splits() {
    return splits;
  }

  BackupTarget target() {
    return target;
  }

  /** Returns the id of the last backup or moment. */
  BackupId id() {
    return BackupId.of(cluster.toString(), number);
  }

  /** Returns the entries that the next moment uploads, which a test may change. */
  List<LogFile.Entry> pending() {
    return pending;
  }

  static byte[] entry(long timeMs, WriteId id, Command... commands) {
    return new CommandBatch(timeMs, Stream.of(commands).map(each -> new CommandBatch.Item(id, each.toBytes())).toList())
        .toBytes(LEVEL);
  }

  /** Applies commands as one entry, and returns the shard's revision. */
  public long write(long timeMs, Command... commands) {
    append(entry(timeMs, null, commands));
    return store.revision();
  }

  /** Applies an entry; null for one of Raft's own. */
  public void append(byte[] entry) {
    pending.add(new LogFile.Entry(1, store.index() + 1, entry));
    store.apply(1, store.index() + 1, entry);
  }

  /** Lets the log begin anew with the next moment, as it does after a gap. */
  public void gap() {
    anew = true;
  }

  public Moment moment(long timeMs) throws IOException {
    return moment(timeMs, timeMs);
  }

  /** Makes a moment whose shard is cut later than it has begun, as in a cluster. */
  public Moment moment(long timeMs, long untilMs) throws IOException {
    long previous = anew ? 0 : number;
    anew = false;
    number++;
    List<Moment.Cut> cuts = new ArrayList<>();
    for (Shard shard : shards) {
      cuts.add(cut(shard, untilMs));
    }
    Moment moment = new Moment(cluster.toString(), number, previous, timeMs, LEVEL, number, cuts, List.copyOf(splits));
    splits.clear();
    target.log().complete(moment);
    return moment;
  }

  private Moment.Cut cut(Shard shard, long timeMs) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    LogFile.Writer writer = new LogFile.Writer(bytes, shard.id());
    for (LogFile.Entry entry : shard.pending()) {
      writer.append(entry.term(), entry.index(), entry.commands());
    }
    writer.finish();
    BackupFile file = shard.pending().isEmpty() ? null : upload(LogFile.NAME, bytes.toByteArray(), id()::logFile);
    shard.pending().clear();
    StoreSeed at = shard.store();
    return new Moment.Cut(shard.id(), cluster, NODE, 1, at.index(), at.revision(), at.digest(), timeMs, file);
  }

  /** Makes a full backup. As in a cluster, its checkpoint has an entry more than its moment. */
  public void backup(long timeMs) throws IOException {
    backup(timeMs, new long[] {0});
  }

  /** Makes a backup in which the store stands for a shard at each of some points. */
  void backup(long timeMs, long... arcStarts) throws IOException {
    moment(timeMs);
    append(null);
    Path checkpoint = folder.resolve("checkpoint-" + number);
    store.snapshot(checkpoint);
    List<BackupFile> files = new ArrayList<>();
    for (Path file : DurableFiles.list(checkpoint)) {
      files.add(upload(file.getFileName().toString(), Files.readAllBytes(file), id()::file));
    }
    target.complete(new Manifest("borough", cluster.toString(), number, timeMs, LEVEL, number, 1, 0,
        IntStream.range(0, arcStarts.length).mapToObj(at -> new Manifest.Shard(ShardId.of(at + 1), arcStarts[at], NODE,
            new Checkpointed(1, store.index(), store.revision()), files)).toList()));
  }

  private BackupFile upload(String name, byte[] bytes, UnaryOperator<String> objectOf) {
    String sha256 = HexFormat.of().formatHex(Digests.sha256().digest(bytes));
    BackupFile file = new BackupFile(SHARD, name, objectOf.apply(sha256), bytes.length, sha256);
    target.upload(file, () -> new ByteArrayInputStream(bytes));
    return file;
  }

  @Override
  public void close() {
    shards.forEach(shard -> shard.store().close());
    target.close();
  }
}
