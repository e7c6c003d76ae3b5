package io.borough.impl.encoding;

import io.borough.impl.codec.JsonMappers;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;

/** The arguments of which a call's body was made, for making it again as release 14 does. Thread: one at a time. */
final class SentArguments {
  private final Object[] values;
  private final Type[] types;
  private boolean hasOrderedMap;

  SentArguments(Object[] values, Type[] types) {
    this.values = values;
    this.types = types;
  }

  void noteOrderedMap() {
    hasOrderedMap = true;
  }

  boolean hasOrderedMap() {
    return hasOrderedMap;
  }

  /** Returns null if release 14 has the same body, or if the caller has changed the objects since they were sent. */
  JsonText ofRelease14(Buffer sent) {
    JsonText former = JsonMappers.asRelease14(() -> JsonValues.toText(values, types));
    return former.bytes().equals(sent) || !JsonValues.toText(values, types).bytes().equals(sent) ? null : former;
  }
}
