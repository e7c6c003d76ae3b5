package io.borough.impl.view;

import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Predicate;

/** Reads and writes the head of one view, and its name in the catalog. Thread: any. */
final class ViewStore {
  private static final Buffer MARKER_KEY = Buffer.buffer(); // no view has the empty name
  private static final Buffer MARKER = Buffer.buffer("borough views 1");
  private static final String REMOVED = "/"; // no view's name begins so

  private final String name;
  private final Partition partition;
  private final Partition catalog;

  ViewStore(ViewHost host, String name) {
    this.name = name;
    this.partition = host.partitions().apply(ViewLayout.PREFIX + name);
    this.catalog = host.partitions().apply(ViewLayout.CATALOG);
  }

  Partition partition() {
    return partition;
  }

  /** Reads the head; null when the partition is empty. Fails with {@code VIEW_NAME_TAKEN} when it is not a view's. */
  Future<ViewHead> head() {
    return partition.getEntry(ViewLayout.HEAD).compose(entry -> entry != null ? Future.succeededFuture(decode(entry))
        : partition.transact(transaction -> markerOf(transaction, partition, ViewLayout.HEAD))
            .compose(created -> created != null ? head() : Future.succeededFuture()));
  }

  ViewHead decode(Entry entry) {
    ViewHead head = ViewHead.decode(entry);
    if (head == null) {
      throw taken(partition);
    }
    return head;
  }

  /** Stores the first head, unless there is a head. Fails with {@code VIEW_NAME_TAKEN} rather than join entries. */
  Future<Void> create(ViewHead head) {
    return partition.transact(transaction -> markerOf(transaction, partition, ViewLayout.HEAD)
        .map(stored -> stored != null ? transaction : transaction.put(ViewLayout.HEAD, head.encode()))).mapEmpty();
  }

  /** Writes a batch with the next head. Fails with {@code REVISION_MISMATCH} when the stored head is another one. */
  Future<ViewHead> write(WriteBatch batch, ViewHead next) {
    return batch.expect(ViewLayout.HEAD, next.revision()).put(ViewLayout.HEAD, next.encode()).write().map(next::stored);
  }

  /** Adds the view's name to the catalog, if it is missing. */
  Future<Void> register() {
    Buffer key = Buffer.buffer(name);
    return catalog.transact(transaction -> markerOf(transaction, catalog, MARKER_KEY)
        .compose(marker -> marker == null ? Future.succeededFuture(transaction.put(MARKER_KEY, MARKER))
            : MARKER.equals(marker) ? Future.succeededFuture() : Future.failedFuture(taken(catalog)))
        .compose(marked -> transaction.get(key))
        .map(listed -> listed != null ? transaction : transaction.put(key, Buffer.buffer()))).mapEmpty();
  }

  /** Removes the name first, so that a view which is created again meanwhile stays in the catalog. */
  Future<Void> remove() {
    return head().compose(head -> head == null ? Future.succeededFuture() : catalog.get(MARKER_KEY)
        .compose(marker -> MARKER.equals(marker) ? unregister() : Future.succeededFuture())
        .compose(unlisted -> partition.batch().expect(ViewLayout.HEAD, Partition.PRESENT).clear(KeyRange.all()).write())
        .<Void>mapEmpty()
        .recover(cause -> has(cause, ErrorCode.REVISION_MISMATCH) ? Future.succeededFuture() // another caller was first
            : Future.failedFuture(cause)));
  }

  /** The catalog remembers the view for erasures, because files may have its rows for a long time yet. */
  private Future<Long> unregister() {
    return catalog.batch().delete(Buffer.buffer(name)).put(Buffer.buffer(REMOVED + name), Buffer.buffer()).write();
  }

  /** Returns the names in the catalog. A name may outlast its view. */
  static Future<List<String>> names(ViewHost host) {
    return names(host, "");
  }

  /** Returns the names under which a view was ever removed. */
  static Future<List<String>> removedNames(ViewHost host) {
    return names(host, REMOVED);
  }

  private static Future<List<String>> names(ViewHost host, String prefix) {
    Partition catalog = host.partitions().apply(ViewLayout.CATALOG);
    return catalog.list(new ScanOptions()).map(entries -> {
      if (!entries.isEmpty() && !MARKER.equals(entries.get(0).value())) {
        throw taken(catalog);
      }
      return entries.stream().map(entry -> entry.key().toString()).filter(key -> key.startsWith(prefix))
          .map(key -> key.substring(prefix.length())).filter(ViewDeclaration::isName).toList();
    });
  }

  /**
   * Passes the entries of a scan to a consumer until it returns false.
   *
   * @return whether the consumer has taken all entries
   */
  Future<Boolean> scanWhile(ScanOptions options, Predicate<Entry> consumer) {
    Promise<Boolean> all = Promise.promise();
    EntryStream entries = partition.scan(options);
    entries.exceptionHandler(all::tryFail).endHandler(end -> all.tryComplete(true)).handler(entry -> {
      try {
        if (!all.future().isComplete() && !consumer.test(entry)) {
          all.tryComplete(false);
        }
      } catch (RuntimeException e) { // an application has written to the view's partition
        all.tryFail(Failures.received(ErrorCode.VIEW_NAME_TAKEN.failure(
            "the partition " + partition.name() + " has an entry that no view has written", e)));
      }
    });
    return all.future().onComplete(done -> entries.close());
  }

  static boolean has(Throwable cause, ErrorCode code) {
    return cause instanceof BoroughException failure && failure.code() == code;
  }

  /**
   * Reads the key that a view writes first into a partition. Returns null when the partition is empty, and fails when
   * it has only other keys. The key is read again after the list, because another node may have written it in between,
   * and a transaction that cannot check its reads in time passes its function's failure on.
   */
  private static Future<Buffer> markerOf(Transaction transaction, Partition of, Buffer key) {
    return transaction.get(key).compose(marker -> marker != null ? Future.succeededFuture(marker)
        : transaction.list(new ScanOptions().setLimit(1)).compose(found -> found.isEmpty() ? Future.succeededFuture()
            : transaction.get(key)
                .compose(late -> late != null ? Future.succeededFuture(late) : Future.failedFuture(taken(of)))));
  }

  private static BoroughException taken(Partition partition) {
    return Failures.received(ErrorCode.VIEW_NAME_TAKEN.failure(
        "the partition " + partition.name() + " has entries that no view has written; they are left as they are"));
  }
}
