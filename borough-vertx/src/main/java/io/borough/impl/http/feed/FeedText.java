package io.borough.impl.http.feed;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.error.BoroughException;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * Turns the items of a feed into the events of one response. A write becomes text change by change, and a value slice
 * by slice, so that a large write is never in memory as text.
 */
final class FeedText {
  private final FeedFraming framing;
  private final ChangeFormat format;
  private String partition; // of the event that has begun; null between events
  private JsonField value; // the value of which a rest is to be appended, or null
  private int heldBytes; // the length of that value, all of which stays in memory while a part of it is sent
  private ChangeCursor closing; // the cursor that ends the event after the present change, or null
  private ChangeCursor sent; // the last cursor that an event has had, or null

  FeedText(FeedFraming framing, ChangeFormat format) {
    this.framing = framing;
    this.format = format;
  }

  /**
   * Appends an item, of which a {@linkplain #hasRest rest} may remain.
   *
   * @param cursor the feed's cursor if the item is the last of its write; otherwise null
   */
  void append(Buffer out, Change change, ChangeCursor cursor) {
    if (change.isMark()) {
      appendMark(out, switch (change.kind()) {
        case SNAPSHOT_BEGIN -> "snapshot";
        case SNAPSHOT_END -> "snapshot-end";
        case CAUGHT_UP -> "caught-up";
        default -> "progress";
      }, cursor);
      return;
    }
    if (partition != null && !partition.equals(change.partition())) {
      endWrite(out, true, sent); // one expiry of several partitions: the cursor moves with its last event
    }
    if (partition == null) {
      beginWrite(out, change);
    } else {
      out.appendByte((byte) ',');
    }
    closing = cursor;
    value = format.begin(out, change);
    if (value == null) {
      endChange(out);
    } else {
      heldBytes = Math.max(change.value().length(), value.length());
    }
  }

  /** Returns whether {@link #appendRest} must be called before the next item. */
  boolean hasRest() {
    return value != null;
  }

  /** Appends a slice of the present change. */
  void appendRest(Buffer out) {
    if (value.appendSlice(out)) {
      value = null;
      endChange(out);
    }
  }

  /** Returns the bytes of the value that waits to be appended. */
  int heldBytes() {
    return value == null ? 0 : heldBytes;
  }

  /** Returns whether an event has begun and not ended, so that no other can be appended. */
  boolean isWithinEvent() {
    return partition != null;
  }

  /** Returns whether the last event has had another cursor. */
  boolean isNew(ChangeCursor cursor) {
    return !Objects.equals(cursor, sent);
  }

  /** Appends an event that has only a cursor. It has data, because not every browser heeds an id without data. */
  void appendProgress(Buffer out, ChangeCursor cursor) {
    appendMark(out, "progress", cursor);
  }

  /** Appends a failure, with a cursor unless that is null. */
  void appendFailure(Buffer out, BoroughException failure, ChangeCursor cursor) {
    framing.begin(out, "failure", true);
    out.appendString("\"code\":\"" + failure.code() + "\",\"number\":" + failure.code().number() + ",\"message\":");
    JsonField.appendString(out, failure.toJson().getString("message"));
    end(out, cursor);
  }

  private void appendMark(Buffer out, String type, ChangeCursor cursor) {
    framing.begin(out, type, false);
    end(out, cursor);
  }

  private void beginWrite(Buffer out, Change change) {
    partition = change.partition();
    framing.begin(out, FeedFraming.WRITE, true);
    out.appendString("\"partition\":");
    JsonField.appendString(out, partition);
    out.appendString(",\"revision\":" + change.revision());
    if (change.time() != null) {
      out.appendString(",\"time\":\"" + change.time() + "\"");
    }
    if (change.requestId() != null && format.showsRequestIds()) {
      out.appendString(",\"requestId\":");
      JsonField.appendString(out, change.requestId());
    }
    out.appendString(",\"changes\":[");
  }

  private void endChange(Buffer out) {
    out.appendByte((byte) '}');
    if (closing != null) {
      endWrite(out, false, closing);
    }
  }

  private void endWrite(Buffer out, boolean more, ChangeCursor cursor) {
    partition = null;
    out.appendString(more ? "],\"more\":true" : "]");
    end(out, cursor);
  }

  private void end(Buffer out, ChangeCursor cursor) {
    sent = cursor;
    framing.end(out, cursor == null ? null : cursor.toString());
  }
}
