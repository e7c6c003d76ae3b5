package io.borough.impl.message;

import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * Requests to the stores of a node's shards, and the replies. Reads and new scans go to the Raft group first, which
 * passes them on to the store.
 */
public sealed interface StorageMessages extends RecordMessage {
  /** What the objects of a key or an entry take in memory besides their bytes, roughly. */
  int ITEM_BYTES = 100;

  /**
   * Asks for the values of keys at one moment; answered with {@link ReadReply}.
   *
   * @param local true reads this replica as it is; false proves leadership first
   */
  record ReadRequest(ShardId shard, boolean local, String partition, List<Buffer> keys)
      implements StorageMessages, ShardRead {
    public ReadRequest {
      keys = List.copyOf(keys);
    }

    /**
     * Returns a read of no keys. It succeeds only when a majority confirms that the receiver leads the shard, and the
     * receiver has applied everything that was committed before.
     *
     * @param partition the partition that the sender is about to read; empty for none
     */
    public static ReadRequest confirmLeadership(ShardId shard, String partition) {
      return new ReadRequest(shard, false, partition, List.of());
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.message(shard).bool(local).text(partition).list(keys, WireWriter::bytes);
    }

    @Override
    public int heldBytes() {
      long bytes = 0;
      for (int i = 0; i < keys.size(); i++) { // without an iterator, as every get passes here
        bytes += ITEM_BYTES + keys.get(i).length();
      }
      return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    public static ReadRequest readFrom(WireReader wire) {
      return new ReadRequest(ShardId.readFrom(wire), wire.bool(), wire.text(), wire.list(WireReader::buffer));
    }
  }

  /** What was found for each key, in the order of the keys. */
  record ReadReply(List<ReadResult> found) implements StorageMessages {
    public ReadReply {
      found = List.copyOf(found);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.list(found, WireWriter::message);
      writeExpiries(wire, found, ReadResult::expiresMs);
    }

    @Override
    public int heldBytes() {
      long bytes = 0;
      for (int i = 0; i < found.size(); i++) { // without an iterator, as every get passes here
        Buffer value = found.get(i).value();
        bytes += ITEM_BYTES + (value == null ? 0 : value.length());
      }
      return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    public static ReadReply readFrom(WireReader wire) {
      return new ReadReply(withExpiries(wire, wire.list(ReadResult::readFrom), ReadResult::expiring));
    }
  }

  /**
   * The value and revision of one entry; the value is null when the entry is absent.
   *
   * @param expiresMs when the entry expires by the log's clock; 0 when it does not
   */
  record ReadResult(Buffer value, long revision, long expiresMs) implements WireMessage {
    public ReadResult(Buffer value, long revision) {
      this(value, revision, 0);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.nullableBytes(value).int64(revision);
    }

    static ReadResult readFrom(WireReader wire) {
      Buffer value = wire.nullableBuffer();
      long revision = wire.int64();
      return revision < 0 ? new ReadResult(value, ~revision, wire.int64()) : new ReadResult(value, revision);
    }

    private ReadResult expiring(long atMs) {
      return new ReadResult(value, revision, atMs);
    }
  }

  /**
   * Appends when each item expires, if any does, as the last field of a message. It is not a field of the items,
   * because clients may be older than all data nodes: they ignore only what follows the last field that they know.
   *
   * <p>The first builds of feature level 1 wrote it into the items instead, behind the complement of the revision,
   * which is negative. Items in that form are still read, and no longer written.
   */
  private static <T> void writeExpiries(WireWriter wire, List<T> items, ToLongFunction<T> expiresMs) {
    for (T each : items) {
      if (expiresMs.applyAsLong(each) != 0) {
        wire.list(items, (out, item) -> out.int64(expiresMs.applyAsLong(item)));
        return;
      }
    }
  }

  private static <T> List<T> withExpiries(WireReader wire, List<T> items, BiFunction<T, Long, T> expiring) {
    List<Long> expiries = wire.remaining() == 0 ? List.of() : wire.list(WireReader::int64);
    if (expiries.isEmpty()) { // nothing expires, or an earlier build has written the message
      return items;
    }
    if (expiries.size() != items.size()) {
      throw new WireFormatException(expiries.size() + " expiries of " + items.size() + " entries");
    }
    List<T> all = new ArrayList<>(items.size());
    for (int i = 0; i < items.size(); i++) {
      all.add(expiring.apply(items.get(i), expiries.get(i)));
    }
    return all;
  }

  /**
   * Opens a scan of the current state of a partition's range; answered with the first {@link ScanPage}.
   *
   * @param from the first key; empty is the partition's first
   * @param to the key after the last, or null
   * @param limit most entries, or -1; a seek starts the count again, so that a client which seeks keeps its own count
   * @param pageEntries most entries of a page
   * @param hold whether the scan stays open after its last page, so that a seek can go back
   * @param standbyEntries 0, or the most entries of the first page of a scan that may never be read further. Until its
   *     second page such a scan is on standby: it does not count as open, and the node may drop it for newer ones. An
   *     earlier version opens an ordinary scan, which gives the same entries
   * @param asItIs whether a partition that has a part of an import is read too
   */
  record ScanOpen(
      ShardId shard,
      boolean local,
      String partition,
      Buffer from,
      @Nullable Buffer to,
      boolean reverse,
      long limit,
      boolean keys,
      boolean values,
      int pageEntries,
      boolean hold,
      @Added int standbyEntries,
      @Added boolean asItIs) implements StorageMessages, ShardRead {}

  /**
   * Asks for a scan's next page.
   *
   * @param seek null for the next entries; otherwise the key to go to first
   * @param largeEntries 0, or the most entries of a large page of a blob, which may have the bytes of four ordinary
   *     pages. Its values may be views that cannot grow. An earlier version gives an ordinary page
   */
  record ScanNext(long scanId, @Nullable Buffer seek, @Added int largeEntries) implements StorageMessages {
    /** Asks for an ordinary page. */
    public ScanNext(long scanId, Buffer seek) {
      this(scanId, seek, 0);
    }
  }

  /**
   * A page of a scan. After the last page a scan that is not held is closed.
   *
   * @param scanId the scan's number on the node that answered
   */
  record ScanPage(long scanId, List<ScanEntry> entries, boolean last) implements StorageMessages {
    public ScanPage {
      entries = List.copyOf(entries);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.int64(scanId).list(entries, WireWriter::message).bool(last);
      writeExpiries(wire, entries, ScanEntry::expiresMs);
    }

    @Override
    public int heldBytes() {
      long bytes = 0;
      for (ScanEntry each : entries) {
        bytes += ITEM_BYTES + (each.key() == null ? 0 : each.key().length())
            + (each.value() == null ? 0 : each.value().length());
      }
      return (int) Math.min(Integer.MAX_VALUE, bytes);
    }

    public static ScanPage readFrom(WireReader wire) {
      long scanId = wire.int64();
      List<ScanEntry> entries = wire.list(ScanEntry::readFrom);
      boolean last = wire.bool();
      return new ScanPage(scanId, withExpiries(wire, entries, ScanEntry::expiring), last);
    }
  }

  /**
   * An entry of a page; key or value are null where the scan leaves them out.
   *
   * @param expiresMs when the entry expires by the log's clock; 0 when it does not
   */
  record ScanEntry(Buffer key, Buffer value, long revision, long expiresMs) implements WireMessage {
    public ScanEntry(Buffer key, Buffer value, long revision) {
      this(key, value, revision, 0);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.nullableBytes(key).sharedBytes(value).int64(revision);
    }

    static ScanEntry readFrom(WireReader wire) {
      Buffer key = wire.nullableBuffer();
      Buffer value = wire.nullableBuffer();
      long revision = wire.int64();
      return revision < 0 ? new ScanEntry(key, value, ~revision, wire.int64()) : new ScanEntry(key, value, revision);
    }

    private ScanEntry expiring(long atMs) {
      return new ScanEntry(key, value, revision, atMs);
    }
  }

  /**
   * Opens a scan of all that an export has of a partition; answered with the first {@link ScanPage}. The entries of its
   * pages are {@link ExportItem}s.
   *
   * @param pageEntries most items of a page
   * @param readsCron false from a client that would export a timer by cron as one that runs once
   * @param whole whether a partition that has a part of an import is refused
   */
  record ExportOpen(ShardId shard, String partition, int pageEntries, @Added boolean readsCron, @Added boolean whole)
      implements StorageMessages, ShardRead {}

  /**
   * Closes a scan that its client no longer reads.
   *
   * @param standby whether the scan only goes {@linkplain ScanOpen on standby} until its next page. False below feature
   *     level 13, because an earlier version would close the scan
   */
  record ScanClose(long scanId, @Added boolean standby) implements StorageMessages {
    /** Closes a scan for good. */
    public ScanClose(long scanId) {
      this(scanId, false);
    }
  }

  /** Asks roughly how many bytes a range takes on disk; answered with {@link SizeReply}. */
  record SizeRequest(ShardId shard, String partition, Buffer from, @Nullable Buffer to) implements StorageMessages {}

  /** The size of a range in bytes. */
  record SizeReply(long bytes) implements StorageMessages {}

  /**
   * Asks for the stored reply of a request; answered with a {@link ReadReply} of one value, null when there is none.
   * Sent while a turn of the partition is open, so that the answer is the current state.
   */
  record StoredReplyRequest(ShardId shard, String partition, Buffer requestId) implements StorageMessages {}

  /**
   * Asks for the names of a shard's partitions in the order of their hashes; answered with {@link PartitionsPage}.
   *
   * @param point the hash at which to begin
   * @param after a name of this hash behind which to begin; null for the first one
   * @param prefix the beginning of the names that are wanted
   * @param limit how many names at most
   * @param searchMs for how long the shard searches at most; 0 for its own limit, which an earlier build always uses
   */
  record PartitionsRequest(ShardId shard, long point, @Nullable String after, String prefix, int limit,
      @Added long searchMs) implements StorageMessages, ShardRead {}

  /**
   * Names of partitions.
   *
   * @param last the name that was examined last, behind which there may be more; null when the shard has no more
   * @param end the last hash that the shard holds, behind which the next one begins; null while it does not know that
   */
  record PartitionsPage(ShardId shard, List<String> names, @Nullable String last, @Nullable Long end)
      implements StorageMessages {}

  /** Asks for one of RocksDB's properties of the shard; answered with {@link PropertyReply}. */
  record PropertyRequest(ShardId shard, String property) implements StorageMessages {}

  /** The text of a property, or null when no property has the name. */
  record PropertyReply(@Nullable String value) implements StorageMessages {}

  /** Asks to compact a range; answered with {@link Ack} when the range is compacted. */
  record CompactRequest(ShardId shard, String partition, Buffer from, @Nullable Buffer to) implements StorageMessages {}
}
