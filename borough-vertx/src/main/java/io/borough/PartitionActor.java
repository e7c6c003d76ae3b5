package io.borough;

import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.service.ActorCallers;
import io.borough.impl.service.ServiceCallContext;
import io.borough.impl.spi.DecodedEntries;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * An object that answers the requests of one partition, one after the other: the base class of stateful services.
 *
 * <p>{@link Borough#deployActor} deploys a class of actors for the partitions whose names match a pattern. The node
 * that leads a partition's shard makes an actor for the partition when a request comes, and evicts it when the node
 * loses the leadership, when a turn fails, or when no request has come for a minute; earlier if it lacks memory. So
 * fields may hold what {@link #activate} has read and what turns have written since: they are as current as the store.
 * What has to last is written by the turn. An actor that declares its state as {@link Value values} and {@link Table
 * tables} needs no code to load or save it.
 *
 * <p>Thread: each call to an actor has its own duplicate of one context, in any threading model. Reads may overlap,
 * other calls do not. The actors of an instance run one at a time, except after one has {@linkplain
 * io.borough.options.ActorOptions#setConcurrentWhenBlocked blocked a virtual thread}.
 */
public abstract class PartitionActor {
  private Declarations declarations; // null until the first declaration or the activation
  RowConversion conversion; // null unless an action of Migration.forEachRow runs
  DecodedEntries decoded; // null outside of a step of a migration

  /** For subclasses. */
  protected PartitionActor() {}

  // The names are long on purpose: an inherited method hides those of the same name in a subclass's outer class.

  /**
   * Declares a durable value, which is stored as JSON and loaded before {@link #activate}. Call it in the initializer
   * of a field or in the constructor.
   *
   * @param name 1 to 64 ASCII letters, digits, '_', '.' or '-'; unique among the actor's values and tables
   * @param type a class that Jackson can write and read. A generic type needs {@link Codec#generic}
   * @param initial what {@link Value#get} returns while nothing is stored; may be null
   * @param <T> the value's type
   * @return the value, for a final field
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for another name or class
   * @throws IllegalStateException when the actor's activation has begun
   */
  protected final <T extends @Nullable Object> Value<T> declareValue(String name, Class<@NonNull T> type, T initial) {
    return declareValue(ValueDeclaration.of(name, type, initial));
  }

  /**
   * Declares a value with a codec; otherwise as {@link #declareValue(String, Class, Object)}.
   *
   * @param name of the value
   * @param codec of the value
   * @param initial what {@link Value#get} returns while nothing is stored; may be null
   * @param <T> the value's type
   * @return the value, for a final field
   */
  protected final <T extends @Nullable Object> Value<T> declareValue(String name, Codec<@NonNull T> codec, T initial) {
    return declareValue(ValueDeclaration.of(name, codec, initial));
  }

  /**
   * Declares a value that views or feeds read too; otherwise as {@link #declareValue(String, Class, Object)}.
   *
   * @param declaration the constant that they share
   * @param <T> the value's type
   * @return the value, for a final field
   */
  protected final <T extends @Nullable Object> Value<T> declareValue(ValueDeclaration<T> declaration) {
    return declarations().value(declaration);
  }

  /**
   * Declares a durable, ordered table; otherwise as {@link #declareValue(String, Class, Object)}.
   *
   * @param name of the table
   * @param keys a class that {@link Codec#ordered} takes
   * @param values a class that is stored as JSON
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for a final field
   */
  protected final <K, V> Table<K, V> declareTable(String name, Class<K> keys, Class<V> values) {
    return declareTable(TableDeclaration.of(name, keys, values));
  }

  /**
   * Declares a table, as {@link #declareTable(String, Class, Class)} does.
   *
   * @param name of the table
   * @param keys their class
   * @param values their codec
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for a final field
   */
  protected final <K, V> Table<K, V> declareTable(String name, Class<K> keys, Codec<V> values) {
    return declareTable(TableDeclaration.of(name, keys, values));
  }

  /**
   * Declares a table, as {@link #declareTable(String, Class, Class)} does.
   *
   * @param name of the table
   * @param keys their codec, whose bytes decide the order of the rows
   * @param values their class
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for a final field
   */
  protected final <K, V> Table<K, V> declareTable(String name, Codec<K> keys, Class<V> values) {
    return declareTable(TableDeclaration.of(name, keys, values));
  }

  /**
   * Declares a table, as {@link #declareTable(String, Class, Class)} does.
   *
   * @param name of the table
   * @param keys their codec, whose bytes decide the order of the rows
   * @param values their codec
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for a final field
   */
  protected final <K, V> Table<K, V> declareTable(String name, Codec<K> keys, Codec<V> values) {
    return declareTable(TableDeclaration.of(name, keys, values));
  }

  /**
   * Declares a table that views or feeds read too; otherwise as {@link #declareTable(String, Class, Class)}.
   *
   * @param declaration the constant that they share
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the table, for a final field
   */
  protected final <K, V> Table<K, V> declareTable(TableDeclaration<K, V> declaration) {
    return declarations().table(declaration);
  }

  private Declarations declarations() {
    if (declarations == null) {
      declarations = new Declarations(this);
    }
    return declarations;
  }

  final Declarations closeDeclarations() {
    if (declarations == null) {
      declarations = Declarations.NONE;
    }
    return declarations == Declarations.NONE ? declarations : declarations.close();
  }

  /** Calls a method at once, on a context on which this actor finds the turn. */
  final <T> Future<T> callWithin(ReadTurn turn, Supplier<Future<T>> method) {
    boolean isWithin = declaresState() && ServiceCallContext.turnOf(this) == turn; // the node has made the context
    return isWithin ? method.get() : ServiceCallContext.call(this, callers(), turn, method);
  }

  private ActorCallers callers() {
    return this instanceof ServiceActor service ? service.callers : null;
  }

  final boolean declaresState() {
    return declarations != null && declarations != Declarations.NONE;
  }

  /**
   * Changes the partition from one {@link io.borough.options.ActorOptions#setVersion version} to the next. It runs for
   * each version that the partition lacks, before any other call. By default it changes nothing, which suits a new
   * field. An empty partition is not migrated.
   *
   * <p>Each call is a turn, and takes effect once. It runs on a new actor, whose declared values are loaded, and which
   * is neither activated nor deactivated. When it fails, nothing of the call is written: the partition's requests fail
   * with {@code ACTIVATION_FAILED}, and its timers, messages and results of tasks wait. A call that leaves rows of a
   * table is followed by calls without effect, which check it: see {@link Migration}. The last call also fails if it
   * leaves state in a form that the declarations would misread.
   *
   * @param migration the partition's version, its state in the previous types, and the turn
   * @return true when the partition has the form of the next version; false asks for another call
   */
  protected Future<Boolean> migrateState(Migration migration) {
    return Future.succeededFuture(true);
  }

  /**
   * Prepares the actor before its first turn, for example reads the partition into its fields. Declared values are
   * loaded by then.
   *
   * @param state the partition
   * @return when it completes, the first turn begins. When it fails, the partition's requests fail with {@code
   *     ACTIVATION_FAILED} for a second, and then another actor is made. A {@link HandlerException} is the answer to
   *     one request alone
   */
  public Future<@Nullable Void> activate(ReadTurn state) {
    return Future.succeededFuture();
  }

  /**
   * Answers a request.
   *
   * <p>The partition takes no other turn and no direct write until the future has completed, or until the request's
   * deadline. Then the turn's writes and its reply go into one entry of the log, and the caller gets the reply when
   * that is applied. When the future fails, this method throws, or the deadline passes, nothing of the turn is written.
   * The caller gets a {@link HandlerException} as it is, and {@code TURN_FAILED} with the message of any other failure.
   * The actor is then evicted, unless it has answered with a HandlerException and written nothing.
   *
   * <p>A turn may run twice, also on two nodes, when the first one's leadership was lost: its writes take effect once.
   * What it does outside of the turn, such as a call to another partition, may then happen twice.
   *
   * <p>A turn must not write to its own partition directly, nor send it a request by {@link Borough}: both would wait
   * for the turn.
   *
   * @param turn the request and the partition
   * @return the reply, whose body has at most 256 KiB when the turn has written something; a future of null is a reply
   *     without a body. Its streams flow when the turn has taken effect, and fail with {@code STREAM_RESET} when the
   *     actor is evicted
   */
  public abstract Future<@Nullable Payload> turn(Turn turn);

  /**
   * Answers a request that only reads: one with {@link io.borough.options.RequestOptions#setRead}.
   *
   * <p>Reads see applied state only, and run beside each other. This object gets them between its turns, so they may
   * use its fields, and must not change them; its next turn begins when they have ended. The reply is sent when the
   * node is known to lead the partition's shard.
   *
   * <p>While a turn is open for longer than {@link io.borough.options.ActorOptions#setReadWaitMs readWaitMs}, a second
   * actor is {@link #activate activated} from the store, answers the reads, and is deactivated as {@code IDLE} after
   * the turn. A read whose request has streams waits for the turn; one whose reply has streams runs again after it.
   *
   * <p>A read runs again, alone, when the partition was written to meanwhile.
   *
   * @param read the request and the partition
   * @return the reply, as {@link #turn} returns it, of any size that a payload may have. Unless it is overridden, this
   *     method answers with a {@link HandlerException} of the reason {@code UNSUPPORTED}
   */
  public Future<@Nullable Payload> read(ReadTurn read) {
    return Future.failedFuture(new HandlerException(501, ErrorCode.UNSUPPORTED.name(),
        "the actor of partition " + read.partition() + " answers no reads: send the request without \"read\""));
  }

  /**
   * Runs when a timer of the partition is due. It is a turn like that of a request: what it writes goes into one entry
   * of the log, together with the removal of the timer. So the timer takes effect once, although its turn may run more
   * than once.
   *
   * <p>When the future fails, this method throws, or 30 seconds have passed, nothing of the turn is written. The timer
   * is tried again after a second, then after pauses that grow to ten minutes, and never abandoned. Meanwhile other
   * turns of the partition run. A timer whose time has come while the partition had no leader runs late:
   * {@link Timer#due} says when it was to run. By default it fails.
   *
   * @param turn the partition, with the timer's payload. It may set the timer again
   * @param timer the timer
   * @return completes when the turn has ended
   */
  public Future<@Nullable Void> timer(Turn turn, Timer timer) {
    return Future.failedFuture(ErrorCode.NO_HANDLER.failure(getClass().getName() + " does not override timer()"));
  }

  /**
   * Runs when a {@link Turn#send(String, Payload) message} of this partition was refused, unless the message has an
   * {@link OutgoingMessage#onRefusal(Payload) onRefusal}: the place to undo the step that sent it. It is a turn, and
   * takes effect once.
   *
   * <p>When it succeeds, the message is forgotten. When it throws a {@link HandlerException}, as it does by default,
   * the partition keeps the message as a dead letter for an operator. After any other failure it is tried again as a
   * message is, and in the end kept likewise.
   *
   * @param turn the partition, with the message as its payload
   * @param letter the message and the refusal
   * @return completes when the turn has ended
   */
  public Future<@Nullable Void> undelivered(Turn turn, DeadLetter letter) {
    return leaveDeadLetter();
  }

  static Future<Void> leaveDeadLetter() {
    return Future.failedFuture(new HandlerException(501, ErrorCode.UNSUPPORTED.name(),
        "the message has no onRefusal, and its sender does not override undelivered()"));
  }

  /**
   * Runs when a {@link Turn#startTask task} of the partition has its result or its final failure. It is a turn, whose
   * writes go into one entry of the log together with the removal of the task. So the result takes effect once.
   *
   * <p>When this turn fails, also by a {@link HandlerException}, the result is stored and the task's function is not
   * called again. The turn is tried again as a {@link #timer timer's} is, and never abandoned. By default it fails.
   *
   * @param turn the partition, with the result's payload. It may start a task with the same key
   * @param result how the task has ended
   * @return completes when the turn has ended
   */
  public Future<@Nullable Void> taskEnded(Turn turn, TaskResult result) {
    return Future.failedFuture(ErrorCode.NO_HANDLER.failure(getClass().getName() + " does not override taskEnded()"));
  }

  /**
   * Tells the actor that it gets no more calls. It is not called when the node's process ends, so that nothing that
   * matters may depend on it.
   *
   * @param why the first reason that the node had
   */
  public void deactivate(Deactivation why) {
    // nothing to release
  }
}
