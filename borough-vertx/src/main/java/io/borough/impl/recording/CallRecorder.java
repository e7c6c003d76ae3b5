package io.borough.impl.recording;

import io.borough.Shared;
import io.borough.impl.bytecode.Verdict.Passed;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceProxies;
import io.vertx.core.Future;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs an application's function once to record its one call, and refuses logic that needs the call's result. A
 * placeholder for a future notices its own use. For any other, {@link FunctionCheck} reads the function's code; it
 * finds that code on the stack, above {@link #record}.
 *
 * <p>Thread: any, one at a time.
 */
final class CallRecorder<S> {
  static final String ADVICE = ". The function only records one call, and runs before that call. Logic belongs in the"
      + " called method, or where the result arrives: after a step's await(), in a callback's method, or on the future"
      + " that call or run returns";

  /** These methods of a future only replace its outcome, unless they take a function. */
  private static final Set<String> REPLACING = Set.of("map", "mapEmpty", "otherwise", "otherwiseEmpty");
  /** These methods of a future hand its outcome to code that cannot be followed. */
  private static final Set<String> READING =
      Set.of("await", "result", "cause", "succeeded", "failed", "isComplete", "toCompletionStage");

  /** What the function does with its placeholder. */
  enum Use { RETURNS, DISCARDS, TAKES_OUTCOME }

  private final Class<S> service;
  private final ServiceInterface served;
  private final Object function;
  private final Use use;
  private boolean isRequest;
  private boolean isOptional;
  private Consumer<RecordedCall> encoder = RecordedCall::encodeRequest;
  private RecordedCall recorded;
  private int callCount;
  private RuntimeException refusal; // kept, because the function may catch it
  private boolean ended;

  /** Takes the application's own function, of any functional interface. */
  CallRecorder(Class<S> service, Object function, Use use) {
    this.service = service;
    this.served = ServiceInterface.of(service);
    this.function = function;
    this.use = use;
    if (function == null) {
      throw RecordedCall.refused("the call of " + service.getSimpleName() + " is null");
    }
  }

  /** Records for a caller who gets the call's failure, and who may call a {@link Shared} method. */
  CallRecorder<S> forRequest() {
    isRequest = true;
    return this;
  }

  /** Lets the function make no call, for which {@link #record} returns null. */
  CallRecorder<S> optional() {
    isOptional = true;
    return this;
  }

  /** Sets what encodes the arguments, in place of their plain request. It runs within the call, and must not throw. */
  CallRecorder<S> encodingBy(Consumer<RecordedCall> other) {
    encoder = other;
    return this;
  }

  /**
   * Returns the function's call.
   *
   * @param run passes its argument to the function
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the function makes no call or several, or
   *     uses the result
   */
  RecordedCall record(Consumer<S> run) {
    try {
      run.accept(service.cast(ServiceProxies.recording(served, this::note)));
    } catch (RuntimeException e) {
      throw refusal != null ? refusal : explain(e);
    } finally {
      ended = true;
    }
    if (refusal != null) {
      throw refusal;
    } else if (callCount > 1 || callCount == 0 && !isOptional) {
      throw wrongCount("has called " + callCount);
    }
    return recorded;
  }

  private RuntimeException wrongCount(String what) {
    return RecordedCall.refused("the function must call one method of " + service.getSimpleName() + ", and " + what
        + ADVICE);
  }

  /** Returns a refusal in the place of an exception that a placeholder has caused. */
  private RuntimeException explain(RuntimeException thrown) {
    if (thrown instanceof NullPointerException) {
      return recorded != null && recorded.returned() == null ? refuse("has met null: " + thrown.getMessage()) : thrown;
    } else if (use != Use.TAKES_OUTCOME || recorded != null) {
      return thrown;
    }
    FunctionCheck.Finding found = FunctionCheck.ofCallback(function, service, thrown);
    return found == null || found.fault() == null ? thrown
        : RecordedCall.refused("a callback's function " + found.fault() + ADVICE);
  }

  private Object note(Method method, Object[] arguments) {
    if (ended) {
      throw wrongCount("calls " + method.getName() + " after it has returned");
    } else if (!isRequest && method.isAnnotationPresent(Shared.class)) {
      throw RecordedCall.refused(method.getName() + " is marked @Shared, but a message, a timer or a workflow's step"
          + " runs a turn: call a method without that mark");
    }
    callCount++;
    FunctionCheck.Finding found = ResultCalls.returnsFuture(method) && use != Use.TAKES_OUTCOME ? null
        : FunctionCheck.ofCall(function, service, method, use == Use.RETURNS, use == Use.TAKES_OUTCOME);
    recorded = new RecordedCall(served, method, arguments == null ? new Object[0] : arguments, placeholder(method),
        found == null ? Passed.RESULT : found.passed());
    if (found != null && found.fault() != null) {
      throw refuse(found.fault()); // before the function can store the placeholder, or act on it
    } else if (found != null && found.doubt() != null) {
      warn("cannot be checked: " + found.doubt());
    }
    encoder.accept(recorded);
    return recorded.returned();
  }

  private Object placeholder(Method method) {
    Class<?> type = method.getReturnType();
    if (type == Future.class) {
      return newFuture(null);
    } else if (use == Use.RETURNS) {
      return RecordedTask.standIn(service, method);
    }
    return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
  }

  /** Takes the future to which uses are passed on, or null for the call's own, which is only made if it is used. */
  private Future<?> newFuture(Future<?> derived) {
    return (Future<?>) Proxy.newProxyInstance(Future.class.getClassLoader(), new Class<?>[] {Future.class},
        (future, method, arguments) -> useFuture(future, derived, method, arguments));
  }

  private Object useFuture(Object future, Future<?> derived, Method method, Object[] arguments) throws Throwable {
    String name = method.getName();
    if (method.getDeclaringClass() == Object.class) {
      return switch (name) {
        case "equals" -> future == arguments[0];
        case "hashCode" -> System.identityHashCode(future);
        default -> "the future of " + recorded.name();
      };
    }
    checkUse(method, arguments);
    // Unlike Future.failedFuture, a promise's future does not return itself from map.
    Future<?> target = derived != null ? derived : Future.future(promise -> promise.fail(RecordedCall.refused(
        recorded.called().getName() + " is called after this turn, and has no result in it" + ADVICE)));
    try {
      Object result = method.invoke(target, arguments);
      return result == target ? future : !ended && result instanceof Future<?> next ? newFuture(next) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private void checkUse(Method method, Object[] arguments) {
    String name = method.getName();
    String what = "calls " + name + " on the future";
    if (ended) { // the future has failed, which only a handler of success would not notice
      if (name.equals("onSuccess") && FunctionCheck.dropsHandler(service, method, arguments)) {
        throw refuse(what);
      }
      warn("stores the future");
    } else if (REPLACING.contains(name) && (arguments == null || method.getParameterTypes()[0] != Function.class)) {
      if (isRequest && name.startsWith("otherwise")) {
        throw refuse(what); // the caller would get the failure, and not the value that is to replace it
      }
    } else if (READING.contains(name) || FunctionCheck.dropsHandler(service, method, arguments)) {
      throw refuse(what);
    } else {
      warn(what);
    }
  }

  private RuntimeException refuse(String what) {
    if (refusal == null) {
      String result = (ResultCalls.returnsFuture(recorded.called()) ? "future" : "result") + " of " + recorded.name();
      String rule = switch (use) {
        case RETURNS -> recorded.called().getReturnType() == void.class
            ? "the function must only call " + recorded.name() + ", but it "
            : "the function must return the " + result + " as it is, but it ";
        case DISCARDS -> "the function cannot use the " + result + ", but it ";
        case TAKES_OUTCOME -> "a callback's function must only pass the outcome on, and " + recorded.name()
            + " does not get it so: the function ";
      };
      refusal = RecordedCall.refused(rule + what + ADVICE);
    }
    return refusal;
  }

  private void warn(String what) {
    RecordingWarnings.warn("The function that calls " + recorded.name() + " " + what + ADVICE);
  }
}
