package io.borough.cluster.impl.data;

import io.borough.Transaction;
import io.borough.cluster.impl.value.EntryFormat.Key;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;

/** One call's search for the entry of a key, among the places at which a key with its contents may have put it. */
final class KeyLookup {
  private final Key key;

  /**
   * What the places of a key hold.
   *
   * @param place of the entry, or for a new one
   * @param value of the entry; null if there is none
   * @param duplicates the places of further entries, which the release with level 11 makes for equal keys
   */
  record Found(Buffer place, Buffer value, List<Buffer> duplicates) {}

  KeyLookup(Key key) {
    this.key = key;
  }

  Key key() {
    return key;
  }

  /** Returns whether only the key's own place matters, so that a plain read or write needs no transaction. */
  boolean isDirect() {
    return key.places().size() == 1;
  }

  Future<Found> find(Transaction transaction) {
    List<Future<Buffer>> reads = key.places().stream().map(transaction::get).toList();
    return Future.all(reads).map(all -> {
      List<Integer> taken =
          IntStream.range(0, reads.size()).filter(i -> reads.get(i).result() != null).boxed().toList();
      return taken.isEmpty() ? new Found(key.stored(), null, List.of())
          : new Found(key.places().get(taken.get(0)), reads.get(taken.get(0)).result(),
              taken.stream().skip(1).map(key.places()::get).toList());
    });
  }
}
