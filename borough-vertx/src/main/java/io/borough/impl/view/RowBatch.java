package io.borough.impl.view;

import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.info.ViewInfo;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rows, sources and totals that one write of a view changes. It replaces whatever rows the stored sources name, so
 * applying a change for a second time does no harm. The caller makes the write depend on an entry that it has read
 * before this batch's reads, and that every other writer of the generation changes. Thread: the keeper's context.
 */
final class RowBatch {
  private final ViewStore store;
  private final long generation;
  private final long maxBytes;
  private final Map<Buffer, ViewLayout.Source> sources = new HashMap<>(); // with this batch's writes; null if absent
  private final Map<Buffer, Buffer> writes = new HashMap<>(); // null for a delete
  private final Set<String> dropped = new HashSet<>(); // without those that have a skipped entry since
  private final TotalChanges totals;
  private long bytes; // without the totals
  private long skipped; // by how much this batch changes the number of unreadable entries
  private ViewInfo.Failure lastSkipped; // null unless this batch skips an entry

  /** Makes a batch that is full at a size, which the rows of one entry may exceed. */
  RowBatch(ViewStore store, long generation, long maxBytes) {
    this.store = store;
    this.generation = generation;
    this.maxBytes = maxBytes;
    this.totals = new TotalChanges(generation);
  }

  /** Reads the sources of the entries that will be replaced. */
  Future<Void> load(List<Buffer> sourceKeys) {
    if (sourceKeys.isEmpty()) {
      return Future.succeededFuture();
    }
    return store.partition().getMany(sourceKeys).map(values -> {
      for (int i = 0; i < values.size(); i++) {
        sources.put(sourceKeys.get(i), values.get(i) == null ? null : ViewLayout.Source.decode(values.get(i)));
      }
      return null;
    });
  }

  boolean isEmpty() {
    return writes.isEmpty();
  }

  boolean isHalfFull() {
    return bytes + totals.bytes() >= maxBytes / 2;
  }

  boolean isFull() {
    return bytes + totals.bytes() >= maxBytes;
  }

  /** Replaces the rows of an entry whose source was loaded. */
  void replace(EntryRows rows) {
    ViewLayout.Source former = sources.get(rows.sourceKey());
    List<Buffer> positions = rows.source().positions();
    if (positions.isEmpty() || !rows.source().equals(former)) {
      remove(rows.sourceKey(), former);
      if (!positions.isEmpty() || rows.unreadable() != null) {
        sources.put(rows.sourceKey(), rows.source());
        write(rows.sourceKey(), rows.source().encode());
        totals.add(rows.source());
      }
    }
    if (rows.unreadable() != null) {
      skipped++;
      lastSkipped = rows.unreadable();
      dropped.remove(lastSkipped.partition());
    }
    for (int i = 0; i < positions.size(); i++) {
      write(ViewLayout.rowKey(generation, positions.get(i)), rows.values().get(i));
    }
  }

  /**
   * Removes the rows of the entries in a range, until the batch is full.
   *
   * @return whether all are removed
   */
  Future<Boolean> clear(String partition, KeyRange keys) {
    KeyRange stored = ViewLayout.sources(generation, partition, keys);
    for (Buffer known : sources.keySet().stream().filter(stored::contains).toList()) {
      if (!clear(known, sources.get(known), keys)) {
        return Future.succeededFuture(false);
      }
    }
    return store.scanWhile(new ScanOptions().setRange(stored),
        entry -> sources.containsKey(entry.key()) || clear(entry.key(), ViewLayout.Source.decode(entry.value()), keys));
  }

  /** Clears a whole partition, and has the head forget what it quotes of its entries. */
  Future<Boolean> drop(String partition) {
    dropped.add(partition);
    return clear(partition, KeyRange.all());
  }

  private boolean clear(Buffer sourceKey, ViewLayout.Source source, KeyRange keys) {
    if (source == null || !keys.contains(source.key())) {
      return true;
    } else if (isFull()) {
      return false;
    }
    remove(sourceKey, source);
    return true;
  }

  private void remove(Buffer sourceKey, ViewLayout.Source source) {
    if (source != null) {
      skipped -= source.positions().isEmpty() ? 1 : 0;
      source.positions().forEach(position -> write(ViewLayout.rowKey(generation, position), null));
      write(sourceKey, null);
      totals.remove(source);
      sources.put(sourceKey, null);
    }
  }

  private void write(Buffer key, Buffer value) {
    writes.put(key, value);
    bytes += EntryRows.WRITE_BYTES + key.length() + (value == null ? 0 : value.length());
  }

  /** Returns a head whose count of unreadable entries includes this batch, and which quotes no dropped entry. */
  ViewHead countedIn(ViewHead head) {
    return head.skipping(skipped, lastSkipped).without(dropped);
  }

  /** Reads the totals that change, and returns the last write of each key. Call it once. */
  Future<WriteBatch> toBatch() {
    List<Buffer> keys = totals.keys();
    return keys.isEmpty() ? Future.succeededFuture(lastWrites()) : store.partition().getMany(keys).map(stored -> {
      for (int i = 0; i < keys.size(); i++) {
        writes.put(keys.get(i), totals.corrected(keys.get(i), stored.get(i)));
      }
      return lastWrites();
    });
  }

  private WriteBatch lastWrites() {
    WriteBatch batch = store.partition().batch();
    writes.forEach((key, value) -> {
      if (value == null) {
        batch.delete(key);
      } else {
        batch.put(key, value);
      }
    });
    return batch;
  }
}
