package io.borough.impl.client.admin;

import io.borough.OutboxSummary;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesPage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesRequest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** Lists the outboxes of all shards. Thread: any. */
public final class OutboxSearch {
  private OutboxSearch() {}

  /** Returns the outboxes behind the partition {@code after}, or the first ones when that is null. */
  public static Future<List<OutboxSummary>> list(ClientState node, String prefix, boolean all, String after, int limit,
      long timeoutMs) {
    BoroughException bad = prefix == null ? ErrorCode.INVALID_ARGUMENT.failure("the prefix is null")
        : SizeLimits.ofLimit(limit);
    if (bad != null) {
      return node.failed(bad);
    }
    Deadline deadline = Deadline.after(node.ticker(), timeoutMs);
    ShardWalk.Pages<String, OutboxSummary> pages = (from, most) -> ShardWalk.ask(node, from.point(), (shard, _) ->
        new OutboxesRequest(shard, from.point(), from.after(), prefix, all, node.clock().wallMs(), most,
            node.parts().routes().longestWaitMs()),
        RetryPolicy.READ, deadline.remainingMs(), OutboxSearch::pageOf);
    try {
      ClientState.Parts parts = node.parts();
      return new ShardWalk<>(Position.after(after == null ? null : SizeLimits.name(after)), pages)
          .list(limit, CallerContext.promise(parts.vertx()));
    } catch (IllegalArgumentException e) {
      return node.failed(ErrorCode.NAME_INVALID.failure("after: " + e.getMessage()));
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
  }

  private static Page<String, OutboxSummary> pageOf(OutboxesPage page) {
    return Page.upTo(page.last(), page.outboxes().stream().map(each -> new OutboxSummary(each.partition(), each.size(),
        each.deadLetters(), each.stuckQueues(), Duration.ofMillis(each.oldestAgeMs()))).toList(), page.end());
  }
}
