package io.borough.verticles.raft.append;

import static io.borough.impl.invariant.Invariants.MAX_ITEMS;
import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;

/**
 * Sends one group's entries to one follower on the peer's {@link SharedStream}, in place of Ratis's sender, while the
 * follower is in step. The thread that has appended an entry sends it, and the thread that reads the reply notes it.
 *
 * <p>One of the two sends entries at a time. Ratis's thread hands over when nothing of its own is open. Here the
 * follower's next index moves only with its confirmations, so Ratis can take over again at any moment: it sends what is
 * not confirmed once more, and later replies on the shared stream are ignored. That happens after any reply but a
 * success, and after an election timeout without one. For a large entry, a configuration or a long backlog, the open
 * requests are awaited first.
 *
 * <p>Thread: any. {@link #poll} and {@link #send} read the log, which may wait; no other method does. Bound: {@value
 * #MAX_OPEN_BYTES} bytes of open requests, and one request more.
 */
public final class SharedAppender {
  static final int MAX_REQUEST_BYTES = 256 * 1024; // a larger entry would hold up the other groups
  static final int MAX_OPEN_BYTES = 1024 * 1024;
  private static final int MAX_BACKLOG = 256; // entries
  private static final Logger LOG = EscapingLogger.of(SharedAppender.class);

  private final SharedStreams streams;
  private final LogAppender ratis;
  private final FollowerInfo follower;
  private final Pacing pacing;
  private final BooleanSupplier takesEntries;
  private final Ticker ticker;
  private final long timeoutNanos;
  private final Lock sending = new ReentrantLock(); // keeps the requests in order; never taken under this monitor

  private volatile Period period; // null while Ratis sends; changed under this monitor, which guards the next four
  private long endedIndex = RaftLog.INVALID_LOG_INDEX; // Ratis must get further before the next period
  private long lastSentIndex = RaftLog.INVALID_LOG_INDEX; // of the last period, until it is confirmed
  private long pausedUntilNanos;
  private boolean watched; // by the timer of the streams

  SharedAppender(SharedStreams streams, LogAppender ratis, Pacing pacing, BooleanSupplier takesEntries, Ticker ticker) {
    this.streams = streams;
    this.ratis = ratis;
    this.follower = ratis.getFollower();
    this.pacing = pacing;
    this.takesEntries = takesEntries;
    this.ticker = ticker;
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(ratis.getServer().properties().minRpcTimeoutMs());
    this.pausedUntilNanos = ticker.nanos();
  }

  /** Returns whether entries are sent from here. Ratis's sender then sends heartbeats only. */
  public boolean isActive() {
    return period != null;
  }

  /** Returns whether entries were sent from here and are not confirmed yet. */
  public synchronized boolean hasOpenRequests() {
    return period != null && !period.open.isEmpty();
  }

  /**
   * Takes over if the follower is in step, and sends what is due. Only Ratis's sender calls this, between two requests.
   *
   * @param idle whether that sender has no open request with entries
   */
  public void poll(boolean idle) {
    if (period == null) {
      recoverIgnoredReplies();
      if (idle && mayBegin()) {
        begin(streams.readyStreamTo(follower.getPeer()));
      }
    } else if (!isInStep()) {
      stop(); // a heartbeat has shown that the follower lacks entries
    }
    send();
  }

  /**
   * Counts the entries of the last period that the follower has committed as confirmed. It would refuse them if they
   * were sent again, and take heartbeats that name an earlier entry for those of a leader that has lost writes.
   */
  private synchronized void recoverIgnoredReplies() {
    long committed = Math.min(follower.getCommitIndex(), lastSentIndex);
    if (follower.updateMatchIndex(committed)) {
      follower.updateNextIndex(committed + 1);
    }
    if (follower.getMatchIndex() >= lastSentIndex) {
      lastSentIndex = RaftLog.INVALID_LOG_INDEX; // a snapshot may lower the match index, which must then stay low
    }
  }

  private synchronized boolean isInStep() {
    return follower.getNextIndex() == follower.getMatchIndex() + 1;
  }

  private boolean mayBegin() {
    synchronized (this) {
      if (!isInStep() || follower.getMatchIndex() <= endedIndex || ticker.nanos() - pausedUntilNanos < 0) {
        return false;
      }
    }
    RaftConfiguration conf = ratis.getServer().getRaftConf();
    return takesEntries.getAsBoolean() && !ratis.getLeaderState().isFollowerBootstrapping(follower)
        && conf.getPreviousPeers().isEmpty() && conf.getLogEntryIndex() <= follower.getMatchIndex();
  }

  private void begin(SharedStream stream) {
    if (stream != null) {
      int voters = ratis.getServer().getRaftConf().getCurrentPeers().size();
      synchronized (this) {
        long confirmed = follower.getMatchIndex();
        assert period == null || broken(follower.getName() + " has two periods");
        period = new Period(stream, pacing.join(voters, confirmed, ticker.nanos()), confirmed);
      }
    }
  }

  /**
   * Sends the new entries of the log, unless they wait for a batch.
   *
   * @return false when it is up to Ratis's sender
   */
  public boolean send() {
    Period current = period;
    if (current == null) {
      return false;
    }
    sending.lock();
    try {
      current.send();
    } catch (IOException | RuntimeException | Error e) { // Ratis's sender meets a lasting cause too, and handles it
      LOG.debug("{}: no entries are sent on the shared stream", follower.getName(), e);
      current.fallBack();
    } finally {
      sending.unlock();
    }
    return true;
  }

  /** Hands back to Ratis's sender at once. */
  public synchronized void stop() {
    if (period != null) {
      period.end();
    }
  }

  /**
   * Closes the stream when a reply is overdue, and has Ratis's thread send entries that must wait no longer.
   *
   * @return whether to be checked again
   */
  boolean check() {
    Period current;
    long now = ticker.nanos();
    boolean overdue;
    synchronized (this) {
      current = period;
      watched = current != null && (current.unsent > 0 || !current.open.isEmpty());
      if (!watched) {
        return false;
      }
      overdue = !current.open.isEmpty() && now - current.open.peek().sentNanos() >= timeoutNanos;
      if (current.unsent > 0 && !current.mayDefer(current.unsent, now)) {
        wakeRatis();
      }
    }
    if (overdue) {
      current.stream.close(); // the connection may hang, or the group's part of it, which only a new stream replaces
    }
    return true;
  }

  private void wakeRatis() {
    ratis.getEventAwaitForSignal().signal();
  }

  private synchronized void watch() {
    if (!watched) {
      watched = true;
      streams.watch(this);
    }
  }

  /** A request whose reply is awaited. */
  private record Request(long callId, long lastIndex, int bytes, long sentNanos) {}

  /** The time from a hand-over until Ratis sends again. Its fields are guarded by the appender's monitor. */
  private final class Period implements SharedStream.Sender {
    private final SharedStream stream;
    private final Pacing.Follower pace;
    private final Queue<Request> open = new ArrayDeque<>();
    private long sentIndex; // changed only by the holder of the lock for sending
    private long openBytes;
    private long unsent;
    private boolean ending;

    Period(SharedStream stream, Pacing.Follower pace, long confirmedIndex) {
      this.stream = stream;
      this.pace = pace;
      this.sentIndex = confirmedIndex;
    }

    private boolean mayDefer(long entries, long now) {
      return !streams.isHurried(now) && pace.mayDefer(entries, now);
    }

    void send() throws IOException {
      long lastIndex = ratis.getRaftLog().getNextIndex() - 1;
      if (lastIndex <= sentIndex) {
        return;
      }
      if (lastIndex - sentIndex > MAX_BACKLOG || !takesEntries.getAsBoolean() || !stream.isReady()) {
        endWhenAnswered();
      } else if (!mayDefer(lastIndex - sentIndex, ticker.nanos())) {
        while (sentIndex < lastIndex && maySend()) {
          sendUpTo(lastIndex);
        }
      }
      synchronized (SharedAppender.this) {
        unsent = ending ? 0 : lastIndex - sentIndex;
        watch();
      }
      if (streams.switchesNow()) {
        stop();
      }
    }

    private boolean maySend() {
      synchronized (SharedAppender.this) {
        return !ending && openBytes < MAX_OPEN_BYTES && stream.hasCapacity();
      }
    }

    /** Sends one request. Ratis refuses to build it when the leader's term has ended since the entries were read. */
    private void sendUpTo(long lastIndex) throws IOException {
      TermIndex previous = ratis.getPrevious(sentIndex + 1);
      List<LogEntryProto> entries = readUpTo(lastIndex);
      if (previous == null || entries.isEmpty()) {
        endWhenAnswered();
        return;
      }
      long callId = stream.nextCallId();
      AppendEntriesRequestProto request =
          ratis.getLeaderState().newAppendEntriesRequestProto(follower, entries, previous, callId);
      synchronized (SharedAppender.this) {
        if (ending) {
          return;
        }
        long now = ticker.nanos();
        sentIndex += entries.size();
        assert entries.get(0).getIndex() == previous.getIndex() + 1
            && entries.get(entries.size() - 1).getIndex() == sentIndex && sentIndex <= lastIndex
            || broken(entries.size() + " entries after " + previous + " end at " + sentIndex);
        open.add(new Request(callId, sentIndex, request.getSerializedSize(), now));
        openBytes += request.getSerializedSize();
        pace.sent(sentIndex, now);
        assert checkOpen();
      }
      follower.updateLastRpcSendTime(false);
      streams.countRequest(entries.size());
      stream.send(request, this);
    }

    /** Returns the next entries that fit into a request; none when the first is for Ratis to send. */
    private List<LogEntryProto> readUpTo(long lastIndex) throws IOException {
      List<LogEntryProto> entries = new ArrayList<>();
      long bytes = 0;
      for (long index = sentIndex + 1; index <= lastIndex; index++) {
        LogEntryProto entry = ratis.getRaftLog().get(index);
        bytes += entry == null ? 0 : entry.getSerializedSize();
        if (entry == null || !entry.hasStateMachineLogEntry() || bytes > MAX_REQUEST_BYTES) {
          break;
        }
        entries.add(entry);
      }
      return entries;
    }

    @Override
    public void replied(AppendEntriesReplyProto reply) {
      if (confirm(reply) && reply.getMatchIndex() > ratis.getRaftLog().getLastCommittedIndex()) {
        ratis.getLeaderState().onFollowerSuccessAppendEntries(follower);
      }
    }

    /** Notes the follower's progress, and returns true, if the reply is a success for the oldest open request. */
    private boolean confirm(AppendEntriesReplyProto reply) {
      synchronized (SharedAppender.this) {
        Request request = open.peek();
        if (request == null || request.callId() != reply.getServerReply().getCallId()
            || reply.getResult() != AppendResult.SUCCESS || reply.getMatchIndex() != request.lastIndex()) {
          fallBack();
          return false;
        }
        open.remove();
        openBytes -= request.bytes();
        assert checkOpen();
        pace.confirmed(request.lastIndex(), ticker.nanos());
        follower.updateLastRpcResponseTime();
        follower.updateCommitIndex(reply.getFollowerCommit()); // the leader state's method would send, and so wait
        follower.updateMatchIndex(request.lastIndex());
        follower.updateNextIndex(request.lastIndex() + 1);
        if (ending && open.isEmpty()) {
          end();
        }
        return true;
      }
    }

    @Override
    public void fallBack() {
      synchronized (SharedAppender.this) {
        if (period == this) {
          pausedUntilNanos = ticker.nanos() + timeoutNanos;
          streams.countFallback();
          end();
        }
      }
    }

    private void endWhenAnswered() {
      synchronized (SharedAppender.this) {
        ending = true;
        pace.leave();
        if (period == this && open.isEmpty()) {
          end();
        }
      }
    }

    private boolean checkOpen() {
      assert Thread.holdsLock(SharedAppender.this) && period == this || broken("a period acts after its end");
      return open.size() > MAX_ITEMS || openBytes == open.stream().mapToLong(Request::bytes).sum()
          && open.stream().mapToLong(Request::lastIndex).max().orElse(sentIndex) == sentIndex
          || broken(openBytes + " bytes up to entry " + sentIndex + " are counted for " + open);
    }

    /** Requires the appender's monitor, and that this is the present period. */
    private void end() {
      assert checkOpen();
      ending = true;
      pace.leave();
      open.forEach(request -> stream.forget(request.callId()));
      open.clear();
      endedIndex = follower.getMatchIndex();
      lastSentIndex = sentIndex;
      period = null;
      wakeRatis();
    }
  }
}
