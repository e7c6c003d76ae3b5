package io.borough.verticles.storage;

import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.message.StorageMessages.StoredTimerRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.storage.rocks.ReadBounds;
import java.util.List;

/** Answers reads from the stores of a node as its storage does, but at once and on the calling thread. */
public final class StoreReader {
  private final StoreQueries queries;

  public StoreReader(RocksStores stores) {
    queries = new StoreQueries(stores, ReadBounds.NONE);
  }

  public void read(ShardId shard, Inbound<ReadRequest> read) {
    queries.read(shard, List.of(read));
  }

  public void storedReply(Inbound<StoredReplyRequest> read) {
    queries.storedReply(read);
  }

  public void storedTimer(Inbound<StoredTimerRequest> read) {
    queries.storedTimer(read);
  }
}
