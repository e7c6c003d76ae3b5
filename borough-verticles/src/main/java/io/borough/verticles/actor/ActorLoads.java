package io.borough.verticles.actor;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.verticles.actor.memory.ActiveMemory;
import io.borough.verticles.actor.memory.ActiveMemory.Load;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets the activations of one runner wait for {@link ActiveMemory}. The size of an actor is known only when it is
 * loaded, so each is expected to be like the runner's recent ones. A load that is stopped, because its actor is larger,
 * waits again with the size that it has found.
 *
 * <p>Thread: the runner's context. Bound: one load for each open turn.
 */
final class ActorLoads {
  /** The turn holds the gate while it waits, within the time that {@link TurnRequest#openMs} has for an activation. */
  private static final long MAX_WAIT_MS = 4_000;
  private static final int AVERAGED_LOADS = 4;

  private final ActiveMemory memory;
  private final Context context;
  private final CallDeadlines deadlines;
  private final Ticker ticker;
  private final Set<Load> open = new LinkedHashSet<>();
  private long expectedBytes;
  private long payloadBytes;
  private boolean stopped;

  /** A load has found no memory in time. The actor has not been called for the request. */
  static final class NoMemory extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoMemory() {
      super(null, null, false, false);
    }
  }

  ActorLoads(ActiveMemory memory, Context context, CallDeadlines deadlines, Ticker ticker) {
    this.memory = memory;
    this.context = context;
    this.deadlines = deadlines;
    this.ticker = ticker;
  }

  /**
   * Loads an actor for a request when the node has memory for it. Fails as the last attempt does, or with {@link
   * NoMemory}.
   *
   * @param attempt makes a new actor, and ends it if the load fails
   */
  <T> Future<T> run(TurnRequest request, Function<Load, Future<T>> attempt) {
    Deadline until = Deadline.after(ticker, Math.min(MAX_WAIT_MS, request.longestMs() / 2));
    return run(memory.newLoad(expectedBytes), request.message().callStack().size(), until, attempt);
  }

  private <T> Future<T> run(Load load, int depth, Deadline until, Function<Load, Future<T>> attempt) {
    if (stopped) {
      return Future.failedFuture(TakenRequests.undeployed());
    }
    open.add(load);
    return reserve(load, depth, until).compose(reserved -> attempt.apply(load).andThen(done -> learnFrom(load)))
        .transform(done -> {
          open.remove(load);
          load.close();
          if (done.succeeded() || !load.isStopped()) {
            return done.succeeded() ? Future.succeededFuture(done.result()) : Future.failedFuture(done.cause());
          }
          Load larger = memory.newLoad(Math.max(load.foundBytes(), expectedBytes));
          return larger.expectedBytes() > load.expectedBytes() ? run(larger, depth, until, attempt)
              : Future.failedFuture(new NoMemory());
        });
  }

  private Future<Void> reserve(Load load, int depth, Deadline until) {
    Promise<Void> reserved = Contexts.promise(context);
    if (load.reserveOrQueue(depth, () -> CallerContext.runLater(context, reserved::tryComplete))) {
      return Future.succeededFuture();
    }
    deadlines.add(context.owner(), reserved, Math.max(1, until.remainingMs()));
    return reserved.future()
        .recover(cause -> Future.failedFuture(cause instanceof CallDeadlines.Passed ? new NoMemory() : cause));
  }

  /** A load that was stopped has found only a part of its actor, so it does not lower the average. */
  private void learnFrom(Load load) {
    if (!load.isStopped() || load.foundBytes() > expectedBytes) {
      expectedBytes += (load.foundBytes() - expectedBytes) / AVERAGED_LOADS;
    }
  }

  /**
   * Runs the turn of a trigger whose payload was read from the store, or fails with {@code OVERLOADED}. To wait for
   * memory would keep the payload.
   */
  Future<Void> withPayload(int storedBytes, Supplier<Future<Void>> turn) {
    long bytes = stopped ? 0 : memory.counted(2L * storedBytes); // the turn decodes a copy
    if (bytes == 0) {
      return turn.get();
    } else if (!memory.tryHoldPayload(bytes)) {
      return Future.failedFuture(ActiveMemory.exhausted());
    }
    payloadBytes += bytes;
    return Future.succeededFuture().compose(now -> turn.get()).andThen(done -> {
      if (!stopped) {
        payloadBytes -= bytes;
        memory.releasePayloads(bytes);
      }
    });
  }

  /** Frees the node's memory of the open turns, which an undeployed context may never end. */
  void stop() {
    stopped = true;
    List.copyOf(open).forEach(Load::close);
    memory.releasePayloads(payloadBytes);
    payloadBytes = 0;
  }
}
