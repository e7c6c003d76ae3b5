package io.borough;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.flow.FedStream;
import io.borough.impl.service.ActorCallers;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorClasses;
import io.borough.impl.service.ServiceCallContext;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceInvoker;
import io.borough.impl.spi.NamedTimers;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An actor whose requests are calls of an interface's methods: the base class of typed services.
 *
 * <pre>{@code
 * interface Counter {
 *   long add(long amount);
 * }
 *
 * class CounterActor extends ServiceActor implements Counter {
 *   private final Value<Long> count = declareValue("count", Long.class, 0L);
 *
 *   public long add(long amount) {
 *     return count.update(before -> before + amount);
 *   }
 * }
 *
 * borough.deployService("counter/*", Counter.class, CounterActor::new).await();
 * long count = borough.service(Counter.class, "counter/visitors").add(1);
 * }</pre>
 *
 * <p>{@link Borough#deployActor} deploys it too, as {@code borough node --actor} does, if {@link #serviceOf} finds
 * the interface.
 *
 * <p>A method may return a stream, such as {@code ReadStream<Message>}, for example that of a {@link
 * Subscribers} reader. The stream flows to the caller when the turn has taken effect. Each item is sent as a line of
 * JSON, of at most 1 MiB; one that cannot be sent fails the stream with a {@link io.borough.error.HandlerException} of
 * the reason {@code UNSENDABLE_ITEM}, and one that the caller cannot read with {@code UNREADABLE_REPLY}. A {@code
 * ReadStream<Buffer>} has the bytes as they are. Over HTTP the stream is the body of the response.
 *
 * <p>The stream may also be a {@link TableRange#scan scan of a table}, and be declared as an {@link ItemStream} or a
 * {@link java.util.concurrent.Flow.Publisher}. A method takes no stream: {@link Borough#sink} passes one in batches.
 *
 * <p>A method returns a plain value, nothing, or a {@link Future}. Unless all methods return futures, the service runs
 * on virtual threads by default, where a method may block, and {@link Future#await await} what it needs.
 *
 * <p>Each method is a turn, with all that {@link PartitionActor} says of turns, of fields and of threads.
 */
public abstract class ServiceActor extends PartitionActor {
  /**
   * The request's header that names the method, for callers without the interface, such as HTTP clients. The body is
   * then the argument if it is a JSON object, and otherwise a JSON array of the arguments.
   */
  public static final String METHOD = "borough-method";

  static {
    NamedTimers.readDeclarationsBy(actor -> actor.timerNames);
  }

  final ActorCallers callers = new ActorCallers();
  private ServiceInterface service; // null until the first call when the actor was deployed by its class alone
  private List<String> timerNames = List.of();
  private boolean checked; // whether a call has found the class fit for the interface

  /** For subclasses. */
  protected ServiceActor() {}

  /**
   * Returns the interface that an actor serves when it is deployed by its class alone: the only one of its class whose
   * methods all return a {@link Future}. Without such an interface, it is the only one that is not Java's or Vert.x's.
   *
   * @param actor the actor's class
   * @return the interface
   * @throws RejectedException {@code INVALID_ARGUMENT} when there is none that can be a service, or
   *     more than one, or when Jackson cannot read an argument or a result
   */
  public static Class<?> serviceOf(Class<? extends ServiceActor> actor) {
    return ActorClasses.checkedServiceOf(actor).type();
  }

  /**
   * Returns the threading model that an actor gets when it is deployed by its class alone, and its options name none.
   *
   * @param actor the actor's class
   * @return {@code VIRTUAL_THREAD} when a method of its {@link #serviceOf interface} returns no future, because the
   *     method may await; otherwise {@code EVENT_LOOP}
   * @throws RejectedException as {@link #serviceOf} does
   */
  public static ThreadingModel threadingModelOf(Class<? extends ServiceActor> actor) {
    boolean mayAwait = ActorClasses.checkedServiceOf(actor).hasPlainResults();
    return mayAwait ? ThreadingModel.VIRTUAL_THREAD : ThreadingModel.EVENT_LOOP;
  }

  /**
   * Declares that this code serves the {@link Turn#setNamedTimer timers of a name}. The schema lists the name among the
   * methods, so later code that lacks it is refused while such timers exist. Call this in the constructor.
   *
   * @param name 1 to 64 ASCII letters, digits, {@code _} and {@code -}
   * @throws RejectedException {@code INVALID_ARGUMENT} for another name
   */
  protected void declareTimer(String name) {
    timerNames = Stream.concat(timerNames.stream(), Stream.of(NamedTimers.checked(name))).toList();
  }

  final List<ActorCalls.ServedMethod> servedMethods() {
    try {
      return (service != null ? service : ActorClasses.serviceOf(getClass())).servedMethods();
    } catch (RejectedException e) { // the class cannot be a service, which each call reports
      return List.of();
    }
  }

  final ServiceActor serving(ServiceInterface served) {
    this.service = served;
    return this;
  }

  final void checkService() {
    if (service != null) {
      ActorClasses.checkInternal(getClass(), service);
    } else if (ActorClasses.hasInterfaces(getClass())) { // a class without any may still take timers and results
      ActorClasses.checkedServiceOf(getClass());
    }
  }

  /**
   * Returns the turn of the method that calls this, which reads and writes the partition. What a method has started and
   * left out of its future still gets the method's own turn, and fails with {@code TURN_OVER}.
   *
   * @return the turn
   * @throws IllegalStateException in a {@link Shared} method, and outside of a call, as {@link #state()} does: who
   *     continues on another thread or context keeps what this has returned before
   */
  protected final Turn turn() {
    if (ServiceCallContext.turnForCodeOf(this) instanceof Turn turn) {
      return turn;
    }
    throw new IllegalStateException("there is no turn here: the method is marked @Shared, or this code runs on another"
        + " thread or context. Call turn() in the method itself, and pass its result on");
  }

  /**
   * Returns the partition for a {@link Shared} method; for another method its {@link #turn()}.
   *
   * <p>To use the {@linkplain Call#principal principal} in a continuation, call this at the method's start. A future
   * that several calls share continues on the context of one. So once the actor has had a call for another principal
   * beside or after that one, what a continuation gets here throws if it is asked for the principal or to pass it on.
   *
   * @return the partition as the method reads it
   * @throws IllegalStateException outside of a call, also when another thread or verticle continues the method: that
   *     one uses what the method got before
   */
  protected final ReadTurn state() {
    ReadTurn called = ServiceCallContext.turnForCodeOf(this);
    if (called == null) {
      throw new IllegalStateException("no method of the service is being called on this context: take state() along");
    }
    return called;
  }

  /**
   * Runs when a timer of the partition is due, as {@link PartitionActor#timer(Turn, Timer)} says. By default it fails.
   *
   * @param timer the timer; {@link #turn()} is its turn
   * @return completes when the turn has ended
   */
  protected Future<@Nullable Void> timer(Timer timer) {
    return Future.failedFuture(ErrorCode.NO_HANDLER.failure(getClass().getName() + " does not override timer()"));
  }

  /**
   * Runs when a message of this partition was refused, as {@link PartitionActor#undelivered} says. By default the
   * message becomes a dead letter.
   *
   * @param letter the message and the refusal; {@link #turn()} is its turn
   * @return completes when the turn has ended
   */
  protected Future<@Nullable Void> undelivered(DeadLetter letter) {
    return leaveDeadLetter();
  }

  /**
   * Runs when a task of the partition has ended, as {@link PartitionActor#taskEnded} says. By default it fails.
   *
   * @param result how the task has ended; {@link #turn()} is its turn
   * @return completes when the turn has ended
   */
  protected Future<@Nullable Void> taskEnded(TaskResult result) {
    return Future.failedFuture(ErrorCode.NO_HANDLER.failure(getClass().getName() + " does not override taskEnded()"));
  }

  /** Calls {@link #taskEnded(TaskResult)}. */
  @Override
  public final Future<@Nullable Void> taskEnded(Turn turn, TaskResult result) {
    return callWithin(turn, () -> taskEnded(result));
  }

  private ServiceInterface served() {
    if (service == null) {
      service = ActorClasses.serviceOf(getClass());
    }
    if (!checked) { // the supplier may have given its deployment an actor of another class
      ActorClasses.checkInternal(getClass(), service);
      checked = true;
    }
    return service;
  }

  final boolean serves(String method) {
    try {
      return served().hasMethod(method);
    } catch (RejectedException e) { // the class cannot be a service, which the call itself reports
      return false;
    }
  }

  /** Calls the method that the request names. */
  @Override
  public final Future<@Nullable Payload> turn(Turn turn) {
    boolean stored = turn.sender() != null || turn.timer() != null || turn.taskResult() != null; // no header sets them
    return callWithin(turn, () -> ServiceInvoker.call(served(), this, turn.payload(), false, stored));
  }

  /** Calls {@link #undelivered(DeadLetter)}. */
  @Override
  public final Future<@Nullable Void> undelivered(Turn turn, DeadLetter letter) {
    return callWithin(turn, () -> undelivered(letter));
  }

  /** Calls the method that the timer was set with, or else {@link #timer(Timer)}. */
  @Override
  public final Future<@Nullable Void> timer(Turn turn, Timer timer) {
    return callWithin(turn, () -> timer.payload().headers().contains(Timer.CALLS_METHOD)
        && !NamedTimers.isNamed(timer.payload())
        ? ServiceInvoker.call(served(), this, timer.payload(), false, true)
            .onSuccess(ServiceActor::stopFeeding).mapEmpty()
        : timer(timer));
  }

  /** Tells the publisher or the channel's writer of a reply that it has no reader. */
  private static void stopFeeding(Payload reply) {
    reply.streamNames().stream().map(reply::stream).filter(stream -> FedStream.originOf(stream) != null)
        .forEach(stream -> ItemStream.of(stream).close());
  }

  /** Calls the {@link Shared} method that the request names. */
  @Override
  public final Future<@Nullable Payload> read(ReadTurn read) {
    return callWithin(read, () -> ServiceInvoker.call(served(), this, read.payload(), true, false));
  }
}
