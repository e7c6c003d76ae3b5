package io.borough.verticles.shard.write;

import io.borough.impl.command.CommandResult;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;

/**
 * The entries that a replica has appended as the leader and has not applied yet. Ratis forgets who proposed them when
 * the replica steps down, though the next leader may commit them. A term and an index identify an entry.
 *
 * <p>Threads: Ratis's. Bound: the entries that were in flight in each leadership since the last entry was applied.
 */
public final class AppendedEntries {
  private final Queue<TransactionContext> appended = new ConcurrentLinkedQueue<>();

  /** Adds the transaction of an {@link InFlightEntry}, which is about to get its term and index. */
  public void add(TransactionContext transaction) {
    appended.add(transaction);
  }

  /** Gives an entry its results if this replica has proposed it, and ends those that the log has passed over. */
  public void applied(long term, long index, List<CommandResult> results) {
    appended.removeIf(transaction -> {
      LogEntryProto logged = transaction.getLogEntry();
      if (logged == null || logged.getIndex() > index && logged.getTerm() >= term) {
        return false;
      }
      InFlightEntry entry = (InFlightEntry) transaction.getClientRequest().getMessage();
      entry.setResults(logged.getIndex() == index && logged.getTerm() == term ? results : List.of());
      return true;
    });
  }
}
