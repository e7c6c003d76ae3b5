package io.borough;

import io.borough.impl.spi.KeyUpdates;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;

/**
 * Watches what the action of {@link Migration#forEachRow} puts into tables for one row, so that no row is converted
 * twice and no expiry is lost unnoticed. Thread: the actor's context.
 */
final class RowConversion {
  private final Turn turn;
  private final Declaration table;
  private final Buffer key;
  private final Duration left; // null when the row does not expire
  private boolean expiryAsked;
  private boolean expirySet;
  private Declaration lasting; // another table that has got a row without an expiry, or null

  RowConversion(Turn turn, Declaration table, Entry row) {
    this.turn = turn;
    this.table = table;
    this.key = row.key();
    this.left = row.expiresAt() == null ? null
        : Duration.ofMillis(Math.max(1, Duration.between(turn.now(), row.expiresAt()).toMillis()));
  }

  Duration timeToLive() {
    expiryAsked = true;
    return left;
  }

  /** Returns whether a key is that of the row. It is then rewritten where it lies, lest the walk meet it again. */
  boolean isOfRow(List<Buffer> places) {
    return places.contains(key);
  }

  Buffer key() {
    return key;
  }

  void notePut(Declaration target, Buffer storedKey, boolean expires) {
    if (storedKey.equals(key)) {
      expirySet = expires;
    } else if (target.key().equals(table.key())) {
      throw Declaration.invalid("a migration puts another key into " + table + " while it converts that table, so a"
          + " row could be converted twice: use a table of another name", null);
    } else if (!expires) {
      lasting = target;
    }
  }

  /** Keeps the row's expiry. Only the action knows whether a row of another table is a copy, or a sum that stays. */
  void end() {
    if (left == null) {
      return;
    } else if (lasting != null && !expiryAsked) {
      throw Declaration.invalid("a row of " + table + " expires, and its migration puts a row that does not into "
          + lasting + ": call timeToLive(), and pass it to put if the new row is to expire", null);
    }
    if (!expirySet && turn instanceof KeyUpdates updates) {
      updates.update(List.of(key), value -> value == null ? turn : turn.put(key, value, left));
    }
  }
}
