package io.borough.impl.intercept;

import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapedFailure;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.vertx.core.Context;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * A span of the tracer of a context's Vert.x. A tracer keeps a received span in the context's locals, and takes the
 * parent of a sent one from there. A tracer that throws loses its span, and does not fail the call.
 *
 * <p>Thread: any.
 */
final class CallSpan {
  /** The span of a call that is not traced. */
  static final CallSpan NONE = new CallSpan((attributes, failure) -> { });

  private static final EscapingLog LOG = new EscapingLog(CallSpan.class);
  private static final LogLimiter LINES = LogLimiter.inTotal(1);
  private static final TagExtractor<List<Map.Entry<String, String>>> TAGS = new TagExtractor<>() {
    @Override
    public int len(List<Map.Entry<String, String>> attributes) {
      return attributes.size();
    }

    @Override
    public String name(List<Map.Entry<String, String>> attributes, int index) {
      return attributes.get(index).getKey();
    }

    @Override
    public String value(List<Map.Entry<String, String>> attributes, int index) {
      return attributes.get(index).getValue();
    }
  };

  private final BiConsumer<List<Map.Entry<String, String>>, Throwable> ending;

  private CallSpan(BiConsumer<List<Map.Entry<String, String>>, Throwable> ending) {
    this.ending = ending;
  }

  /**
   * Begins the span of a received call.
   *
   * @param context a duplicate that belongs to this call alone
   * @param headers name the parent
   */
  static CallSpan received(Context context, SpanKind kind, TracingPolicy policy, String name,
      List<Map.Entry<String, String>> attributes, Iterable<Map.Entry<String, String>> headers) {
    VertxTracer<?, ?> tracer = Contexts.tracer(context);
    return tracer == null ? NONE : guarded(() -> received(tracer, context, kind, policy, name, attributes, headers));
  }

  private static <I> CallSpan received(VertxTracer<I, ?> tracer, Context context, SpanKind kind, TracingPolicy policy,
      String name, List<Map.Entry<String, String>> attributes, Iterable<Map.Entry<String, String>> headers) {
    I span = tracer.receiveRequest(context, kind, policy, attributes, name, headers, TAGS);
    return span == null ? NONE
        : new CallSpan((more, failure) -> tracer.sendResponse(context, more, span, failure, TAGS));
  }

  /**
   * Begins the span of a sent call, if the context is in a trace.
   *
   * @param headers takes the headers that name the span to the receiver
   */
  static CallSpan sent(Context context, SpanKind kind, String name, List<Map.Entry<String, String>> attributes,
      BiConsumer<String, String> headers) {
    VertxTracer<?, ?> tracer = Contexts.tracer(context);
    return tracer == null ? NONE : guarded(() -> sent(tracer, context, kind, name, attributes, headers));
  }

  private static <O> CallSpan sent(VertxTracer<?, O> tracer, Context context, SpanKind kind, String name,
      List<Map.Entry<String, String>> attributes, BiConsumer<String, String> headers) {
    O span = tracer.sendRequest(context, kind, TracingPolicy.PROPAGATE, attributes, name, headers, TAGS);
    return span == null ? NONE
        : new CallSpan((more, failure) -> tracer.receiveResponse(context, more, span, failure, TAGS));
  }

  /** Ends the span, with a failure or null. */
  void end(BoroughException failure) {
    end(failure, List.of());
  }

  /** Ends the span, with a failure or null, and with further attributes. */
  void end(BoroughException failure, List<Map.Entry<String, String>> more) {
    if (this == NONE) {
      return;
    }
    List<Map.Entry<String, String>> attributes = new ArrayList<>(more);
    if (failure != null) {
      attributes.add(Map.entry("error.type", failure.code().name()));
    }
    if (failure instanceof HandlerException refusal) {
      attributes.add(Map.entry("borough.refusal.status", Integer.toString(refusal.status())));
      attributes.add(Map.entry("borough.refusal.reason", refusal.reason()));
    }
    guarded(() -> {
      ending.accept(attributes, EscapedFailure.ifTooLong(failure));
      return this;
    });
  }

  private static CallSpan guarded(Supplier<CallSpan> tracing) {
    try {
      return tracing.get();
    } catch (Throwable e) {
      if (LINES.allows()) {
        LOG.warn("the tracer has failed, and a span is lost; its further failures are logged at the level DEBUG", e);
      } else {
        LOG.debug("the tracer has failed", e);
      }
      return NONE;
    }
  }
}
