package io.borough.verticles.handler.task;

import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.Task;
import io.borough.TaskResult;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Environment;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.error.Failures;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.spi.BlockingFunction;
import io.borough.verticles.actor.TurnMetrics;
import io.borough.verticles.admission.Refusals;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MethodMeter;
import io.borough.verticles.metrics.MethodMeter.Outcome;
import io.borough.verticles.statemachine.task.TaskAttempt;
import io.borough.verticles.statemachine.task.TaskOutcome;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Calls the functions of durable tasks during one run of the node, those of each name on a context of their own. A
 * name whose function blocks has threads of its own too. Its slots bound them, so no attempt waits for a thread.
 *
 * <p>Thread: one event loop, which is none of these contexts.
 */
public final class TaskCaller {
  private static final Logger LOG = EscapingLogger.of(TaskCaller.class);
  private static final int MAX_OUTCOME_BYTES = 256 * 1_024; // more than a body and headers; bounds a refusal

  private final LogLimiter unusableLines = new LogLimiter(1, Duration.ofSeconds(1), 20);
  private final TaskRegistry registry;
  private final ClusterClient cluster;
  private final Supplier<Context> functionContext;
  private final Environment environment;
  private final Ticker ticker;
  private final NodeClock clock;
  private final TurnMetrics metrics;
  private final int maxOutcomeBytes;
  private final Map<String, Context> contexts = new HashMap<>();
  private final Map<String, ExecutorService> pools = new ConcurrentHashMap<>();

  /**
   * Creates a caller.
   *
   * @param functionContext creates the context of a function
   * @param maxBatchBytes the size of a write, which an outcome must not exceed
   */
  public TaskCaller(TaskRegistry registry, ClusterClient cluster, Supplier<Context> functionContext,
      Ticker ticker, NodeClock clock, TurnMetrics metrics, int maxBatchBytes) {
    this.environment = ticker.environment();
    this.ticker = ticker;
    this.clock = clock;
    this.metrics = metrics;
    this.cluster = cluster;
    this.registry = registry;
    this.functionContext = functionContext;
    this.maxOutcomeBytes = Math.min(MAX_OUTCOME_BYTES, maxBatchBytes);
  }

  /**
   * Makes one attempt of a task whose name has a function.
   *
   * @param leads asked on the function's context, right before the call; without it the attempt fails
   */
  public TaskAttempt call(DueTask due, BooleanSupplier leads) {
    String name = due.task().name();
    Context own = Vertx.currentContext();
    Promise<Buffer> ended = Contexts.promise(own);
    BlockingFunction blocking = registry.blockingFunctionOf(name);
    AttemptThread thread = blocking == null ? null : new AttemptThread(blocking, poolOf(name), own);
    long timeoutMs = registry.optionsOf(name).getTimeoutMs();
    long begunNanos = ticker.nanos();
    long timer = own.owner().setTimer(timeoutMs, passed -> {
      Throwable late =
          VertxException.noStackTrace("the attempt had not finished within " + timeoutMs + " ms (timeoutMs)");
      if (ended.tryFail(late)) {
        count(due.task(), begunNanos, late);
      }
    });
    Context ofAttempt = Contexts.duplicate(contexts.computeIfAbsent(name, any -> functionContext.get()));
    boolean taken = CallerContext.runLater(ofAttempt, () -> {
      if (ended.future().isComplete() || !leads.getAsBoolean()) {
        ended.tryFail("the node does not lead the task's partition");
      } else {
        attempt(due, thread == null ? this::callFunction : thread::call, ended, leads, begunNanos);
      }
    });
    if (!taken) {
      ended.tryFail("the node is stopping");
    }
    Future<Buffer> outcome = ended.future().andThen(done -> own.owner().cancelTimer(timer));
    return thread == null ? TaskAttempt.of(outcome)
        : new TaskAttempt(outcome.andThen(done -> thread.end()), thread.free(), () -> ended.tryComplete(null));
  }

  private ExecutorService poolOf(String name) {
    return pools.computeIfAbsent(name,
        any -> environment.newBlockingPool("task-" + name, registry.optionsOf(name).getMaxRunning()));
  }

  /** Ends the threads, and does not wait for a function that ignores its interruption. Any thread. */
  public Future<Void> close() {
    pools.values().forEach(ExecutorService::shutdownNow);
    return Future.succeededFuture();
  }

  private void attempt(DueTask due, Function<Task, Future<Payload>> function, Promise<Buffer> ended,
      BooleanSupplier leads, long begunNanos) {
    StoredTask stored = due.task();
    Future<Payload> result;
    try {
      Task task = new Task(TaskRules.idOf(stored), stored.partition(), stored.key(), registry.nameOf(stored.name()),
          TaskRules.decodeInput(due.input()), stored.failures() + 1, TaskRules.principalOf(due.input()));
      result = ServedCall.isObserved(Vertx.currentContext(), cluster.interceptors())
          ? callObserved(task, function, ended.future(), leads) : function.apply(task);
    } catch (Throwable thrown) { // the codec of the input's type is user code
      result = Future.failedFuture(thrown);
    }
    result.onComplete((reply, failure) -> {
      AsyncResult<Payload> done =
          failure == null ? Future.succeededFuture(reply) : Future.failedFuture(BoroughException.unwrap(failure));
      boolean answered = done.succeeded() || Refusals.isAnswer(done.cause());
      if (answered ? ended.tryComplete(encode(due, done)) : ended.tryFail(done.cause())) {
        count(stored, begunNanos, done.cause());
      }
    });
  }

  /** Counts an attempt that has ended with a failure or null. Any thread. */
  private void count(StoredTask task, long begunNanos, Throwable failure) {
    Outcome outcome = failure == null ? Outcome.OK : Refusals.isAnswer(failure) ? Outcome.REFUSED : Outcome.FAILED;
    MethodMeter meter = metrics.methods().ofTasks(task.name());
    meter.record(outcome, begunNanos, ticker.nanos());
    if (outcome == Outcome.FAILED) {
      metrics.lastFailures().add(meter.method(), task.partition(), failure, begunNanos, clock.wallMs());
    }
  }

  private Future<Payload> callFunction(Task task) {
    try {
      return Objects.requireNonNull(registry.functionOf(task.name()).apply(task),
          "the function returned a null future");
    } catch (Throwable thrown) { // user code; any failure is stored with the task
      return Future.failedFuture(thrown);
    }
  }

  /** Calls the function within a span, and through the interceptors. */
  private Future<Payload> callObserved(Task task, Function<Task, Future<Payload>> function, Future<Buffer> ended,
      BooleanSupplier leads) {
    CallTarget target = new CallTarget(Kind.TASK, task.partition(), cluster.patternOf(task.partition()),
        registry.storedNameOf(task.name()), true);
    ServedCall served = new ServedCall(Vertx.currentContext(), cluster.interceptors(), target,
        task.payload().headers(), ServedCall.Origin.ofCaller(task.principal()));
    ended.onFailure(cause -> served.end(ErrorCode.TIMEOUT.failure(Failures.messageOf(cause)))); // unless it has ended
    ended.onSuccess(outcome -> {
      if (outcome == null) {
        served.end(ErrorCode.HANDLER_FAILED.failure("the task was removed, or the node does not lead its partition"));
      }
    });
    return served.run(() -> function.apply(task), () -> ended.isComplete() || !leads.getAsBoolean(), unused -> { })
        .andThen(done -> served.end(done.succeeded() ? null : reportOf(BoroughException.unwrap(done.cause()))));
  }

  private static BoroughException reportOf(Throwable failure) {
    return Refusals.isAnswer(failure) ? (HandlerException) failure
        : ErrorCode.HANDLER_FAILED.failure(Failures.messageOf(failure), failure);
  }

  /** Encodes a result or a refusal. One that cannot be stored ends the task too: the function has had its effect. */
  private Buffer encode(DueTask due, AsyncResult<Payload> done) {
    StoredTask task = due.task();
    int attempts = task.failures() + 1;
    String problem;
    try {
      Buffer encoded = (done.succeeded() ? TaskOutcome.ofResult(attempts, done.result())
          : new TaskOutcome(attempts, null, HandlerRefusal.of((HandlerException) done.cause())))
          .inheriting(due.input()).toBuffer();
      if (encoded.length() <= maxOutcomeBytes) {
        return encoded;
      }
      problem = "the task's outcome has " + encoded.length() + " bytes; at most " + maxOutcomeBytes;
    } catch (Throwable thrown) { // user code, such as the getters of a body
      problem = Failures.messageOf(thrown);
    }
    String why = problem;
    unusableLines.write(ticker.nanos(), more ->
        LOG.warn("the result of task {} of partition {} is unusable: {}{}", task.key(), task.partition(), why, more));
    return TaskOutcome.ofFailure(attempts, TaskResult.UNUSABLE_RESULT, problem).inheriting(due.input()).toBuffer();
  }
}
