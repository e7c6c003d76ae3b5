package io.borough.impl.client.blob;

import io.borough.Partition;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.write.BatchClient;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the parts of one upload in their partition for as long as their writer lives. The anchor is an entry under the
 * parts' common prefix, which the writer renews. When it expires, the shard removes it together with the parts,
 * whatever has become of the writer.
 *
 * <p>Thread: any.
 */
public final class UploadAnchor {
  private static final int TIMEOUTS_OF_SLACK = 5;
  private static final long MIN_SLACK_MS = 5_000; // outlasts an election
  private static final long MAX_SLACK_MS = 60_000;
  private static final int RENEWALS_PER_SLACK = 5;
  private static final long MAX_SILENCE_MS = TimeUnit.DAYS.toMillis(1); // a stream may never end

  private final PartitionCalls partition;
  private final Context context;
  private final Buffer prefix;
  private final long slackMs;
  private final long ttlMs;
  private final Promise<ErrorCode> lost = Promise.promise();
  private volatile boolean acquired;
  private volatile boolean stopped;
  private volatile Deadline silence;

  /**
   * Makes an anchor that is not acquired.
   *
   * @param context the writer's: the renewals end when its verticle is undeployed
   * @param timeoutMs how long a write may take, and therefore a renewal
   */
  public UploadAnchor(PartitionCalls partition, Context context, Buffer prefix, long timeoutMs) {
    this.partition = partition;
    this.context = context;
    this.prefix = prefix;
    this.silence = partition.deadlineAfter(MAX_SILENCE_MS);
    this.slackMs = Math.max(MIN_SLACK_MS, Math.min(MAX_SLACK_MS, TIMEOUTS_OF_SLACK * timeoutMs));
    this.ttlMs = timeoutMs + slackMs;
  }

  /** Writes the anchor and renews it until {@link #stop}. */
  Future<Long> acquire() {
    return new BatchClient(partition).putAnchor(prefix, ttlMs).write()
        .map(revision -> {
          acquired = true;
          renewLater();
          return revision;
        });
  }

  /** Completes when the anchor has ended before {@link #stop}, with {@code STOPPED} if this node's stop is why. */
  Future<ErrorCode> lost() {
    return lost.future();
  }

  boolean isAcquired() {
    return acquired;
  }

  /** Returns the write of a part, which fails with {@code REVISION_MISMATCH} when the anchor has ended. */
  WriteBatch guard(WriteBatch part) {
    silence = partition.deadlineAfter(MAX_SILENCE_MS);
    return acquired ? part.expect(prefix, Partition.PRESENT) : part;
  }

  /** Ends the renewals. One that is on its way does not bring a deleted anchor back. */
  void stop() {
    stopped = true;
  }

  private void renewLater() {
    after(slackMs / RENEWALS_PER_SLACK, this::renew);
  }

  private void after(long delayMs, Runnable task) {
    try {
      Contexts.setTimer(context, delayMs, due -> task.run());
    } catch (RejectedExecutionException e) { // the writer's Vert.x was closed
      stop();
    }
  }

  private void renew() {
    if (stopped) {
      return;
    }
    if (silence.hasPassed() || Contexts.isClosed(context)) { // a context's timer outlives its verticle
      after(ttlMs, () -> lost.complete(ErrorCode.UNAVAILABLE));
      return;
    }
    WriteBatch renewal = new BatchClient(partition).expect(prefix, Partition.PRESENT).putAnchor(prefix, ttlMs);
    renewal.write().onComplete(renewed -> {
      ErrorCode code = renewed.succeeded() ? null : Failures.of(renewed.cause()).code();
      if (code != ErrorCode.REVISION_MISMATCH && code != ErrorCode.STOPPED) {
        renewLater();
      } else {
        lost.complete(code);
      }
    });
  }
}
