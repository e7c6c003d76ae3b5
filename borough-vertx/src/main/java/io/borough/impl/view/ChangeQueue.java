package io.borough.impl.view;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeStream;
import io.borough.impl.message.feed.SnapshotProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The changes that a follower has read and not yet stored. It pauses the feed when it is full. Thread: the keeper's
 * context.
 */
final class ChangeQueue {
  static final int MAX_STEP_CHANGES = 8_192; // a step takes a read and a write, both slow in a busy cluster

  private static final int MAX_CHANGES = 2 * MAX_STEP_CHANGES; // the next step is read while one is written
  private static final long MAX_BYTES = 4 << 20;
  private static final int MIN_ENTRIES = 16;
  private static final int STEPS_OF_ENTRIES = 3;

  private final ChangeStream feed;
  private final ViewScope scope;
  private final Deque<Item> items = new ArrayDeque<>();
  private long bytes;
  private long cursorBytes; // in the heap, about; a cursor grows with the shards, so each step measures one
  private int maxEntries = MIN_ENTRIES; // how many items may wait, if the last is an entry of a snapshot
  private boolean paused;
  private ChangeCursor position;
  private ChangeCursor newest; // that the feed has had

  /** A change that may change rows, or a mark of a snapshot. */
  static final class Item {
    private final Change change;
    private ChangeCursor after; // null within a write
    private long cursorBytes; // 0 if an earlier item has the same cursor
    private boolean skipped;

    private Item(Change change) {
      this.change = change;
    }

    Change change() {
      return change;
    }

    /** Returns a cursor from which the feed has everything behind this item, or null. */
    ChangeCursor after() {
      return after;
    }

    /** Returns whether readers may see the rows as they are behind this item. */
    boolean endsWrite() {
      return after != null;
    }

    boolean isMark() {
      return change.isMark();
    }

    private boolean isEntry() {
      return !isMark() && change.time() == null;
    }

    boolean isSkipped() {
      return skipped;
    }

    void skip() {
      skipped = true;
    }

    private long bytes() {
      return cursorBytes + (change.isMark() ? 0 : change.partition().length())
          + (change.key() == null ? 0 : change.key().length())
          + (change.value() == null ? 0 : change.value().length());
    }
  }

  /** Makes the queue of a feed that begins after a cursor or a progress, or with a snapshot if it is null. */
  ChangeQueue(ChangeStream feed, ViewScope scope, ChangeCursor position) {
    this.feed = feed;
    this.scope = scope;
    this.position = position;
  }

  /** Takes the event that the feed is delivering. */
  void add(Change change) {
    boolean begins = change.kind() == Change.Kind.SNAPSHOT_BEGIN;
    boolean ends = change.kind() == Change.Kind.SNAPSHOT_END;
    if (begins || ends || scope.includes(change)) {
      items.add(new Item(change));
      bytes += items.getLast().bytes();
    }
    if (change.last()) {
      ChangeCursor cursor = feed.cursor();
      Item last = items.peekLast();
      if (last == null) {
        position = cursor;
      } else {
        last.after = cursor;
        if (cursor != newest && last.cursorBytes == 0) {
          cursorBytes = cursorBytes > 0 ? cursorBytes : 2L * cursor.toString().length();
          last.cursorBytes = cursorBytes;
          bytes += cursorBytes;
        }
      }
      newest = cursor;
    }
    if (!paused && isFull()) {
      paused = true;
      feed.pause();
    }
  }

  /**
   * A build takes entries for a few steps only. Its stored progress is as old as the first item, and the history must
   * reach back that far after a takeover.
   */
  private boolean isFull() {
    return items.size() >= MAX_CHANGES || bytes >= MAX_BYTES || items.size() >= maxEntries && items.getLast().isEntry();
  }

  /**
   * Returns what the next write of the view takes: one mark, or whole writes. A write is split only when it is too
   * large. The list is empty while the rest of the first write is still coming.
   */
  List<Item> next(int limit) {
    if (!items.isEmpty() && items.getFirst().isMark()) {
      return List.of(items.getFirst());
    }
    List<Item> first = items.stream().limit(limit).takeWhile(item -> !item.isMark()).toList();
    List<Item> whole = wholeWrites(first);
    return whole.isEmpty() && (paused || first.size() < items.size()) ? first : whole;
  }

  /** Returns the items up to the end of the last write that they have whole. */
  static List<Item> wholeWrites(List<Item> some) {
    int count = some.size();
    while (count > 0 && !some.get(count - 1).endsWrite()) {
      count--;
    }
    return some.subList(0, count);
  }

  /**
   * Returns the position behind the first items. Within a write of a build there is none, because the progress before
   * that write may not have begun its arc.
   */
  ChangeCursor positionAfter(int count) {
    ChangeCursor after = position;
    Iterator<Item> each = items.iterator();
    for (int i = 0; i < count; i++) {
      Item item = each.next();
      after = item.endsWrite() ? item.after : after instanceof SnapshotProgress ? null : after;
    }
    return after;
  }

  /** Removes the first items, whose rows are stored. */
  void remove(int count) {
    position = positionAfter(count);
    cursorBytes = 0;
    maxEntries = Math.max(Math.max(MIN_ENTRIES, STEPS_OF_ENTRIES * count), maxEntries - maxEntries / 8);
    for (int i = 0; i < count; i++) {
      bytes -= items.remove().bytes();
    }
    if (paused && !isFull()) {
      paused = false;
      feed.resume();
    }
  }

  /** Returns the oldest change, or null. */
  Change first() {
    return items.isEmpty() ? null : items.getFirst().change;
  }

  int size() {
    return items.size();
  }
}
