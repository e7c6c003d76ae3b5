package io.borough.verticles.raft.server;

import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.replica.ShardLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.slf4j.Logger;

/**
 * The part of a state machine to which Ratis reports changes of its group.
 *
 * <p>Thread: Ratis's, often under a lock of Ratis. Methods pass each report on: to the {@link ReplicaHealth}, which may
 * wait for the disk, and to the listener, which never waits.
 */
public class GroupStateMachine extends BaseStateMachine {
  private static final Logger LOG = EscapingLogger.of(GroupStateMachine.class);

  private final ShardLog.Listener listener;
  private final Lock requests = new ReentrantLock();
  private final ReplicaHealth health;
  private volatile RaftLog log; // null before the group is open
  private volatile RaftStorage files; // the group's folder, which is locked; null before the group is opened

  GroupStateMachine(ShardLog.Listener listener) {
    this.listener = listener;
    this.health = new ReplicaHealth(this::getLastAppliedTermIndex, listener::failed);
  }

  public ReplicaHealth health() {
    return health;
  }

  ShardLog.Listener listener() {
    return listener;
  }

  /** Returns the lock of {@link SerializedRequests}. */
  Lock requests() {
    return requests;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
    super.initialize(server, groupId, storage);
    files = storage;
    health.open(server, groupId, storage.getStorageDir().getCurrentDir().toPath());
  }

  /**
   * Closes what was opened for a group that Ratis could not open after all. Ratis itself would keep the folder locked
   * until the process ends, so that no later attempt could open the group.
   */
  void abandon() {
    try {
      close();
      if (files != null) {
        files.close();
      }
    } catch (IOException e) {
      LOG.warn("{}: the folder of the replica stays locked: {}", getId(), e.getMessage());
    }
  }

  void opened(RaftLog openLog) {
    log = openLog;
  }

  /** Returns the group's log; null before the group is open. */
  RaftLog log() {
    return log;
  }

  /** Prepares the log for being closed, which Ratis does after it has closed the state machine. */
  void stopCacheEviction() {
    if (log != null) {
      RatisPatches.stopCacheEviction(log);
    }
  }

  /**
   * Takes the report that this replica leads or follows a new leader. Ratis makes it before it appends an entry of that
   * leader. So the term and this replica's vote are on the disk before, also the vote of a leader for itself.
   */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    try {
      health.leaderChanged(member, leader);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // it neither leads nor follows
    } finally {
      listener.changed();
    }
  }

  @Override
  public void notifyLeaderReady() {
    listener.changed();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    listener.changed();
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
    health.configurationChanged(index);
    listener.changed();
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    health.logFailed(cause);
  }
}
