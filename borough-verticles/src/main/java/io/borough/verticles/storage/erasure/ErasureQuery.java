package io.borough.verticles.storage.erasure;

import io.borough.error.ErrorCode;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.erasure.ErasureMessages.ErasuresRequest;
import io.borough.impl.message.erasure.ErasureMessages.StoredErasures;
import io.borough.impl.message.erasure.ErasureMessages.StoredErasuresRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads the records of erasures. Thread: any that may block. */
public final class ErasureQuery {
  private static final int MAX_COMPLETE = 100;

  private ErasureQuery() {}

  /** Adds the query of erasures. */
  public static void addTo(QueryTable<?> table) {
    table.add(StoredErasuresRequest.class, StoredErasuresRequest::shard, Effort.WALK,
        (store, asked) -> list(store, asked.request()));
  }

  /** Reads the open erasures first, so that one which completes meanwhile is not missed. */
  public static StoredErasures list(ReadableStore store, ErasuresRequest request) {
    List<OpenErasure> open;
    Arc held;
    boolean splitting;
    synchronized (store) { // between two entries
      open = new ArrayList<>(store.erasures());
      held = store.arc();
      splitting = store.untrimmed() != null;
    }
    long from = request.partition() == null ? request.from() : PartitionHash.of(request.partition());
    if (held == null) {
      throw ErrorCode.UNAVAILABLE.failure("shard " + request.shard() + " does not know its arc yet");
    } else if (!isBetween(held.first(), from, held.last())) {
      throw ErrorCode.PARTITION_MOVED.failure("shard " + request.shard() + " does not hold that part of the circle");
    }
    LongPredicate wanted = point -> isBetween(from, point, held.last());
    open.removeIf(each -> each.drops() != request.drops()
        || !each.isOfSplit() && !wanted.test(PartitionHash.of(each.partition()))
        || request.partition() != null && !each.partition().equals(request.partition())
        || request.revision() != 0 && each.revision() != request.revision());
    List<CompleteErasure> complete = !request.drops() ? List.of()
        : store.onCurrent(current -> current.use("read the erasures", db -> complete(db, request, wanted)));
    complete.forEach(done -> open.removeIf(each -> each.revision() == done.revision()));
    return new StoredErasures(open, complete, held.last(), splitting);
  }

  private static boolean isBetween(long first, long point, long last) {
    return Long.compareUnsigned(first, point) <= 0 && Long.compareUnsigned(point, last) <= 0;
  }

  private static List<CompleteErasure> complete(ReadableDb db, ErasuresRequest request, LongPredicate wanted)
      throws RocksDBException {
    String hash = request.partition() == null ? null : CompleteErasure.hashOf(request.partition());
    byte[] first = ErasureLayout.complete(request.revision());
    List<CompleteErasure> found = new ArrayList<>();
    try (RangeIterator range = request.revision() == 0 ? RangeIterator.toEndOfSpace(db, first)
        : new RangeIterator(db, first, KeyLayout.after(first), null)) {
      RocksIterator each = range.last();
      for (; each.isValid() && found.size() < MAX_COMPLETE; each.prev()) {
        CompleteErasure erasure = ErasureLayout.read(CompleteErasure.class, each.value());
        if (hash == null ? wanted.test(erasure.point()) : hash.equals(erasure.nameHash())) {
          found.add(erasure);
        }
      }
      each.status(); // throws after a failure, which looks like the end
    }
    return found;
  }
}
