package io.borough.impl.async;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The operations that the application's code has begun in one unit of work, which is a call of an actor or a run of a
 * transaction. The unit succeeds when the code's future and all operations have ended, unless a handler has thrown or
 * an operation has a failure that the code does not handle.
 *
 * <p>Thread: any.
 */
public final class OpenOperations {
  private static final String NO_AWAIT = "Cannot be called on a Vert.x "; // as Vert.x begins its refusal
  private static final String REMEDY = ". An actor may await only on virtual threads: deploy it with"
      + " setThreadingModel(VIRTUAL_THREAD), or continue with map or compose, and take result() of a completed future";

  /** Counts the futures that are completing within one another. */
  final AtomicInteger nesting = new AtomicInteger();

  private final List<WatchedFuture<?>> failed = new ArrayList<>(0); // guarded by this, as the next three fields
  private final List<Runnable> waiting = new ArrayList<>(0);
  private int open;
  private Throwable failure;
  private volatile Thread answeredBy; // has completed the code's future; null until then
  private boolean ofActor;

  /** Returns the operations of an actor's call, whose futures refuse {@code await} on an event loop and a worker. */
  public static OpenOperations ofActor() {
    OpenOperations operations = new OpenOperations();
    operations.ofActor = true;
    return operations;
  }

  /** Returns the message of an actor's failure, with what to do if Vert.x has refused an {@code await}. */
  public static String withRemedy(String message) {
    return message.contains(NO_AWAIT) && !message.contains(REMEDY) ? message + REMEDY : message;
  }

  /** Vert.x refuses only a future that is not complete, which would make an actor depend on its cache. */
  void checkMayAwait() {
    if (ofActor && Context.isOnVertxThread()) {
      throw new IllegalStateException(
          NO_AWAIT + (Context.isOnWorkerThread() ? "worker" : "event-loop") + " thread" + REMEDY);
    }
  }

  /** Returns an operation's future for the application. The unit waits for the operation and for its handlers. */
  public <T> Future<T> watch(Future<T> operation) {
    return WatchedFuture.of(this, operation, true);
  }

  /** Does as {@link #watch} for a step whose failure the caller passes on by itself. */
  public <T> Future<T> watchStep(Future<T> step) {
    return WatchedFuture.of(this, step, true).passOn();
  }

  /** Returns a handler that fails the unit when the given one throws, and then throws too; null for null. */
  public <T> Handler<T> guard(Handler<T> handler) {
    return handler == null ? null : event -> {
      try {
        handler.handle(event);
      } catch (Throwable thrown) { // the application's code
        fail(thrown);
        throw thrown;
      }
    };
  }

  /** Fails the unit without waiting for its code, whose future may never complete. The first failure counts. */
  public void fail(Throwable cause) {
    synchronized (this) {
      failure = failure == null ? cause : failure;
    }
    proceed();
  }

  /** Returns whether the unit has failed in another way than by the future of its code. */
  public synchronized boolean hasFailed() {
    return failure != null;
  }

  /** Returns whether the code's future has completed, so that a handler cannot make a failure its result. */
  public boolean isAnswered() {
    return answeredBy != null;
  }

  /** Returns whether the calling thread has completed the code's future. */
  public boolean isAnsweredByThisThread() {
    return answeredBy == Thread.currentThread();
  }

  /**
   * Returns the outcome of the unit.
   *
   * @param result the future of the code
   * @param discard takes the result of code that has succeeded in a unit that has failed
   */
  public <T> Future<T> outcomeOf(Future<T> result, Consumer<? super T> discard) {
    Promise<T> outcome = Promise.promise();
    Runnable decide = () -> decide(result, outcome);
    synchronized (this) {
      if (open == 0 && failure == null && failed.isEmpty() && result.isComplete()) {
        return result;
      }
      waiting.add(decide);
    }
    outcome.future().onComplete(decided -> {
      synchronized (this) {
        waiting.remove(decide); // it has the result, which no budget counts while the unit waits for its commit
      }
      if (decided.failed()) {
        result.onSuccess(discard::accept);
      }
    });
    result.onComplete(done -> {
      answeredBy = Thread.currentThread();
      decide.run();
    });
    decide.run();
    return outcome.future();
  }

  private <T> void decide(Future<T> result, Promise<T> outcome) {
    Throwable cause;
    boolean ended;
    synchronized (this) {
      ended = isAnswered() && open == 0 && result.succeeded();
      if (ended && failure == null && !failed.isEmpty()) {
        failure = failed.stream().filter(each -> !each.isHandled()).findFirst().map(Future::cause).orElse(null);
      }
      cause = failure == null && result.failed() ? result.cause() : failure;
    }
    if (cause != null) {
      outcome.tryFail(cause);
    } else if (ended) {
      outcome.tryComplete(result.result());
    }
  }

  synchronized void noteFailed(WatchedFuture<?> future) {
    if (!failed.isEmpty() && failed.get(failed.size() - 1).isHandled()) {
      failed.remove(failed.size() - 1);
    }
    failed.add(future);
  }

  synchronized void begin() {
    open++;
  }

  void end() {
    synchronized (this) {
      if (--open > 0 || !isAnswered()) {
        return;
      }
    }
    proceed();
  }

  private void proceed() {
    List<Runnable> decisions;
    synchronized (this) {
      decisions = List.copyOf(waiting);
    }
    decisions.forEach(Runnable::run);
  }
}
