package io.borough.verticles.shard.write;

import io.borough.verticles.entry.CommandResult;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The entries that a replica has appended as the leader and has not applied yet. They get their results also after the
 * replica has stepped down, since the next leader may commit them. A term and an index identify an entry.
 *
 * <p>Threads: the log's. Bound: the entries that were in flight in each leadership since the last entry was applied.
 */
public final class AppendedEntries {
  private final Queue<Appended> appended = new ConcurrentLinkedQueue<>();

  /** An entry and its place in the log. */
  public interface Appended {
    InFlightEntry entry();

    /** Returns -1 until the entry has a place. */
    long index();

    /** Is asked only when the entry has a place. */
    long term();
  }

  /** Notes that the log is about to append an entry, so that a failure leaves its outcome unknown from now on. */
  public void add(Appended next) {
    next.entry().markAppended();
    appended.add(next);
  }

  /** Gives an entry its results if this replica has proposed it, and ends those that the log has passed over. */
  public void applied(long term, long index, List<CommandResult> results) {
    appended.removeIf(logged -> {
      if (logged.index() < 0 || logged.index() > index && logged.term() >= term) {
        return false;
      }
      logged.entry().setResults(logged.index() == index && logged.term() == term ? results : List.of());
      return true;
    });
  }
}
