package io.borough.impl.client.blob;

import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.Command.Mutation.Put;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.SpareBytes;
import io.borough.impl.memory.SpareBytes.Loan;
import io.borough.impl.probe.Probes;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Writes the parts of one upload, after its {@link UploadAnchor}.
 *
 * <p>Up to three parts are in flight while the shard confirms them quickly and the node has bytes to spare. On a slow
 * line they would use up each other's time. They may be applied in any order, so they need the anchor: without it, a
 * clear is noticed only by the absence of the first chunk.
 *
 * <p>While the leader asks the upload to yield, one small part is in flight. So a part is cut when it is sent.
 *
 * <p>The further parts of any upload may fill a leader's queue. So a part that is refused with {@code OVERLOADED} is
 * sent again for half of a timeout, and its upload goes on with one part at a time.
 *
 * <p>Thread: any. No write begins and no future completes under the lock.
 */
public final class PartSender {
  private static final int MAX_IN_FLIGHT = 3;
  private static final int QUICK_PARTS_PER_TIMEOUT = 8;

  private final PartitionCalls partition;
  private final UploadAnchor anchor;
  private final SpareBytes spare;
  private final Context context;
  private final Queue<Put> unsent = new ArrayDeque<>(); // the chunks that the source gave before it paused
  private final Queue<Loan> further = new ArrayDeque<>(); // for each part beyond one, sent or being gathered
  private final Promise<Throwable> failure = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private Promise<Void> room; // null while the source does not wait
  private Supplier<WriteBatch> batches; // null before the first part
  private int partBytes; // 0 before the first part
  private int inFlight; // the anchor's first write counts too
  private boolean quick; // the last part was
  private boolean refused;
  private boolean finished; // no part is added any more
  private boolean cancelled;

  public PartSender(PartitionCalls partition, UploadAnchor anchor, SpareBytes spare, Context context) {
    this.partition = partition;
    this.anchor = anchor;
    this.spare = spare;
    this.context = context;
  }

  UploadAnchor anchor() {
    return anchor;
  }

  /**
   * Writes chunks in parts of at most so many bytes, each as soon as it has a place, unless the upload has failed.
   *
   * @param empty returns a batch for a part
   */
  void add(List<Put> chunks, int maxBytes, Supplier<WriteBatch> empty) {
    boolean first;
    synchronized (this) {
      if (cancelled) {
        return;
      }
      first = partBytes == 0;
      partBytes = maxBytes;
      batches = empty;
      unsent.addAll(chunks);
      inFlight += first ? 1 : 0;
    }
    if (first) {
      begin(anchor::acquire).onComplete(acquired -> writeEnded(acquired.cause(), false));
    } else {
      advance();
    }
  }

  /** Completes when a further part would be sent at once, and never after a failure. */
  Future<Void> room() {
    Future<Void> free;
    synchronized (this) {
      room = room == null ? Promise.promise() : room;
      free = room.future();
    }
    advance();
    return free;
  }

  /** Completes with the cause as soon as a write has failed. */
  Future<Throwable> failure() {
    return failure.future();
  }

  /** Completes when no write is left, and fails then if one has failed. */
  Future<Void> finish() {
    synchronized (this) {
      finished = true;
    }
    advance();
    return ended.future();
  }

  /** Drops the unsent parts, and completes as {@link #finish} does. */
  Future<Void> cancel() {
    dropUnsent();
    return finish();
  }

  private synchronized void dropUnsent() {
    cancelled = true;
    unsent.clear();
  }

  private void advance() {
    for (WriteBatch part = takePart(); part != null; part = takePart()) {
      send(part);
    }
    Promise<Void> free = takeRoom();
    if (free != null) {
      free.complete();
    }
    if (isOver()) {
      if (failure.future().isComplete()) {
        ended.tryFail(failure.future().result());
      } else {
        ended.tryComplete();
      }
    }
  }

  private synchronized WriteBatch takePart() {
    if (unsent.isEmpty() || !findPlace()) {
      return null;
    }
    inFlight++;
    Probes.reached("an upload has several parts in flight", inFlight > 1);
    int chunks = Math.max(1, partition.pace().partBytes(partBytes) / unsent.element().value().length());
    WriteBatch part = batches.get();
    for (int taken = 0; taken < chunks && !unsent.isEmpty(); taken++) { // only a blob's last chunk is smaller
      Put chunk = unsent.remove();
      part.put(chunk.key(), chunk.value());
    }
    return part;
  }

  private synchronized Promise<Void> takeRoom() {
    if (room == null || cancelled || !unsent.isEmpty() || !findPlace()) {
      return null;
    }
    Promise<Void> free = room;
    room = null;
    return free;
  }

  private synchronized boolean isOver() {
    return finished && inFlight == 0 && unsent.isEmpty();
  }

  /** Returns whether one more part may be in flight, and reserves its bytes unless it is the only one. */
  private boolean findPlace() {
    if (inFlight > 0 && (!quick || refused || inFlight == MAX_IN_FLIGHT || !anchor.isAcquired()
        || partition.pace().yields())) {
      return false;
    }
    Loan more = further.size() < inFlight ? spare.tryLoan(partBytes, context) : null;
    if (more != null) {
      further.add(more);
    }
    return further.size() >= inFlight;
  }

  private void send(WriteBatch part) {
    long timeoutMs = partition.timeoutMs();
    Deadline soon = partition.deadlineAfter(timeoutMs / QUICK_PARTS_PER_TIMEOUT);
    begin(() -> write(anchor.guard(part), partition.deadlineAfter(timeoutMs / 2), 1))
        .onComplete(written -> writeEnded(written.cause(), !soon.hasPassed()));
  }

  /** Turns what a write throws into its failure, so that every write ends. */
  private static Future<Long> begin(Supplier<Future<Long>> write) {
    return Future.succeededFuture().compose(now -> write.get());
  }

  private Future<Long> write(WriteBatch part, Deadline patience, int attempt) {
    return part.write().recover(cause -> {
      if (Failures.of(cause).code() != ErrorCode.OVERLOADED) {
        return Future.failedFuture(cause);
      }
      long waitMs = RetryPolicy.waitMs(attempt, ErrorCode.OVERLOADED, 1, partition.environment().random());
      return !goOnAlone() || waitMs >= patience.remainingMs() ? Future.failedFuture(cause)
          : partition.pause(waitMs).compose(waited -> write(part, patience, attempt + 1));
    });
  }

  /** Allows no further parts from now on, and returns whether the upload goes on at all. */
  private synchronized boolean goOnAlone() {
    refused = true;
    return !cancelled;
  }

  private void writeEnded(Throwable cause, boolean wasQuick) {
    if (cause != null) { // while the write still counts, so that the upload cannot end without its failure
      dropUnsent();
      failure.tryComplete(partFailure(cause));
    }
    synchronized (this) {
      inFlight--;
      quick = wasQuick;
      while (further.size() > inFlight) {
        further.remove().release();
      }
    }
    advance();
  }

  /** Only the last write shows the blob: what became of a part before it is no unknown outcome for the caller. */
  private static Throwable partFailure(Throwable cause) {
    if (cause instanceof UnknownOutcomeException) {
      return ErrorCode.UNAVAILABLE.failure(
          "a part of the blob was not written in time, and nothing has changed", cause);
    }
    return Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH ? partsRemoved() : cause;
  }

  static BoroughException partsRemoved() {
    return ErrorCode.UNAVAILABLE.failure("the first parts of the blob were removed, by a clear or because the upload "
        + "could not write for too long; nothing has changed");
  }
}
