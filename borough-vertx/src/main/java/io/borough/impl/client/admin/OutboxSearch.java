package io.borough.impl.client.admin;

import io.borough.OutboxSummary;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.admin.PartitionNames.Position;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.message.OutboxListMessages.OutboxesPage;
import io.borough.impl.message.OutboxListMessages.OutboxesRequest;
import io.borough.impl.topology.Feature;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Collects one list of the cluster's outboxes, shard after shard. Thread: one at a time, as its pages follow. */
public final class OutboxSearch {
  private final ClientState node;
  private final String prefix;
  private final boolean all;
  private final int limit;
  private final Deadline deadline;
  private final List<OutboxSummary> found = new ArrayList<>();

  public OutboxSearch(ClientState node, String prefix, boolean all, int limit, long timeoutMs) {
    this.node = node;
    this.prefix = prefix;
    this.all = all;
    this.limit = limit;
    this.deadline = Deadline.after(node.ticker(), timeoutMs);
  }

  /** Returns the outboxes behind a partition, or the first ones when it is null. */
  public Future<List<OutboxSummary>> after(String partition) {
    BoroughException bad = prefix == null ? ErrorCode.INVALID_ARGUMENT.failure("the prefix is null")
        : SizeLimits.ofLimit(limit);
    if (bad != null) {
      return node.failed(bad);
    }
    try {
      return from(node.parts().router(), Position.after(partition == null ? null : SizeLimits.name(partition)));
    } catch (IllegalArgumentException e) {
      return node.failed(ErrorCode.NAME_INVALID.failure("after: " + e.getMessage()));
    } catch (BoroughException e) { // not started, or stopped
      return node.failed(e);
    }
  }

  private Future<List<OutboxSummary>> from(RequestRouter router, Position from) {
    return router.<OutboxesPage>callAt(from.point(), (shard, busId) -> {
      Feature.MESSAGES.require(node.parts().routes().featureLevel()); // an earlier version does not know the message
      return new OutboxesRequest(shard, from.point(), from.after(), prefix, all, node.clock().wallMs(),
          limit - found.size());
    }, RetryPolicy.READ, deadline.remainingMs()).compose(answer -> {
      OutboxesPage page = answer.reply();
      page.outboxes().forEach(each -> found.add(new OutboxSummary(each.partition(), each.size(), each.deadLetters(),
          each.stuckQueues(), Duration.ofMillis(each.oldestAgeMs()))));
      Position next = PartitionNames.next(node, page.shard(), page.last(), page.end());
      return next == null || found.size() >= limit ? Future.succeededFuture(found) : from(router, next);
    });
  }
}
