package io.borough.verticles.storage.query;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.ShardRead;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Handler;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The table of the storage's requests, to which each feature adds its rows. A query is not run after its deadline or
 * without a replica of its shard, and what it throws fails its request.
 *
 * <p>Thread: rows are added on the storage's event loop, before the first request.
 *
 * @param <S> the stores
 */
public interface QueryTable<S extends ReadableStore> {
  /** How much a query reads, which decides the threads that run it. */
  enum Effort {
    /** Only memory, on the event loop. */
    MEMORY,
    /** A few records, on the workers that no scan holds up. */
    LOOKUP,
    /** Likewise, but the requests come in numbers, so those that arrive together share a worker's task. */
    GATHERED,
    /** Any number of records, on the workers of scans. */
    WALK,
    /** A walk whose reply may be large, so it is refused while its reader has not taken other replies. */
    PAGE
  }

  /** Opens a cursor on a store, for the node with a bus id. */
  interface Opening<S, M> {
    SnapshotCursor open(S store, M request, int pageBytes, BusId owner);
  }

  /** Adds a query that answers a request from the store of one shard. */
  <M extends WireMessage> void add(
      Class<M> type, Function<M, ShardId> shard, Effort effort, BiFunction<S, M, WireMessage> query);

  /**
   * Adds a read that is answered with the first page of a cursor, which counts as a scan.
   *
   * @param ensureHeld throws, after the page was read, if the shard does not hold what the request asks for
   */
  <M extends ShardRead> void addCursor(Class<M> type, Opening<S, M> opening, BiConsumer<S, M> ensureHeld);

  /** Adds a handler that runs on the event loop, and answers its requests by itself. */
  <M extends WireMessage> void addHandler(Class<M> type, Handler<Inbound<M>> handler);

  Ticker ticker();
}
