package io.borough.verticles.storage.feed;

import io.borough.KeyRange;
import io.borough.impl.command.CommandView;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.ChangeWriter;
import io.borough.impl.message.FeedMessages.FeedPage;
import io.borough.impl.message.FeedMessages.FeedPoll;
import io.borough.impl.message.FeedMessages.FeedScope;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Decodes records into the page of one poll: the changes of its partitions and keys, in whole writes. One thread. */
final class PageBuilder implements CommandView.Visitor<RuntimeException> {
  private static final int MAX_PAGE_BYTES = 1 << 20; // whatever a poll asks for

  private final FeedPoll poll;
  private final FeedScope scope;
  private final ErasedPartitions erased;
  private final byte[] from;
  private final byte[] to; // or null
  private final ChangeWriter page = new ChangeWriter();
  private byte[] entry; // of the record that is being read, as the times
  private long timeMs;
  private long timeOfDayMs;
  private String requestId; // of the command that is being read

  private PageBuilder(FeedPoll poll, ErasedPartitions erased) {
    this.poll = poll;
    this.erased = erased;
    this.scope = poll.scope();
    this.from = scope.from().getBytes();
    this.to = scope.to() == null ? null : scope.to().getBytes();
  }

  /** Returns the page with the changes after a revision, from a slice that begins there. */
  static FeedPage pageOf(FeedPoll poll, long after, FeedSlice slice) {
    PageBuilder builder = new PageBuilder(poll, slice.erased());
    long end = slice.end();
    for (FeedRecord record : slice.records()) {
      long reached = builder.add(record, after);
      if (reached < record.revision()) {
        end = reached;
        break;
      }
    }
    return new FeedPage(builder.page.toBuffer(), end, slice.applied());
  }

  /** Adds a record's writes after a revision while they fit. Returns the revision up to which the page is complete. */
  private long add(FeedRecord record, long after) {
    entry = record.entry();
    timeMs = record.timeMs();
    timeOfDayMs = record.timeOfDayMs();
    for (int write = 0; write < record.writeCount(); write++) {
      long revision = record.revisionOf(write);
      if (revision > after && isWanted(record.partitionOf(write), revision)) {
        int before = page.length();
        CommandView command = record.commandOf(write);
        requestId = null;
        page.begin(revision, timeOfDayMs, entry, command.nameAt(), command.nameLength());
        command.forEach(this);
        page.end(requestId);
        if (!keepSince(before)) {
          return revision - 1;
        }
      }
    }
    int before = page.length();
    record.expired().forEach(expired -> add(expired, record.revision()));
    return keepSince(before) ? record.revision() : record.revision() - 1;
  }

  private void add(FeedRecord.Expired expired, long revision) {
    if (isWanted(expired.partition(), revision)) {
      byte[] name = expired.partition().getBytes(StandardCharsets.UTF_8);
      page.begin(revision, timeOfDayMs, name, 0, name.length);
      expire(expired.key(), expired.isLease());
      page.end(null);
    }
  }

  /** Removes the last write if it does not fit, and returns whether it stays. */
  private boolean keepSince(int before) {
    int maxBytes = Math.min(Probes.limit("the bytes of a feed's page", MAX_PAGE_BYTES, 256), poll.maxBytes());
    if (page.length() == before || page.length() <= maxBytes || before == 0 && poll.mayExceed()) {
      return true;
    }
    Probes.reached("a write does not fit into a feed's page");
    page.truncate(before);
    return false;
  }

  private boolean isWanted(String partition, long revision) {
    return scope.has(partition) && !erased.hides(partition, revision);
  }

  private boolean isWanted(byte[] bytes, int key, int length) {
    return Arrays.compareUnsigned(from, 0, from.length, bytes, key, key + length) <= 0
        && (to == null || Arrays.compareUnsigned(bytes, key, key + length, to, 0, to.length) < 0);
  }

  private void expire(Buffer key, boolean isLease) {
    if (isLease) {
      clear(key, KeyRange.prefix(key).endExclusive());
    } else if (isWanted(key.getBytes(), 0, key.length())) {
      page.delete(key.getBytes(), 0, key.length(), true);
    }
  }

  /** Adds a clear if a key can be in both its range and the feed's. */
  private void clear(Buffer first, Buffer end) {
    byte[] start = Arrays.compareUnsigned(first.getBytes(), from) < 0 ? from : first.getBytes();
    if (isWanted(start, 0, start.length) && (end == null || Arrays.compareUnsigned(start, end.getBytes()) < 0)) {
      page.clear(first, end);
    }
  }

  private Buffer part(int at, int length) {
    return Buffer.buffer(length).appendBytes(entry, at, length);
  }

  private void addPut(int key, int keyLength, int value, int valueLength, long expiresMs) {
    if (isWanted(entry, key, keyLength)) {
      page.put(entry, key, keyLength, value, scope.values() ? valueLength : -1, expiresMs);
    }
  }

  @Override
  public void put(int key, int keyLength, int value, int valueLength) {
    addPut(key, keyLength, value, valueLength, 0);
  }

  @Override
  public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {
    addPut(key, keyLength, value, valueLength, KeyLayout.expiryAfter(timeMs, ttlMs));
  }

  @Override
  public void putUntil(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isLease) {
    if (expiresMs > timeMs) {
      addPut(key, keyLength, value, valueLength, expiresMs);
    } else {
      expire(part(key, keyLength), isLease); // as the store does with what has expired before it is written
    }
  }

  @Override
  public void delete(int key, int keyLength) {
    if (isWanted(entry, key, keyLength)) {
      page.delete(entry, key, keyLength, false);
    }
  }

  @Override
  public void clear(int first, int firstLength, int end, int endLength) {
    clear(part(first, firstLength), endLength < 0 ? null : part(end, endLength));
  }

  @Override
  public void drop() {
    page.drop();
  }

  /** Notes the request's id as its turn was told it. An empty reply links two turns, and answers no request. */
  @Override
  public void storeReply(int id, int idLength, int reply, int replyLength, long keepMs) {
    if (requestId == null && replyLength > 0 && idLength > 0) {
      requestId = entry[id] == 0 ? HexFormat.of().formatHex(entry, id, id + idLength) // no caller's id begins so
          : new String(entry, id, idLength, StandardCharsets.UTF_8);
    }
  }

  @Override
  public void setTimer(int id, int idLength, int timer, int timerLength, long atMs) {
    // no change of an entry
  }

  @Override
  public void removeTimer(int id, int idLength, long atMs) {
    // no change of an entry
  }

  @Override
  public void outbox(OutboxChange change) {
    // no change of an entry
  }

  @Override
  public void task(TaskChange change) {
    // no change of an entry
  }
}
