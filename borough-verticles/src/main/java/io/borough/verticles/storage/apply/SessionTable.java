package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.WriteId;
import io.borough.impl.probe.Probes;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDBException;

/**
 * Makes sure that a write that is sent again happens once. Keeps the results of writes that may be sent again in memory
 * and in the store, there in the same batch as the writes' changes.
 *
 * <p>The table is the same on every replica, because only the log, with its clock, decides. A session is removed when
 * it has written nothing for an hour of that clock; when there are too many sessions, the one idle for longest is
 * removed. A write of a removed session, or one below its session's first open write, is answered as EXPIRED. One
 * thread changes the table, and any may call {@link #isSettled}. The table must not be used after a failed write.
 *
 * @see "docs/internals/decisions/0006-sessions.md"
 */
public final class SessionTable {
  public static final long IDLE_MS = TimeUnit.HOURS.toMillis(1);

  /** Upper bounds of what is kept. */
  public record Bounds(int sessions, int answersOfOne, int answers) {
    public static final Bounds USUAL = new Bounds(10_000, 16_384, 262_144);
  }

  private static final Comparator<WriteSession> SILENT_FIRST =
      Comparator.comparingLong(WriteSession::lastIndex).thenComparing(WriteSession::id);

  private final Bounds bounds;
  private final Map<UUID, WriteSession> byId = new HashMap<>();
  private final TreeSet<WriteSession> bySilence = new TreeSet<>(SILENT_FIRST); // without those in touched
  private final Set<WriteSession> touched = new LinkedHashSet<>(); // by the entry being applied
  private final Set<WriteSession> ended = new LinkedHashSet<>(); // in the entry being applied
  private long answers;
  private long index;
  private long timeMs;

  private SessionTable(Bounds bounds) {
    this.bounds = new Bounds(Probes.limit("the sessions of a shard", bounds.sessions, 5),
        Probes.limit("the results of a session", bounds.answersOfOne, 8),
        Probes.limit("the results of all sessions", bounds.answers, 32));
  }

  /** Reads the sessions of a store. */
  static SessionTable load(ReadableDb db, Bounds bounds) throws RocksDBException {
    SessionTable sessions = new SessionTable(bounds);
    RangeIterator.forEach(db, KeySpace.SESSION.prefix(), each ->
        sessions.byId.computeIfAbsent(KeyLayout.session(each.key()), WriteSession::new)
            .restore(KeyLayout.sessionIndex(each.key()), each.value()));
    sessions.byId.values().forEach(session -> {
      sessions.bySilence.add(session);
      sessions.answers += session.size();
    });
    return sessions;
  }

  /** Begins an entry, and removes the sessions that were idle for too long. */
  synchronized void begin(long entryIndex, long entryTimeMs) {
    index = entryIndex;
    timeMs = entryTimeMs;
    while (!bySilence.isEmpty() && timeMs - bySilence.first().lastTimeMs() > IDLE_MS) {
      end(bySilence.first());
    }
  }

  /**
   * Returns the known result of a write: APPLIED for a registration, the first result of a repeated write, or EXPIRED.
   * Returns null when the write is new and may happen.
   */
  synchronized CommandResult answer(WriteId id) {
    WriteSession session = byId.get(id.session());
    if (session == null) {
      if (!id.registers()) {
        // the session was removed, so the results of its writes are unknown
        Probes.reached("a write comes from an evicted session");
        return new CommandResult(CommandResult.Status.EXPIRED, 0);
      }
      session = new WriteSession(id.session());
      byId.put(session.id(), session);
    }
    touch(session);
    if (id.registers()) {
      return new CommandResult(CommandResult.Status.APPLIED, 0);
    }
    answers -= session.size();
    session.forgetBelow(id.firstOpen());
    answers += session.size();
    return session.answer(id.sequence());
  }

  /** See {@link io.borough.verticles.statemachine.ShardStore#isSettled}. */
  public synchronized boolean isSettled(WriteId id) {
    WriteSession session = byId.get(id.session());
    return !id.registers() && (session == null || session.answer(id.sequence()) != null);
  }

  private void touch(WriteSession session) {
    if (touched.add(session)) {
      bySilence.remove(session);
      assert index > session.lastIndex() && timeMs >= session.lastTimeMs()
          || broken("entry " + index + " is older than its session's last entry " + session.lastIndex());
      session.touch(index, timeMs);
    }
  }

  /** Keeps the result of a new write. */
  synchronized void add(WriteId id, CommandResult outcome) {
    WriteSession session = byId.get(id.session());
    assert session.answer(id.sequence()) == null || broken("the write " + id + " gets a second result");
    assert touched.contains(session) || broken("the result of the write " + id + " would not be stored");
    answers -= session.size();
    session.add(id.sequence(), outcome, bounds.answersOfOne);
    answers += session.size();
  }

  /**
   * Ends an entry: adds the changed sessions to its batch.
   *
   * @param mayHaveRuns see {@link WriteSession#take}
   */
  synchronized void finish(RawWriteBatch batch, boolean mayHaveRuns) {
    bySilence.addAll(touched);
    for (WriteSession session : touched) {
      batch.put(KeyLayout.session(session.id(), index), session.take(mayHaveRuns));
      for (long spent : session.takeSpent()) {
        batch.delete(KeyLayout.session(session.id(), spent));
      }
      assert session.checkAtRest();
    }
    touched.clear();
    while (byId.size() > bounds.sessions || answers > bounds.answers && byId.size() > 1) {
      end(bySilence.first());
    }
    for (WriteSession session : ended) {
      for (long stored : session.stored()) {
        batch.delete(KeyLayout.session(session.id(), stored));
      }
    }
    ended.clear();
  }

  private void end(WriteSession session) {
    bySilence.remove(session);
    byId.remove(session.id());
    answers -= session.size();
    ended.add(session);
  }

  /** Returns the number of kept sessions. */
  public int size() {
    return byId.size();
  }

  /** Returns the number of kept results. */
  public long answers() {
    return answers;
  }

  /** See {@link StoreMemory#checkAtRest}. */
  boolean checkAtRest() {
    assert touched.isEmpty() && ended.isEmpty() || broken("entry " + index + " has left sessions to the next one");
    assert byId.size() == bySilence.size() && byId.size() <= bounds.sessions
        || broken("the table has " + byId.size() + " sessions, of which " + bySilence.size() + " can expire");
    assert byId.size() > StoreMemory.MAX_RECOUNTED || answers == recountAnswers()
        || broken("the sessions have " + recountAnswers() + " results, but the table counts " + answers);
    return true;
  }

  private long recountAnswers() {
    long sum = 0;
    for (WriteSession session : bySilence) {
      sum += session.size();
    }
    return sum;
  }
}
