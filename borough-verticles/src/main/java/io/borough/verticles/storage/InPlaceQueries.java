package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.message.OutboxMessages.Marks;
import io.borough.impl.message.OutboxMessages.MarksRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.storage.apply.ReplyTable;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.OutboxLayout;
import io.borough.verticles.storage.rocks.ReadBounds;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers the point reads of turns from the stores' memory, as {@link StoreQueries} would. It leaves to that class all
 * that is rare: reads that need the disk, stored replies that exist, and every failure.
 *
 * <p>Thread: any, also an event loop. It takes no store's monitor, and needs no journal.
 */
final class InPlaceQueries {
  private static final ReadReply NO_REPLY = new ReadReply(List.of(KeyLayout.found(null)));

  private final RocksStores stores;
  private final ReadBounds bounds;

  InPlaceQueries(RocksStores stores, ReadBounds bounds) {
    this.stores = stores;
    this.bounds = bounds;
  }

  /** Returns the reply to a message, or null when the message must go to a reader. */
  WireMessage answer(WireMessage message) {
    try {
      return message instanceof ReadRequest read ? values(read)
          : message instanceof StoredReplyRequest reply ? absentReply(reply)
          : message instanceof MarksRequest marks ? marks(marks) : null;
    } catch (BoroughException e) { // a name that is too long, or a damaged value: the reader reports it
      return null;
    }
  }

  private ReadReply values(ReadRequest request) {
    RocksStore store = stores.find(request.shard());
    if (store == null || !request.local()) { // any other read must pass the barrier
      return null;
    }
    byte[] prefix = KeyLayout.prefix(request.partition());
    List<byte[]> keys = new ArrayList<>(request.keys().size());
    request.keys().forEach(key -> keys.add(KeyLayout.key(prefix, key)));
    List<byte[]> stored = store.getInPlace(keys);
    if (stored == null || !store.holds(prefix)) {
      return null;
    }
    List<ReadResult> found = new ArrayList<>(stored.size());
    long bytes = 0;
    for (byte[] each : stored) {
      found.add(KeyLayout.found(each));
      bytes += each == null ? 0 : each.length;
    }
    return bytes > bounds.maxReplyBytes() ? null : new ReadReply(found);
  }

  private ReadReply absentReply(StoredReplyRequest request) {
    RocksStore store = stores.find(request.shard());
    GeneratedId generated = GeneratedId.of(request.requestId());
    if (store == null || generated != null && store.memory().replies().find(generated) != ReplyTable.NONE) {
      return null;
    }
    byte[] prefix = KeyLayout.prefix(request.partition());
    List<byte[]> stored = store.getInPlace(List.of(KeyLayout.reply(prefix, request.requestId())));
    return stored == null || stored.get(0) != null || !store.holds(prefix) ? null : NO_REPLY;
  }

  private Marks marks(MarksRequest request) {
    RocksStore store = stores.find(request.shard());
    if (store == null || store.holdsMessages()) {
      return null;
    }
    byte[] prefix = KeyLayout.prefix(request.receiver());
    List<byte[]> stored =
        store.getInPlace(request.senders().stream().map(sender -> OutboxLayout.mark(prefix, sender)).toList());
    Marks marks = stored == null ? null : OutboxQueries.withFloors(store, request, stored);
    return store.holds(prefix) ? marks : null;
  }
}
