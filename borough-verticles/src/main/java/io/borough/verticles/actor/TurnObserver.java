package io.borough.verticles.actor;

import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.async.Contexts;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.service.ServiceInterface;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.TurnOrigin;
import io.borough.verticles.metrics.MethodMeter;
import io.borough.verticles.metrics.MethodMeter.Outcome;
import io.borough.verticles.metrics.MethodMeters;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What others learn of one turn or read: its latency, and, if the node has a tracer or interceptors, its {@link
 * ServedCall}. It lasts from the call of the actor until the outcome is known, and so includes the commit.
 *
 * <p>Thread: the runner's context.
 */
final class TurnObserver {
  private final TurnContext shared;
  private MethodMeter meter; // null unless the latency is being measured
  private String partition;
  private long begunNanos;
  private ServedCall served; // null without a tracer and interceptors
  private BoroughException refusal; // of a message, whose turn then ends by a write that succeeds

  TurnObserver(TurnContext shared) {
    this.shared = shared;
  }

  /**
   * Begins to observe the call of an actor.
   *
   * @param discard takes a result of the actor that an interceptor has failed after
   * @return what is to be called in the place of {@code code}
   */
  <T> Supplier<Future<T>> begin(Activation actor, ReadableData data, Supplier<Future<T>> code, Consumer<T> discard) {
    TurnOrigin origin = data.origin();
    if (origin.isMigration()) {
      return code;
    }
    Payload payload = data.payload();
    String method = origin.methodOf(payload);
    Kind kind = origin.kind();
    partition = data.partition();
    meter = meterOf(kind, method, actor);
    begunNanos = shared.ticker().nanos();
    if (!ServedCall.isObserved(shared.context(), shared.interceptors())) {
      return code;
    }
    CallTarget target = new CallTarget(kind, partition, shared.pattern(), method, isKnown(kind, method, actor));
    ServedCall call = new ServedCall(data.ownContext(), shared.interceptors(), target, payload.headers(),
        new ServedCall.Origin(origin.sender(), origin.continuesTrace(), false, data.principal()));
    served = call;
    data.observe(call);
    return () -> call.run(code, data::hasEnded, discard);
  }

  /** Callers can name any method, so the names that the service lacks share one meter. */
  private MethodMeter meterOf(Kind kind, String method, Activation actor) {
    if (method == null) {
      return shared.meters().of(kind, MethodMeters.NO_METHOD);
    }
    MethodMeter used = shared.meters().find(kind, method);
    return used != null ? used
        : shared.meters().of(kind, isKnown(kind, method, actor) ? method : MethodMeters.OTHER_METHOD);
  }

  /** The actor knows its methods unless the test kit has wrapped it; the deployment, unless it has only its class. */
  private boolean isKnown(Kind kind, String method, Activation actor) {
    if (method == null) {
      return false;
    } else if (kind == Kind.TASK_RESULT || actor.hasMethod(method)) {
      return true;
    }
    ServiceInterface deployed = shared.rules().services().apply(partition);
    return deployed != null && deployed.hasMethod(method);
  }

  /**
   * Begins to observe a request that gets its stored reply.
   *
   * @return what lets the interceptors decide whether it does; null when there is nothing to decide
   */
  Supplier<Future<Void>> beginReplay(Context own, HandlerRequest request) {
    if (!ServedCall.isObserved(shared.context(), shared.interceptors())) {
      return null;
    }
    MultiMap headers = headersOf(request);
    ServedCall call = new ServedCall(own, shared.interceptors(),
        CallTarget.of(Kind.REQUEST, request.partition(), shared.pattern(), headers), headers,
        new ServedCall.Origin(null, true, true, request.principal()));
    served = call;
    // Only its sender knows the id of a request without a name, and a refusal would tell it that nothing has happened.
    return request.named() ? () -> call.run(Future::succeededFuture, () -> false, none -> { }) : null;
  }

  /** Activates an actor, within the trace of the request that needs it. */
  Future<Void> activate(Context own, HandlerRequest request, Supplier<Future<Void>> activation) {
    if (Contexts.tracer(own) == null) {
      return activation.get();
    }
    CallTarget target = new CallTarget(Kind.REQUEST, request.partition(), shared.pattern(), null, false);
    return ServedCall.prepare(own, target, headersOf(request), "activate", activation);
  }

  private static MultiMap headersOf(HandlerRequest request) {
    MultiMap headers = MultiMap.caseInsensitiveMultiMap();
    request.payload().headers().forEach(header -> headers.add(header.name(), header.value()));
    return headers;
  }

  /** Returns whether an interceptor has ended the call before the actor, whose fields are then unchanged. */
  boolean hasSparedActor() {
    return served != null && !served.hasReachedCode();
  }

  /** Notes the turn's write, and returns it. */
  <T> Future<T> committing(Future<T> applied) {
    if (served != null) {
      served.committing(applied);
    }
    return applied;
  }

  /** Notes that the turn's write stores a refusal. */
  void refused(BoroughException why) {
    refusal = why;
  }

  /** Ends the observation of a read that runs again. Its caller sees no failure, so only the last run is counted. */
  void endUncounted(BoroughException why) {
    meter = null;
    end(why);
  }

  /** Ends the observation with a failure or null, unless it has ended. */
  void end(BoroughException failure) {
    BoroughException outcome = failure != null ? failure : refusal;
    if (meter != null) {
      Outcome counted = outcome == null ? Outcome.OK
          : outcome instanceof HandlerException ? Outcome.REFUSED : Outcome.FAILED;
      shared.metrics().measured(meter, counted, begunNanos);
      if (counted == Outcome.FAILED) {
        shared.metrics().lastFailures().add(meter.method(), partition, outcome, begunNanos, shared.clock().wallMs());
      }
      meter = null;
    }
    if (served != null) {
      served.end(outcome);
    }
  }
}
