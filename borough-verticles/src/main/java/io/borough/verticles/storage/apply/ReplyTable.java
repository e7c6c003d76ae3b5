package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.GeneratedId;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.ReplyRecord;
import io.borough.verticles.storage.format.SharedReplies;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.rocksdb.RocksDBException;

/**
 * Keeps the replies to requests with generated ids in their callers' sessions: one record for each session and log
 * entry, and in memory the numbers that each record has.
 *
 * <p>A record is removed when its caller has released all its replies, or when they have expired by the log's clock.
 * None is evicted. A reply that is large, or that finds the table full, is not taken, and gets a record of its own. The
 * table is the same on every replica, because only the log decides; other bounds need a feature level of their own.
 *
 * <p>The records of an entry with several sessions are stored as one {@link SharedReplies}, so that the entry's writes
 * do not grow with its callers.
 *
 * <p>Threads: one at a time changes it, and readers call {@link #find} and {@link #nextExpiryMs}. The table must not be
 * used after a failed write.
 *
 * @see "docs/internals/decisions/0014-replies-in-sessions.md"
 */
public final class ReplyTable {
  /** The place of a reply that no session has or has released. */
  public static final long NONE = -1;

  /** The place of a reply that its caller has released, whether or not there was one. */
  public static final long RELEASED = -2;

  /** The most bytes of one reply, because a repeated request reads a whole record. */
  public static final int MAX_REPLY_BYTES = 1_024;

  /** The most replies of all sessions; each takes some 70 bytes of the heap, and a node has many replicas. */
  public static final int MAX_REPLIES = 32_768;

  /** The most records of all sessions, and so the most sessions. */
  public static final int MAX_RECORDS = 4_096;

  private static final long EXPIRY_STEP_MS = 1_000; // so that expire walks the sessions at most once a second

  private final Map<UUID, ReplySession> byId = new HashMap<>();
  private final Map<Long, Integer> shared = new HashMap<>(); // by log index, how many of its parts are not removed
  private final List<ReplySession> opened = new ArrayList<>(); // by the entry that is being applied
  private final List<byte[]> removed = new ArrayList<>(); // likewise, the keys of records
  private int replies;
  private int records;
  private long index;
  private volatile long nextExpiryMs = ExpiryIndex.NEVER;

  private ReplyTable() {}

  /**
   * Reads the sessions of a store.
   *
   * @param timeMs the log's clock at the store's last entry
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when a record cannot be read
   */
  public static ReplyTable load(ReadableDb db, long timeMs) throws RocksDBException {
    ReplyTable table = new ReplyTable();
    RangeIterator.forEach(db, KeySpace.SESSION_REPLY.prefix(), each -> {
      byte[] key = each.key();
      if (!SharedReplies.isKey(key)) {
        table.restore(KeyLayout.session(key), KeyLayout.sessionIndex(key), 0, ReplyRecord.read(each.value()));
      }
    });
    RangeIterator.forEach(db, KeySpace.SESSION_REPLY.prefix(), each -> { // shared records are the later ones
      if (SharedReplies.isKey(each.key())) {
        table.restore(SharedReplies.index(each.key()), SharedReplies.read(each.value()), timeMs);
      }
    });
    table.nextExpiryMs =
        table.byId.values().stream().mapToLong(ReplySession::nextExpiryMs).min().orElse(ExpiryIndex.NEVER);
    return table;
  }

  private void restore(long entryIndex, SharedReplies stored, long timeMs) {
    for (SharedReplies.Part part : stored.parts()) {
      if (part.record().expiresMs() > timeMs) {
        shared.merge(entryIndex, 1, Integer::sum);
        restore(part.session(), entryIndex, Math.min(part.oldestIndex(), entryIndex), part.record());
      }
    }
  }

  private void restore(UUID id, long entryIndex, long oldestIndex, ReplyRecord record) {
    ReplySession session = byId.computeIfAbsent(id, ReplySession::new);
    count(session, -1);
    session.open(entryIndex);
    while (session.oldestIndex() < oldestIndex) {
      removeOldest(session);
    }
    session.advance(record.firstOpen(), record.expiresMs());
    record.replies().forEach(session::add);
    session.close();
    count(session, 1);
  }

  private void removeOldest(ReplySession session) {
    long oldest = session.removeOldest();
    if (!shared.containsKey(oldest)) {
      removed.add(KeyLayout.replySession(session.id(), oldest));
    } else if (shared.compute(oldest, (key, parts) -> parts == 1 ? null : parts - 1) == null) {
      removed.add(SharedReplies.key(oldest));
    }
  }

  private void count(ReplySession session, int sign) {
    replies += sign * session.replies();
    records += sign * session.records();
  }

  /** Returns the index of the log entry whose record has a request's reply, {@link #NONE} or {@link #RELEASED}. */
  public synchronized long find(GeneratedId request) {
    ReplySession session = byId.get(request.session());
    return session == null ? NONE : session.find(request.sequence());
  }

  /** Returns whether a session's record has a request's reply. */
  synchronized boolean has(GeneratedId request) {
    ReplySession session = byId.get(request.session());
    return session != null && session.has(request.sequence());
  }

  /** Returns a time of the log's clock before which no record expires, or {@link ExpiryIndex#NEVER}. */
  public long nextExpiryMs() {
    return nextExpiryMs;
  }

  /** Returns the log index of the oldest record, or {@link Long#MAX_VALUE} when there is none. Any thread. */
  public synchronized long oldestIndex() {
    return byId.values().stream().mapToLong(ReplySession::oldestIndex).min().orElse(Long.MAX_VALUE);
  }

  /** Begins an entry, and removes the records that have expired. */
  void begin(long entryIndex, long timeMs) {
    index = entryIndex;
    if (timeMs >= nextExpiryMs) {
      expire(timeMs);
    }
  }

  /**
   * Has the next entry remove all records. No log entry records that, so it is only for the store that all replicas of
   * a new group copy.
   */
  public void expireAll() {
    expire(Long.MAX_VALUE);
  }

  private synchronized void expire(long timeMs) {
    long nextMs = ExpiryIndex.NEVER;
    for (ReplySession session : byId.values()) {
      count(session, -1);
      while (session.records() > 0 && session.nextExpiryMs() <= timeMs) {
        removeOldest(session);
      }
      count(session, 1);
      nextMs = Math.min(nextMs, session.nextExpiryMs());
    }
    byId.values().removeIf(session -> session.records() == 0);
    nextExpiryMs = nextMs;
  }

  /**
   * Releases a session's replies below its first open number, and adds a reply.
   *
   * @param expiresMs until when the reply is kept at least, unless it is released
   * @return false when the reply is not added, because it is large or the table is full
   */
  synchronized boolean add(UUID id, ReplyRecord.Reply reply, long firstOpen, long expiresMs) {
    ReplySession session = byId.get(id);
    if (session == null || !session.isOpen()) {
      boolean releases = session != null && session.releasesOldest(firstOpen); // then the new record replaces one
      boolean isFull = records >= Probes.limit("the records of a reply table", MAX_RECORDS, 2);
      if (!releases && (isFull || !takes(reply))) {
        return false;
      }
      session = byId.computeIfAbsent(id, ReplySession::new);
      session.open(index);
      records++;
      opened.add(session);
    }
    count(session, -1);
    session.advance(firstOpen, (expiresMs / EXPIRY_STEP_MS + 1) * EXPIRY_STEP_MS);
    while (session.releasesOldest(firstOpen)) {
      removeOldest(session);
    }
    count(session, 1);
    if (!takes(reply)) {
      return false;
    }
    replies += session.add(reply) ? 1 : 0;
    return true;
  }

  private boolean takes(ReplyRecord.Reply reply) {
    return reply.length() <= MAX_REPLY_BYTES && replies < Probes.limit("the replies of a table", MAX_REPLIES, 3);
  }

  /**
   * Ends an entry: adds the new records to its batch, and the deletions of those that were removed. While the store has
   * shared records, each new record is shared too, because only those say which earlier parts are removed.
   *
   * @param mayShare whether the entry's feature level has {@link SharedReplies}
   */
  void finish(RawWriteBatch batch, boolean mayShare) {
    if (mayShare && opened.size() > 1 || !shared.isEmpty() && !opened.isEmpty()) {
      List<SharedReplies.Part> parts = new ArrayList<>(opened.size());
      opened.forEach(each -> parts.add(new SharedReplies.Part(each.id(), each.oldestIndex(), each.close())));
      batch.put(SharedReplies.key(index), new SharedReplies(parts).toBytes());
      shared.put(index, parts.size());
    } else {
      opened.forEach(each -> batch.put(KeyLayout.replySession(each.id(), index), each.close().toBytes()));
    }
    for (ReplySession session : opened) {
      nextExpiryMs = Math.min(nextExpiryMs, session.nextExpiryMs());
    }
    opened.clear();
    removed.forEach(batch::delete);
    removed.clear();
  }

  /** See {@link StoreMemory#checkAtRest}. */
  boolean checkAtRest() {
    assert opened.isEmpty() && removed.isEmpty() || broken("entry " + index + " has left replies to the next one");
    assert shared.size() <= records && records <= MAX_RECORDS && replies <= MAX_REPLIES
        || broken("the table has " + replies + " replies in " + records + " records, " + shared.size() + " shared");
    if (byId.size() <= StoreMemory.MAX_RECOUNTED) {
      int foundReplies = 0;
      int foundRecords = 0;
      for (ReplySession session : byId.values()) {
        assert session.checkAtRest();
        assert session.nextExpiryMs() >= nextExpiryMs || broken("a reply expires unnoticed before " + nextExpiryMs);
        foundReplies += session.replies();
        foundRecords += session.records();
      }
      assert foundReplies == replies || broken("the table counts " + replies + " replies for " + foundReplies);
      assert foundRecords == records || broken("the table counts " + records + " records for " + foundRecords);
    }
    return true;
  }
}
