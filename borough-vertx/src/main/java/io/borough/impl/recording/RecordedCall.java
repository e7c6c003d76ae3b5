package io.borough.impl.recording;

import io.borough.OutgoingMessage;
import io.borough.Payload;
import io.borough.Shared;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.bytecode.Verdict.Passed;
import io.borough.impl.codec.Java17Digits;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.MapKeys;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.TurnWrites;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceOperation;
import io.borough.impl.service.ServiceProxies;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call of a service's method that is made later: as a message, a timer, a task or a task's callback. The
 * {@link CallRecorder} has it encode its arguments within that call, since the function may go on to change them.
 *
 * <p>Thread: any, one at a time.
 */
public final class RecordedCall {
  private final ServiceInterface service;
  private final Method called;
  private final Object[] arguments;
  private final Object returned;
  private final Passed passed;
  private Encoded<Payload> request; // null, as the next three, while it can still be made of the arguments
  private Encoded<Buffer> normalized;
  private Encoded<Buffer> normalizedOfJava17;
  private Encoded<Set<String>> mapKeys;

  RecordedCall(ServiceInterface service, Method called, Object[] arguments, Object returned, Passed passed) {
    this.service = service;
    this.called = called;
    this.arguments = arguments;
    this.returned = returned;
    this.passed = passed;
  }

  /**
   * Returns the request of the one call that a function makes for a turn.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it makes none or several, when the method
   *     is {@link Shared}, when the function uses its result, or when an argument has no JSON form
   */
  public static <S> Payload of(Turn turn, Class<S> service, Consumer<S> call) {
    return refusing(turn instanceof TurnWrites writes ? writes : null, () -> record(service, call).request());
  }

  /** Returns the request of a call that undoes a message, as for a turn. */
  public static <S> Payload ofUndo(OutgoingMessage message, Class<S> service, Consumer<S> call) {
    return refusing(message instanceof TurnWrites writes ? writes : null, () -> record(service, call).request());
  }

  /** Returns this call. Throws {@code INVALID_ARGUMENT} if a request can make it too. */
  RecordedCall asCallback() {
    service.checkCallback(method().name());
    return this;
  }

  /** Records something for a turn, which may be null, and has that turn fail after bad input. */
  public static <T> T refusing(TurnWrites writes, Supplier<T> recording) {
    try {
      return recording.get();
    } catch (RejectedException e) {
      if (writes != null && e.code() == ErrorCode.INVALID_ARGUMENT) {
        writes.refuse(e);
      }
      throw e;
    }
  }

  /** Returns the one call that a function makes. Throws as {@link #of} does. */
  static <S> RecordedCall record(Class<S> service, Consumer<S> call) {
    return new CallRecorder<>(service, call, CallRecorder.Use.DISCARDS).record(call);
  }

  /** Returns that call with all forms of its arguments. */
  public static <S> RecordedCall describe(Class<S> service, Consumer<S> call) {
    return describing(service, call).record(call);
  }

  /** Returns what {@link #describe} does, or null if the function makes no call. */
  static <S> RecordedCall describeIfMade(Class<S> service, Consumer<S> call) {
    return describing(service, call).optional().record(call);
  }

  private static <S> CallRecorder<S> describing(Class<S> service, Consumer<S> call) {
    return new CallRecorder<>(service, call, CallRecorder.Use.DISCARDS).encodingBy(RecordedCall::encodeAllForms);
  }

  /** Reads a call from its method's stored name and its body. Throws when the interface cannot take it. */
  public static RecordedCall ofStored(ServiceInterface service, String name, JsonText body) {
    ServiceOperation operation = service.overloadsOf(name).get(JsonValues.count(body));
    if (operation == null || operation.shared()) {
      throw new IllegalArgumentException("no method has this name and number of parameters, and runs a turn");
    }
    Object[] arguments = operation.stored().read(body, operation.arguments());
    return new RecordedCall(service, operation.method(), arguments, null, Passed.RESULT);
  }

  public ServiceInterface service() {
    return service;
  }

  public Method called() {
    return called;
  }

  /** Returns the function's own objects, which may have changed since the call. */
  public Object[] arguments() {
    return arguments;
  }

  /** Returns what the function has got in place of a result. */
  public Object returned() {
    return returned;
  }

  /** Returns whether the function passes on a value of its own where the placeholder belongs. */
  public boolean ignoresResult() {
    return passed == Passed.OWN_VALUE;
  }

  /** Returns whether the function passes on false in the place of a null result. */
  public boolean takesNullAsFalse() {
    return passed == Passed.RESULT_OR_FALSE;
  }

  public ActorCalls.ServedMethod method() {
    return service.operationOf(called).served();
  }

  /** Returns a name for messages. */
  String name() {
    return service.type().getSimpleName() + "." + called.getName();
  }

  /** Returns this call without what it has encoded. */
  public RecordedCall unencoded() {
    return new RecordedCall(service, called, arguments, returned, passed);
  }

  void encodeRequest() {
    encodeRequest(0);
  }

  /** Encodes the request without some first arguments. */
  void encodeRequest(int skipped) {
    request = Encoded.now(() -> service.operationOf(called).request(arguments, skipped));
  }

  /** Leaves out arguments that cannot change, because each replay of a workflow describes all its steps. */
  void encodeAllForms() {
    if (!ImmutableClasses.coverAll(arguments)) {
      encodeRequest();
      normalized = Encoded.now(this::normalizedArguments);
      boolean mayDiffer = request.failure() == null && request.value().rawBody() instanceof JsonText json
          && Java17Digits.mayDifferIn(json.bytes());
      normalizedOfJava17 = mayDiffer ? Encoded.now(this::normalizedArgumentsOfJava17) : normalized;
      mapKeys = Encoded.now(this::mapKeys);
    }
  }

  /** Returns the call's request, which is always the same object. */
  public Payload request() {
    if (request == null) {
      encodeRequest();
    }
    return request.get();
  }

  /** Returns a new buffer, or throws what the encoding has thrown. */
  public Buffer normalizedArguments() {
    return normalized != null ? normalized.get().copy() : normalize();
  }

  /** Returns a new buffer, or throws what the encoding has thrown. */
  public Buffer normalizedArgumentsOfJava17() {
    return normalizedOfJava17 != null ? normalizedOfJava17.get().copy()
        : Java17Digits.during(this::normalize);
  }

  /** Digests of this form are stored and compared by nodes of any release, so it follows no later change of JSON. */
  private Buffer normalize() {
    return JsonMappers.asRelease14(() -> JsonValues.toNormalized(arguments, method().arguments()));
  }

  /** Returns a new set with the keys of the arguments' maps, or throws what the encoding has thrown. */
  public Set<String> mapKeys() {
    return mapKeys != null ? new HashSet<>(mapKeys.get()) : MapKeys.in(arguments);
  }

  /** Sends the call as a proxy does, and does not wait for it. */
  Future<?> send(ServiceProxies.Sender sender, String partition, RequestOptions options) {
    return ServiceProxies.send(service, sender, partition, new RequestOptions(options), service.operationOf(called),
        this::request);
  }

  /** Returns the payload of a timer that makes a call, as {@link #of} does. */
  public static <S> Payload ofTimer(Turn turn, Class<S> service, Consumer<S> call) {
    Payload request = of(turn, service, call);
    request.headers().set(Timer.CALLS_METHOD, "true");
    return request;
  }

  public static RuntimeException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(why));
  }
}
