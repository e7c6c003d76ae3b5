package io.borough.verticles.raft.server;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.verticles.io.SystemErrors;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.folder.RemovalFloors;
import io.borough.verticles.raft.folder.ReplicaContinuity;
import io.borough.verticles.raft.log.VoteFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;

/**
 * Decides whether a replica may go on taking part in its group. Fails the replica when its vote, its log or its store
 * cannot be relied on, and knows whether it can then be reopened or must be rebuilt.
 *
 * <p>Thread: any. The methods that store the vote or the configuration block, and run on threads of Ratis or gRPC.
 */
public final class ReplicaHealth {
  private static final Logger LOG = EscapingLogger.of(ReplicaHealth.class);

  private static final long LATE_HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(5); // no heartbeat is delayed for so long

  private final Supplier<TermIndex> lastApplied;
  private final BiConsumer<String, Throwable> onFailure;
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final AtomicLong ahead = new AtomicLong(); // since when the leader has committed less than this replica; or 0
  private volatile RaftServer server; // null before the group is opened, as are the next two
  private volatile RaftGroupId groupId;
  private volatile VoteFiles votes;
  private volatile TermIndex floor; // null unless this node has deleted a replica of the group
  private volatile boolean logFailed;

  /**
   * Creates the health of a replica that has not failed.
   *
   * @param onFailure called once, with what has failed and the cause; must not wait
   */
  ReplicaHealth(Supplier<TermIndex> lastApplied, BiConsumer<String, Throwable> onFailure) {
    this.lastApplied = lastApplied;
    this.onFailure = onFailure;
  }

  /** Copies the vote and the configuration that are in the folder of the log, when Ratis opens the group. Blocks. */
  void open(RaftServer raftServer, RaftGroupId group, Path logFolder) throws IOException {
    server = raftServer;
    groupId = group;
    votes = new VoteFiles(logFolder);
    votes.copyPresent();
  }

  /** Marks this replica as failed: it can apply or log nothing more. Only the first failure counts. */
  public void fail(String what, Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      onFailure.accept(what, cause);
    }
  }

  /** Returns whether this replica has failed and applies nothing more. Any thread. */
  public boolean hasFailed() {
    return failure.get() != null;
  }

  /**
   * Returns whether this replica must be rebuilt from another one: its files are damaged, it differs from the others,
   * or its log could not be written. After a sync that failed, the log may look intact and not be on the disk. A full
   * disk is no such case, because it refuses the write before; nor is a file that could not be opened. After any other
   * failure the files may be intact.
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
   * Stops this replica because its disk failed a read: another replica leads then, and this one is reopened or
   * rebuilt. The only voter of a group does not stop, because nobody else could serve what it can still read.
   *
   * @return whether the replica stops
   */
  public boolean readFailed(StorageException cause) {
    if (isOnlyVoter()) {
      LOG.error("{}: a read failed, and the group has no other replica: {}", server.getId(), cause.getMessage());
      return false;
    }
    fail("a read of its store failed", cause);
    return true;
  }

  private boolean isOnlyVoter() {
    try {
      return server.getDivision(groupId).getRaftConf().getCurrentPeers().size() == 1;
    } catch (IOException | RuntimeException e) { // the group is being closed
      return false;
    }
  }

  /** Fails this replica because its log could not be written. */
  void logFailed(Throwable cause) {
    logFailed = true;
    fail("the log could not be written", cause);
  }

  /**
   * Syncs the term and the vote before this replica leads or follows a new leader. Blocks.
   *
   * @throws IOException when the replica may neither lead nor follow; it has then failed
   */
  void leaderChanged(RaftGroupMemberId member, RaftPeerId leader) throws IOException {
    syncVote();
    if (floor != null && member.getPeerId().equals(leader)) {
      requireFloor();
    }
  }

  /**
   * Copies the configuration with a checksum. Blocks.
   *
   * <p>Fails this replica if Ratis has not stored the configuration. Otherwise the replica would go on, and purge the
   * entry that is the configuration's only copy. A failed replica applies that entry again when it is reopened.
   */
  void configurationChanged(long index) {
    try {
      votes.requireConfiguration(index);
    } catch (IOException e) {
      fail("its configuration could not be stored", e);
      return;
    }
    try {
      votes.copyConfiguration();
    } catch (IOException e) { // the file is then newer than its copy, or restored from it
      LOG.warn("{}: the configuration has no copy with a checksum: {}", server.getId(), e.getMessage());
    }
  }

  /**
   * Fails this candidate if Ratis has not stored its term, as on a full disk. Ratis then ends the election and sets no
   * timer, so the replica would never stand again unless it is reopened. Blocks.
   */
  void requireTerm(long term) {
    try {
      votes.requireTerm(term);
    } catch (IOException e) {
      fail("its vote could not be stored", e);
    }
  }

  /** Sets the entry that this replica must have to lead: see {@link RemovalFloors}. Null for none. */
  void leadOnlyFrom(TermIndex removalFloor) {
    floor = removalFloor;
  }

  /** Blocks; runs on the thread of Ratis that has won the election. */
  private void requireFloor() throws IOException {
    TermIndex logged = server.getDivision(groupId).getRaftLog().getLastEntryTermIndex();
    if (Stream.of(logged, lastApplied.get()).noneMatch(last -> last != null && last.compareTo(floor) >= 0)) {
      IOException outdated = new IOException("its log lacks the committed entry " + floor);
      fail("voters of an outdated configuration have elected it", outdated);
      throw outdated;
    }
  }

  /**
   * Forces the name of the file with this replica's term and vote to the disk, which Ratis does not, and a copy with a
   * checksum. Fails the replica when that fails: a later sync might succeed without having written anything.
   *
   * @return the stored term
   */
  long syncVote() throws IOException {
    try {
      return votes.copyVote();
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
    TermIndex applied = lastApplied.get();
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
          contradiction + ". It is tried again for some minutes, and then rebuilt from the others: copy its folder"
              + " if these writes matter"));
    }
  }
}
