package io.borough.impl.http.feed;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.codec.Codec;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.codec.sealed.Undeclared;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.HexFormat;
import java.util.function.UnaryOperator;

/**
 * Writes the changes of a declared value or table, with keys and values in the JSON of a service's results.
 *
 * <p>A client cannot compare decoded keys as the table does, and a clear's bounds need not be keys at all. So each row
 * also has a {@code sortKey}, the hexadecimal digits of its encoded key, and the bounds are such texts.
 *
 * <p>A row that cannot be decoded is a change of its own kind. A failure would have an {@code EventSource} come back
 * to the same row for ever.
 */
final class DeclaredFormat<K, V> extends ChangeFormat {
  private final DeclaredFeed<K, V> feed;
  private final UnaryOperator<String> causes;

  DeclaredFormat(DeclaredFeed<K, V> feed, UnaryOperator<String> causes) {
    this.feed = feed;
    this.causes = causes;
  }

  @Override
  public boolean showsRequestIds() {
    return false;
  }

  @Override
  public ChangeOptions narrow(ChangeOptions options) {
    return feed.narrow(options);
  }

  @Override
  public JsonField begin(Buffer out, Change stored) {
    Change change = feed.asDeclared(stored);
    Buffer key = null;
    Buffer value = null;
    String problem = null;
    try {
      key = jsonOf(feed.keyOf(change), feed.keys());
      value = jsonOf(feed.valueOf(change), feed.values());
    } catch (RuntimeException e) {
      problem = causes.apply(Failures.messageOf(e));
    }
    boolean unreadable = problem != null && change.kind() == Kind.PUT; // a row is removed by its sortKey alone
    out.appendString("{\"kind\":\"" + (unreadable ? "unreadable" : kindOf(change)) + "\"");
    if (feed.keys() != null && change.key() != null) {
      appendSortKey(out, "sortKey", feed.withinTable(change.key()));
    } else if (change.range() != null) {
      appendSortKey(out, "gte", feed.withinTable(change.range().startInclusive()));
      appendSortKey(out, "lt", feed.withinTable(change.range().endExclusive()));
    }
    appendExpiry(out, change);
    if (problem != null) {
      JsonField.appendString(out.appendString(",\"message\":"), problem);
    }
    if (key != null) {
      JsonField.beginJson(out, "key", key).appendAll(out);
    }
    return value == null ? null : JsonField.beginJson(out, "value", value);
  }

  private static void appendSortKey(Buffer out, String name, Buffer bytes) {
    if (bytes != null) {
      out.appendString(",\"" + name + "\":\"" + HexFormat.of().formatHex(bytes.getBytes()) + "\"");
    }
  }

  private static <T> Buffer jsonOf(T object, Codec<T> codec) {
    if (object == null) {
      return null;
    }
    Type declared = StateCodecs.typeOf(codec); // an application's codec names no type
    Buffer line = declared != null ? JsonValues.toLine(object, declared)
        : Undeclared.encode(() -> JsonValues.toLine(object, object.getClass()));
    return line.slice(0, line.length() - 1);
  }
}
