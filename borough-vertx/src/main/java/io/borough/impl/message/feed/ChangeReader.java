package io.borough.impl.message.feed;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.KeyRange;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Decodes what a {@link ChangeWriter} has encoded, one change at a time, so that a page that waits takes no more memory
 * than its bytes. Its methods throw {@link WireFormatException} when the bytes are no page. One thread.
 */
public final class ChangeReader implements Iterator<Change> {
  private final WireReader page;
  private final KeyRange range;
  private Group group; // of the next change; null at the end

  private record Group(long revision, Instant time, String partition, WireReader changes, String requestId) {}

  /**
   * Reads a page.
   *
   * @param range to which clears are cut
   */
  public ChangeReader(Buffer changes, KeyRange range) {
    this.page = new WireReader(changes);
    this.range = range;
    this.group = nextGroup();
  }

  private Group nextGroup() {
    return page.remaining() == 0 ? null : new Group(
        page.int64(), Instant.ofEpochMilli(page.int64()), page.text(), page.part(page.int32()), page.nullableText());
  }

  @Override
  public boolean hasNext() {
    return group != null;
  }

  @Override
  public Change next() {
    if (group == null) {
      throw new NoSuchElementException();
    }
    WireReader wire = group.changes();
    int kind = wire.int8();
    return switch (kind) {
      case ChangeWriter.PUT -> change(Kind.PUT, wire.buffer(), wire.nullableBuffer(), null, null);
      case ChangeWriter.PUT_EXPIRING ->
          change(Kind.PUT, wire.buffer(), wire.nullableBuffer(), null, Instant.ofEpochMilli(wire.int64()));
      case ChangeWriter.DELETE -> change(Kind.DELETE, wire.buffer(), null, null, null);
      case ChangeWriter.EXPIRED -> change(Kind.EXPIRED, wire.buffer(), null, null, null);
      case ChangeWriter.CLEAR -> change(Kind.CLEAR, null, null, cut(wire.buffer(), wire.nullableBuffer()), null);
      case ChangeWriter.DROPPED -> change(Kind.DROPPED, null, null, null, null);
      default -> throw new WireFormatException("a change of kind " + kind);
    };
  }

  private Change change(Kind kind, Buffer key, Buffer value, KeyRange cleared, Instant expiresAt) {
    Group own = group;
    if (own.changes().remaining() == 0) {
      group = nextGroup();
    }
    boolean last = group == null || group.revision() != own.revision();
    return new Change(
        kind, own.partition(), key, value, cleared, own.revision(), own.time(), expiresAt, own.requestId(), last);
  }

  private KeyRange cut(Buffer from, Buffer to) {
    Buffer start = isBefore(from, range.startInclusive()) ? range.startInclusive() : from;
    Buffer end = range.endExclusive();
    return KeyRange.all().gte(start.length() == 0 ? null : start)
        .lt(end == null || to != null && isBefore(to, end) ? to : end);
  }

  private static boolean isBefore(Buffer key, Buffer other) {
    return Arrays.compareUnsigned(key.getBytes(), other.getBytes()) < 0;
  }
}
