package io.borough.impl.client.admin;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.message.StorageMessages.PartitionsPage;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.stream.PullStream;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;

/**
 * The names of partitions as a stream, in the order of the names' hashes: shard after shard, and page after page.
 *
 * <p>Thread: the context on which it was made owns the state; methods may be called from any.
 */
public final class PartitionNames extends PullStream<String, ReadStream<String>> {
  private static final int PAGE_NAMES = 1_000;

  private final Function<Position, Future<Page>> pages;
  private final Queue<String> names = new ArrayDeque<>(); // at most one page
  private Position next = Position.FIRST; // null when there are no more
  private boolean asking;

  /**
   * Where a page begins.
   *
   * @param point the hash at which to begin
   * @param after a name of this hash behind which to begin; null for the first one
   */
  record Position(long point, String after) {
    static final Position FIRST = new Position(0, null);

    static Position after(String name) {
      return name == null ? FIRST : new Position(PartitionHash.of(name), name);
    }
  }

  /**
   * A page of names.
   *
   * @param next where the next page begins; null when there are no more names
   */
  record Page(List<String> names, Position next) {}

  public PartitionNames(ClientState node, String prefix, long timeoutMs) {
    this(CallerContext.of(node.parts().vertx()), from -> page(node, prefix, from, PAGE_NAMES, 0, timeoutMs));
  }

  PartitionNames(Context context, Function<Position, Future<Page>> pages) {
    super(context);
    this.pages = pages;
  }

  /**
   * Reads a page from one shard. It may have no names although there are more, because a shard examines a bounded
   * number of names for each page.
   *
   * @param searchMs for how long the shard searches at most; 0 for its own limit
   */
  static Future<Page> page(ClientState node, String prefix, Position from, int limit, long searchMs, long timeoutMs) {
    RequestRouter router;
    try {
      router = node.parts().router();
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
    return router.<PartitionsPage>callAt(from.point(), (shard, busId) -> {
      // An earlier version does not know the message.
      Feature.PARTITION_LISTS.require(node.parts().routes().featureLevel());
      return new PartitionsRequest(shard, from.point(), from.after(), prefix, limit, searchMs);
    }, RetryPolicy.READ, timeoutMs).map(answer -> {
      PartitionsPage page = answer.reply();
      return new Page(page.names(), next(node, page.shard(), page.last(), page.end()));
    });
  }

  /** Returns where the page behind a {@link PartitionsPage} begins, or null when it was the last. */
  static Position next(ClientState node, ShardId shard, String last, Long end) {
    // A name beyond the shard's end is left over from a split, and the next shard may have names before it.
    boolean inShard = last != null && (end == null || Long.compareUnsigned(PartitionHash.of(last), end) <= 0);
    return inShard ? Position.after(last) : behind(end != null ? end : endOf(shard, node.parts().routes().ring()));
  }

  /**
   * Returns the next names, fewer than the limit only when there are no more.
   *
   * @param after a name or null
   */
  public static Future<List<String>> list(ClientState node, String prefix, String after, int limit, long timeoutMs) {
    return list(node, prefix, Position.after(after), limit, new ArrayList<>(),
        Deadline.after(node.ticker(), timeoutMs));
  }

  private static Future<List<String>> list(ClientState node, String prefix, Position from, int limit,
      List<String> found, Deadline deadline) {
    return page(node, prefix, from, limit - found.size(), 0, deadline.remainingMs()).compose(page -> {
      found.addAll(page.names());
      return page.next() == null || found.size() >= limit ? Future.succeededFuture(found)
          : list(node, prefix, page.next(), limit, found, deadline);
    });
  }

  private static Position behind(long end) {
    return end == -1 ? null : new Position(end + 1, null); // the highest hash is -1, because hashes are unsigned
  }

  /** Returns the last hash of a shard that does not know it itself yet. */
  static long endOf(ShardId shard, Ring ring) {
    Arc arc = ring.arcOf(shard);
    if (arc == null) {
      throw ErrorCode.UNAVAILABLE.failure("shard " + shard + " is no more in the ring");
    }
    return arc.last();
  }

  @Override
  protected String poll() {
    return names.poll();
  }

  @Override
  protected void advance() {
    if (asking || !names.isEmpty()) {
      return;
    }
    if (next == null) {
      emitEnd();
    } else if (isWanted()) {
      asking = true;
      pages.apply(next).onComplete(page -> run(() -> take(page)));
    }
  }

  private void take(AsyncResult<Page> page) {
    asking = false;
    if (page.succeeded()) {
      names.addAll(page.result().names());
      next = page.result().next();
      deliver();
    } else {
      emitFailure(page.cause());
    }
  }
}
