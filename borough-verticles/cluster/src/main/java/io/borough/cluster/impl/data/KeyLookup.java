package io.borough.cluster.impl.data;

import io.borough.Transaction;
import io.borough.cluster.impl.value.EntryFormat.Key;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;

/** One call's search for the entry of a key, among the places at which an equal key may have put it. */
final class KeyLookup {
  private final String partition;
  private final Key key;
  private final RecentKeys recent;
  private final Buffer rival; // the place of an equal key with other contents, or null

  /**
   * What the places of a key hold.
   *
   * @param place of the entry, or for a new one
   * @param value of the entry; null if there is none
   * @param duplicates the places of further entries, which the release with level 11 makes for equal keys
   */
  record Found(Buffer place, Buffer value, List<Buffer> duplicates) {}

  KeyLookup(String partition, Key key, RecentKeys recent) {
    this.partition = partition;
    this.key = key;
    this.recent = recent;
    this.rival = recent.rivalOf(partition, key);
  }

  Key key() {
    return key;
  }

  /** Returns whether only the key's own place matters, so that a plain read or write needs no transaction. */
  boolean isDirect() {
    return key.places().size() == 1 && rival == null;
  }

  /** Fails with {@code INVALID_ARGUMENT} if the key has no entry, and its rival has one. */
  Future<Found> find(Transaction transaction) {
    List<Future<Buffer>> reads = key.places().stream().map(transaction::get).toList();
    return Future.all(reads).compose(all -> {
      List<Integer> taken =
          IntStream.range(0, reads.size()).filter(i -> reads.get(i).result() != null).boxed().toList();
      if (taken.isEmpty()) {
        return checkRival(transaction).map(new Found(key.stored(), null, List.of()));
      }
      prefer(key.stored());
      return Future.succeededFuture(new Found(key.places().get(taken.get(0)), reads.get(taken.get(0)).result(),
          taken.stream().skip(1).map(key.places()::get).toList()));
    });
  }

  private Future<Void> checkRival(Transaction transaction) {
    return rival == null ? Future.succeededFuture() : transaction.get(rival).map(value -> {
      prefer(value != null ? rival : key.stored()); // an earlier attempt may have found the rival absent
      if (value != null) {
        throw ErrorCode.INVALID_ARGUMENT.failure("a key of the class " + key.comparable().getClass().getTypeName()
            + " equals a stored key that has other contents; let keys hold only what their equals compares");
      }
      return null;
    });
  }

  /** Notes which of two rivals has the entry, or may get it, so that the other one is refused next. */
  private void prefer(Buffer place) {
    if (rival != null) {
      recent.replace(partition, key, place);
    }
  }
}
