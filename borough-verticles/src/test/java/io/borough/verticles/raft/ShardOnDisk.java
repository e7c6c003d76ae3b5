package io.borough.verticles.raft;

import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.ShardId;
import io.borough.options.RaftOptions;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.raft.server.ShardStateMachine;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.statemachine.ShardStores;
import io.borough.verticles.storage.ReferenceLog;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MD5FileUtil;

/**
 * One replica of a shard in a folder: the state machine of production, called as Ratis 3.3 calls it, one call after the
 * other. Instead of Ratis's segments, {@code current} has a file with the index of every entry, synced at each append,
 * and an empty file whose name says where the log begins. A purge renames it; like Ratis's deleting of segments, that
 * is not synced.
 */
public final class ShardOnDisk implements AutoCloseable {
  public static final ShardId SHARD = ShardId.of(1);
  private static final UUID GROUP = new UUID(1, 1);
  private static final String SEGMENT = "log_inprogress_";
  private static final Set<String> KNOWN = Set.of("current", "db", "sm", "tmp");

  private final Function<String, File> files;
  private final ReferenceLog log;
  private final ShardStateMachine stateMachine;
  private final FileChannel appended;
  private String failure;
  private long last; // index of the last entry in this replica's log, or of the newest snapshot
  private long applied; // what Ratis knows to be applied

  /**
   * Opens a replica, or makes an empty one.
   *
   * @param files returns a file of the replica's folder by its name, the folder itself for an empty name
   * @param log the entries of the group, of which this replica has some
   */
  public ShardOnDisk(Function<String, File> files, ShardStores stores, ReferenceLog log) throws IOException {
    this.files = files;
    this.log = log;
    DurableFiles.createFolders(path("current"));
    last = lastAppended();
    if (segment() == null) {
      Files.createFile(path("current").resolve(SEGMENT + 0));
    }
    appended = FileChannel.open(path("current").resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE,
        StandardOpenOption.APPEND);
    appended.force(false); // as LogRepair does: a killed process may have left entries that it had not synced
    DurableFiles.sync(path("current"));
    stateMachine = new ShardStateMachine(SHARD, stores, new RaftOptions(), new ReplicaClock(NodeClock.SYSTEM),
        new Failure(), () -> { }, Ticker.SYSTEM);
    try {
      stateMachine.initialize(server(), RaftGroupId.valueOf(GROUP), new RecordedStorage(files));
    } catch (IOException | RuntimeException e) {
      stateMachine.close();
      appended.close();
      throw e;
    }
    applied = snapshotIndex();
    last = Math.max(last, applied);
  }

  /** Returns a server that has a name and does nothing. */
  public static RaftServer server() {
    return (RaftServer) Proxy.newProxyInstance(RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class},
        (proxy, method, arguments) -> {
          if (method.getName().equals("getId")) {
            return RaftPeerId.valueOf("replica");
          }
          throw new UnsupportedOperationException(method.getName());
        });
  }

  private Path path(String name) {
    return files.apply(name).toPath();
  }

  private long lastAppended() throws IOException {
    Path file = path("current").resolve("log");
    long index = -1;
    if (Files.exists(file)) {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
      while (bytes.remaining() >= Long.BYTES) {
        index = Math.max(index, bytes.getLong() - 1); // 0 was never written, and is what a torn record leaves
      }
    }
    return index;
  }

  private long snapshotIndex() {
    SnapshotInfo snapshot = stateMachine.getLatestSnapshot();
    return snapshot == null ? -1 : snapshot.getIndex();
  }

  /** Returns the file whose name says where the log begins, as those of Ratis's segments do; null before the first. */
  public Path segment() throws IOException {
    for (Path file : DurableFiles.list(path("current"))) {
      if (file.getFileName().toString().startsWith(SEGMENT)) {
        return file;
      }
    }
    return null;
  }

  /** Returns the index up to which the log was purged, -1 when it was not. */
  long purged() throws IOException {
    return Long.parseLong(segment().getFileName().toString().substring(SEGMENT.length())) - 1;
  }

  /** Returns the index of the last entry in this replica's log, or of its newest snapshot. */
  long last() {
    return last;
  }

  public long applied() {
    return applied;
  }

  /** Returns why the replica has stopped; null when it has not. */
  String failure() {
    return failure;
  }

  /** Returns what is in the folder beyond a replica's files. */
  Set<String> leftOver() throws IOException {
    Set<String> left = new TreeSet<>();
    for (Path file : DurableFiles.list(path(""))) {
      if (!KNOWN.contains(file.getFileName().toString())) {
        left.add(file.getFileName().toString());
      }
    }
    for (Path snapshot : DurableFiles.list(path("sm"))) {
      for (Path file : DurableFiles.list(snapshot)) {
        if (file.getFileName().toString().endsWith(".md5")) {
          left.add(snapshot.getFileName() + "/" + file.getFileName());
        }
      }
    }
    return left;
  }

  /** Receives the next entry of the group's log, which is on the disk when this returns. */
  public void append() throws IOException {
    last++;
    appended.write(ByteBuffer.allocate(Long.BYTES).putLong(last + 1).flip());
    appended.force(false);
  }

  /** Applies every entry that the replica has. */
  public void applyAll() {
    while (applied < last) {
      apply(log.entry(applied + 1));
      applied++;
    }
  }

  private void apply(ReferenceLog.Entry entry) {
    if (entry.bytes() == null) {
      stateMachine.notifyTermIndexUpdated(entry.term(), entry.index());
      return;
    }
    LogEntryProto logged = LogEntryProto.newBuilder().setTerm(entry.term()).setIndex(entry.index())
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
            .setLogData(UnsafeByteOperations.unsafeWrap(entry.bytes()))).build();
    stateMachine.applyTransaction(TransactionContext.newBuilder().setServerRole(RaftPeerRole.FOLLOWER)
        .setStateMachine(stateMachine).setLogEntry(logged).build());
  }

  /** Takes a snapshot and purges the log up to it. */
  public void snapshot() throws IOException {
    stateMachine.takeSnapshot();
    long index = snapshotIndex();
    if (index >= 0) {
      purge(index);
    }
  }

  private void purge(long index) throws IOException {
    if (purged() < index) {
      Files.move(segment(), path("current").resolve(SEGMENT + (index + 1)));
    }
  }

  /**
   * Receives a snapshot from the leader and installs it. Ratis purges the log on one thread and has the state machine
   * install the snapshot on another.
   *
   * @param checkpoint a store's checkpoint of this index
   * @param purgesFirst which of the two threads is faster
   */
  void install(Path checkpoint, long index, boolean purgesFirst) throws IOException {
    Path attempt = path("tmp").resolve("snapshot-" + index);
    Path received = attempt.resolve(log.entry(index).term() + "_" + index);
    Files.createDirectories(received);
    for (Path file : DurableFiles.list(checkpoint)) {
      Path copy = received.resolve(file.getFileName().toString());
      Files.write(copy, Files.readAllBytes(file));
      MD5FileUtil.saveMD5File(copy.toFile(), MD5FileUtil.computeMd5ForFile(copy.toFile()));
    }
    stateMachine.pause();
    Path snapshots = path("sm");
    Path former = path("sm.tmp20260101000000000");
    Files.move(snapshots, former);
    Files.move(attempt, snapshots);
    DurableFiles.delete(former);
    if (purgesFirst) {
      purge(index);
    }
    stateMachine.reinitialize();
    if (!purgesFirst) {
      purge(index);
    }
    applied = index;
    last = Math.max(last, index);
  }

  @Override
  public void close() throws IOException {
    stateMachine.close();
    appended.close();
  }

  private final class Failure extends IdleListener {
    @Override
    public void failed(String what, Throwable cause) {
      failure = what + ": " + Failures.messageOf(cause);
    }
  }
}
