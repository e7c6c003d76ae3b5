package io.borough.impl.recording;

import io.borough.BlockingCall;
import io.borough.BlockingRun;
import io.borough.Borough;
import io.borough.impl.recording.CallRecorder.Use;
import io.borough.impl.service.ServiceOperation;
import io.borough.impl.service.ServiceProxies.Sender;
import io.borough.impl.service.ServiceReplies;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Records calls whose results somebody gets later. The function that makes such a call gets a stand-in for the result,
 * and must return it unchanged: otherwise the real result would not have the type that the compiler has checked.
 *
 * <p>Thread: any.
 */
public final class ResultCalls {
  /** What {@link DescribedCall#plainVoid} returns. It differs by identity from the future of a null result. */
  private static final Future<Void> VOID = Future.future(promise -> promise.complete());

  /** Implements {@link DescribedCall#plain}. The application's function stays visible, since its class is checked. */
  public record Plain<S, R>(BlockingCall<S, R> call) implements Function<S, Future<R>> {
    @Override
    public Future<R> apply(S service) {
      return Future.succeededFuture(unchecked(call, service));
    }
  }

  /** Implements {@link DescribedCall#plainVoid}. */
  public record PlainVoid<S>(BlockingRun<S> call) implements Function<S, Future<Void>> {
    @Override
    public Future<Void> apply(S service) {
      return unchecked(same -> {
        call.run(same);
        return VOID;
      }, service);
    }
  }

  private ResultCalls() {}

  /**
   * Returns the one call that a function makes for a question or a task.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} as {@link RecordedCall#of} does, and when the
   *     function returns something else than the method's future, or a succeeded future of its plain result
   */
  static <S, R> RecordedCall record(Class<S> service, Function<S, Future<R>> call) {
    return record(service, call, RecordedCall::encodeRequest, any -> { });
  }

  /** Records as {@link #record(Class, Function)} does, with all forms of the arguments. */
  public static <S, R> RecordedCall describe(Class<S> service, Function<S, Future<R>> call) {
    return record(service, call, RecordedCall::encodeAllForms, any -> { });
  }

  /** Records as {@link #record(Class, Function)} does, and lets a check refuse the called method first. */
  static <S, R> RecordedCall record(Class<S> service, Function<S, Future<R>> call, Consumer<RecordedCall> encoder,
      Consumer<RecordedCall> check) {
    Recording<S, Future<R>> recording = new Recording<>(call);
    RecordedCall recorded =
        new CallRecorder<>(service, unwrapped(call), Use.RETURNS).encodingBy(encoder).record(recording);
    check.accept(recorded);
    Future<R> returned = recording.returned;
    if (returnsFuture(recorded.called())) {
      if (returned != recorded.returned()) {
        throw RecordedCall.refused("the function must return the future of " + recorded.name() + " as it is"
            + (unwrapped(call) == call ? "" : ". A method that returns a future takes call, ask or callTask")
            + CallRecorder.ADVICE);
      }
    } else if (returned == null || !returned.succeeded() || !Objects.equals(returned.result(), recorded.returned())
        || returned == VOID && recorded.method().result() != Void.class) {
      throw RecordedCall.refused("the function must return the result of " + recorded.name() + " as it is"
          + (returned == VOID ? ". A method with a result takes callPlain, askPlain or callBlockingTask" : "")
          + CallRecorder.ADVICE);
    }
    return recorded;
  }

  /** Returns the application's own function, which has one of three interfaces. */
  private static Object unwrapped(Function<?, ?> call) {
    return call instanceof Plain<?, ?> plain ? plain.call : call instanceof PlainVoid<?> run ? run.call : call;
  }

  /** Runs a function that records a call. The recorded method does not run, and so throws none of its exceptions. */
  private static <S, R> R unchecked(BlockingCall<S, R> call, S recorder) {
    try {
      return call.call(recorder);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw RecordedCall.refused("the function must only call a method, and has thrown " + e);
    }
  }

  /** Implements {@link Borough#call}. Throws nothing. */
  @SuppressWarnings("unchecked") // the function has returned the method's own result
  public static <S, R> Future<R> call(Sender sender, Class<S> service, String partition, RequestOptions options,
      Function<S, R> call) {
    try {
      Recording<S, R> recording = new Recording<>(call);
      RecordedCall recorded = new CallRecorder<>(service, call, Use.RETURNS).forRequest().record(recording);
      if (returnsFuture(recorded.called())) {
        throw RecordedCall.refused(recorded.name() + " returns a Future: call it on the object of service(...)");
      } else if (!Objects.equals(recording.returned, recorded.returned())) {
        throw RecordedCall.refused("the function runs before " + recorded.name()
            + " does, and must return its result as it is" + CallRecorder.ADVICE);
      }
      Future<?> result = recorded.send(sender, partition, options);
      return recorded.ignoresResult() ? discarded(recorded, result).map(recording.returned)
          : (Future<R>) (recorded.takesNullAsFalse() ? result.map(Boolean.TRUE::equals) : result);
    } catch (RuntimeException e) { // also whatever the function throws
      return Future.failedFuture(e);
    }
  }

  /** Implements {@link Borough#run}. Throws nothing. */
  public static <S> Future<Void> run(Sender sender, Class<S> service, String partition, RequestOptions options,
      Consumer<S> call) {
    try {
      RecordedCall recorded = new CallRecorder<>(service, call, Use.DISCARDS).forRequest().record(call);
      return discarded(recorded, recorded.send(sender, partition, options));
    } catch (RuntimeException e) { // also whatever the function throws
      return Future.failedFuture(e);
    }
  }

  private static Future<Void> discarded(RecordedCall recorded, Future<?> result) {
    ServiceOperation operation = recorded.service().operationOf(recorded.called());
    return result.onSuccess(unused -> ServiceReplies.discard(operation, unused)).mapEmpty();
  }

  public static boolean returnsFuture(Method method) {
    return method.getReturnType() == Future.class;
  }

  /** Runs a function, and keeps what it has returned. */
  private static final class Recording<S, T> implements Consumer<S> {
    private final Function<S, T> call;
    private T returned;

    Recording(Function<S, T> call) {
      this.call = call;
    }

    @Override
    public void accept(S recorder) {
      returned = call.apply(recorder);
    }
  }
}
