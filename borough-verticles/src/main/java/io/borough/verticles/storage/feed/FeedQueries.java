package io.borough.verticles.storage.feed;

import io.borough.impl.message.feed.FeedMessages.FeedHead;
import io.borough.impl.message.feed.FeedMessages.FeedHeadRequest;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.message.feed.FeedMessages.RecentWrites;
import io.borough.impl.message.feed.FeedMessages.RecentWritesRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.query.SnapshotCursor;
import io.vertx.core.Vertx;

/** Answers the requests of feeds. Thread: the storage's event loop; the table's workers read. */
public final class FeedQueries {
  private final Vertx vertx;
  private final FeedServer server;
  private long sweep = -1; // the timer that runs while polls are open; the ids of Vert.x begin at 0

  /** A store that feeds read. */
  public interface Store extends ReadableStore {
    /** Opens a feed's snapshot of the current state. */
    SnapshotCursor feedSnapshot(FeedSnapshotOpen request, int pageBytes, BusId owner);

    /** Checks that the shard holds all that a feed reads. */
    void ensureHeld(FeedScope scope);
  }

  /** Creates the queries, whose timer ends with the calling verticle. */
  public FeedQueries(Vertx vertx, FeedServer server) {
    this.vertx = vertx;
    this.server = server;
  }

  /** Adds the queries of feeds. */
  public void addTo(QueryTable<? extends Store> table) {
    table.addHandler(FeedPoll.class, this::poll);
    table.addCursor(FeedSnapshotOpen.class, Store::feedSnapshot, (store, request) -> store.ensureHeld(request.scope()));
    table.add(FeedHeadRequest.class, FeedHeadRequest::shard, Effort.MEMORY, FeedQueries::head);
    table.add(RecentWritesRequest.class, RecentWritesRequest::shard, Effort.PAGE, (store, request) -> {
      RecentWrites writes = server.recentWrites(request);
      store.ensureHeld(KeyLayout.prefix(request.partition()));
      return writes;
    });
  }

  private static FeedHead head(Store store, FeedHeadRequest request) {
    long revision = store.revision();
    if (request.scope() != null) {
      request.scope().ensureHeldBy(store.arc()); // after the read, which may have found a revision after a split
    }
    return new FeedHead(revision);
  }

  private void poll(Inbound<FeedPoll> inbound) {
    server.poll(inbound);
    if (sweep < 0) {
      sweep = vertx.setPeriodic(FeedServer.SWEEP_MS, timer -> sweepPolls());
    }
  }

  private void sweepPolls() {
    server.releaseDue();
    if (!server.hasOpenPolls()) {
      vertx.cancelTimer(sweep);
      sweep = -1;
    }
  }
}
