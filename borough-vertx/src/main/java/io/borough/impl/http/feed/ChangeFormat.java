package io.borough.impl.http.feed;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.log.HiddenCauses;
import io.vertx.core.buffer.Buffer;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Which changes a feed's response has, and how each is written as a JSON object. Immutable. */
public abstract class ChangeFormat {
  public ChangeFormat() {}

  /**
   * Returns the format of stored keys and values.
   *
   * @param base64 whether keys and values are base64, and not text
   * @param valueBytes the most bytes that are sent of a value, together with its size; null for whole values
   */
  public static ChangeFormat stored(boolean base64, Long valueBytes) {
    return new Stored(base64, valueBytes);
  }

  /** Returns the format of the decoded keys and values of one declaration. */
  public static ChangeFormat declared(DeclaredFeed<?, ?> feed) {
    return declared(feed, HiddenCauses::hide);
  }

  /** Returns that format with a function that gives what the client sees of the reason why a row is unreadable. */
  public static ChangeFormat declared(DeclaredFeed<?, ?> feed, UnaryOperator<String> causes) {
    return new DeclaredFormat<>(feed, causes);
  }

  /** Returns the options of a feed whose changes this format can write. Throws when there is no such feed. */
  ChangeOptions narrow(ChangeOptions options) {
    return options;
  }

  /** Returns whether a write shows its request's id, which may be another user's {@code Idempotency-Key}. */
  public boolean showsRequestIds() {
    return true;
  }

  /** Appends the object of a change up to its value, and returns that value, or null when none follows. */
  public abstract JsonField begin(Buffer out, Change change);

  static String kindOf(Change change) {
    return change.kind().name().toLowerCase(Locale.ROOT);
  }

  static void appendExpiry(Buffer out, Change change) {
    if (change.expiresAt() != null) {
      out.appendString(",\"expires\":\"" + change.expiresAt() + "\"");
    }
  }

  private static final class Stored extends ChangeFormat {
    private final boolean base64;
    private final Long valueBytes;

    Stored(boolean base64, Long valueBytes) {
      this.base64 = base64;
      this.valueBytes = valueBytes;
    }

    @Override
    public JsonField begin(Buffer out, Change change) {
      out.appendString("{\"kind\":\"" + kindOf(change) + "\"");
      if (change.key() != null) {
        JsonField.append(out, "key", change.key(), base64);
      }
      if (change.range() != null) {
        JsonField.append(out, "gte", change.range().startInclusive(), base64);
        Buffer end = change.range().endExclusive();
        if (end != null) {
          JsonField.append(out, "lt", end, base64);
        }
      }
      appendExpiry(out, change);
      Buffer shown = change.value();
      if (shown != null && valueBytes != null) {
        out.appendString(",\"size\":" + shown.length());
        shown = shown.slice(0, (int) Math.min(valueBytes, shown.length()));
      }
      return shown == null ? null : JsonField.begin(out, "value", shown, base64);
    }
  }
}
