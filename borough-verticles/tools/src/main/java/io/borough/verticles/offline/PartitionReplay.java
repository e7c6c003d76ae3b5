package io.borough.verticles.offline;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.client.export.ExportItems;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.ExportInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.borough.verticles.storage.stopped.SeedTasks;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads the past of one partition from a target, by replaying its shard in a scratch folder. At a split it follows the
 * half that has the partition. It reveals nothing that the partition had before an erasure.
 *
 * <p>One thread; blocks. An {@link IOException} is a failure of the scratch folder. A gap or a damaged file gives
 * {@code CORRUPT_DATA}, after which the replay can only be closed.
 */
public final class PartitionReplay implements AutoCloseable {
  /** The time that stands for the end of the unbroken log. */
  public static final long END = Long.MAX_VALUE;

  private final String partition;
  private final ErasureRecord erasure; // the partition's last; null for none
  private final ScratchFolder folder;
  private final ShardReplay shard;
  private Chain.Route route;
  private long timeMs;
  private boolean hasWrites; // of the partition, in what advance has passed

  /**
   * Opens a partition as the backup of a route has it.
   *
   * @param scratch gets a folder for the shard until the replay is closed
   * @param progress is told the size of each file that was read
   */
  public PartitionReplay(BackupTarget target, Chain.Route route, String partition, Path scratch, LongConsumer progress)
      throws IOException {
    requireName(partition);
    Restore.requireReadable(route.base());
    this.route = route;
    this.partition = partition;
    String hash = ErasureRecord.hashOf(partition);
    List<ErasureRecord> erasures = target.erasures()
        .toApply(route.base().id(), each -> OwnPartitions.VIEWS.covers(partition) || each.nameHash().equals(hash));
    requireNoErasedRows(erasures);
    erasure = erasures.stream().filter(each -> each.nameHash().equals(hash))
        .max(Comparator.comparingLong(ErasureRecord::revision)).orElse(null);
    folder = new ScratchFolder(scratch);
    try {
      long point = PartitionHash.of(partition);
      ShardReplay.Start start =
          ShardReplay.Start.download(target, route, ShardReplay.shardAt(route.base(), point), folder.path(), progress);
      shard = new ShardReplay(target, start, folder.path(),
          (replay, split) -> Long.compareUnsigned(point, split.point()) >= 0, progress, Environment.SYSTEM);
    } catch (IOException | RuntimeException e) {
      folder.close();
      throw e;
    }
    timeMs = shard.timeMs();
  }

  /** Opens a partition as a backup has it. The replay can advance if a log continues the backup. */
  public static PartitionReplay of(BackupTarget target, Manifest backup, String partition, Path scratch,
      LongConsumer progress)
      throws IOException {
    return new PartitionReplay(target, target.log().chain(backup.id()).from(backup.id()), partition, scratch, progress);
  }

  /**
   * Opens a partition with all writes up to a time, those of that very millisecond included.
   *
   * @param any any id of the cluster that is meant
   * @throws io.borough.error.BoroughException {@code NOT_FOUND} when the log does not reach the time
   */
  public static PartitionReplay open(BackupTarget target, BackupId any, String partition, long timeMs, Path scratch,
      LongConsumer progress) throws IOException {
    Chain chain = target.log().chain(any);
    PartitionReplay replay =
        new PartitionReplay(target, timeMs == END ? chain.toNewest() : chain.through(timeMs), partition, scratch,
            progress);
    try {
      replay.shard.advance(timeMs);
      replay.reach(timeMs);
      return replay;
    } catch (RuntimeException e) {
      replay.close();
      throw e;
    }
  }

  private static void requireName(String partition) {
    try {
      SizeLimits.name(partition);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.NAME_INVALID.failure(e.getMessage(), e);
    }
  }

  /** A view copies the data of other partitions, and a record does not say which views its erasure has reached. */
  private void requireNoErasedRows(List<ErasureRecord> erasures) {
    if (OwnPartitions.VIEWS.covers(partition)
        && erasures.stream().anyMatch(each -> each.lastAttempt() >= route.base().number())) {
      throw ErrorCode.NOT_FOUND.failure("backup " + route.base().id() + " or its log may have rows of an erased"
          + " partition in " + partition + "; read the view's partitions instead");
    }
  }

  /** Advances to a time, or to the end of the unbroken log if that is earlier, and passes on the partition's writes. */
  public void advance(long untilMs, Consumer<AppliedWrite> writes) {
    advance(untilMs, commands -> { }, writes);
  }

  /** Advances likewise, and passes on each entry's commands, of any partition, before the entry is applied. */
  public void advance(long untilMs, Consumer<List<EncodedCommand>> ahead, Consumer<AppliedWrite> writes) {
    shard.advance(untilMs, entry -> {
      for (AppliedWrite write
          : shard.store().apply(entry.term(), entry.index(), entry.commands(), partition::equals, ahead)) {
        hasWrites = true;
        if (!isErased(write.revision())) {
          writes.accept(write.at(shard.timeMs()));
        }
      }
    });
    reach(untilMs);
  }

  /** Returns a key's value after the last entry that was applied, or null. It may have been erased later. */
  public Buffer get(Buffer key) {
    return shard.store().get(partition, key);
  }

  /** Returns a page of the tasks that were open at the time reached, behind a key or for null from the first. */
  public List<ExportLine.Task> tasks(String after) {
    return SeedTasks.list(shard.store(), partition, after);
  }

  /** Lets the replay advance into the moments that the target has got since, and returns its new route. */
  public Chain.Route extend(Chain chain) {
    route = chain.from(route.base().id());
    shard.extend(route);
    return route;
  }

  private void reach(long untilMs) {
    timeMs = Math.max(shard.timeMs(), Math.min(untilMs, route.timeMs()));
  }

  /** Returns whether the partition was erased after the time reached, so that earlier writes are passed over. */
  public boolean isErasedLater() {
    return isErased(revision());
  }

  private boolean isErased(long revision) {
    return erasure != null && revision < erasure.revision();
  }

  /**
   * Passes on the lines of the partition's export, from the header to the end.
   *
   * @throws io.borough.error.BoroughException {@code NOT_FOUND}, before any line, when the partition was erased after
   *     the time reached
   */
  public ExportInfo export(Consumer<ExportLine> lines) {
    if (isErasedLater()) {
      throw ErrorCode.NOT_FOUND.failure("partition " + partition + " was erased at "
          + Instant.ofEpochMilli(erasure.timeMs()) + ", so no earlier state of it can be read");
    }
    return shard.store().export(partition, lines);
  }

  /**
   * Writes the export to a stream, and flushes it. Fails as {@link #export} or the stream does, and before the last
   * line with {@code NOT_FOUND} when the partition has nothing, or only a part of an import.
   */
  public ExportInfo exportTo(OutputStream stream) throws IOException {
    OutputStream out = new BufferedOutputStream(stream);
    try {
      ExportInfo info = export(line -> write(requireWhole(line), out));
      ExportItems.requireSomething(info); // its two lines are still in the buffer
      out.flush();
      return info;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private ExportLine requireWhole(ExportLine line) {
    if (line instanceof ExportLine.Timer timer && ImportFlag.is(timer.key(), timer.dueMs())) {
      throw ErrorCode.NOT_FOUND.failure("at that time partition " + partition + " had only a part of an import;"
          + " choose another time");
    }
    return line;
  }

  private static void write(ExportLine line, OutputStream out) {
    try {
      out.write(ExportWriter.bytesOf(line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the partition has data at the time reached, was erased, or was written while advancing. */
  public boolean knowsPartition() {
    if (hasWrites || erasure != null) {
      return true;
    }
    ExportInfo info = export(line -> { });
    return info.entries() + info.timers() + info.omittedMessages() + info.omittedTasks() > 0;
  }

  /** Returns the time reached, at which the partition had the present state. */
  public long timeMs() {
    return timeMs;
  }

  /** Returns the shard's revision at the time reached. */
  public long revision() {
    return shard.store().revision();
  }

  /** Returns the backup that the replay has begun with. */
  public Manifest backup() {
    return route.base();
  }

  @Override
  public void close() throws IOException {
    try (folder) {
      shard.close();
    }
  }
}
