package io.borough.impl.recording;

import io.borough.Payload;
import io.borough.StartedTask;
import io.borough.TaskFailure;
import io.borough.Turn;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.recording.CallRecorder.Use;
import io.borough.impl.service.ActorCalls.TurnWrites;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.spi.TypedTasks;
import io.borough.impl.spi.TypedTasks.Callback;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Records the call that starts a task, and those of its callbacks. Thread: the actor's context. */
public final class RecordedTask<R> implements StartedTask<R> {
  /** A function may unbox these, and a computation would change them. Any other result has null as its stand-in. */
  private static final Map<Type, Object> STAND_INS = Map.of(Boolean.class, true, Character.class, '\uFFFF',
      Byte.class, (byte) -113, Short.class, (short) -32_749, Integer.class, -2_147_483_629,
      Long.class, -9_223_372_036_854_775_783L, Float.class, -1.13e-3f, Double.class, -1.13e-3);

  private final TurnWrites writes;
  private final TypedTasks.Started started;
  private final Type result;

  public RecordedTask(TurnWrites writes, TypedTasks.Started started, Type result) {
    this.writes = writes;
    this.started = started;
    this.result = result;
  }

  /**
   * Starts the task that a function calls.
   *
   * @param blocking whether its method must return no future; otherwise it must return one
   */
  public static <T, R> StartedTask<R> start(Turn turn, String key, Class<T> tasks, Function<T, Future<R>> call,
      boolean blocking) {
    if (!(turn instanceof TypedTasks starter && turn instanceof TurnWrites writes)) {
      throw new IllegalArgumentException("callTask needs a turn of Borough's own, not a " + turn.getClass().getName());
    }
    Start start = RecordedCall.refusing(writes, () -> Start.of(ResultCalls.record(tasks, call,
        RecordedCall::encodeRequest, recorded -> requireKind(recorded, blocking))));
    return new RecordedTask<>(writes, starter.startTyped(key, tasks, start.request()), start.result());
  }

  private static void requireKind(RecordedCall recorded, boolean blocking) {
    if (ResultCalls.returnsFuture(recorded.called()) == blocking) {
      throw RecordedCall.refused(recorded.name() + (blocking ? " returns a Future, so callTask starts it"
          : " returns no Future, so callBlockingTask or runBlockingTask starts it"));
    }
  }

  /** A call, with the type of its result as {@link #outcomeOf} gives it. */
  record Start(Type result, Payload request) {
    static Start of(RecordedCall recorded) {
      return new Start(outcomeOf(recorded), recorded.request());
    }
  }

  /**
   * Returns the type that a callback may take, or null if the call's function has returned a value of its own. A node
   * passes the result on as it is, so only a {@code boolean} can take a null that stands for false.
   */
  public static Type outcomeOf(RecordedCall recorded) {
    Type result = recorded.method().result();
    return recorded.ignoresResult() ? null
        : recorded.takesNullAsFalse() && result == Boolean.class ? boolean.class : boxed(result);
  }

  /** Records a call whose result a callback may take. */
  static <T, R> Start record(TurnWrites writes, Class<T> tasks, Function<T, Future<R>> call) {
    return RecordedCall.refusing(writes, () -> Start.of(ResultCalls.record(tasks, call)));
  }

  @Override
  public <S> StartedTask<R> onSuccess(Class<S> service, BiConsumer<S, R> call) {
    started.add(true, RecordedCall.refusing(writes, () -> taking(result, service, call)));
    return this;
  }

  @Override
  public <S> StartedTask<R> onSuccess(Class<S> service, Consumer<S> call) {
    started.add(true, RecordedCall.refusing(writes, () -> callback(RecordedCall.record(service, call), false)));
    return this;
  }

  @Override
  public <S> StartedTask<R> onFailure(Class<S> service, BiConsumer<S, TaskFailure> call) {
    started.add(false, RecordedCall.refusing(writes, () -> taking(TaskFailure.class, service, call)));
    return this;
  }

  @Override
  public <S> StartedTask<R> onFailure(Class<S> service, Consumer<S> call) {
    started.add(false, RecordedCall.refusing(writes, () -> callback(RecordedCall.record(service, call), false)));
    return this;
  }

  /** Records a callback whose first argument is the task's outcome. */
  static <S, O> Callback taking(Type outcome, Class<S> service, BiConsumer<S, O> call) {
    if (outcome == null) {
      throw RecordedCall.refused("a callback takes the call's result, so the call's function must return it as it is"
          + CallRecorder.ADVICE);
    }
    @SuppressWarnings("unchecked") // the type is that of O
    O standIn = (O) STAND_INS.get(boxed(outcome));
    String rule = "a callback's function runs before the task, and must only pass the " + outcome.getTypeName()
        + " on, as the first argument of a method that takes that type: ";
    RecordedCall recorded;
    try {
      recorded = new CallRecorder<>(service, call, outcome == Void.class ? Use.DISCARDS : Use.TAKES_OUTCOME)
          .encodingBy(made -> made.encodeRequest(made.ignoresResult() ? 0 : 1))
          .record(each -> call.accept(each, standIn));
    } catch (NullPointerException e) {
      throw RecordedCall.refused(rule + "that for " + service.getSimpleName() + " has met null: " + e.getMessage()
          + CallRecorder.ADVICE);
    }
    if (recorded.arguments().length == 0 || !Objects.equals(recorded.arguments()[0], standIn)
        || !takes(recorded.method().arguments().get(0), recorded.takesNullAsFalse() ? boolean.class : outcome)) {
      throw RecordedCall.refused(rule + recorded.name() + " does not get it so" + CallRecorder.ADVICE);
    }
    return callback(recorded, !recorded.ignoresResult());
  }

  private static boolean takes(Type parameter, Type outcome) {
    return parameter.equals(outcome) || boxed(parameter).equals(outcome);
  }

  /** Returns what a function gets for the result of a method that returns no future. */
  static Object standIn(Class<?> service, Method method) {
    return STAND_INS.get(boxed(ServiceInterface.of(service).operationOf(method).result()));
  }

  public static Type boxed(Type type) {
    return type instanceof Class<?> plain ? MethodType.methodType(plain).wrap().returnType() : type;
  }

  /** Takes a call whose request lacks the outcome. */
  static Callback callback(RecordedCall recorded, boolean takesOutcome) {
    Object bound = recorded.asCallback().request().rawBody();
    return new Callback(recorded.method().name(), takesOutcome,
        bound == null ? Buffer.buffer() : ((JsonText) bound).bytes());
  }
}
