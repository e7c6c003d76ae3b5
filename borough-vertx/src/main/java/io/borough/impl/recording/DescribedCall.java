package io.borough.impl.recording;

import io.borough.BlockingCall;
import io.borough.BlockingRun;
import io.borough.MethodName;
import io.borough.Payload;
import io.borough.Question;
import io.borough.StartedTask;
import io.borough.TaskResult;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.LinkedCollections;
import io.borough.impl.codec.LostFields;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.TurnWrites;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.spi.TypedTasks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Describes a call of a service's or task's method without making it, for workflows, which store calls and results.
 * Its request has the arguments as they were when its function called the method, whatever changes their objects later.
 *
 * <p>Thread: any, one at a time.
 *
 * @param <R> the method's result
 */
public final class DescribedCall<R> {
  private static final ScopedValue<Boolean> REPLAYED = ScopedValue.newInstance();

  private final RecordedCall recorded;
  private final String method;
  private final Type result;
  private final boolean asCalled;

  private DescribedCall(RecordedCall recorded) {
    this(recorded, null, false);
  }

  private DescribedCall(RecordedCall recorded, Type otherResult, boolean asCalled) {
    ActorCalls.ServedMethod served = recorded.method();
    this.recorded = recorded;
    this.method = served.name();
    this.result = otherResult != null ? otherResult : RecordedTask.boxed(served.result());
    this.asCalled = asCalled;
  }

  /** Calls a workflow's method, in which calls may only be described, because it runs again after each event. */
  public static <T> T replay(Supplier<T> method) {
    return ScopedValue.where(REPLAYED, true).call(method::get);
  }

  /** Returns whether the calling thread is within {@link #replay}. */
  public static boolean isReplayed() {
    return REPLAYED.isBound();
  }

  /**
   * Describes the call that a function makes. Needs no node and no turn.
   *
   * @param service the interface
   * @param call as for {@link Turn#callTask}
   * @param <S> the interface
   * @param <R> the method's result
   * @return the description
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the call breaks those rules
   */
  public static <S, R> DescribedCall<R> of(Class<S> service, Function<S, Future<R>> call) {
    return new DescribedCall<>(ResultCalls.describe(service, call));
  }

  /**
   * Adapts the call of a method with a plain result for {@link #of}.
   *
   * @param call calls exactly one method of its argument, and returns that method's result as it is
   * @param <S> the interface
   * @param <R> the method's result
   * @return a function that returns the result as a succeeded future; null for null
   */
  public static <S, R> Function<S, Future<R>> plain(BlockingCall<S, R> call) {
    return call == null ? null : new ResultCalls.Plain<>(call);
  }

  /**
   * Adapts the call of a {@code void} method, as {@link #plain} does.
   *
   * @param call calls exactly one method of its argument
   * @param <S> the interface
   * @return a function that returns a succeeded future; null for null
   */
  public static <S> Function<S, Future<Void>> plainVoid(BlockingRun<S> call) {
    return call == null ? null : new ResultCalls.PlainVoid<>(call);
  }

  /**
   * Describes a call of a method with any kind of result, for a caller that discards it; otherwise as {@link #of}.
   *
   * @param service the interface
   * @param call as for {@link Turn#send(Class, String, Consumer)}
   * @param <S> the interface
   * @return the description
   */
  public static <S> DescribedCall<?> ofAny(Class<S> service, Consumer<S> call) {
    return new DescribedCall<>(RecordedCall.describe(service, call));
  }

  /**
   * Describes a call as {@link #ofAny} does, of a function that need not make one.
   *
   * @param service the interface
   * @param call makes at most one call
   * @param <S> the interface
   * @return the description, or null without a call
   */
  public static <S> DescribedCall<?> ofAnyIfMade(Class<S> service, Consumer<S> call) {
    RecordedCall recorded = RecordedCall.describeIfMade(service, call);
    return recorded == null ? null : new DescribedCall<>(recorded);
  }

  /**
   * Describes a call that was stored, as the present interface reads it.
   *
   * @param service the interface
   * @param method what {@link #method} has returned
   * @param arguments what {@link #arguments} has returned
   * @return the description
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface lacks the method, or cannot
   *     read the arguments
   */
  public static DescribedCall<?> ofStored(Class<?> service, String method, Buffer arguments) {
    ServiceInterface served = ServiceInterface.of(service);
    try {
      return new DescribedCall<>(
          RecordedCall.ofStored(served, method, arguments.length() == 0 ? null : JsonText.of(arguments)));
    } catch (RuntimeException e) { // also whatever the constructor of an argument's class throws
      throw RecordedCall.refused(service.getSimpleName() + " cannot take the stored call of " + method + ": "
          + e.getMessage());
    }
  }

  /**
   * Describes this call as one whose result arrives apart from its reply, as that of a workflow's start does.
   *
   * @param parameter a type parameter of a parent of the service's interface, whose argument {@link #readResult} reads
   * @param <T> that argument
   * @return the new description
   * @throws IllegalArgumentException when the interface gives the parameter no argument
   */
  public <T> DescribedCall<T> withResultOf(TypeVariable<?> parameter) {
    return new DescribedCall<>(recorded, recorded.service().argumentOf(parameter), asCalled);
  }

  /**
   * {@return a description of this call whose {@link #normalizedArguments} and {@link #argumentMapKeys} are those of
   * its request, and do not follow later changes of the objects}
   */
  public DescribedCall<R> asCalled() {
    return new DescribedCall<>(recorded, result, true);
  }

  private RecordedCall inspected() {
    return asCalled ? recorded : recorded.unencoded();
  }

  /** {@return the method's {@link MethodName stored name}} */
  public String method() {
    return method;
  }

  /** {@return whether the method returns a future} */
  public boolean returnsFuture() {
    return ResultCalls.returnsFuture(recorded.called());
  }

  /**
   * Returns the arguments.
   *
   * @return the JSON body of a request; empty for no arguments
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when they have no JSON form
   */
  public Buffer arguments() {
    return request().rawBody() instanceof JsonText json ? json.bytes().copy() : Buffer.buffer();
  }

  /** {@return the objects that the function has passed, which may be null or have changed, as an unmodifiable list} */
  public List<?> argumentObjects() {
    return Collections.unmodifiableList(Arrays.asList(recorded.arguments()));
  }

  /**
   * Encodes the arguments, as their objects are now, in a form for comparing the calls of different processes and
   * releases. Fields, maps, and collections other than lists and queues are sorted, and fractions lose their trailing
   * zeros. A class's field is left out when it is null, 0, false, or an empty text or array, as are the last arguments
   * that are null. Objects have the fields that release 14 writes.
   *
   * @return a JSON array, which is no body of a request
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the arguments have no JSON form
   */
  public Buffer normalizedArguments() {
    return normalized(inspected()::normalizedArguments);
  }

  private Buffer normalized(Supplier<Buffer> encoding) {
    try {
      return encoding.get();
    } catch (RuntimeException e) { // whatever Jackson or an argument's method throws
      throw RecordedCall.refused("the arguments of " + method + " have no JSON form: " + e.getMessage());
    }
  }

  /**
   * Encodes the arguments as {@link #normalizedArguments} does, for comparing them with a call that was stored on Java
   * 17. A {@code float} or a {@code double} that JSON has as a number gets the digits of that Java, which writes
   * {@code 2e23} as {@code 1.9999999999999998E23}.
   *
   * @return a JSON array, which is no body of a request
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the arguments have no JSON form
   */
  public Buffer normalizedArgumentsOfJava17() {
    return normalized(inspected()::normalizedArgumentsOfJava17);
  }

  /**
   * Encodes the arguments, as their objects are now, to find the keys of their maps at any depth. JSON does not tell
   * those from the names of fields. The entries of a {@code JsonAnyGetter} count as those of a map. A
   * {@code JsonObject} and a tree of Jackson usually stand for a record, so their keys are left out.
   *
   * @return the keys as JSON has them, in a new set
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the arguments have no JSON form
   */
  public Set<String> argumentMapKeys() {
    try {
      return inspected().mapKeys();
    } catch (RuntimeException e) { // whatever Jackson or an argument's method throws
      throw RecordedCall.refused("the arguments of " + method + " have no JSON form: " + e.getMessage());
    }
  }

  /** {@return the call as a new payload, which can get further headers before it is sent} */
  public Payload request() {
    Payload encoded = recorded.request();
    Payload request = Payload.of(encoded.rawBody());
    request.headers().setAll(encoded.headers());
    return request;
  }

  /**
   * Makes the call as a task, as {@link Turn#callTask} does.
   *
   * @param turn starts the task when it succeeds
   * @param key 1 to 64 bytes of UTF-8
   * @return the task
   */
  public StartedTask<R> startTask(Turn turn, String key) {
    TypedTasks.Started started = tasksOf(turn).startTyped(key, recorded.service().type(), request());
    return new RecordedTask<>((TurnWrites) turn, started, RecordedTask.outcomeOf(recorded));
  }

  /**
   * Makes the call as a task whose id does not depend on its key; otherwise as {@link #startTask(Turn, String)}.
   *
   * @param turn starts the task when it succeeds
   * @param key 1 to 64 bytes of UTF-8
   * @param keyInId takes the key's place in the id, so no other task of the {@link Turn#setCause cause} may have it
   * @return the task
   */
  public StartedTask<R> startTask(Turn turn, String key, String keyInId) {
    Objects.requireNonNull(keyInId, "keyInId");
    StartedTask<R> started = startTask(turn, key);
    tasksOf(turn).setKeyInId(key, keyInId);
    return started;
  }

  /**
   * Makes the call as a question, as {@link Turn#ask} does.
   *
   * @param turn sends the message when it succeeds
   * @param partition the receiver
   * @return the question
   */
  public Question<R> ask(Turn turn, String partition) {
    TypedTasks.Started asked = tasksOf(turn).askTyped(partition, request());
    return new RecordedQuestion<>((TurnWrites) turn, asked, RecordedTask.outcomeOf(recorded));
  }

  /**
   * Checks that {@link #startTask} would take this call. A refusal does not fail the turn.
   *
   * @param turn of the node that would start the task
   * @throws io.borough.error.BoroughException when the node lacks the task, or the arguments are too large
   */
  public void checkTask(Turn turn) {
    tasksOf(turn).checkTyped(recorded.service().type(), request());
  }

  /**
   * Checks that {@link #ask} would take this call. A refusal does not fail the turn.
   *
   * @param turn of the node that would send the message
   * @param partition the receiver
   * @throws io.borough.error.BoroughException when the name is invalid, the node knows that the receiver lacks the
   *     method, or the arguments are too large
   */
  public void checkQuestion(Turn turn, String partition) {
    tasksOf(turn).checkAsked(partition, request());
  }

  /**
   * Returns the name under which a node stores the tasks of an interface.
   *
   * @param turn of that node
   * @param tasks the interface
   * @return its {@link io.borough.options.TaskOptions#setStoredName stored name}, or else its simple name; null when
   *     the node has not registered it
   */
  public static String storedNameOf(Turn turn, Class<?> tasks) {
    return tasksOf(turn).storedNameOf(tasks);
  }

  /** See {@link TypedTasks#givesFormerKeys}. */
  public static boolean givesFormerKeys(Turn turn) {
    return tasksOf(turn).givesFormerKeys();
  }

  /** See {@link TypedTasks#isBeyondRelease14}. */
  public static boolean isBeyondRelease14(Turn turn) {
    return tasksOf(turn).isBeyondRelease14();
  }

  /** Returns a value as {@link #normalizedArguments} does, but with the names of its variants. */
  public static Buffer normalizedValue(Object value) {
    return JsonValues.toNormalized(new Object[] {value}, List.of(Object.class));
  }

  /** Makes an encoding with the bytes of release 14. */
  public static <T> T writtenAsRelease14(Supplier<T> encoding) {
    return JsonMappers.asRelease14(encoding);
  }

  /** Runs code that reads sets in the order of their hashes, as release 14 does. */
  public static <T> T readAsRelease14(Supplier<T> reading) {
    return LinkedCollections.hashedDuring(reading);
  }

  private static TypedTasks tasksOf(Turn turn) {
    if (turn instanceof TypedTasks tasks && turn instanceof TurnWrites) {
      return tasks;
    }
    throw new IllegalArgumentException("callTask needs a turn of Borough's own, not a " + turn.getClass().getName());
  }

  /**
   * Returns the result that a method has replied with, in a form to store. Its numbers keep their digits.
   *
   * @param reply such as the {@link TaskResult#payload} of a task of an interface
   * @return one JSON value, which is the text {@code null} for no result
   * @throws IllegalArgumentException when the payload is not the reply of a method
   */
  public static Buffer resultJson(Payload reply) {
    Object body = reply.rawBody();
    if (body == null) {
      return Buffer.buffer("null");
    }
    JsonText json = body instanceof JsonText text ? text : JsonText.of(Json.encodeToBuffer(body));
    if (json.isObject()) {
      return json.bytes().copy();
    } else if (!json.isArray() || json.size() != 1) {
      throw new IllegalArgumentException("the reply of a method is a JSON object, or an array of one value");
    }
    String array = json.bytes().toString().strip();
    return Buffer.buffer(array.substring(1, array.length() - 1));
  }

  /**
   * Looks for a field of a stored result that seems to have been renamed or moved since.
   *
   * @param json as for {@link #readResult}
   * @return a sentence on the field that {@link #readResult} loses, or null
   */
  public String checkResult(Buffer json) {
    String loss = recorded.ignoresResult() || result == Void.class ? null : LostFields.in(json, result);
    return loss == null ? null
        : "a stored result of " + recorded.service().type().getSimpleName() + "." + method + ": " + loss;
  }

  /**
   * Reports what may be a mistake in the code that makes this call. It is logged once with the method's name, and fails
   * a test in the strict mode.
   *
   * @param doubt a constant text with the remedy, and without any of the application's data
   */
  public void warn(String doubt) {
    RecordingWarnings.warn("A call of " + recorded.service().type().getSimpleName() + "." + method + ": " + doubt);
  }

  /**
   * Returns the codec with which a run reads its input, its result or a signal, as their declarations do in a turn.
   *
   * @param codec of the declared value
   * @param <T> the value's type
   * @return a codec with the same bytes
   */
  public static <T> Codec<T> asDeclared(Codec<T> codec) {
    return new DeclaredCodec<>(codec);
  }

  /**
   * Reads a result of the method, as a caller of the service does.
   *
   * @param json one JSON value, such as that of {@link #resultJson}
   * @return a new object, or null
   * @throws IllegalArgumentException when the method's result type cannot hold the value
   */
  public R readResult(Buffer json) {
    return readResult(json, JsonReading.SENT);
  }

  /** Throws unless a result that an operator gives is readable, and as complete as a request must be. */
  public void requireComplete(Buffer json) {
    readResult(json, JsonReading.REQUEST);
  }

  @SuppressWarnings("unchecked") // the function has returned the method's own future or result
  private R readResult(Buffer json, JsonReading reading) {
    if (recorded.ignoresResult()) {
      return (R) recorded.returned(); // equals the value of its own that the function has returned
    }
    JsonText text = JsonText.of(json);
    Object value = JsonValues.fromValue(text.size() == 0 && text.tree() == null ? null : text, result, reading);
    return (R) (value == null && recorded.takesNullAsFalse() ? Boolean.FALSE : value);
  }
}
