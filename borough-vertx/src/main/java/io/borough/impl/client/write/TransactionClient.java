package io.borough.impl.client.write;

import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.KeyRange;
import io.borough.Listing;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.OpenOperations;
import io.borough.impl.client.call.Footprint;
import io.borough.impl.client.call.Footprint.Span;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.scan.ScanList;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.RangeCondition;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One run of a transaction: remembers what it has read, and writes only if that is still so.
 *
 * <p>Thread: the context on which the transaction runs.
 */
public final class TransactionClient implements Transaction {
  private final PartitionCalls partition;
  private final BatchClient batch;
  private final OpenOperations operations = new OpenOperations();
  private final Overlay own = new Overlay();
  private final Map<Buffer, Long> read = new HashMap<>(); // revisions; one more than a write may depend on
  private long readBytes; // of the keys, at most what a batch may have
  private final List<RangeCondition> scanned = new ArrayList<>();
  private int scannedEntries; // at most RangeCondition.MAX_ENTRIES
  private boolean changed; // a key was read twice, with two revisions
  private long writtenRevision;
  private volatile boolean over; // a function that has outlasted the deadline may be on any thread

  TransactionClient(PartitionCalls partition) {
    this.partition = partition;
    this.batch = new BatchClient(partition);
  }

  /** Returns the outcome of the application's function, when the reads that it has begun have ended too. */
  <T> Future<T> outcomeOf(Future<T> result) {
    return operations.outcomeOf(result, unused -> { });
  }

  @Override
  public Future<Buffer> get(Buffer key) {
    return operations.watch(readValue(copy(key)));
  }

  /** Returns the revision of a key that this run has read from the partition; 0 when the key was absent. */
  public long revisionOf(Buffer key) {
    return read.get(key);
  }

  private Future<Buffer> readValue(Buffer key) {
    if (over) {
      return isOver();
    }
    if (key != null && own.decides(key)) {
      return Future.succeededFuture(own.get(key));
    }
    return partition.getEntry(key).compose(entry -> {
      long revision = entry == null ? 0 : entry.revision();
      Long before = read.put(key, revision);
      changed |= before != null && before != revision;
      readBytes += before == null ? key.length() : 0;
      BoroughException tooMuch = read.size() > Command.MAX_CONDITIONS ? EncodedCommand.tooManyConditions()
          : partition.limits().ofBatch(readBytes);
      return tooMuch != null ? partition.failed(tooMuch)
          : Future.succeededFuture(entry == null ? null : entry.value());
    });
  }

  @Override
  public Future<List<Entry>> list(ScanOptions options) {
    return operations.watch(readList(options));
  }

  private Future<List<Entry>> readList(ScanOptions options) {
    if (over || options == null) {
      return over ? isOver() : partition.failed(ErrorCode.INVALID_ARGUMENT.failure("the options are null"));
    }
    int limit = ScanList.limit(options.getLimit());
    ScanOptions asked = new ScanOptions(options).setKeys(true).setValues(true);
    return new Scan(asked, limit).read().compose(listed -> Listing.isCut(listed) && ScanList.isBounded(asked.getLimit())
        ? Future.failedFuture(ScanList.tooLong()) : Future.succeededFuture(listed));
  }

  /** One scan. It ends at the first entry beyond its limit. That entry and those after it may change. */
  private final class Scan {
    private final ScanOptions options;
    private final int limit;
    private final Overlay written = new Overlay(); // before the list was asked for
    private final List<Entry> found = new ArrayList<>();
    private final Promise<Listing<Entry>> promise = Promise.promise();
    private int entries;
    private long newest;
    private int hidden; // entries beyond the limit that the transaction has written or deleted
    private long newestHidden;

    Scan(ScanOptions options, int limit) {
      this.options = options;
      this.limit = limit;
      written.add(own);
    }

    Future<List<Entry>> read() {
      EntryStream stream = partition.scan(new ScanOptions(options).setLimit(RangeCondition.MAX_ENTRIES + 1));
      stream.exceptionHandler(promise::tryFail).endHandler(end -> endAtEndOfRange()).handler(entry -> {
        if (found.size() < limit ? !take(entry) : !skip(entry)) {
          stream.close();
        }
      });
      return promise.future().map(stored -> written.merged(stored, options, limit));
    }

    /** Takes an entry within the limit, and returns whether the scan goes on. */
    private boolean take(Entry entry) {
      entries++;
      newest = Math.max(newest, entry.revision());
      if (++scannedEntries > RangeCondition.MAX_ENTRIES) {
        promise.tryFail(Failures.received(ErrorCode.BATCH_TOO_LARGE.failure(
            "a transaction lists at most " + RangeCondition.MAX_ENTRIES + " entries")));
        return false;
      }
      if (!written.decides(entry.key())) {
        found.add(entry);
      }
      return true;
    }

    /** Examines an entry beyond the limit, and returns whether the scan goes on. */
    private boolean skip(Entry entry) {
      if (written.decides(entry.key()) && scannedEntries + hidden < RangeCondition.MAX_ENTRIES) {
        hidden++;
        newestHidden = Math.max(newestHidden, entry.revision());
        return true;
      }
      if (promise.future().isComplete()) {
        return false;
      }
      if (!found.isEmpty()) {
        Buffer last = found.get(found.size() - 1).key();
        KeyRange range = options.getRange();
        scanned.add(options.isReverse() ? new RangeCondition(last.copy(), range.endExclusive(), entries, newest)
            : new RangeCondition(range.startInclusive(), last.copy().appendByte((byte) 0), entries, newest));
      }
      promise.complete(new Listing<>(found, true));
      return false;
    }

    /** Remembers the whole range: a list that is not cut also says that nothing follows it. */
    private void endAtEndOfRange() {
      if (promise.future().isComplete()) {
        return;
      }
      KeyRange range = options.getRange();
      scannedEntries += hidden;
      scanned.add(new RangeCondition(range.startInclusive(), range.endExclusive(), entries + hidden,
          Math.max(newest, newestHidden)));
      promise.complete(new Listing<>(found, false));
    }
  }

  @Override
  public Transaction put(Buffer key, Buffer value) {
    Buffer ownKey = copy(key);
    Buffer ownValue = copy(value);
    batch.put(ownKey, ownValue);
    return noted(() -> own.put(ownKey, ownValue));
  }

  @Override
  public Transaction put(Buffer key, Buffer value, Duration ttl) {
    Buffer ownKey = copy(key);
    Buffer ownValue = copy(value);
    batch.put(ownKey, ownValue, ttl);
    return noted(() -> own.put(ownKey, ownValue));
  }

  /** Writes an anchor on the keys that begin with a prefix, as {@link BatchClient#putAnchor} does. */
  public void putAnchor(Buffer prefix, long ttlMs) {
    batch.putAnchor(prefix, ttlMs);
    noted(() -> own.put(prefix, Buffer.buffer()));
  }

  @Override
  public Transaction delete(Buffer key) {
    Buffer ownKey = copy(key);
    batch.delete(ownKey);
    return noted(() -> own.put(ownKey, null));
  }

  @Override
  public Transaction clear(KeyRange range) {
    batch.clear(range);
    return noted(() -> own.clear(range));
  }

  private static Buffer copy(Buffer bytes) {
    return bytes == null ? null : bytes.copy(); // the caller may change its own buffer before the end
  }

  private Transaction noted(Runnable write) {
    if (over) {
      LateWrites.log(partition.name(), "transaction");
      throw Failures.received(ErrorCode.TURN_OVER.failure("the transaction has ended"));
    }
    if (batch.refusal() == null) {
      write.run();
    }
    return this;
  }

  private <T> Future<T> isOver() {
    return partition.failed(ErrorCode.TURN_OVER.failure("the transaction has ended"));
  }

  /** Returns whether the run has a write to send that depends on a read. */
  boolean writesByReads() {
    return batch.refusal() == null && !batch.isEmpty() && read.size() + scanned.size() > 0;
  }

  /** Returns the keys that the run has read and written. */
  Footprint footprint() {
    return new Footprint(
        Stream.concat(read.keySet().stream().map(Span::of),
            scanned.stream().map(range -> Span.of(range.from(), range.to()))),
        Stream.concat(own.written().keySet().stream().map(Span::of),
            own.cleared().stream().map(range -> Span.of(range.startInclusive(), range.endExclusive()))));
  }

  /** Ends the transaction without a write. */
  void abandon() {
    over = true;
  }

  /**
   * Ends the transaction. Fails with {@code REVISION_MISMATCH} when something that it has read has changed; then
   * nothing was written.
   *
   * @param write whether its writes take effect; otherwise its reads are checked alone
   */
  Future<Void> end(boolean write) {
    over = true;
    if (changed) {
      return partition.failed(ErrorCode.REVISION_MISMATCH.failure("a key has changed between two reads"));
    }
    BatchClient last = write ? batch : new BatchClient(partition);
    if (last.refusal() == null && last.isEmpty() && read.size() + scanned.size() <= 1) {
      return Future.succeededFuture(); // a single read is of one moment
    }
    read.forEach(last::expect);
    scanned.forEach(last::expect);
    return last.write().map(revision -> {
      writtenRevision = revision;
      return null;
    });
  }

  /** Returns the revision of this run's writes, after {@link #end} has succeeded. */
  public long writtenRevision() {
    return writtenRevision;
  }
}
