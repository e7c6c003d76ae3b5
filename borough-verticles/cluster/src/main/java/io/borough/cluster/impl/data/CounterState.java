package io.borough.cluster.impl.data;

import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * A counter's partition at one moment. The key {@code value} holds 01 and eight bytes, big-endian. Each key {@code
 * wait/ID} is the ticket of a node that waits to write; it holds 01, and expires.
 *
 * @param value 0 for a counter that was never written
 * @param revision of the value; 0 if it was never written
 * @param tickets their keys, the oldest first
 */
record CounterState(long value, long revision, List<Buffer> tickets) {
  private static final byte VERSION = 1;
  private static final String TICKET_PREFIX = "wait/";

  static CounterState of(List<Entry> entries) {
    Entry stored = entries.stream().filter(entry -> entry.key().equals(valueKey())).findAny()
        .orElse(new Entry(null, null, 0));
    List<Buffer> tickets = entries.stream()
        .filter(entry -> entry.expiresAt() != null && entry.key().toString().startsWith(TICKET_PREFIX))
        .sorted(Comparator.comparingLong(Entry::revision)).map(Entry::key).toList();
    return new CounterState(decode(stored.value()), stored.revision(), tickets);
  }

  static Buffer valueKey() {
    return Buffer.buffer("value");
  }

  static Buffer ticketKey(UUID id) {
    return Buffer.buffer(TICKET_PREFIX + id);
  }

  static Buffer ticketValue() {
    return Buffer.buffer().appendByte(VERSION);
  }

  static Buffer encode(long value) {
    return Buffer.buffer().appendByte(VERSION).appendLong(value);
  }

  static long decode(Buffer stored) {
    if (stored == null) {
      return 0;
    }
    if (stored.length() != 1 + Long.BYTES || stored.getByte(0) != VERSION) {
      throw ErrorCode.FORMAT_TOO_NEW.failure("a shared counter's " + stored.length() + " bytes are not of format 1");
    }
    return stored.getLong(1);
  }
}
