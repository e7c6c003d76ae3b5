package io.borough.verticles.raft.server;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.verticles.io.SystemErrors;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.folder.RemovalFloors;
import io.borough.verticles.raft.folder.ReplicaContinuity;
import io.borough.verticles.raft.log.VoteFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.slf4j.Logger;

/**
 * The part of a state machine to which Ratis reports changes of its group.
 *
 * <p>Thread: Ratis's, often under a lock of Ratis, so methods only pass the report on to the listener.
 */
public class GroupStateMachine extends BaseStateMachine {
  private static final Logger LOG = EscapingLogger.of(GroupStateMachine.class);

  private static final long LATE_HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(5); // one that is as late is none

  private final Listener listener;
  private final Lock requests = new ReentrantLock();
  private volatile TermIndex floor; // null unless this node has deleted a replica of the group
  private volatile RaftLog log; // null before the group is open
  private volatile boolean logFailed;
  private volatile RaftStorage files; // the group's folder, which is locked; null before the group is opened
  private volatile VoteFiles votes; // null before the group is opened
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final AtomicLong ahead = new AtomicLong(); // since when the leader has committed less than this replica; or 0

  GroupStateMachine(Listener listener) {
    this.listener = listener;
  }

  public Listener listener() {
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
    votes = new VoteFiles(storage.getStorageDir().getCurrentDir().toPath());
    votes.copyPresent();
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

  /** Marks this replica as failed: it can apply or log nothing more. Only the first failure counts. */
  public void fail(String what, Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      listener.failed(what, cause);
    }
  }

  /** Returns whether this replica has failed and applies nothing more. Any thread. */
  public boolean hasFailed() {
    return failure.get() != null;
  }

  /**
   * Returns whether this replica must be built again from another one: its files are damaged, it differs from the
   * others, or its log could not be written. After a sync that failed, the log may look whole and not be on the disk. A
   * full disk is no such case, because it refuses the write before; nor is a file that could not be opened. After any
   * other failure the files may be whole.
   */
  public boolean isDamaged() {
    boolean damaged = logFailed;
    for (Throwable cause = failure.get(); cause != null; cause = cause.getCause()) {
      if (cause instanceof StorageException known && known.code() == ErrorCode.CORRUPT_DATA) {
        return true;
      }
      damaged &= !SystemErrors.isDiskFull(cause) && !isNotOpened(cause);
    }
    return damaged;
  }

  /** Returns whether a file could not be opened, as with too many open files; a missing file has a class of its own. */
  private static boolean isNotOpened(Throwable cause) {
    return cause.getClass() == FileSystemException.class;
  }

  /**
   * Stops this replica because its disk failed a read: another replica leads then, and this one is opened or built
   * again. The only voter of a group does not stop, because nobody else could serve what it can still read.
   *
   * @return whether the replica stops
   */
  public boolean readFailed(StorageException cause) {
    if (isOnlyVoter()) {
      LOG.error("{}: a read failed, and the group has no other replica: {}", getId(), cause.getMessage());
      return false;
    }
    fail("a read of its store failed", cause);
    return true;
  }

  private boolean isOnlyVoter() {
    try {
      return getServer().getNow(null).getDivision(getGroupId()).getRaftConf().getCurrentPeers().size() == 1;
    } catch (IOException | RuntimeException e) { // the group is being closed
      return false;
    }
  }

  /**
   * Takes the report that this replica leads or follows a new leader. Ratis makes it before it appends an entry of that
   * leader. So the term and this replica's vote are on the disk before, also the vote of a leader for itself.
   */
  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    try {
      syncVote();
      if (floor != null && member.getPeerId().equals(leader)) {
        requireFloor();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e); // it neither leads nor follows
    } finally {
      listener.changed();
    }
  }

  /** Sets the entry that this replica must have to lead: see {@link RemovalFloors}. Null for none. */
  void leadOnlyFrom(TermIndex removalFloor) {
    floor = removalFloor;
  }

  /** Blocks; runs on the thread of Ratis that has won the election. */
  private void requireFloor() throws IOException {
    TermIndex logged = getServer().getNow(null).getDivision(getGroupId()).getRaftLog().getLastEntryTermIndex();
    if (Stream.of(logged, getLastAppliedTermIndex()).noneMatch(last -> last != null && last.compareTo(floor) >= 0)) {
      IOException outdated = new IOException("its log lacks the committed entry " + floor);
      fail("voters of an outdated configuration have elected it", outdated);
      throw outdated;
    }
  }

  /**
   * Forces the name of the file with this replica's term and vote to the disk, which Ratis does not, and a copy with a
   * checksum. Fails the replica when that fails: a later sync might succeed without having written anything.
   */
  void syncVote() throws IOException {
    try {
      votes.copyVote();
    } catch (IOException e) {
      logFailed = true;
      fail("its vote could not be stored", e);
      throw e;
    }
  }

  /**
   * Fails this replica when a leader sends entries that contradict what it has applied. That happens when a majority
   * has lost acknowledged entries with its disks, and elected a leader without them. Ratis would refuse the leader's
   * entries for ever, and say nothing.
   *
   * @param term this replica's; what a leader of an earlier term sends means nothing, and Ratis refuses it
   */
  void heard(AppendEntriesRequestProto request, long term) {
    if (request.getLeaderTerm() < term) {
      return;
    }
    TermIndex applied = getLastAppliedTermIndex();
    if (applied == null || applied.getIndex() <= request.getLeaderCommit()) {
      ahead.set(0);
    }
    String contradiction = ReplicaContinuity.contradiction(applied, request);
    if (contradiction == null && ReplicaContinuity.isAhead(applied, request)) {
      long now = System.nanoTime() | 1; // never 0
      long since = ahead.compareAndExchange(0, now);
      contradiction = since == 0 || now - since < LATE_HEARTBEAT_NANOS ? null : "this replica has applied entry "
          + applied.getIndex() + ", and its leader has no more than entry " + request.getLeaderCommit();
    }
    if (contradiction != null && !hasFailed()) {
      fail("the other replicas have lost acknowledged writes that this one has", ErrorCode.STORAGE_FAILED.failure(
          contradiction + ". It is tried again for some minutes, and then built again from the others: copy its folder"
              + " if these writes matter"));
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
    try {
      votes.copyConfiguration();
    } catch (IOException e) { // the file is then newer than its copy, or restored from it
      LOG.warn("{}: the configuration has no copy with a checksum: {}", getId(), e.getMessage());
    }
    listener.changed();
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    logFailed = true;
    fail("the log could not be written", cause);
  }

  /** Takes reports of a group. Called on Ratis's threads, perhaps under its locks, so that no method may wait. */
  public interface Listener {
    /** The group's role, term, leader or configuration may have changed. */
    void changed();

    /** The store has applied the index that was awaited. */
    void applied();

    /** Enough has been applied since the last snapshot to take another. */
    void snapshotDue();

    /** The replica has failed. */
    void failed(String what, Throwable cause);
  }
}
