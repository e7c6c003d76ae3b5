package io.borough.verticles.storage.feed;

import io.borough.KeyRange;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.message.feed.ChangeWriter;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.RecentWrite;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Decodes records into the page of one poll: the changes of its partitions and keys, in whole writes. One thread. */
final class PageBuilder implements EncodedCommand.Visitor<RuntimeException> {
  private static final int MAX_PAGE_BYTES = 1 << 20; // whatever a poll asks for

  private final FeedPoll poll;
  private final FeedScope scope;
  private final ErasedPartitions erased;
  private final byte[] from;
  private final byte[] to; // or null
  private final ChangeWriter page = new ChangeWriter();
  private byte[] entry; // of the record that is being read, as the time
  private long timeMs;
  private String requestId; // of the command that is being read
  private String timer; // the last that a command has ended
  private String sender; // of the last message that a command has taken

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

  /** Returns one write of a record. */
  static RecentWrite writeOf(FeedScope scope, ErasedPartitions erased, FeedRecord record, int write) {
    PageBuilder builder = unbounded(scope, erased);
    builder.addWrite(record, write);
    String task = record.commandOf(write).conditions().stream().filter(TaskCondition::isOne).map(TaskCondition::of)
        .flatMap(each -> each instanceof TaskCondition.IsStarted ended ? Stream.of(ended.key()) : Stream.empty())
        .findFirst().orElse(null);
    return new RecentWrite(builder.page.toBuffer(), builder.timer, builder.sender, task);
  }

  /** Returns what has expired in a record. */
  static RecentWrite expiryOf(FeedScope scope, ErasedPartitions erased, FeedRecord record) {
    PageBuilder builder = unbounded(scope, erased);
    builder.addExpired(record);
    return new RecentWrite(builder.page.toBuffer(), null, null, null);
  }

  private static PageBuilder unbounded(FeedScope scope, ErasedPartitions erased) {
    return new PageBuilder(new FeedPoll(scope, 0, 0, Integer.MAX_VALUE, true, false), erased);
  }

  /** Adds a record's writes after a revision while they fit. Returns the revision up to which the page is complete. */
  private long add(FeedRecord record, long after) {
    for (int write = 0; write < record.writeCount(); write++) {
      long revision = record.revisionOf(write);
      if (revision > after && isWanted(record.partitionOf(write), revision)) {
        int before = page.length();
        addWrite(record, write);
        if (!keepSince(before)) {
          return revision - 1;
        }
      }
    }
    int before = page.length();
    addExpired(record);
    return keepSince(before) ? record.revision() : record.revision() - 1;
  }

  private void addWrite(FeedRecord record, int write) {
    entry = record.entry();
    timeMs = record.timeMs();
    requestId = null;
    EncodedCommand command = record.commandOf(write);
    page.begin(record.revisionOf(write), record.timeOfDayMs(), entry, command.nameAt(), command.nameLength());
    command.forEach(this);
    for (FeedRecord.Removed parts : record.removed()) {
      if (parts.revision() == record.revisionOf(write)) {
        expire(parts.prefix(), true);
      }
    }
    page.end(requestId);
  }

  private void addExpired(FeedRecord record) {
    for (FeedRecord.Expired expired : record.expired()) {
      if (isWanted(expired.partition(), record.revision())) {
        byte[] name = expired.partition().getBytes(StandardCharsets.UTF_8);
        page.begin(record.revision(), record.timeOfDayMs(), name, 0, name.length);
        expire(expired.key(), expired.isAnchor());
        page.end(null);
      }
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

  private void expire(Buffer key, boolean isAnchor) {
    if (isAnchor) {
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
  public void putUntil(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isAnchor) {
    if (expiresMs > timeMs) {
      addPut(key, keyLength, value, valueLength, expiresMs);
    } else {
      expire(part(key, keyLength), isAnchor); // as the store does with what has expired before it is written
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
    if (atMs != 0) { // otherwise the timer is cancelled
      timer = new String(entry, id, idLength, StandardCharsets.UTF_8);
    }
  }

  @Override
  public void outbox(OutboxChange change) {
    if (change instanceof OutboxChange.SetMark mark) {
      sender = mark.sender();
    }
  }

  @Override
  public void task(TaskChange change) {
    // no change of an entry
  }
}
