package io.borough.impl.intercept;

import io.borough.Payload;
import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.spi.tracing.SpanKind;
import java.util.function.UnaryOperator;

/**
 * The trace in the headers of a payload that is stored for a later turn. The headers count the stored payloads that
 * have led to this one, so that a timer which sets itself again, or a circle of messages, begins a new trace at times.
 * The requests between them carry the count too.
 *
 * <p>Thread: any.
 */
public final class StoredTrace {
  /** The most stored payloads of one sequence that continue one trace. */
  static final int MAX_DEPTH = 64;

  private static final String DEPTH = "borough-trace-depth";

  private StoredTrace() {}

  /**
   * Records a span for the sending of a payload, if a context is in a trace.
   *
   * @return returns a copy of a payload, which may be null, with the headers that name the span
   */
  public static UnaryOperator<Payload> begin(Context context, CallTarget target) {
    if (Contexts.tracer(context) == null) {
      return UnaryOperator.identity();
    }
    MultiMap trace = MultiMap.caseInsensitiveMultiMap();
    CallSpan.sent(context, SpanKind.MESSAGING, target.spanName(), target.attributes(), trace::set).end(null);
    if (trace.isEmpty()) {
      return UnaryOperator.identity();
    }
    trace.set(DEPTH, Integer.toString(depthOf(context) + 1));
    return payload -> {
      Payload copy = payload == null ? Payload.of(null) : PayloadCopies.of(payload);
      TraceHeaders.replace(trace, copy.headers());
      return copy;
    };
  }

  /** Notes in a call's own context how many stored payloads have led to the call. */
  static void enter(Context context, int depth) {
    if (depth > 0) {
      Contexts.locals(context).put(DEPTH, Math.min(depth, MAX_DEPTH));
    }
  }

  /** Gives a request the count of the context that sends it, in the place of one that the payload has brought. */
  static void carry(Context context, MultiMap headers) {
    int depth = depthOf(context);
    if (depth > 0) {
      headers.set(DEPTH, Integer.toString(depth));
    } else {
      headers.remove(DEPTH);
    }
  }

  private static int depthOf(Context context) {
    return Contexts.locals(context).get(DEPTH) instanceof Integer depth ? depth : 0;
  }

  /** Returns how many stored payloads have led to one with these headers, itself included. */
  static int depthOf(MultiMap headers) {
    String depth = headers.get(DEPTH);
    try {
      return depth == null ? 0 : Math.max(0, Integer.parseInt(depth));
    } catch (NumberFormatException e) { // the application has written the header
      return 0;
    }
  }
}
