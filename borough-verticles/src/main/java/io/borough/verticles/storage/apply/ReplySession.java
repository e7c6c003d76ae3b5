package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.ReplyRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Knows which of one session's {@link ReplyRecord}s has the reply to which request. The replies themselves are in the
 * store alone.
 *
 * <p>Records leave oldest first, and none expires before an older one. So the newest record, which has the first open
 * number, stays for as long as any released reply would have been kept. Threads: those of the {@link
 * ReplyTable}, whose lock guards what {@link #find} reads.
 */
final class ReplySession {
  private static final int SHRINK_FROM_REPLIES = 2_048;

  private final UUID id;
  private final ArrayDeque<Stored> records = new ArrayDeque<>(2); // oldest first
  private Map<Long, Stored> byNumber = new HashMap<>();
  private int mostReplies; // that this map has had
  private List<ReplyRecord.Reply> added; // by the entry that is being applied; null when it has no record here
  private long firstOpen;

  /** What is known of one record. */
  private static final class Stored {
    private final long index;
    private long[] numbers; // null until its entry ends
    private long highest;
    private long expiresMs;

    Stored(long index, long expiresMs) {
      this.index = index;
      this.expiresMs = expiresMs;
    }
  }

  ReplySession(UUID id) {
    this.id = id;
  }

  UUID id() {
    return id;
  }

  int records() {
    return records.size();
  }

  int replies() {
    return byNumber.size();
  }

  /** See {@link ReplyTable#find}. */
  long find(long sequence) {
    if (sequence < firstOpen) {
      return ReplyTable.RELEASED;
    }
    Stored record = byNumber.get(sequence);
    return record == null ? ReplyTable.NONE : record.index;
  }

  /** Returns whether a record has a reply, which may be released. */
  boolean has(long sequence) {
    return byNumber.containsKey(sequence);
  }

  /** Returns whether the entry that is being applied has a record in this session. */
  boolean isOpen() {
    return added != null;
  }

  /** Begins the record of an entry. */
  void open(long index) {
    records.add(new Stored(index, records.isEmpty() ? 0 : records.getLast().expiresMs));
    added = new ArrayList<>();
  }

  /** Raises the first open number, and keeps the open record until a time at least. */
  void advance(long nextFirstOpen, long expiresMs) {
    firstOpen = Math.max(firstOpen, nextFirstOpen);
    records.getLast().expiresMs = Math.max(records.getLast().expiresMs, expiresMs);
  }

  /** Adds a reply to the open record. Returns false when the session has one with its number, which stays. */
  boolean add(ReplyRecord.Reply reply) {
    Stored record = records.getLast();
    if (byNumber.putIfAbsent(reply.sequence(), record) != null) {
      return false;
    }
    record.highest = Math.max(record.highest, reply.sequence());
    added.add(reply);
    return true;
  }

  /** Ends the open record, and returns it. */
  ReplyRecord close() {
    Stored record = records.getLast();
    record.numbers = new long[added.size()];
    Arrays.setAll(record.numbers, i -> added.get(i).sequence());
    ReplyRecord closed = new ReplyRecord(firstOpen, record.expiresMs, added);
    added = null;
    return closed;
  }

  /** Returns whether the oldest record is closed, and all its replies are released once this number is the first. */
  boolean releasesOldest(long nextFirstOpen) {
    Stored oldest = records.getFirst();
    return oldest.numbers != null && oldest.highest < Math.max(firstOpen, nextFirstOpen);
  }

  /** Returns when the oldest record expires, or {@link ExpiryIndex#NEVER} when there is none. */
  long nextExpiryMs() {
    return records.isEmpty() ? ExpiryIndex.NEVER : records.getFirst().expiresMs;
  }

  /** Returns the log index of the oldest record. */
  long oldestIndex() {
    return records.getFirst().index;
  }

  /** Removes the oldest record, which is closed, and returns its log index. */
  long removeOldest() {
    Stored oldest = records.removeFirst();
    mostReplies = Math.max(mostReplies, byNumber.size());
    for (long sequence : oldest.numbers) {
      byNumber.remove(sequence);
    }
    if (mostReplies >= SHRINK_FROM_REPLIES && byNumber.size() < mostReplies / 16) {
      byNumber = new HashMap<>(byNumber); // a map keeps its largest table, and a session lives as long as its node
      mostReplies = 0;
    }
    return oldest.index;
  }

  /** See {@link StoreMemory#checkAtRest}. */
  boolean checkAtRest() {
    if (isOpen() || records.isEmpty()) {
      return broken("a session of replies is left open or empty");
    }
    Stored oldest = records.getFirst();
    assert oldest.expiresMs <= records.getLast().expiresMs || broken("a session's newest record expires first");
    assert records.size() > 1 || oldest.numbers.length == replies() || broken("a reply outlives its record");
    return true;
  }
}
