package io.borough.verticles.raft.group;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Reads the term and index of the last entry of one replica's log, and never on the event loop: Ratis appends to the
 * log under its lock, and holds that lock for as long as the disk hangs and the queue of the log's writer is full.
 *
 * <p>Thread: the event loop. Bounds: one open read. Those who ask meanwhile share it for {@link #VALID_NANOS}, and are
 * refused after that.
 */
public final class LastLogEntry {
  /** 500 ms: what was read is of use only as long as those who asked for it still wait. */
  static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Supplier<TermIndex> log;
  private final Executor executor;
  private final Executor eventLoop;
  private final Ticker ticker;
  private Promise<TermIndex> open; // null when no read is open
  private long openedNanos;

  /**
   * Creates the reader of one log.
   *
   * @param log returns the last entry, or null for an empty log; may wait
   * @param executor runs what may wait
   */
  LastLogEntry(Supplier<TermIndex> log, Executor executor, Executor eventLoop, Ticker ticker) {
    this.log = log;
    this.executor = executor;
    this.eventLoop = eventLoop;
    this.ticker = ticker;
  }

  static LastLogEntry of(RaftServer.Division division, Executor executor, Executor eventLoop, Ticker ticker) {
    return new LastLogEntry(() -> division.getRaftLog().getLastEntryTermIndex(), executor, eventLoop, ticker);
  }

  /** Returns whether a read is open. */
  public boolean isBeingRead() {
    return open != null;
  }

  /**
   * Reads the last entry; {@link TermIndex#INITIAL_VALUE} stands for an empty log. Completes on the event loop. Fails
   * with {@code UNAVAILABLE} when the read takes longer than {@link #VALID_NANOS}, or the log is closed.
   */
  public Future<TermIndex> read() {
    if (open != null) {
      return isLate() ? Future.failedFuture(late()) : open.future();
    }
    Promise<TermIndex> read = Promise.promise();
    open = read;
    openedNanos = ticker.nanos();
    try {
      executor.execute(this::readNow);
    } catch (RejectedExecutionException e) { // this node is stopping
      finish(null, e);
    }
    return read.future();
  }

  /** Runs on the executor. */
  private void readNow() {
    try {
      TermIndex last = log.get();
      eventLoop.execute(() -> finish(last == null ? TermIndex.INITIAL_VALUE : last, null));
    } catch (RuntimeException | Error e) {
      eventLoop.execute(() -> finish(null, e));
    }
  }

  private void finish(TermIndex last, Throwable failure) {
    Promise<TermIndex> read = open;
    open = null;
    if (failure != null) {
      read.fail(ErrorCode.UNAVAILABLE.failure("the log cannot be read: " + failure));
    } else if (isLate()) {
      read.fail(late());
    } else {
      read.complete(last);
    }
  }

  private boolean isLate() {
    return ticker.nanos() - openedNanos > VALID_NANOS;
  }

  private static RuntimeException late() {
    return ErrorCode.UNAVAILABLE.failure("the log's disk hangs");
  }
}
