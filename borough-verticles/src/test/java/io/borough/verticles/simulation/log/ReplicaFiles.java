package io.borough.verticles.simulation.log;

import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.simulation.log.RaftDisk.Entry;
import io.borough.verticles.simulation.log.RaftDisk.Snapshot;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The real files of a replica: its store, its snapshot, and the entries that it hands to a backup. */
final class ReplicaFiles {
  private static final String ENTRIES = "entries";

  final ShardStore store;
  private final RaftDisk disk;
  private final Path snapshots;

  /** Opens the store. After a crash, the seed chooses whether it has lost all that followed its last snapshot. */
  ReplicaFiles(RaftGroup group, RaftDisk disk, ShardStores stores, Path root) {
    this.disk = disk;
    this.snapshots = root.resolve("sm");
    if (!disk.flushed && group.random.nextInt(4) > 0) {
      stores.giveUp(root);
    }
    disk.flushed = false;
    this.store = stores.open(group.shard, root, disk.snapshot == null ? null : disk.snapshot.folder());
  }

  /** Begins an empty log behind the snapshot that a split's child or a restored group has when it is first opened. */
  static void adoptSeed(RaftGroup group, RaftDisk disk, Path root, List<String> voters) {
    if (!disk.entries.isEmpty() || Files.notExists(root.resolve("sm"))) {
      return;
    }
    try {
      Path snapshot = DurableFiles.list(root.resolve("sm")).get(0);
      String[] name = snapshot.getFileName().toString().split("_");
      int index = Integer.parseInt(name[1]);
      long term = Long.parseLong(name[0]);
      disk.term = Math.max(term, termOfVote(root.resolve("current").resolve("raft-meta")));
      disk.entries.addAll(group.seededThrough(term, index, voters));
      disk.snapshot = new Snapshot(index, snapshot);
      disk.firstIndex = index + 1;
      disk.installedIndex = index;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the term of the vote file that a restore has written, or 0. */
  private static long termOfVote(Path file) throws IOException {
    return Files.exists(file) ? Long.parseLong(Files.readAllLines(file).get(0).replace("term=", "")) : 0;
  }

  /** Takes a snapshot, and purges the log up to so many entries before it. */
  void snapshot(int preserved) {
    int index = (int) store.appliedIndex();
    disk.snapshot = replaceSnapshot(index);
    store.checkpoint(disk.snapshot.folder());
    disk.firstIndex = Math.max(disk.firstIndex, index + 1 - preserved);
  }

  /** See {@link RaftMember.StateMachine#install}. */
  Snapshot install(Snapshot sent) {
    if (Files.notExists(sent.folder())) {
      return null;
    }
    Snapshot copy = replaceSnapshot(sent.index());
    try {
      Files.createDirectory(copy.folder());
      for (Path file : DurableFiles.list(sent.folder())) {
        DurableFiles.linkOrCopy(file, copy.folder().resolve(file.getFileName()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    store.install(copy.folder());
    return copy;
  }

  private Snapshot replaceSnapshot(int index) {
    try {
      DurableFiles.delete(snapshots);
      return new Snapshot(index, Files.createDirectory(snapshots).resolve("snapshot_" + index));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops keeping the entries up to an index for the backup of the log. */
  void dropKept(long index) {
    disk.droppedIndex = Math.max(disk.droppedIndex, index);
  }

  /** Writes entries into a new folder. Returns false if the replica has never had some, or has not kept them. */
  boolean writeEntries(int first, int last, Path folder, boolean keepsPurged) throws IOException {
    long firstKept = keepsPurged ? Math.max(disk.installedIndex, disk.droppedIndex) + 1 : disk.firstIndex;
    if (first < firstKept && first <= last) {
      return false;
    }
    Buffer file = Buffer.buffer();
    for (Entry entry : disk.entries.subList(first, last + 1)) {
      byte[] content = entry.content() == null ? new byte[0] : entry.content();
      file.appendLong(entry.term()).appendInt(content.length).appendBytes(content);
    }
    Files.write(Files.createDirectory(folder).resolve(ENTRIES + first), file.getBytes());
    return true;
  }

  static void readEntries(Path folder, long first, long last, LogEntries.Sink entries) throws IOException {
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(ENTRIES + first)));
    for (long index = first; index <= last; index++) {
      long term = file.getLong();
      byte[] content = new byte[file.getInt()];
      file.get(content);
      entries.add(term, index, content.length == 0 ? null : content);
    }
  }

  void close() {
    store.close();
    disk.flushed = true;
  }
}
