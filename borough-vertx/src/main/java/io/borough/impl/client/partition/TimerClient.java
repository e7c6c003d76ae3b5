package io.borough.impl.client.partition;

import io.borough.Cron;
import io.borough.Invocation.Kind;
import io.borough.Listing;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.intercept.StoredTrace;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.timer.TimerMessages.TimersRequest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Sets, cancels and lists the timers of one partition from outside its turns. Thread: any. */
final class TimerClient {
  private final PartitionCalls partition;

  TimerClient(PartitionCalls partition) {
    this.partition = partition;
  }

  Future<Long> set(String id, Instant due, Payload payload) {
    return new BatchClient(partition).setTimer(id, () -> StoredTimer.at(due), () -> 0, traced(payload)).write();
  }

  /** Returns the payload with the trace of the caller's context, if that has one. */
  private Payload traced(Payload payload) {
    Context context = Vertx.currentContext();
    return Contexts.tracer(context) == null ? payload
        : StoredTrace.begin(context, partition.targetOf(Kind.TIMER, partition.name(), payload)).apply(payload);
  }

  Future<Long> setPeriodic(String id, Duration every, Payload payload) {
    return new BatchClient(partition).setPeriodic(id, every, payload).write();
  }

  Future<Long> setCron(String id, Cron cron, Payload payload) {
    return new BatchClient(partition).setCron(id, cron, Instant.ofEpochMilli(partition.clock().wallMs()), payload)
        .write();
  }

  Future<Long> cancel(String id) {
    return new BatchClient(partition).cancelTimer(id).write();
  }

  /** Lists the timers whose ids follow {@code after}, or the first ones when it is null. */
  Future<List<Timer>> list(String after, int limit) {
    return page(after, limit).compose(timers -> timers.isEmpty()
        ? Future.<List<Timer>>succeededFuture(new Listing<>(timers, false))
        : page(timers.get(timers.size() - 1).id(), 1).map(next -> new Listing<>(timers, !next.isEmpty())));
  }

  /** Reads a page, which ends at its limit or at its bound in bytes, and does not say whether more follow. */
  private Future<List<Timer>> page(String after, int limit) {
    Buffer from = after == null ? Buffer.buffer() : Buffer.buffer(after);
    return partition.<ScanPage>list(after == null ? null : StoredTimer.refusalOf(after), limit,
            shard -> new TimersRequest(shard, partition.name(), from, limit))
        .map(page -> page.entries().stream()
            .map(entry -> StoredTimer.of(entry.value()).toListed(entry.key(), entry.expiresMs())).toList());
  }
}
