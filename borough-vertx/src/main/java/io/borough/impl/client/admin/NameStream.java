package io.borough.impl.client.admin;

import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.flow.PullStream;
import io.borough.impl.message.StorageMessages.PartitionsPage;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The names of partitions as a stream, in the order of the names' hashes: shard after shard, and page after page.
 *
 * <p>Thread: the context on which it was made owns the state; methods may be called from any.
 */
public final class NameStream extends PullStream<String, ReadStream<String>> {
  private static final int PAGE_NAMES = 1_000;

  private final ShardWalk<String, String> walk;
  private final Queue<String> names = new ArrayDeque<>(); // at most one page
  private boolean asking;

  public NameStream(ClientState node, String prefix, long timeoutMs) {
    this(CallerContext.of(node.parts().vertx()), (from, limit) -> page(node, prefix, from, limit, 0, timeoutMs));
  }

  NameStream(Context context, ShardWalk.Pages<String, String> pages) {
    super(context);
    this.walk = new ShardWalk<>(Position.first(), pages);
  }

  /**
   * Reads a page from one shard.
   *
   * @param searchMs for how long the shard searches at most; 0 for its own limit
   */
  static Future<Page<String, String>> page(ClientState node, String prefix, Position<String> from, int limit,
      long searchMs, long timeoutMs) {
    return ShardWalk.ask(node, from.point(), (shard, _) ->
        new PartitionsRequest(shard, from.point(), from.after(), prefix, limit, searchMs),
        RetryPolicy.READ, timeoutMs, (PartitionsPage page) -> Page.upTo(page.last(), page.names(), page.end()));
  }

  /**
   * Returns the next names, fewer than the limit only when there are no more.
   *
   * @param after a name or null
   */
  public static Future<List<String>> list(ClientState node, String prefix, String after, int limit, long timeoutMs) {
    Deadline deadline = Deadline.after(node.ticker(), timeoutMs);
    ShardWalk<String, String> walk = new ShardWalk<>(Position.after(after),
        (from, most) -> page(node, prefix, from, most, 0, deadline.remainingMs()));
    try {
      return walk.list(limit, CallerContext.promise(node.parts().vertx()));
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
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
    if (walk.position() == null) {
      emitEnd();
    } else if (isWanted()) {
      asking = true;
      walk.next(PAGE_NAMES).onComplete(page -> run(() -> take(page)));
    }
  }

  private void take(AsyncResult<List<String>> page) {
    asking = false;
    if (page.succeeded()) {
      names.addAll(page.result());
      deliver();
    } else {
      emitFailure(page.cause());
    }
  }
}
