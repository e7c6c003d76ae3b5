package io.borough.impl.client.routing;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.WriteId;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * Assigns sequence numbers to this node's writes, from 1 for each shard, so that a write that is sent
 * again is applied once.
 *
 * <p>A session is registered with its shard before the first of its writes is sent. A write of an evicted session is
 * refused, because it may already have been applied.
 *
 * <p>Thread: any. There is at most one session for each shard and one number for each open write.
 */
public final class ClientSessions {
  /** How long a new session waits until the writes of the evicted one were refused, so that none of them is passed. */
  private static final long HANDOVER_MS = 1_000;

  private final Map<ShardId, ShardSession> byShard = new HashMap<>(); // guarded by this
  private final Ticker ticker;

  public ClientSessions(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns a write's place behind all calls that have begun, which it keeps in each of its sessions. */
  public static long nextPlace() {
    return CallLines.nextPlace();
  }

  /** The session with one shard. */
  private static final class ShardSession {
    private final UUID id;
    private final TreeSet<Long> open = new TreeSet<>();
    private long next = 1;
    private boolean registered; // the shard knows the session
    private Deadline handover; // null until the shard has evicted the session
    private ShardSession evicted; // the session before this one while that has open writes; otherwise null
    private boolean ended; // the registration has succeeded or failed
    private BoroughException refused; // why the shard refused the session, until one waiting write has failed with it

    ShardSession(UUID id) {
      this.id = id;
    }

    boolean takesWrites() {
      if (evicted != null && (evicted.open.isEmpty() || evicted.handover.hasPassed())) {
        evicted = null;
      }
      return registered && handover == null && evicted == null;
    }
  }

  /**
   * One write with its attempts. It has a number of one shard's session from its first attempt until {@link #end} or
   * {@link #beginAnew}. Only that shard's log knows the outcome, even when the partition has come to another shard.
   *
   * <p>Thread: one after the other.
   */
  public final class Write {
    private final byte[] command;
    private final BiFunction<ShardId, WriteId, Future<?>> registration;
    private ShardSession session; // null before the write has its number
    private volatile ShardId shard; // of that session
    private ShardSession awaited; // whose registration the last attempt has waited for, or null
    private long sequence;
    private long place;

    private Write(byte[] command, BiFunction<ShardId, WriteId, Future<?>> registration) {
      this.command = command;
      this.registration = registration;
    }

    /**
     * Returns the message of the next attempt.
     *
     * @throws PendingException when the shard does not know the session yet
     * @throws BoroughException when the shard has refused the session, or when the write has a number of another shard
     */
    public WriteRequest attempt(ShardId to) {
      if (session == null) {
        number(this, to);
      } else if (!to.equals(shard)) {
        throw ErrorCode.STALE_EPOCH.failure("the partition of the write has come to shard " + to + " meanwhile");
      }
      synchronized (ClientSessions.this) {
        return new WriteRequest(to, new WriteId(session.id, sequence, session.open.first()), command);
      }
    }

    /** Sets what {@link #nextPlace} has returned when the write began, before it is sent. Returns this. */
    public Write at(long first) {
      place = first;
      return this;
    }

    byte[] command() {
      return command;
    }

    long place() {
      return place != 0 ? place : nextPlace();
    }

    /** Returns the shard that must get the next attempt, or null when any may. Any thread. */
    ShardId shard() {
      return shard;
    }

    /** Gives up the number, because the shard's log has refused it for ever. The next attempt gets another one. */
    void beginAnew() {
      end();
      session = null;
      shard = null;
    }

    /** Marks the write as ended: it is not sent again. */
    public void end() {
      if (session != null) {
        synchronized (ClientSessions.this) {
          session.open.remove(sequence);
        }
      }
    }

    /** Notes that the shard has evicted the session. The next write registers a new session. */
    public void forgetSession() {
      if (session != null) {
        synchronized (ClientSessions.this) {
          session.handover = session.handover != null ? session.handover : Deadline.after(ticker, HANDOVER_MS);
        }
      }
    }
  }

  /**
   * Returns a write that was not sent yet.
   *
   * @param registration sends the id that registers a session to a shard, and retries; called again only after the
   *     future that it returned has completed
   */
  public Write write(byte[] command, BiFunction<ShardId, WriteId, Future<?>> registration) {
    return new Write(command, registration);
  }

  /**
   * The consecutive numbers of a bundle's writes. The first number stands for all among the open ones, until
   * {@link #end}. Thread: one after the other.
   */
  public final class Numbers {
    private final ShardSession session;
    private final ShardId shard;
    private final WriteId firstId;
    private boolean firstGoesOn;

    private Numbers(ShardSession session, ShardId shard, WriteId firstId) {
      this.session = session;
      this.shard = shard;
      this.firstId = firstId;
    }

    public WriteId firstId() {
      return firstId;
    }

    /** Returns one of the writes, to go on alone with its number; otherwise as {@link ClientSessions#write}. */
    public Write write(int index, byte[] command, BiFunction<ShardId, WriteId, Future<?>> registration) {
      Write write = new Write(command, registration);
      write.session = session;
      write.shard = shard;
      write.sequence = firstId.sequence() + index;
      firstGoesOn |= index == 0;
      synchronized (ClientSessions.this) {
        assert session.open.contains(firstId.sequence()) || broken("a write goes on after the end of its bundle");
        session.open.add(write.sequence);
      }
      return write;
    }

    /** Marks the writes as ended, except those that go on alone. */
    public void end() {
      if (!firstGoesOn) {
        synchronized (ClientSessions.this) {
          session.open.remove(firstId.sequence());
        }
      }
    }
  }

  /** Returns the next numbers of a shard's session, or null while no session is registered. */
  public synchronized Numbers numbers(ShardId shard, int count) {
    ShardSession session = byShard.get(shard);
    if (session == null || !session.takesWrites()) {
      return null;
    }
    long first = session.next;
    session.next += count;
    session.open.add(first);
    return new Numbers(session, shard, new WriteId(session.id, first, session.open.first()));
  }

  /** Returns whether a write has a number of the shard's session and has not ended. */
  public synchronized boolean hasOpenWrites(ShardId shard) {
    ShardSession session = byShard.get(shard);
    return session != null && !session.open.isEmpty();
  }

  /** Gives a write its number in a shard's session; registers the session when there is none. */
  private void number(Write write, ShardId shard) {
    ShardSession fresh;
    synchronized (this) {
      ShardSession session = byShard.get(shard);
      if (session != null && session.takesWrites()) {
        write.session = session;
        write.shard = shard;
        write.sequence = session.next++;
        session.open.add(write.sequence);
        return;
      }
      if (write.awaited != null && write.awaited.refused != null) { // a later write must ask the shard again
        BoroughException refusal = write.awaited.refused;
        write.awaited.refused = null;
        throw refusal;
      }
      if (session != null && (!session.ended || session.registered && session.handover == null)) {
        write.awaited = session;
        throw pending(shard);
      }
      fresh = new ShardSession(ticker.environment().uuid());
      fresh.evicted = session == null ? null : session.handover != null ? session : session.evicted;
      write.awaited = fresh;
      byShard.put(shard, fresh);
    }
    try {
      write.registration.apply(shard, WriteId.registering(fresh.id)).onComplete(done -> end(fresh, done.cause()));
    } catch (RuntimeException e) {
      end(fresh, e);
    }
    throw pending(shard);
  }

  private synchronized void end(ShardSession fresh, Throwable failure) {
    fresh.ended = true;
    fresh.registered = failure == null;
    fresh.refused = failure == null ? null : permanent(Failures.of(failure));
  }

  /** Returns the failure, or null when another attempt may succeed. */
  private static BoroughException permanent(BoroughException failure) {
    return RetryPolicy.isUnknown(failure) || RetryPolicy.WRITE.again(failure, false) ? null : failure;
  }

  private static PendingException pending(ShardId shard) {
    return new PendingException(
        ErrorCode.NO_QUORUM.failure("shard " + shard + " does not know this node's session yet"));
  }

  /** Thrown when a call cannot be sent yet, because the session of its shard is being registered. */
  static final class PendingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient BoroughException why;

    PendingException(BoroughException why) {
      super(why.getMessage(), null, false, false);
      this.why = why;
    }

    /** Returns the failure of the call if its deadline passes before that. */
    BoroughException why() {
      return why;
    }
  }
}
