package io.borough.verticles.shard.replica;

import io.borough.error.BoroughException;
import io.borough.impl.message.RaftMessages.FullReplica;
import io.borough.impl.topology.RingNode;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.write.InFlightEntry;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * One replica's part of a shard's replicated log. It hands committed entries to its {@link LogApplier}. A voter is
 * named by its {@code RingNode.peerId()}.
 *
 * <p>Thread: the event loop, on which callbacks and futures complete too. Any thread may ask for the log's state. No
 * method waits unless it says so.
 */
public interface ShardLog {
  /** Returns this replica's peer id. */
  String self();

  LogApplier applier();

  /** Returns the role now. A follower's leader and term may be from two different moments. */
  RoleSnapshot role();

  /** Reads a role whose leader and term belong together. */
  void readRole(Consumer<RoleSnapshot> then);

  /** Returns the last configuration in this replica's log, committed or not; also when the log is closed. */
  Quorum quorum();

  /** Returns whether the replica runs and its configuration names it, so that it votes. */
  boolean isMember();

  /** Returns whether the replica has stopped: it has failed, was closed, or was removed from its group. */
  boolean isClosed();

  /** Returns the highest index known to be committed, or -1. */
  long commitIndex();

  /** Returns the commit index that another voter has last reported to this leader. */
  OptionalLong commitIndexOf(String voter);

  /** Returns whether this replica leads, and another voter has replied to it within that time. */
  boolean hasReplied(String voter, long withinMs);

  /** Returns whether this leader was elected, or has had replies from a majority, within that time. */
  boolean hasMajority(long withinMs);

  /** Encodes an entry with the proposer's clock and appends it. Entries keep the order of the calls. */
  void submit(InFlightEntry entry, Proposer proposer);

  /** Sends entries to the followers without batching for a moment, since a transferee needs every entry. */
  void hurry();

  /** Completes when the voter leads. Fails with {@code UNAVAILABLE} when it does not take over in time. */
  Future<Void> transfer(String voter, long timeoutMs);

  /**
   * Stands for election at once; a leader steps down first. Completes when it has asked for votes, whoever wins.
   * Fails with {@code UNAVAILABLE} when the replica cannot stand now.
   */
  Future<Void> stand();

  /**
   * Adds or removes one voter, and completes when that is committed. Fails with {@code STALE_EPOCH} when the voters are
   * not the expected ones, and with {@code UNAVAILABLE} when another change is open or a new voter does not catch up.
   */
  Future<Void> changeVoters(Quorum expected, List<RingNode> next);

  /** Tells the log that its reports are heard from now on. The only voter of a group elects itself. */
  void begin();

  /** Stops applying for good, and reports that to {@link Listener#failed}. */
  void fail(String what, Throwable cause);

  boolean hasFailed();

  /** Returns whether the replica has failed in a way that another opening does not mend. */
  boolean isDamaged();

  /** Begins to close a replica that has failed. */
  void stop();

  /** Puts the entries of a range into a new folder for a backup. Returns false when some are gone. Blocks. */
  boolean linkEntries(long first, long last, Path folder) throws IOException;

  /** Returns a purge of what some partitions had removed by an applied entry: from log, store and snapshots. */
  ShardStore.Purge purge(Collection<String> partitions, long index);

  /** Returns a number that changes whenever a snapshot replaces the store's content. */
  long installs();

  /** Returns what the replica has on its disk. */
  Footprint footprint();

  /** The side that submits entries. */
  interface Proposer {
    /** Returns the time with which an entry is encoded now. Any thread. */
    long clockMs();

    /**
     * Ends an entry: once, on the event loop, and never within {@link ShardLog#submit}.
     *
     * @param failure null when the entry was applied; {@code LEADERSHIP_LOST} when it was appended and may be applied
     */
    void ended(InFlightEntry entry, BoroughException failure);
  }

  /** Takes the reports of a log, on any thread and perhaps under its locks. No method waits. */
  interface Listener {
    /** The role, term, leader or configuration may have changed, or the log has closed. */
    void changed();

    /** The store has applied the index that was awaited. */
    void applied();

    /** The replica has failed. */
    void failed(String what, Throwable cause);
  }

  /** What a replica had on its disk when it was last checked. */
  interface Footprint {
    /** Returns the bytes of the store's tables. */
    long tableBytes();

    /** Returns whether a follower with a full disk gains space by catching up, and has the space to do so. */
    boolean makesRoomFor(FullReplica follower, long freeBytes);
  }
}
