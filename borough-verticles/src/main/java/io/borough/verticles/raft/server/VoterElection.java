package io.borough.verticles.raft.server;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;

/**
 * Gets a voter elected in place of this node, which leads the group. It asks the voter to stand for election as soon as
 * the voter has confirmed the last entry of the log. Entries that are added later may cost the voter the election.
 *
 * <p>The time limit begins again when the voter stands. The voter is in a later term from then on, so this node's term
 * is about to end, and a request that began in it would fail.
 *
 * <p>Ratis has a transfer of its own, which is not used: when the request to the voter fails at once, that leader
 * refuses every write until the next election.
 *
 * <p>Thread: the workers, one at a time; they may wait for the voter's answer.
 */
public final class VoterElection {
  private static final Logger LOG = EscapingLogger.of(VoterElection.class);
  private static final long LOOK_MS = 5;

  private final Elections elections;
  private final RaftServer.Division division;
  private final RaftPeerId voter;
  private final long term;
  private final long timeoutMs;
  private final Executor workers;
  private final Ticker ticker;
  private final Delays delays;
  private final CompletableFuture<Void> elected = new CompletableFuture<>();
  private long untilNanos; // set when a worker is free
  private volatile boolean stands; // the voter has said so

  /** Passes a task to an executor after some milliseconds. */
  interface Delays {
    void after(long ms, Executor executor, Runnable task);
  }

  VoterElection(Elections elections, RaftServer.Division division, RaftPeerId voter, long timeoutMs, Executor workers,
      Ticker ticker, Delays delays) {
    this.elections = elections;
    this.division = division;
    this.voter = voter;
    this.term = division.getInfo().getCurrentTerm();
    this.timeoutMs = timeoutMs;
    this.workers = workers;
    this.ticker = ticker;
    this.delays = delays;
  }

  /**
   * Gets a voter elected.
   *
   * @param timeoutMs for the voter to stand, and again for its election; the future completes within three times this
   * @return completes on any thread when this node follows the voter. Fails with {@code UNAVAILABLE} when another one
   *     was elected, perhaps this node again, or when the time is over; this node may then still lead
   */
  public static CompletableFuture<Void> begin(Elections elections, RaftServer.Division division, RaftPeerId voter,
      long timeoutMs, Executor workers) {
    return new VoterElection(elections, division, voter, timeoutMs, workers, System::nanoTime, VoterElection::after)
        .begin();
  }

  CompletableFuture<Void> begin() {
    workers.execute(this::start);
    Executor others = elected.defaultExecutor(); // the workers may hang or end
    delays.after(2 * timeoutMs, others, () -> delays.after(stands ? timeoutMs : 0, others, this::giveUp));
    return elected;
  }

  private static void after(long ms, Executor executor, Runnable task) {
    CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, executor).execute(task);
  }

  private void start() {
    restartTimeLimit();
    poll();
  }

  private void restartTimeLimit() {
    untilNanos = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }

  private void poll() {
    if (elected.isDone()) {
      return; // abandoned, and this node takes writes again
    }
    RaftPeerId leader = division.getInfo().getLeaderId(); // null while the voters elect one
    if (voter.equals(leader)) {
      elected.complete(null);
    } else if (leader != null && division.getInfo().getCurrentTerm() > term) {
      elected.completeExceptionally(ErrorCode.UNAVAILABLE.failure(leader + " was elected, and not " + voter));
    } else if (ticker.nanos() - untilNanos >= 0) {
      giveUp();
    } else {
      ask();
      delays.after(LOOK_MS, workers, this::poll);
    }
  }

  private void giveUp() {
    elected.completeExceptionally(ErrorCode.UNAVAILABLE.failure(voter + " does not take the leadership over in time"));
  }

  private void ask() {
    try {
      if (!stands && hasEveryEntry() && elections.electFollower(division, voter)) {
        stands = true;
        restartTimeLimit();
      }
    } catch (IOException | RuntimeException e) { // the voter does not answer, or this node leads no longer
      LOG.debug("{} does not ask {} to lead", division.getMemberId(), voter, e);
    }
  }

  /** Returns whether the voter has confirmed the last entry of this leader's log. */
  private boolean hasEveryEntry() {
    List<ServerRpcProto> followers = division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    long[] confirmed = division.getInfo().getFollowerMatchIndices(); // in the same order; null when it does not lead
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    for (int i = 0; confirmed != null && last != null && i < Math.min(confirmed.length, followers.size()); i++) {
      if (voter.toByteString().equals(followers.get(i).getId().getId())) {
        return confirmed[i] >= last.getIndex();
      }
    }
    return false;
  }
}
