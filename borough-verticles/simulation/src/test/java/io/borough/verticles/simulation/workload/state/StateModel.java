package io.borough.verticles.simulation.workload.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a partition holds between two writes, for the replay of one {@link Program}. A key or a value is a text with one
 * character for each byte, so that texts sort as keys do.
 */
final class StateModel {
  private final NavigableMap<String, Row> rows = new TreeMap<>();
  private long lastDirect; // the revision of the last write that no turn has made
  private long next; // the revision of the partition's next write
  private boolean inTurn;
  private String difference; // the first one that the replay has found

  /** An entry. Its revision is 0 until it is committed. */
  record Row(String key, String value, long revision, boolean expires) {
    static Row of(Entry entry) {
      return entry == null ? null
          : new Row(text(entry.key()), text(entry.value()), entry.revision(), entry.expiresAt() != null);
    }
  }

  static Buffer bytes(String text) {
    return Buffer.buffer(text.getBytes(ISO_8859_1));
  }

  static String text(Buffer bytes) {
    return bytes == null ? null : bytes.toString(ISO_8859_1);
  }

  /** Returns a copy for a replay, given the revision of the write that follows this state. */
  StateModel copy(long nextRevision) {
    StateModel copy = new StateModel();
    copy.rows.putAll(rows);
    copy.lastDirect = lastDirect;
    copy.next = nextRevision;
    return copy;
  }

  /** Gives the uncommitted entries their revision. */
  void commit() {
    rows.replaceAll((key, row) -> row.revision() != 0 ? row : new Row(key, row.value(), next, row.expires()));
    lastDirect = inTurn ? lastDirect : next;
  }

  /** Checks the revision up to which a call of an actor claims to see every write. */
  void beginCall(long revision, boolean isTurn) {
    inTurn = isTurn;
    require("whether the call's revision precedes the next write", revision < next, true);
    require("whether the turn's revision covers the direct writes", !isTurn || revision >= lastDirect, true);
  }

  long next() {
    return next;
  }

  Row row(String key) {
    return rows.get(key);
  }

  String value(String key) {
    return rows.containsKey(key) ? rows.get(key).value() : null;
  }

  long revision(String key) {
    return rows.containsKey(key) ? rows.get(key).revision() : 0;
  }

  void put(String key, String value, boolean expires) {
    rows.put(key, new Row(key, value, 0, expires));
  }

  void clear(KeyRange range) {
    rows.keySet().removeIf(key -> range.contains(bytes(key)));
  }

  /** Returns the entries of a scan's range in its order, whatever its limit. */
  List<Row> range(ScanOptions options) {
    return (options.isReverse() ? rows.descendingMap() : rows).values().stream()
        .filter(row -> options.getRange().contains(bytes(row.key()))).toList();
  }

  /** Compares what a scan has found. A turn may read the entries of pipelined turns from memory, as its own. */
  void requireRows(String what, List<Row> found, List<Row> expected, ScanOptions options) {
    List<Row> shown = new ArrayList<>();
    for (Row row : expected) {
      Row seen = shown.size() < found.size() ? found.get(shown.size()) : null;
      boolean inMemory = row != null
          && (row.revision() == 0 || inTurn && row.revision() > lastDirect && seen != null && seen.revision() == 0);
      shown.add(row == null ? null : new Row(options.isKeys() ? row.key() : null,
          options.isValues() ? row.value() : null, inMemory ? 0 : row.revision(), !inMemory && row.expires()));
    }
    require(what, found, shown);
  }

  <T> void require(String what, T found, T expected) {
    if (difference == null && !Objects.equals(found, expected)) {
      difference = (what + ": " + found + " instead of " + expected).replaceAll("-{9,}", "---");
    }
  }

  /** Returns the first result that the model does not explain, or null. */
  String difference() {
    return difference;
  }
}
