package io.borough.verticles.storage;

import io.borough.error.ErrorCode;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.apply.ReplyTable;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.ReplyRecord;
import io.borough.verticles.storage.format.SharedReplies;
import io.borough.verticles.storage.rocks.MultiGet;
import io.borough.verticles.storage.rocks.ReadBounds;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Reads the entries and the stored replies of one {@link RocksStore}, opens its scans, and measures it. Each read goes
 * through {@link RocksStore#onCurrent}, and fails as that method does.
 *
 * <p>Thread: any; reads run beside the store's changes and never take its monitor.
 */
public final class StoreReads {
  private final ShardId shard;
  private final RocksStore store;
  private final MultiGet gets = new MultiGet();

  StoreReads(ShardId shard, RocksStore store) {
    this.shard = shard;
    this.store = store;
  }

  /**
   * Reads keys as they all were at one moment.
   *
   * @param keys as they are stored
   * @return the results in the order of the keys
   */
  public List<ReadResult> getMany(List<byte[]> keys) {
    return getMany(keys, ReadBounds.NONE);
  }

  /**
   * Reads keys as they all were at one moment, if their values together are small enough.
   *
   * @param keys as they are stored
   * @param readBounds of all values together; not checked for a single key, so that one value can always be read
   * @return the results in the order of the keys
   * @throws io.borough.error.RejectedException {@code BATCH_TOO_LARGE} when the values have more bytes
   */
  List<ReadResult> getMany(List<byte[]> keys, ReadBounds readBounds) {
    return keys.isEmpty() ? List.of()
        : store.onCurrent(current -> current.use("read shard " + shard, rocks -> gets.read(rocks, keys, readBounds)));
  }

  /**
   * Returns the stored reply to a request, from its session or from a record of its own; a null value for none, and
   * an empty one when the partition has been erased since.
   *
   * @param prefix of the request's partition
   * @throws io.borough.error.UnknownOutcomeException {@code TIMEOUT} when the caller has released the reply
   */
  ReadResult storedReply(byte[] prefix, Buffer requestId) {
    long erasedAt = store.erasedAt(KeyLayout.partition(prefix));
    ReadResult found = readReply(prefix, requestId);
    return found.value() != null && found.revision() < erasedAt ? new ReadResult(Buffer.buffer(), found.revision())
        : found;
  }

  private ReadResult readReply(byte[] prefix, Buffer requestId) {
    GeneratedId generated = GeneratedId.of(requestId);
    long index = generated == null ? ReplyTable.NONE : store.memory().replies().find(generated);
    if (index == ReplyTable.NONE) {
      return getMany(List.of(KeyLayout.reply(prefix, requestId))).get(0);
    }
    ReadResult found = index == ReplyTable.RELEASED ? null : sessionReply(generated, index);
    if (found == null) {
      throw ErrorCode.TIMEOUT.failure("this copy of the request came after its caller had stopped waiting");
    }
    return found;
  }

  /** Reads a reply from the record of a log entry. Returns null when that record has just been removed. */
  private ReadResult sessionReply(GeneratedId request, long index) {
    return store.onCurrent(current -> current.use("read a reply of shard " + shard, db -> {
      byte[] record = db.get(KeyLayout.replySession(request.session(), index));
      if (record != null) {
        return ReplyRecord.read(record).find(request.sequence());
      }
      byte[] shared = db.get(SharedReplies.key(index));
      return shared == null ? null : SharedReplies.read(shared).find(request);
    }));
  }

  /** Reads the keys of different callers, each at a moment of its own. */
  List<ReadResult> getEach(List<byte[]> keys) {
    return keys.isEmpty() ? List.of()
        : store.onCurrent(current -> current.use("read shard " + shard, rocks -> gets.readEach(rocks, keys)));
  }

  /** Returns how many keys {@link #getEach} may get now. */
  int valuesAtOnce(ReadBounds readBounds) {
    return gets.valuesAtOnce(readBounds);
  }

  /** Opens a scan over the current state. */
  ScanCursor scan(ScanOpen request, int pageBytes, BusId owner) {
    return store.onCurrent(
        current -> new ScanCursor(current, request, pageBytes, owner, e -> store.failed(current, e)));
  }

  /** Returns roughly the bytes of a range, in memory and in files. */
  long approximateBytes(String partition, Buffer from, Buffer to) {
    byte[] prefix = KeyLayout.prefix(partition);
    byte[] first = KeyLayout.key(prefix, from);
    byte[] end = KeyLayout.end(prefix, to);
    return store.onCurrent(current -> current.approximateBytes("measure shard " + shard, first, end));
  }

  /** Returns a property of RocksDB, or null when RocksDB has none of that name. */
  String property(String name) {
    return store.onCurrent(current -> current.property("read a property of shard " + shard, name));
  }
}
