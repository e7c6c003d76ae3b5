package io.borough.impl.intercept;

import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.error.Failures;
import io.borough.impl.payload.SentStreams;
import io.borough.impl.stream.InboundStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

/**
 * A request on the node that sends it, with its span and the outgoing interceptors around all of its attempts. Whatever
 * an interceptor does, the failure's code tells the truth about whether the request may have taken effect.
 *
 * <p>Thread: any; the future completes on the caller's context.
 */
public final class SentRequest extends InterceptedCall {
  private static final long GRACE_MS = 1_000; // for interceptors after a request's own timeout
  private static final String REPLAYED = "borough-replayed";

  private final Context context;
  private final Payload payload;

  /**
   * Makes a request.
   *
   * @param payload a copy, whose headers are changed
   */
  public SentRequest(Vertx vertx, CallTarget target, Payload payload, Principal principal) {
    super(target, payload.headers(), principal);
    this.payload = payload;
    this.context = CallerContext.of(vertx);
  }

  /** Returns whether a request from the current context has interceptors, or may be in a trace. */
  public static boolean isObserved(Interceptors interceptors) {
    return !interceptors.outgoing().isEmpty() || Contexts.tracer(Vertx.currentContext()) != null;
  }

  /**
   * Sends the request.
   *
   * @param sender sends the payload, with so many milliseconds for the reply
   */
  public Future<Payload> send(Interceptors interceptors, Deadline deadline, LongFunction<Future<Payload>> sender) {
    MultiMap trace = MultiMap.caseInsensitiveMultiMap();
    CallSpan span = CallSpan.sent(context, SpanKind.RPC, target().spanName(), target().attributes(), trace::set);
    TraceHeaders.replace(trace, headers());
    if (span != CallSpan.NONE) {
      StoredTrace.carry(context, headers());
    }
    return intercepted(interceptors.outgoing(), deadline, sender).andThen(reply -> {
      boolean replayed = reply.succeeded() && reply.result().headers().contains(REPLAYED);
      span.end(reply.failed() ? Failures.of(reply.cause()) : null,
          replayed ? List.of(ServedCall.REPLAYED) : List.<Map.Entry<String, String>>of());
    });
  }

  private Future<Payload> intercepted(List<Interceptor<? super Invocation>> interceptors, Deadline deadline,
      LongFunction<Future<Payload>> sender) {
    if (interceptors.isEmpty()) {
      return sender.apply(Math.max(1, deadline.remainingMs()));
    }
    Context calling = Vertx.currentContext();
    Promise<Payload> reply = CallerContext.promise(context);
    Interception<Invocation, Payload> interception = new Interception<>(interceptors, this, context,
        rest -> Vertx.currentContext() == calling ? runNow(rest) : CallerContext.run(context, rest),
        () -> reply.future().isComplete() ? reply.future() : sender.apply(Math.max(1, deadline.remainingMs())));
    failAfter(deadline.remainingMs() + GRACE_MS, reply, interception);
    interception.run().onComplete(done -> {
      if (done.succeeded()) {
        reply.tryComplete(done.result());
      } else {
        fail(reply, interception.reached(), failureOf(interception.reached(), done.cause()));
      }
    });
    return reply.future();
  }

  /** Bounds the time of the interceptors. An open request ends by its own deadline, which progress may have moved. */
  private void failAfter(long ms, Promise<Payload> reply, Interception<Invocation, Payload> interception) {
    Timer late = Contexts.timer(context, ms);
    reply.future().onComplete(done -> late.cancel());
    late.onSuccess(over -> {
      Future<Payload> sent = interception.reached();
      if (sent != null && !sent.isComplete()) {
        sent.onComplete(done -> failAfter(GRACE_MS, reply, interception));
      } else {
        fail(reply, sent, ErrorCode.TIMEOUT.failure("an interceptor had not finished by the request's deadline"));
      }
    });
  }

  private static boolean runNow(Runnable task) {
    task.run();
    return true;
  }

  private void fail(Promise<Payload> reply, Future<Payload> sent, BoroughException failure) {
    if (sent == null && !reply.future().isComplete()) {
      SentStreams.unsent(payload, failure);
    }
    if (reply.tryFail(Failures.metIn("a request to partition " + target().partition(), failure)) && sent != null) {
      sent.onSuccess(unused -> unused.streamNames().forEach(name -> {
        if (unused.stream(name) instanceof InboundStream stream) {
          stream.abandon();
        }
      }));
    }
  }

  /** Returns the caller's failure, given the completed request, or null when it was not sent. */
  private static BoroughException failureOf(Future<Payload> sent, Throwable cause) {
    if (sent != null && sent.failed()) {
      return Failures.received(Failures.of(sent.cause()));
    } else if (sent == null && BoroughException.unwrap(cause) instanceof HandlerException refusal) {
      return HandlerException.received(refusal.status(), refusal.reason(), refusal.getMessage(), refusal.body());
    }
    return ErrorCode.INTERNAL.failure((sent == null ? "the request was not sent, because" : "the request has run, but")
        + " an interceptor failed: " + Failures.messageOf(cause), cause);
  }
}
