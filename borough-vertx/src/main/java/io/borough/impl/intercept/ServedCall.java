package io.borough.impl.intercept;

import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.tracing.TracingPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A call on the node that runs it, with its span and the incoming interceptors. A tracer keeps the current span in the
 * call's context.
 *
 * <p>Thread: the context of the call, except {@link #end}.
 */
public final class ServedCall extends InterceptedCall implements Invocation.Incoming {
  /** The header of a task's input that names each header which the task's result inherits. */
  public static final String INHERITED = "borough-inherited";

  static final Map.Entry<String, String> REPLAYED = Map.entry("borough.replayed", "true");

  private final Context context;
  private final List<Interceptor<? super Incoming>> interceptors;
  private final Origin origin;
  private final CallSpan span;
  private final Promise<Void> outcome = Promise.promise();
  private final AtomicBoolean ended = new AtomicBoolean();
  private final Map<Integer, UnaryOperator<Payload>> traces = new HashMap<>(0); // of the payloads that are stored
  private MultiMap passedOn; // null until a header is passed on
  private volatile boolean reached;

  /**
   * Where a call comes from.
   *
   * @param sender the partition that has sent the message, or null
   * @param continuesTrace false for a call that begins a trace whatever its headers say
   * @param replay whether the call gets a stored reply
   * @param principal null for nobody
   */
  public record Origin(String sender, boolean continuesTrace, boolean replay, Principal principal) {
    /** Returns the origin of a request, or of an attempt of a task. */
    public static Origin ofCaller(Principal principal) {
      return new Origin(null, true, false, principal);
    }
  }

  /**
   * Begins a call, and its span.
   *
   * @param own a duplicated context that no other call has
   * @param headers those that the actor or handler will see
   */
  public ServedCall(Context own, Interceptors all, CallTarget target, MultiMap headers, Origin origin) {
    super(target, headers, origin.principal());
    this.context = own;
    this.interceptors = all.incoming();
    this.origin = origin;
    boolean stored = target.kind() != Kind.REQUEST && target.kind() != Kind.READ;
    int depth = StoredTrace.depthOf(headers);
    boolean continues = origin.continuesTrace() && (!stored || depth <= StoredTrace.MAX_DEPTH);
    if (continues) {
      StoredTrace.enter(context, depth);
    }
    List<Map.Entry<String, String>> attributes = target.attributes();
    if (origin.sender() != null) {
      attributes.add(Map.entry("borough.sender", origin.sender()));
    }
    if (origin.replay()) {
      attributes.add(REPLAYED);
    }
    this.span = CallSpan.received(context, stored ? SpanKind.MESSAGING : SpanKind.RPC, TracingPolicy.ALWAYS,
        target.spanName(), attributes, continues ? headers : List.of());
  }

  /** Returns whether the calls on a context have interceptors or spans. */
  public static boolean isObserved(Context context, Interceptors interceptors) {
    return !interceptors.incoming().isEmpty() || Contexts.tracer(context) != null;
  }

  /**
   * Runs code that prepares a call, in a span of its own if the call's headers name a trace. No interceptor sees it.
   *
   * @param step the end of the span's name
   * @param code returns a future that completes within the call's time
   */
  public static <T> Future<T> prepare(Context own, CallTarget target, MultiMap headers, String step,
      Supplier<Future<T>> code) {
    CallSpan span = CallSpan.received(own, SpanKind.RPC, TracingPolicy.PROPAGATE, target.pattern() + " " + step,
        target.attributes(), headers);
    return code.get().andThen(done -> span.end(done.failed() ? Failures.of(done.cause()) : null));
  }

  /**
   * Calls the interceptors and then the application's code, on the call's context. Without interceptors, returns and
   * throws what the code does.
   *
   * @param isOver tells whether the call's time has passed, so that the code must not be called any more
   * @param discard takes the code's result when an interceptor has failed after it; called on any thread
   */
  public <T> Future<T> run(Supplier<Future<T>> code, BooleanSupplier isOver, Consumer<T> discard) {
    if (interceptors.isEmpty()) {
      reached = true;
      return Contexts.call(context, code);
    }
    Interception<Incoming, T> interception = new Interception<>(interceptors, this, context,
        rest -> CallerContext.run(context, rest), () -> {
          if (isOver.getAsBoolean()) {
            return Future.failedFuture(ErrorCode.TURN_OVER.failure("an interceptor proceeded after the call's time"));
          }
          reached = true;
          return code.get();
        });
    return Contexts.call(context, interception::run).andThen(done -> {
      if (done.failed() && interception.reached() != null) {
        interception.reached().onSuccess(discard::accept);
      }
    });
  }

  /** Returns whether the interceptors have let the call through to the application's code. */
  public boolean hasReachedCode() {
    return reached;
  }

  /** Records a span for the write of the call's turn. */
  public void committing(Future<?> applied) {
    CallSpan commit = CallSpan.sent(context, SpanKind.RPC, pattern() + " commit", target().attributes(),
        (name, value) -> { });
    applied.onComplete(done -> commit.end(done.failed() ? Failures.of(done.cause()) : null));
  }

  /**
   * Records that the call stores a payload for later.
   *
   * @param number counts the stored payloads of one run from 0. A second run of the call, as the test kit makes it,
   *     gets the same headers
   * @return returns a payload, which may be null, with the headers of the trace and those that are passed on
   */
  public UnaryOperator<Payload> storing(CallTarget later, int number) {
    UnaryOperator<Payload> traced = traces.computeIfAbsent(number, first -> StoredTrace.begin(context, later));
    return payload -> traced.apply(withPassedOn(payload));
  }

  /** Records that the call starts a task, and returns its input with the headers that its result inherits too. */
  public Payload startingTask(CallTarget task, int number, Payload input) {
    UnaryOperator<Payload> carried = storing(task, number);
    Set<String> names = carried.apply(Payload.of(null)).headers().names();
    if (names.isEmpty()) {
      return input;
    }
    Payload copy = carried.apply(input);
    copy.headers().set(INHERITED, names);
    return copy;
  }

  /** Returns a task's input, which may be null, without {@link #INHERITED}: it may be a payload that a client sent. */
  public static Payload withoutInherited(Payload input) {
    if (input == null || !input.headers().contains(INHERITED)) {
      return input;
    }
    Payload copy = PayloadCopies.of(input);
    copy.headers().remove(INHERITED);
    return copy;
  }

  /** Returns a payload, which may be null, with the headers that are passed on. */
  public Payload withPassedOn(Payload payload) {
    if (passedOn == null) {
      return payload;
    }
    Payload copy = payload == null ? Payload.of(null) : PayloadCopies.of(payload);
    passedOn.names().stream().filter(name -> !copy.headers().contains(name))
        .forEach(name -> copy.headers().set(name, passedOn.getAll(name)));
    return copy;
  }

  /** Ends the call with a failure or null, unless it has ended. */
  public void end(BoroughException failure) {
    if (ended.compareAndSet(false, true)) {
      span.end(failure);
      if (!interceptors.isEmpty()) {
        CallerContext.runLater(context, () -> outcome.complete(null, failure));
      }
    }
  }

  @Override
  public String sender() {
    return origin.sender();
  }

  @Override
  public boolean isReplay() {
    return origin.replay();
  }

  @Override
  public Incoming passOn(String header) {
    if (Interception.isOwn(header)) {
      throw new IllegalArgumentException("the header " + header + " belongs to Borough, and cannot be passed on");
    } else if (headers().contains(header)) {
      passedOn = passedOn == null ? MultiMap.caseInsensitiveMultiMap() : passedOn;
      // getAll would also return overridden values
      passedOn.set(header, headers().entries().stream().filter(each -> each.getKey().equalsIgnoreCase(header))
          .map(Map.Entry::getValue).toList());
    }
    return this;
  }

  @Override
  public Future<Void> outcome() {
    return outcome.future();
  }
}
