package io.borough.verticles.gateway.route;

import io.borough.codec.Codec;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.encoding.StateCodecs;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the stored keys of a declared table's rows, for readers who have no types. */
final class RowKeys {
  private static final Pattern TABLE = Pattern.compile(":([\\w.-]{1,64})/");

  private RowKeys() {}

  /** Returns a row's key as a text of JSON, or null unless this node's actors declare its table and can decode it. */
  static String textOf(GatewayNode node, String partition, Buffer stored) {
    Matcher table = TABLE.matcher(stored.toString(StandardCharsets.ISO_8859_1));
    if (!table.lookingAt()) {
      return null;
    }
    try {
      Codec<?> keys = node.declaredState(partition, false, table.group(1), true).keys();
      Object key = keys.decode(stored.getBuffer(table.end(), stored.length()));
      Type type = Objects.requireNonNullElse(StateCodecs.typeOf(keys), key.getClass());
      return JsonValues.toLine(key, type).toString().strip();
    } catch (RuntimeException e) { // also anything that a user's codec throws; the reader has the stored key
      return null;
    }
  }
}
