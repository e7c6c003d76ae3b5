package io.borough.verticles.raft;

import io.borough.verticles.shard.write.InFlightEntry;
import io.borough.verticles.shard.write.SimulatedReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The log of a Raft group as Raft's rules let it become: terms, elections, and which entries of a former leader are in
 * the log. The test chooses who leads.
 *
 * <p>Thread: the one of its replicas.
 */
public final class SimulatedGroup {
  /**
   * One entry.
   *
   * @param bytes null for an entry of Raft itself
   * @param flight what waits for the outcome, at the leader that has proposed it; null for an entry of Raft itself
   */
  public record Entry(long term, byte[] bytes, InFlightEntry flight) {}

  private final List<Entry> log = new ArrayList<>();
  private final List<SimulatedReplica> replicas = new ArrayList<>();
  private SimulatedReplica leader;
  private long term;
  private int settled; // entries
  private long timeMs = 1_700_000_000_000L;
  private boolean faults;

  void add(SimulatedReplica replica) {
    replicas.add(replica);
  }

  List<SimulatedReplica> replicas() {
    return replicas;
  }

  /** Returns the term of the last election. */
  public long term() {
    return term;
  }

  /** Returns whether the replica that was elected last leads still. */
  boolean isLed() {
    return leader != null && leader.term == term;
  }

  /** Returns the next time of the log's clock. */
  public long tick() {
    return ++timeMs;
  }

  public int committed() {
    return log.size();
  }

  public Entry entry(int index) {
    return log.get(index);
  }

  public boolean hasFaults() {
    return faults;
  }

  void setFaults(boolean next) {
    faults = next;
  }

  /** Commits the next entry of a leader, unless another one was elected. */
  public boolean commit(SimulatedReplica proposer) {
    if (proposer != leader || proposer.term != term || proposer.logged.isEmpty()) {
      return false;
    }
    log.add(proposer.logged.remove());
    return true;
  }

  /**
   * Has a replica lead. It has some of the entries that its predecessor has not committed, and all of them when it
   * leads again. The predecessor may hear of it later.
   */
  void elect(SimulatedReplica next, Random random) {
    if (leader != null) {
      int kept = next == leader ? leader.logged.size() : random.nextInt(leader.logged.size() + 1);
      for (int i = 0; i < kept; i++) {
        log.add(leader.logged.remove());
      }
    }
    next.deposed();
    leader = next;
    next.term = ++term;
    next.readyAt = log.size();
    log.add(new Entry(term, null, null));
  }

  /** Ends the leadership, and all that waits for it; returns whether there was something. */
  boolean rest(Random random) {
    leader = null;
    faults = false;
    boolean busy = false;
    for (SimulatedReplica replica : replicas) {
      busy |= replica.rest(random);
    }
    for (; settled < log.size(); settled++) { // nothing waits for these any more
      log.set(settled, new Entry(log.get(settled).term(), log.get(settled).bytes(), null));
    }
    return busy;
  }

  /** Has a replica hear of the last election. */
  boolean tell(SimulatedReplica replica) {
    if (replica.term == 0 || replica.term == term) {
      return false;
    }
    replica.deposed();
    return true;
  }
}
