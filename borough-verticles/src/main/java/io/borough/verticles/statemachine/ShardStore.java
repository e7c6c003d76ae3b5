package io.borough.verticles.statemachine;

import io.borough.error.BoroughException;
import io.borough.error.StorageException;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.topology.Arc;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.statemachine.task.TaskTotals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One shard's replicated state, as the Raft side sees it.
 *
 * <p>Thread: {@link #apply}, {@link #passOver}, {@link #checkpoint}, {@link #install} and {@link #close} exclude each
 * other; {@link #appliedIndex}, {@link #appliedTerm}, {@link #timeMs}, {@link #clockLagMs}, {@link #digests},
 * {@link #arc}, {@link #nextExpiryMs} and {@link #nextTimerMs} may be asked from any thread. All but those eight block
 * on the disk.
 */
public interface ShardStore {
  /** Stands for the next expiry of a store in which nothing expires. */
  long NEVER = Long.MAX_VALUE;

  /** What a call of {@link #reclaim} has done. */
  enum Reclaimed {
    /** It has estimated how much of a table is obsolete. More steps may follow. */
    EXAMINED,
    /** It has replaced tables, whose space returns when no checkpoint has them. More steps may follow. */
    COMPACTED,
    /** Nothing is left to do for now. */
    NOTHING
  }

  /** The removal of erased bytes from files, which may have to wait for others who use these files. */
  interface Purge {
    /** Goes on as far as it can. Returns null when it is done, and otherwise what it waits for. */
    PurgeWait advance() throws IOException;

    /** Lets the purge delete the entries that a log backup has yet to upload. Thread: any. */
    default void leaveGap() {}
  }

  /**
   * Applies one committed entry: its changes and its index reach the store together or not at all.
   *
   * <p>Deterministic: reads only the entry and the store. An index at or below {@link #appliedIndex} changes nothing
   * and returns no results, if its term does not show that the store has applied another entry there.
   *
   * @param entry an encoded {@link LogEntry}
   * @return a result for each command, in order; empty for a replay
   * @throws StorageException when the entry was not applied; the store applies nothing more after that
   */
  List<CommandResult> apply(long term, long index, byte[] entry);

  /**
   * Notes, in memory only, that an entry without a command was committed: a configuration, or a leader's first entry.
   */
  void passOver(long term, long index);

  /**
   * Sets who decides about a read that the disk failed.
   *
   * @param stopsReplica called with the failure, on any thread, also on several at once; returns whether the replica
   *     stops because of it. The store then reads nothing more: every read fails as unavailable, so that the caller
   *     asks another replica. Otherwise the caller gets the failure
   */
  void onReadFailure(Predicate<StorageException> stopsReplica);

  /**
   * Sets who is told that entries which were applied could not be written afterwards. The store then applies and reads
   * nothing more, as after an entry that fails, and must be opened again.
   *
   * @param listener called on any thread, also more than once; must not wait
   */
  void onWriteFailure(Consumer<BoroughException> listener);

  /** Returns the index of the last entry applied or passed over; -1 when there was none. */
  long appliedIndex();

  /** Returns the term of the last entry applied or passed over; -1 when there was none. */
  long appliedTerm();

  /** Returns the last revision that a command was given; 0 before the first. Any thread. */
  long revision();

  /** Returns the log's clock at the last entry applied, milliseconds since 1970; 0 when there was none. */
  long timeMs();

  /**
   * Returns how many milliseconds the log's clock was behind the median of the voters' clocks when an entry of the log
   * last said it; less than 0 when it was ahead, and 0 when none has said it.
   */
  long clockLagMs();

  /** Returns the partitions that the shard holds; null when no entry of the log has said it yet. */
  Arc arc();

  /** Returns the state of a split while the store has records outside its arc; otherwise null. Any thread. */
  Untrimmed untrimmed();

  /**
   * Writes the state into the {@link SeedFolder} of the split that the last entry has begun. The files are linked.
   *
   * @throws StorageException when the disk refuses; the store goes on
   */
  void seed();

  /** Returns when the next entry expires, by the log's clock, or {@link #NEVER}. */
  long nextExpiryMs();

  /**
   * Returns when the next timer is due, by the time that {@link LogEntry#timersMs} returns, or
   * {@link #NEVER}. The timer may have been removed since.
   */
  long nextTimerMs();

  /** Returns when the next delayed message is due, as {@link #nextTimerMs} does for timers. Any thread. */
  long nextMessageMs();

  /** Returns what the outboxes of the shard's partitions hold. Any thread. */
  OutboxTotals outboxTotals();

  /** Returns a revision after which no mark of a message was set. It rises with each mark. Any thread. */
  long markRevision();

  /**
   * Sets who is told of new messages. A message that a read after this call does not find is told. Any thread.
   *
   * @param listener called on the thread that applies an entry, when its changes can be read, with the messages that it
   *     has queued; with none when they are delayed. It must neither block nor throw. Null for none
   */
  void onMessages(Consumer<List<NewMessage>> listener);

  /** Returns the totals of the queues that have tasks, by the names of the queues. Any thread. */
  Map<String, TaskTotals> taskTotals();

  /**
   * Sets who is told of tasks that join or leave a queue, as {@link #onMessages} does for messages.
   *
   * @param listener null for none
   */
  void onTasks(Consumer<QueueChanges> listener);

  /** Returns the last step of a hold of messages that has counted. Any thread. */
  MessageHold.State hold();

  /** Returns the erasures that are not complete, by ascending revision. Any thread. */
  List<OpenErasure> erasures();

  /** Returns whether a partition has a part of an import. Any thread. */
  boolean isImporting(String partition);

  /** Returns whether a write would change nothing now, because it has a result or its session is gone. Any thread. */
  boolean isSettled(WriteId id);

  /** Returns where the store was after the last step of a hold since it was opened, or null. Any thread. */
  MessageHold.Position heldAt();

  /** Returns the digests at the latest indexes at which replicas are compared, by ascending index. */
  List<Digest> digests();

  /**
   * Writes the current state into a new folder, which must not exist, and syncs it to the disk.
   *
   * <p>The folder is complete when this returns: its files can be sent to another node one by one.
   */
  void checkpoint(Path folder);

  /**
   * Replaces the whole state by a checkpoint, whose folder is not changed. Scans of the former state end as expired.
   */
  void install(Path checkpoint);

  /**
   * Takes one step towards freeing the disk of removed and overwritten values. Changes nothing that can be read. Runs
   * beside all other methods, one call at a time, and ends early when the store is closed or replaced. A store that was
   * opened on a disk without room for its routine compactions resumes them here, once there is room.
   *
   * @param roomBytes how much the step may write before it frees anything
   * @param urgent whether a disk is full, so that smaller gains are worth the work
   */
  Reclaimed reclaim(long roomBytes, boolean urgent);

  /**
   * Begins to free the store's files of all that some partitions have removed or overwritten so far. The purge changes
   * nothing that can be read, runs beside all other methods, and fails when the store is closed or replaced.
   *
   * @param partitions may include {@link OpenErasure#FOREIGN}
   */
  Purge purge(Collection<String> partitions) throws IOException;

  /** Returns the sizes of the store's tables, by the names that they have in a checkpoint. Any thread. */
  Map<String, Long> tableBytes();

  /** Returns an estimate of the bytes in the store's tables and write buffers. Any thread that may wait. */
  long approximateBytes();

  /** Closes the store. A second close does nothing. */
  void close();
}
