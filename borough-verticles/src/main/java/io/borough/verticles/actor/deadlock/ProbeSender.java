package io.borough.verticles.actor.deadlock;

import io.borough.error.BoroughException;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.routing.RoutedReply;
import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.DeadlockMessages.WaitProbe;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WithdrawCalls;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends the messages of one detector to the leaders of partitions. A message that is lost, or cannot be sent, only
 * delays the detection until the next search.
 *
 * <p>Thread: the runner's context. Bound: {@value #MAX_OPEN} open probes.
 */
final class ProbeSender {
  private static final int MAX_OPEN = 512; // probes must leave the node's pending calls to the application
  private static final long TIMEOUT_MS = 1_000;

  private final Supplier<RequestRouter> router;
  private final DeadlockMetrics metrics;
  private int open;

  ProbeSender(Supplier<RequestRouter> router, DeadlockMetrics metrics) {
    this.router = router;
    this.metrics = metrics;
  }

  /** Asks which turns a call waits for. Never fails: without an answer the call waits for none. */
  Future<WaitReport> ask(String caller, OpenCall call) {
    if (open >= MAX_OPEN) {
      return Future.succeededFuture(WaitReport.NONE);
    }
    open++;
    return this.<WaitReport>send(call.partition(), shard -> {
      metrics.probed();
      return new WaitProbe(shard, caller, call);
    }).otherwise(WaitReport.NONE).andThen(answered -> open--);
  }

  /** Has calls fail that are queued at a partition. */
  Future<?> withdraw(String caller, String partition, List<OpenCall> calls, String reason) {
    return send(partition, shard -> new WithdrawCalls(shard, caller, partition, calls, reason));
  }

  private <R extends WireMessage> Future<R> send(String partition, Function<ShardId, WireMessage> message) {
    try {
      RequestRouter current = router.get();
      return current.<R>call(partition, (shard, busId) -> message.apply(shard), RetryPolicy.READ, null, TIMEOUT_MS)
          .map(RoutedReply::reply);
    } catch (BoroughException e) { // or the node has stopped
      return Future.failedFuture(e);
    }
  }
}
