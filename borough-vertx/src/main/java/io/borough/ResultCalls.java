package io.borough;

import io.borough.ServiceInterface.Sender;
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
final class ResultCalls {
  /** What {@link ServiceCall#plainVoid} returns. It differs by identity from the future of a null result. */
  static final Future<Void> VOID = Future.future(promise -> promise.complete());

  private ResultCalls() {}

  /**
   * Returns the one call that a function makes for a question or a task.
   *
   * @param noResult gives the placeholder of a method that returns a future
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} as {@link RecordedCall#of} does, and when the
   *     function returns something else than the method's future, or a succeeded future of its plain result
   */
  static <S, R> RecordedCall record(Class<S> service, Function<S, Future<R>> call, Function<Method, Object> noResult) {
    return record(service, call, noResult, any -> { });
  }

  /** Records as {@link #record(Class, Function, Function)} does, and lets a check refuse the called method first. */
  static <S, R> RecordedCall record(Class<S> service, Function<S, Future<R>> call, Function<Method, Object> noResult,
      Consumer<RecordedCall> check) {
    Recording<S, Future<R>> recording = new Recording<>(service, call, noResult);
    RecordedCall recorded = RecordedCall.record(service, call == null ? null : recording, recording::placeholder);
    check.accept(recorded);
    Future<R> returned = recording.returned;
    if (returnsFuture(recorded.called())) {
      if (returned != recorded.returned()) {
        throw RecordedCall.refused("the function must return the future of " + recorded.name() + " as it is");
      }
    } else if (returned == null || !returned.succeeded() || !Objects.equals(returned.result(), recorded.returned())
        || returned == VOID && recorded.method().result() != Void.class) {
      throw RecordedCall.refused("the function must return the result of " + recorded.name()
          + " as it is. Only a void method takes runBlockingTask or ServiceCall.plainVoid");
    }
    return recorded;
  }

  /** Runs a function that records a call. The recorded method does not run, and so throws none of its exceptions. */
  static <S, R> R unchecked(BlockingCall<S, R> call, S recorder) {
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
  static <S, R> Future<R> call(Sender sender, Class<S> service, String partition, RequestOptions options,
      Function<S, R> call) {
    try {
      Recording<S, R> recording = new Recording<>(service, call, RecordedCall::noResult);
      RecordedCall recorded = RecordedCall.recordAny(service, call == null ? null : recording, recording::placeholder);
      if (returnsFuture(recorded.called())) {
        throw RecordedCall.refused(recorded.name() + " returns a Future: call it on the object of service(...)");
      } else if (!Objects.equals(recording.returned, recorded.returned())) {
        throw changed(recorded.name());
      }
      return (Future<R>) recorded.service().send(sender, partition, options, recorded.called(), recorded.arguments());
    } catch (RuntimeException e) { // also whatever the function throws
      return Future.failedFuture(e);
    }
  }

  /** Implements {@link Borough#run}. Throws nothing. */
  static <S> Future<Void> run(Sender sender, Class<S> service, String partition, RequestOptions options,
      Consumer<S> call) {
    try {
      RecordedCall recorded = RecordedCall.recordAny(service, call, RecordedCall::noResult);
      return recorded.service().send(sender, partition, options, recorded.called(), recorded.arguments()).mapEmpty();
    } catch (RuntimeException e) { // also whatever the function throws
      return Future.failedFuture(e);
    }
  }

  static boolean returnsFuture(Method method) {
    return method.getReturnType() == Future.class;
  }

  private static RuntimeException changed(String method) {
    return RecordedCall.refused("the function runs before " + method + " does, and must return its result as it is");
  }

  /** Runs a function with stand-ins, and keeps what it has returned. */
  private static final class Recording<S, T> implements Consumer<S> {
    private final Class<S> service;
    private final Function<S, T> call;
    private final Function<Method, Object> noResult;
    private Method plain; // the called method, if it returns no future
    private T returned;

    Recording(Class<S> service, Function<S, T> call, Function<Method, Object> noResult) {
      this.service = service;
      this.call = call;
      this.noResult = noResult;
    }

    Object placeholder(Method method) {
      if (returnsFuture(method)) {
        return noResult.apply(method);
      }
      plain = method;
      return RecordedTask.standIn(service, method);
    }

    @Override
    public void accept(S recorder) {
      try {
        returned = call.apply(recorder);
      } catch (NullPointerException e) { // after the call, the function has used the null that stands for its result
        throw plain == null ? e : changed(service.getSimpleName() + "." + plain.getName());
      }
    }
  }
}
