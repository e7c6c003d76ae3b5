package io.borough.verticles.actor.data;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.KeyRange;
import io.borough.ReadTurn;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.KeptValue;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.memory.ActorWeight;
import io.borough.verticles.entry.AnchorKeys;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The values that one activation of an actor knows without the store: those that the actor has declared, which stay,
 * and those that it has lately read or written, within the bounds of {@link ValueCaches}. That a key is absent counts
 * as a value.
 *
 * <p>The values follow every write of the actor's turns at once, and so are as current as its fields: a turn that has
 * written and does not take effect ends the activation, and so do a direct write and a new term. Only expiry changes a
 * partition otherwise, so no value is cached that has a time to live, or that an anchor may remove.
 *
 * <p>Thread: any, because an actor may read and write on another thread than its context's.
 */
public final class ValueCache {
  /** What the objects of a cached key and value take besides their bytes. */
  private static final int ENTRY_BYTES = 300;
  /** The same for a declared value, whose key all actors share. */
  private static final int DECLARED_BYTES = 200;
  /** One value takes at most this part of its cache's share, so that it does not evict all others. */
  private static final int LARGEST_PART = 2;

  private final ValueCaches node; // null when only declared values are kept
  private final ActorWeight weight; // null for none
  private Map<Buffer, Buffer> cached = Collections.emptyMap(); // null for an absent key
  private Map<Buffer, Buffer> declared = Map.of(); // likewise; none of these keys is cached
  private Map<Buffer, KeptValue> kept = Collections.emptyMap(); // the parsed forms of declared values
  private long bytes;
  private long writes; // so far
  private boolean open;

  /**
   * Creates an empty cache, which the caller closes.
   *
   * @param weight counts the declared values; null for an actor that does not count
   */
  public ValueCache(ValueCaches node, ActorWeight weight) {
    this.node = node;
    this.weight = weight;
    this.open = true;
    node.opened();
  }

  /** Creates a cache that keeps declared values alone, and needs no close. */
  ValueCache() {
    this.node = null;
    this.weight = null;
  }

  /** Returns the weight of the actor, or null for one that does not count. */
  ActorWeight weight() {
    return weight;
  }

  /** Reads the values that an actor has declared, from the data of its activation. */
  public Future<Void> declare(ReadTurn state, List<Buffer> keys) {
    if (weight != null) {
      weight.beginValues();
    }
    return read(state, keys).map(stored -> {
      setDeclared(keys, stored);
      return null;
    });
  }

  /** Turns may have written more than one read returns. Then the values are read in halves, one after the other. */
  private static Future<List<Buffer>> read(ReadTurn state, List<Buffer> keys) {
    return state.getMany(keys).recover(cause -> {
      if (keys.size() == 1 || Failures.of(cause).code() != ErrorCode.BATCH_TOO_LARGE) {
        return Future.failedFuture(cause);
      }
      int half = keys.size() / 2;
      return read(state, keys.subList(0, half)).compose(first -> read(state, keys.subList(half, keys.size()))
          .map(second -> Stream.concat(first.stream(), second.stream()).toList()));
    });
  }

  private synchronized void setDeclared(List<Buffer> keys, List<Buffer> stored) {
    declared = new HashMap<>();
    kept = Collections.emptyMap();
    for (int i = 0; i < keys.size(); i++) {
      evict(keys.get(i));
      declared.put(keys.get(i), stored.get(i));
    }
    if (weight != null) {
      weight.setValueBytes(stored.stream().mapToLong(ValueCache::weightOf).sum());
    }
  }

  private void putDeclared(Buffer key, Buffer value) {
    Buffer former = declared.put(key, value);
    KeptValue outdated = kept.isEmpty() ? null : kept.remove(key);
    if (weight != null) {
      weight.addValueBytes(weightOf(value) - weightOf(former) - (outdated == null ? 0 : outdated.heldBytes()));
    }
  }

  /** Returns the parsed form of a declared value's present bytes, or null. */
  synchronized KeptValue kept(Buffer key) {
    return kept.get(key);
  }

  /** Keeps the parsed form of a declared value, unless the value has other bytes by now. It counts as state. */
  synchronized void keep(Buffer key, Buffer value, KeptValue parsed) {
    if (weight != null && value.equals(declared.get(key))) {
      kept = kept instanceof HashMap<Buffer, KeptValue> ? kept : new HashMap<>(2);
      KeptValue former = kept.put(key, parsed);
      weight.addValueBytes(parsed.heldBytes() - (former == null ? 0 : former.heldBytes()));
    }
  }

  private static long weightOf(Buffer declaredValue) {
    return DECLARED_BYTES + (declaredValue == null ? 0 : ActorWeight.ofArray(declaredValue.length()));
  }

  synchronized boolean isDeclared(Buffer key) {
    return !declared.isEmpty() && declared.containsKey(key);
  }

  /** Returns the bytes of a declared value, which the caller does not change; null when none are stored. */
  synchronized Buffer declared(Buffer key) {
    return declared.get(key);
  }

  /**
   * Returns copies of the values of keys, with null for an absent key; or returns null when the store must be asked.
   *
   * @param maxBytes of several values together. The store refuses more, and the cache must not decide otherwise
   */
  synchronized List<Buffer> find(List<Buffer> keys, long maxBytes) {
    List<Buffer> values = new ArrayList<>(keys.size());
    long found = 0;
    for (Buffer key : keys) {
      Buffer value = cached.get(key);
      found += value == null ? 0 : value.length();
      if (value == null && !cached.containsKey(key) || found > maxBytes && keys.size() > 1) {
        if (node != null) {
          node.missed(keys.size());
        }
        return null;
      }
      values.add(value == null ? null : value.copy());
    }
    node.hit(keys.size());
    return values;
  }

  /** Returns the number of writes so far, which a read of the store passes to {@link #fill}. */
  synchronized long writes() {
    return writes;
  }

  /**
   * Takes what the store has answered, unless the actor has written since it asked: the answer may be outdated then.
   *
   * @param keys not changed from now on
   */
  synchronized void fill(List<Buffer> keys, List<ReadResult> found, long writesBefore) {
    if (writes != writesBefore) {
      Probes.reached("an actor writes while the store answers its read");
      return;
    }
    for (int i = 0; i < keys.size(); i++) {
      Buffer key = keys.get(i);
      Buffer value = found.get(i).value();
      if (found.get(i).expiresMs() == 0 && !isDeclared(key) && admits(key, value)) {
        add(key, value == null ? null : value.copy()); // the actor gets the store's buffer, and may change it
      }
    }
  }

  /** Notes a put, or a deletion when the value is null. Neither buffer is changed from now on. */
  synchronized void put(Buffer key, Buffer value) {
    writes++;
    if (isDeclared(key)) {
      putDeclared(key, value);
    } else if (admits(key, value)) {
      add(key, value);
    } else {
      evict(key);
    }
  }

  /** Notes a put with a time to live, of a key that is not declared. */
  synchronized void putExpiring(Buffer key) {
    writes++;
    evict(key);
  }

  /** Deletes the declared values of a range, and returns whether the range has the key of one. */
  synchronized boolean clearDeclared(KeyRange range) {
    List<Buffer> keys = declared.keySet().stream().filter(range::contains).toList();
    keys.forEach(key -> putDeclared(key, null));
    return !keys.isEmpty();
  }

  /** Notes a clear for the keys that are not declared. */
  synchronized void clear(KeyRange range) {
    writes++;
    cached.keySet().stream().filter(range::contains).toList().forEach(this::evict);
  }

  private boolean admits(Buffer key, Buffer value) {
    return open && bytesOf(key, value) <= node.shareBytes() / LARGEST_PART && !AnchorKeys.mayBeAnchored(key);
  }

  /** Caches a value in place of the least recently used ones, unless other caches have all of the node's capacity. */
  private void add(Buffer key, Buffer value) {
    assert open && !isDeclared(key) || broken("a value is cached after its actor's end, or although it is declared");
    if (cached.isEmpty()) {
      cached = new LinkedHashMap<>(2, 0.75f, true);
    }
    long reserved = bytes;
    int before = cached.size();
    Buffer former = cached.put(key, value);
    bytes += bytesOf(key, value) - (cached.size() > before ? 0 : bytesOf(key, former));
    long share = node.shareBytes();
    while (bytes > share || !node.tryReserve(bytes - reserved)) {
      Map.Entry<Buffer, Buffer> oldest = cached.entrySet().iterator().next();
      bytes -= bytesOf(oldest.getKey(), oldest.getValue());
      cached.remove(oldest.getKey());
    }
    if (cached.isEmpty()) { // the node's capacity does not count an empty map
      cached = Collections.emptyMap();
    }
    assert checkBytes();
  }

  private void evict(Buffer key) {
    if (cached.containsKey(key)) {
      long freed = bytesOf(key, cached.remove(key));
      bytes -= freed;
      node.release(freed);
      assert checkBytes();
    }
  }

  /** Checks the bounds of the byte count. Only {@link #close} takes the time to add up the values. */
  private boolean checkBytes() {
    return bytes >= (long) ENTRY_BYTES * cached.size() && bytes <= (cached.isEmpty() ? 0 : ValueCaches.MAX_CACHE_BYTES)
        || broken("a cache counts " + bytes + " bytes for " + cached.size() + " values");
  }

  private static long bytesOf(Buffer key, Buffer value) {
    return ENTRY_BYTES + key.length() + (value == null ? 0 : value.length());
  }

  /** Returns whether a value is cached that is not declared. */
  public synchronized boolean hasCachedValues() {
    return !cached.isEmpty();
  }

  /** Frees the cached values, and takes no more. Declared values stay for a call that is still open. */
  public synchronized void close() {
    if (open) {
      assert bytes == cached.entrySet().stream().mapToLong(each -> bytesOf(each.getKey(), each.getValue())).sum()
          || broken("a cache counts " + bytes + " bytes, which is not the sum of its values");
      open = false;
      cached.clear();
      node.release(bytes);
      node.closed();
      bytes = 0;
    }
  }
}
