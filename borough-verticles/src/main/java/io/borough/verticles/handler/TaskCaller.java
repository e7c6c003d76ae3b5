package io.borough.verticles.handler;

import io.borough.Payload;
import io.borough.Task;
import io.borough.TaskResult;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.request.TaskOutcome;
import io.borough.impl.client.request.TaskRules;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.TaskMessages.DueTask;
import io.borough.impl.message.TaskMessages.StoredTask;
import io.borough.verticles.handler.turn.reply.Refusals;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Calls the functions of durable tasks during one run of the node, those of each name on a context of their own.
 *
 * <p>Thread: one event loop, which is none of these contexts.
 */
public final class TaskCaller {
  private static final Logger LOG = EscapingLogger.of(TaskCaller.class);
  private static final int MAX_OUTCOME_BYTES = 256 * 1_024; // more than a body and headers; bounds a refusal

  private final TaskRegistry registry;
  private final Supplier<Context> functionContext;
  private final int maxOutcomeBytes;
  private final Map<String, Context> contexts = new HashMap<>();

  /**
   * Creates a caller.
   *
   * @param functionContext creates the context of a function
   * @param maxBatchBytes the size of a write, which an outcome must not exceed
   */
  public TaskCaller(TaskRegistry registry, Supplier<Context> functionContext, int maxBatchBytes) {
    this.registry = registry;
    this.functionContext = functionContext;
    this.maxOutcomeBytes = Math.min(MAX_OUTCOME_BYTES, maxBatchBytes);
  }

  /**
   * Makes one attempt of a task whose name has a function.
   *
   * @param leads asked on the function's context, right before the call; without it the attempt fails
   * @return on the caller's context the encoded {@link TaskOutcome}, or why the attempt has failed
   */
  public Future<Buffer> call(DueTask due, BooleanSupplier leads) {
    String name = due.task().name();
    Context own = Vertx.currentContext();
    Promise<Buffer> ended = Contexts.promise(own);
    long timeoutMs = registry.optionsOf(name).getTimeoutMs();
    long timer = own.owner().setTimer(timeoutMs,
        passed -> ended.tryFail("the attempt had not finished within " + timeoutMs + " ms (timeoutMs)"));
    boolean taken = CallerContext.runLater(contexts.computeIfAbsent(name, any -> functionContext.get()), () -> {
      if (ended.future().isComplete() || !leads.getAsBoolean()) {
        ended.tryFail("the node does not lead the task's partition");
      } else {
        attempt(due, ended);
      }
    });
    if (!taken) {
      ended.tryFail("the node is stopping");
    }
    return ended.future().andThen(done -> own.owner().cancelTimer(timer));
  }

  private void attempt(DueTask due, Promise<Buffer> ended) {
    StoredTask stored = due.task();
    Future<Payload> result;
    try {
      result = Objects.requireNonNull(registry.functionOf(stored.name()).apply(new Task(TaskRules.idOf(stored),
          stored.partition(), stored.key(), stored.name(), TaskRules.decodeInput(due.input()), stored.failures() + 1)),
          "the function returned a null future");
    } catch (Throwable thrown) { // user code; any failure is stored with the task
      result = Future.failedFuture(thrown);
    }
    result.onComplete(done -> {
      if (done.succeeded() || Refusals.isAnswer(done.cause())) {
        ended.tryComplete(encode(stored, done));
      } else {
        ended.tryFail(done.cause());
      }
    });
  }

  /** Encodes a result or a refusal. One that cannot be stored ends the task too: the function has had its effect. */
  private Buffer encode(StoredTask task, AsyncResult<Payload> done) {
    int attempts = task.failures() + 1;
    String problem;
    try {
      Buffer encoded = (done.succeeded() ? TaskOutcome.ofResult(attempts, done.result())
          : new TaskOutcome(attempts, null, HandlerRefusal.of((HandlerException) done.cause()))).toBuffer();
      if (encoded.length() <= maxOutcomeBytes) {
        return encoded;
      }
      problem = "the task's outcome has " + encoded.length() + " bytes; at most " + maxOutcomeBytes;
    } catch (Throwable thrown) { // user code, such as the getters of a body
      problem = Failures.messageOf(thrown);
    }
    LOG.warn("the result of task {} of partition {} is unusable: {}", task.key(), task.partition(), problem);
    return TaskOutcome.ofFailure(attempts, TaskResult.UNUSABLE_RESULT, problem).toBuffer();
  }
}
