package io.borough.verticles.raft.server;

import io.borough.options.RaftOptions;
import io.borough.verticles.raft.log.VoteFiles;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.SizeInBytes;

/** Ratis's log and vote in a folder, with the settings of production but small files. */
public final class LogOnDisk implements AutoCloseable {
  private static final RaftGroupMemberId MEMBER =
      RaftGroupMemberId.valueOf(RaftPeerId.valueOf("replica"), RaftGroupId.valueOf(new UUID(1, 1)));

  public final SegmentedRaftLog log;
  private final VoteFiles votes;
  private long snapshotIndex;

  /** Opens a log that {@link io.borough.verticles.raft.log.LogRepair} has read, or makes an empty one. */
  public LogOnDisk(File folder, long snapshotIndex) throws IOException {
    this.snapshotIndex = snapshotIndex;
    RaftProperties properties = RatisSettings.of(new RaftOptions(), 0, "", 0, folder, 8_192);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(4_096));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(2_048));
    RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, 0);
    RaftStorage storage = RaftStorage.newBuilder().setDirectory(folder).setOption(RaftStorage.StartupOption.RECOVER)
        .setStorageFreeSpaceMin(SizeInBytes.valueOf(0)).build();
    storage.initialize();
    votes = new VoteFiles(new File(folder, "current").toPath());
    votes.copyPresent();
    log = SegmentedRaftLog.newBuilder().setMemberId(MEMBER).setStorage(storage).setProperties(properties)
        .setStateMachine(new BaseStateMachine()).setSnapshotIndexSupplier(() -> this.snapshotIndex).build();
    log.open(snapshotIndex, entry -> { });
  }

  /** Stores a term and a vote, as a replica does before anybody counts on them. */
  public void vote(long term) throws IOException {
    log.persistMetadata(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf("candidate-" + term)));
    votes.copyVote();
  }

  /** Takes a leader's entries in place of those that differ. The replica acknowledges them when this returns. */
  public void append(List<LogEntryProto> entries) {
    log.append(entries).forEach(CompletableFuture::join);
  }

  /** Purges what a snapshot holds, which is the replica's own or has come from the leader. */
  public void snapshot(long index, boolean installed) {
    snapshotIndex = index;
    (installed ? log.onSnapshotInstalled(index) : log.purge(index)).join();
  }

  /** Returns the entries behind the snapshot; null for each that is missing. */
  public List<LogEntryProto> entries() throws IOException {
    List<LogEntryProto> all = new ArrayList<>();
    for (long index = snapshotIndex + 1; index < log.getNextIndex(); index++) {
      all.add(log.get(index));
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    RatisPatches.stopCacheEviction(log);
    log.close();
  }
}
