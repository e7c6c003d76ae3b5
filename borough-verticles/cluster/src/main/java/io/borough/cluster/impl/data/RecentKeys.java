package io.borough.cluster.impl.data;

import io.borough.cluster.impl.value.EntryFormat.Key;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The last keys that this node has used, by their own {@code equals}. A class may call keys equal whose contents
 * differ. No lookup in a partition can follow such a rule, but a node that meets two of those keys can refuse the
 * second. Thread: any.
 */
final class RecentKeys {
  private static final int MAX_KEYS = 4_096;
  private static final int MAX_KEY_BYTES = 1_024;

  private final Map<List<Object>, Buffer> places = new LinkedHashMap<>(16, 0.75f, true);

  /** Notes a key unless an equal one is known. Returns the place of an equal key with other contents, or null. */
  Buffer rivalOf(String partition, Key key) {
    if (key.comparable() == null || key.kept().length() > MAX_KEY_BYTES) {
      return null;
    }
    try {
      Buffer known = note(List.of(partition, key.comparable()), key.stored());
      return known == null || key.places().contains(known) ? null : known;
    } catch (RuntimeException e) {
      return null; // a map needs no hashCode that works on a key as it is read back
    }
  }

  /** Notes another place for a key that has a rival. */
  synchronized void replace(String partition, Key key, Buffer place) {
    places.replace(List.of(partition, key.comparable()), place);
  }

  private synchronized Buffer note(List<Object> key, Buffer place) {
    Buffer known = places.putIfAbsent(key, place);
    if (places.size() > MAX_KEYS) {
      Iterator<Buffer> oldest = places.values().iterator();
      oldest.next();
      oldest.remove();
    }
    return known;
  }
}
