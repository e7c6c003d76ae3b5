package io.borough.verticles.raft.snapshot;

import java.util.concurrent.Semaphore;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * A snapshot on its way to one follower. It waits for its turn, is prepared, and is then sent by Ratis's thread for
 * that follower, which goes on with its heartbeats before. The turn is given back when the transfer ends.
 *
 * <p>Thread: a transfer has its own thread until it is prepared; {@link #end} may be called by any.
 */
final class SnapshotTransfer {
  /**
   * A snapshot that can be sent.
   *
   * @param attempt the name of the attempt to send it, for which the receiver is prepared
   * @param remaining the files that must be sent
   */
  record Prepared(String attempt, SnapshotInfo snapshot, SnapshotInfo remaining) {}

  /** Prepares the snapshot of a transfer that has its turn. Blocks. */
  interface Preparation {
    Prepared of(SnapshotTransfer transfer) throws Exception;
  }

  private final Semaphore turns;
  private final Preparation preparation;
  private final Runnable signal;
  private final Thread thread;
  private volatile Prepared prepared; // null until it can be sent
  private volatile boolean ended;
  private boolean hasTurn; // guarded by this

  private SnapshotTransfer(String name, Semaphore turns, Preparation preparation, Runnable signal) {
    this.turns = turns;
    this.preparation = preparation;
    this.signal = signal;
    this.thread = new Thread(this::prepare, "borough-snapshot-" + name);
    thread.setDaemon(true);
  }

  /**
   * Begins a transfer.
   *
   * @param turns one for each transfer that may be under way
   * @param preparation blocks; a transfer whose preparation fails has ended
   * @param signal called when the snapshot can be sent, and when the transfer has ended before
   */
  static SnapshotTransfer begin(
      String name, Semaphore turns, Preparation preparation, Runnable signal) {
    SnapshotTransfer transfer = new SnapshotTransfer(name, turns, preparation, signal);
    transfer.thread.start();
    return transfer;
  }

  private void prepare() {
    try {
      turns.acquire();
      if (isGiven()) {
        prepared = preparation.of(this);
      }
    } catch (Exception e) { // the preparation has logged its failure
      end();
    } finally {
      signal.run();
    }
  }

  /** Notes that this transfer has a turn, or gives the turn back when the transfer has ended meanwhile. */
  private synchronized boolean isGiven() {
    if (ended) {
      turns.release();
    } else {
      hasTurn = true;
    }
    return hasTurn;
  }

  /** Returns the snapshot when it can be sent, otherwise null. */
  Prepared prepared() {
    return prepared;
  }

  boolean hasEnded() {
    return ended;
  }

  /** Ends the transfer, sent or not. */
  synchronized void end() {
    ended = true;
    thread.interrupt();
    if (hasTurn) {
      hasTurn = false;
      turns.release();
    }
  }
}
