package io.borough.verticles.storage;

import io.borough.impl.command.CompleteErasure;
import io.borough.impl.command.OpenErasure;
import io.borough.impl.message.ErasureMessages.ErasuresRequest;
import io.borough.impl.message.ErasureMessages.StoredErasures;
import io.borough.verticles.storage.format.ErasureLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads the records of erasures. Thread: any that may block. */
final class ErasureQuery {
  private static final int MAX_COMPLETE = 100;

  private ErasureQuery() {}

  /** Reads the open erasures first, so that one which completes meanwhile is not missed. */
  static StoredErasures list(RocksStore store, ErasuresRequest request) {
    List<OpenErasure> open = new ArrayList<>(store.erasures());
    open.removeIf(each -> each.drops() != request.drops()
        || request.partition() != null && !each.partition().equals(request.partition())
        || request.revision() != 0 && each.revision() != request.revision());
    List<CompleteErasure> complete = !request.drops() ? List.of()
        : store.onCurrent(current -> current.use("read the erasures", db -> complete(db, request)));
    complete.forEach(done -> open.removeIf(each -> each.revision() == done.revision()));
    if (request.partition() != null) {
      store.ensureHeld(KeyLayout.prefix(request.partition()));
    }
    return new StoredErasures(open, complete);
  }

  private static List<CompleteErasure> complete(RocksDB db, ErasuresRequest request) throws RocksDBException {
    String hash = request.partition() == null ? null : CompleteErasure.hashOf(request.partition());
    byte[] first = ErasureLayout.complete(request.revision());
    List<CompleteErasure> found = new ArrayList<>();
    try (RangeIterator range = request.revision() == 0 ? RangeIterator.toEndOfSpace(db, first)
        : new RangeIterator(db, first, KeyLayout.after(first), null)) {
      RocksIterator each = range.last();
      for (; each.isValid() && found.size() < MAX_COMPLETE; each.prev()) {
        CompleteErasure erasure = ErasureLayout.read(CompleteErasure.class, each.value());
        if (hash == null || hash.equals(erasure.nameHash())) {
          found.add(erasure);
        }
      }
      each.status(); // throws after a failure, which looks like the end
    }
    return found;
  }
}
