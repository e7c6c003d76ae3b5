package io.borough;

import io.borough.codec.Codec;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.impl.recording.RecordedCall;
import io.borough.impl.recording.RecordedQuestion;
import io.borough.impl.recording.RecordedTask;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.spi.NamedTimers;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request to a {@link PartitionActor}, with the partition's state.
 *
 * <p>The turn has its partition for itself: no other turn and no direct write comes between its reads and its writes.
 * The writes are kept in memory and become one entry of the log, together with the reply, when the actor's future has
 * completed. So they take effect all or not at all, and once, also when the caller's node sends the request again.
 *
 * <p>Reads and writes take effect in the order of their calls, and the turn waits for those that it has begun. It fails
 * when one of their handlers throws, or when the actor leaves a failure of theirs unhandled.
 *
 * <p>A write throws {@code OVERLOADED} when the node holds too many bytes in memory. The turn then writes nothing.
 *
 * <p>Thread: the actor's context.
 */
public interface Turn extends ReadTurn {
  /**
   * Writes a value when the turn succeeds.
   *
   * @param key at most {@code maxKeyBytes}
   * @param value at most {@code maxValueBytes}
   * @return this
   * @throws io.borough.error.RejectedException {@code KEY_TOO_LARGE}, {@code VALUE_TOO_LARGE}, {@code BATCH_TOO_LARGE},
   *     {@code INVALID_ARGUMENT}, or {@code TURN_OVER}
   */
  Turn put(Buffer key, Buffer value);

  /**
   * Writes a value that expires when the turn succeeds.
   *
   * @param key at most {@code maxKeyBytes}
   * @param value at most {@code maxValueBytes}
   * @param ttl its time to live, 1 ms or more
   * @return this
   * @throws io.borough.error.RejectedException as {@link #put(Buffer, Buffer)} does
   */
  Turn put(Buffer key, Buffer value, Duration ttl);

  /**
   * Deletes a key when the turn succeeds; absent is no error.
   *
   * @param key at most {@code maxKeyBytes}
   * @return this
   * @throws io.borough.error.RejectedException as {@link #put(Buffer, Buffer)} does
   */
  Turn delete(Buffer key);

  /**
   * Deletes a range of keys when the turn succeeds.
   *
   * @param range the keys
   * @return this
   * @throws io.borough.error.RejectedException as {@link #put(Buffer, Buffer)} does
   */
  Turn clear(KeyRange range);

  /**
   * Deletes a {@link Partition#putBlob blob} with all its parts when the turn succeeds; absent is no error. An upload
   * to the key that has stored parts by then fails with {@code UNAVAILABLE}, and changes nothing.
   *
   * @param key the blob's key
   * @return this
   * @throws io.borough.error.RejectedException as {@link #put(Buffer, Buffer)} does
   */
  default Turn deleteBlob(Buffer key) {
    return delete(key).clear(KeyRange.prefix(key.copy().appendByte((byte) 0)));
  }

  /** {@return the timer that runs this turn, whose payload is the turn's; null when a request does} */
  @Nullable Timer timer();

  /**
   * Sets a timer when the turn succeeds, in place of the partition's timer with the same id. When it is due, it runs a
   * turn: {@link PartitionActor#timer}.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param due when the timer is to run, by the clock of the partition's shard; what is past runs at once
   * @param payload for the timer's turn: at most 64 KiB and no streams; null for none
   * @return this
   * @throws io.borough.error.RejectedException as {@link #put(Buffer, Buffer)} does, and {@code PAYLOAD_TOO_LARGE}
   */
  Turn setTimer(String id, Instant due, @Nullable Payload payload);

  /**
   * Sets a timer that runs once, a time after this turn; otherwise as {@link #setTimer(String, Instant, Payload)}.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param delay 0 or more
   * @param payload for the timer's turn, or null
   * @return this
   */
  Turn setTimer(String id, Duration delay, @Nullable Payload payload);

  /**
   * Sets a timer that runs again and again until it is cancelled; otherwise as
   * {@link #setTimer(String, Instant, Payload)}. Runs that were missed while the partition had no leader are coalesced
   * into one.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param every the time until the first run and between two runs, 100 ms or more
   * @param payload for the timer's turns, or null
   * @return this
   */
  Turn setPeriodic(String id, Duration every, @Nullable Payload payload);

  /**
   * Sets a timer that calls a method of this partition's own service, in place of {@link ServiceActor#timer(Timer)};
   * otherwise as {@link #setTimer(String, Instant, Payload)}. A refusal by the method is a failure of the timer.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param due when the timer is to run
   * @param service the interface of this partition's service
   * @param call calls one method of its argument, at once, as for {@link #send(Class, String, Consumer)}
   * @param <S> the interface
   * @return this
   */
  default <S> Turn setTimer(String id, Instant due, Class<S> service, Consumer<S> call) {
    return setTimer(id, due, RecordedCall.ofTimer(this, service, call));
  }

  /**
   * Sets a timer that calls a method once, a time after this turn; otherwise as
   * {@link #setTimer(String, Instant, Class, Consumer)}.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param delay 0 or more
   * @param service the interface of this partition's service
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return this
   */
  default <S> Turn setTimer(String id, Duration delay, Class<S> service, Consumer<S> call) {
    return setTimer(id, delay, RecordedCall.ofTimer(this, service, call));
  }

  /**
   * Sets a {@link #setPeriodic(String, Duration, Payload) periodic} timer that calls a method, as
   * {@link #setTimer(String, Instant, Class, Consumer)} does.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param every 100 ms or more
   * @param service the interface of this partition's service
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return this
   */
  default <S> Turn setPeriodic(String id, Duration every, Class<S> service, Consumer<S> call) {
    return setPeriodic(id, every, RecordedCall.ofTimer(this, service, call));
  }

  /**
   * Sets a timer that runs at the times of a schedule until it is cancelled; otherwise as
   * {@link #setTimer(String, Instant, Payload)}. The first time is the next one after {@link #now}. One run makes up
   * for all times that were missed while the partition had no leader or the timer's turn failed.
   *
   * <p>When the timer with this id has an {@link Cron#equals equal} schedule, only its payload is replaced. So an actor
   * may set its schedule in any turn, and neither loses an overdue run nor repeats one.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param cron the times
   * @param payload for the timer's turns, or null
   * @return this
   */
  Turn setCron(String id, Cron cron, @Nullable Payload payload);

  /**
   * Sets a timer {@link #setCron(String, Cron, Payload) by a schedule} that calls a method, as
   * {@link #setTimer(String, Instant, Class, Consumer)} does.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @param cron the times
   * @param service the interface of this partition's service
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return this
   */
  default <S> Turn setCron(String id, Cron cron, Class<S> service, Consumer<S> call) {
    return setCron(id, cron, RecordedCall.ofTimer(this, service, call));
  }

  /**
   * Sends a message when the turn succeeds. It is one of the turn's writes, so it is sent exactly if they take effect.
   *
   * <p>The message later runs a {@link PartitionActor#turn turn} of the receiver, whose reply nobody gets. That turn
   * may run more than once, and <b>takes effect once</b>, however late. Messages from one partition to another take
   * effect in the order in which they were sent. Neither partition waits for the other meanwhile.
   *
   * <p>When the receiver's turn throws a {@link HandlerException}, the message is refused: it never takes effect, and
   * comes back as a turn of the sender ({@link OutgoingMessage#onRefusal(Payload)}, {@link
   * PartitionActor#undelivered}). After any other failure it is tried again with the pauses of timers, and the sender's
   * later messages to that receiver wait. After {@link io.borough.options.ActorOptions#setMaxMessageAttempts too many}
   * failures it is refused.
   *
   * <p>The turn fails with {@code OVERLOADED}, and writes nothing, when its messages do not fit into the partition's
   * {@link io.borough.options.ActorOptions#setMaxOutbox outbox}.
   *
   * @param partition the receiver, which may be this partition
   * @param message a body of at most 64 KiB, and no streams
   * @return the message, which can be told what to do after a refusal
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}, {@code NAME_INVALID}, {@code
   *     INVALID_ARGUMENT}, {@code BATCH_TOO_LARGE} beyond 1,024 messages or {@code maxBatchBytes} in one turn, or
   *     {@code TURN_OVER}. The turn then fails with that code, even if the actor catches the exception
   * @throws HandlerException {@code UNKNOWN_METHOD}, likewise, when this node knows the receiver's service from {@link
   *     Borough#deployService} and the message names none of its methods
   */
  default OutgoingMessage send(String partition, Payload message) {
    return sendAfter(Duration.ZERO, partition, message);
  }

  /**
   * Sends a message that calls a method of the receiver's service; otherwise as {@link #send(String, Payload)}.
   *
   * <pre>{@code
   * turn().send(Account.class, "account/" + to, other -> other.credit(cents))
   *     .onRefusal(Account.class, me -> me.credit(cents));
   * }</pre>
   *
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call is called at once, and calls exactly one method of its argument, which only notes the call. That method
   *     has no result here, and must not be {@link Shared}
   * @param <S> the interface
   * @return the message
   * @throws io.borough.error.RejectedException also {@code INVALID_ARGUMENT} when the call breaks these rules
   */
  default <S> OutgoingMessage send(Class<S> service, String partition, Consumer<S> call) {
    return send(partition, RecordedCall.of(this, service, call));
  }

  /**
   * Sends a message a time after this turn; otherwise as {@link #send(String, Payload)}. It takes its place among
   * the messages when that time has come, by the clock of timers. It cannot be cancelled, as a timer can.
   *
   * @param delay 0 or more
   * @param partition the receiver
   * @param message a body of at most 64 KiB, and no streams
   * @return the message
   */
  OutgoingMessage sendAfter(Duration delay, String partition, Payload message);

  /**
   * Sends a message that calls a method, a time after this turn: see {@link #send(Class, String, Consumer)} and {@link
   * #sendAfter(Duration, String, Payload)}.
   *
   * @param delay 0 or more
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return the message
   */
  default <S> OutgoingMessage sendAfter(Duration delay, Class<S> service, String partition, Consumer<S> call) {
    return sendAfter(delay, partition, RecordedCall.of(this, service, call));
  }

  /**
   * Sends a message whose result or refusal comes back; otherwise as {@link #send(Class, String, Consumer)}. The answer
   * is one of the writes of the receiver's turn. A result of more than 64 KiB, or a stream, refuses the message.
   *
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call is called at once, calls exactly one method of its argument, which only notes the call, and returns
   *     that method's future. A method without one takes {@link #askPlain} or {@link #askVoid}
   * @param <S> the interface
   * @param <R> the result
   * @return the question, which can be told which methods its answer calls
   */
  default <S, R extends @Nullable Object> Question<R> ask(Class<S> service, String partition,
      Function<S, Future<R>> call) {
    return RecordedQuestion.ask(this, service, partition, call);
  }

  /**
   * Asks a method that returns a plain result; otherwise as {@link #ask(Class, String, Function)}.
   *
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call calls exactly one method of its argument, and returns that method's result as it is
   * @param <S> the interface
   * @param <R> the result
   * @return the question
   */
  default <S, R extends @Nullable Object> Question<R> askPlain(Class<S> service, String partition,
      BlockingCall<S, R> call) {
    return ask(service, partition, DescribedCall.plain(call));
  }

  /**
   * Asks a {@code void} method; otherwise as {@link #ask(Class, String, Function)}.
   *
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call calls exactly one method of its argument
   * @param <S> the interface
   * @return the question
   */
  default <S> Question<@Nullable Void> askVoid(Class<S> service, String partition, BlockingRun<S> call) {
    return ask(service, partition, DescribedCall.plainVoid(call));
  }

  /**
   * Sends a payload whose reply or refusal comes back; otherwise as {@link #ask(Class, String, Function)}. Neither
   * actor needs an interface, and the reply may have any body.
   *
   * @param partition the receiver
   * @param message as for {@link #send(String, Payload)}
   * @param onAnswer the payload of the {@link PartitionActor#turn turn} of this partition that has the {@link #answer},
   *     and takes effect once; within the limits of a message
   * @return this
   */
  Turn ask(String partition, Payload message, Payload onAnswer);

  /** {@return the answer to a {@link #ask question} of this partition that runs this turn; null in any other turn} */
  default @Nullable Answer answer() {
    return null;
  }

  /** {@return the message of this partition whose refusal runs this turn; null in any other turn} */
  default @Nullable DeadLetter undelivered() {
    return null;
  }

  /**
   * Sets a timer that {@link Admin#pending} counts by its name; otherwise as {@link #setTimer(String, Duration,
   * Payload)}. It runs {@link ServiceActor#timer(Timer)}, and keeps code that lacks the name's {@link
   * ServiceActor#declareTimer declaration} from starting.
   *
   * @param name the timer's name, which is also its id
   * @param delay 0 or more
   * @return this
   */
  default Turn setNamedTimer(String name, Duration delay) {
    return setTimer(name, delay, this instanceof ActorCalls.TurnWrites writes
        ? RecordedCall.refusing(writes, () -> NamedTimers.payload(name)) : NamedTimers.payload(name));
  }

  /**
   * Names the cause of the tasks, messages and timers that this turn creates from here on. Their ids follow from the
   * partition, the text, and what tells them apart within a turn: a task's key and function, a timer's id, or a
   * message's receiver, content and place among those of this cause. So they, and all that follows from them, have the
   * same ids after a restore, whichever turn creates them. A turn may name several causes, one after another.
   *
   * <p><b>The partition must never use the text for other work</b>, not even after it was dropped, or in another
   * cluster. That work would get the same ids, and whoever removes duplicates by them would ignore it.
   *
   * @param cause names one piece of work for ever, such as an invoice's number; null returns to the turn's own cause
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} unless the text has 1 to 1,024 characters, or
   *     {@code TURN_OVER}. The turn then fails with that code
   */
  Turn setCause(@Nullable String cause);

  /**
   * Has the id of the next task or message that this turn creates follow from a text alone, for a library that names
   * its work. Unlike after {@link #setCause}, no partition, key, function, receiver or content enters that id. Nor does
   * the receiver enter the ids of the tasks and messages that the message's turn creates.
   *
   * <p><b>No partition must ever use the text for other work</b>, not even in another cluster.
   *
   * @param text names one task or message for ever
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} unless the text has 1 to 1,024 characters, or
   *     {@code TURN_OVER}. The turn then fails with that code
   */
  Turn deriveNextId(String text);

  /**
   * Cancels a timer when the turn succeeds; absent is no error.
   *
   * @param id 1 to 64 bytes of UTF-8
   * @return this
   * @throws io.borough.error.RejectedException as {@link #put(Buffer, Buffer)} does
   */
  Turn cancelTimer(String id);

  /**
   * Starts a durable task when the turn succeeds, in place of the partition's task with the same key. The task calls
   * its {@link Borough#task function} outside of any turn, <b>at least once</b>. Its result or final failure runs a
   * turn of this partition, {@link PartitionActor#taskEnded}, which <b>takes effect once</b>.
   *
   * <p>The turn fails with {@code OVERLOADED}, and writes nothing, when the partition would have {@link
   * io.borough.options.ActorOptions#setMaxTasks too many} tasks.
   *
   * @param key 1 to 64 bytes of UTF-8
   * @param name of a function that this node has
   * @param input a body of at most 64 KiB and no streams; null for none
   * @return this
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}, {@code PAYLOAD_TOO_LARGE}, {@code
   *     BATCH_TOO_LARGE} beyond 1,024 tasks or {@code maxBatchBytes} in one turn, or {@code TURN_OVER}. The turn then
   *     fails with that code, even if the actor catches the exception
   */
  Turn startTask(String key, String name, @Nullable Payload input);

  /**
   * Starts a durable task that calls a method of an interface; otherwise as {@link #startTask(String, String,
   * Payload)}.
   *
   * <pre>{@code
   * turn().callTask("payment", Payments.class, payments -> payments.charge(card, cents))
   *     .onSuccess(Order.class, Order::paid)
   *     .onFailure(Order.class, Order::declined);
   * }</pre>
   *
   * @param key 1 to 64 bytes of UTF-8
   * @param tasks an interface that this node has {@link Borough#tasks(Class, Function,
   *     io.borough.options.TaskOptions) registered}
   * @param call is called at once, calls exactly one method of its argument, which only notes the call, and returns
   *     that method's future
   * @param <T> the interface
   * @param <R> the task's result
   * @return the task, which can be told which methods to call at its end
   * @throws io.borough.error.RejectedException also {@code INVALID_ARGUMENT} when the call breaks these rules
   */
  default <T, R extends @Nullable Object> StartedTask<R> callTask(String key, Class<T> tasks,
      Function<T, Future<R>> call) {
    return RecordedTask.start(this, key, tasks, call, false);
  }

  /**
   * Starts a durable task whose method returns a plain result, and {@link Borough#tasks(Class, Function,
   * io.borough.options.TaskOptions) may block}; otherwise as {@link #callTask}. The turn does not wait for it.
   *
   * <pre>{@code
   * turn().callBlockingTask("payment", Billing.class, billing -> billing.charge(cents))
   *     .onSuccess(Invoice.class, Invoice::paid);
   * }</pre>
   *
   * @param key 1 to 64 bytes of UTF-8
   * @param tasks an interface that this node has registered
   * @param call is called at once, calls exactly one method of its argument, and returns that method's result as it is
   * @param <T> the interface
   * @param <R> the task's result
   * @return the task, which can be told which methods to call at its end
   */
  default <T, R extends @Nullable Object> StartedTask<R> callBlockingTask(String key, Class<T> tasks,
      BlockingCall<T, R> call) {
    return RecordedTask.start(this, key, tasks, DescribedCall.plain(call), true);
  }

  /**
   * Starts a durable task whose method is {@code void}; otherwise as {@link #callBlockingTask}.
   *
   * @param key 1 to 64 bytes of UTF-8
   * @param tasks an interface that this node has registered
   * @param call is called at once, and calls exactly one method of its argument
   * @param <T> the interface
   * @return the task, which can be told which methods to call at its end
   */
  default <T> StartedTask<@Nullable Void> runBlockingTask(String key, Class<T> tasks, BlockingRun<T> call) {
    return RecordedTask.start(this, key, tasks, DescribedCall.plainVoid(call), true);
  }

  /**
   * Cancels a task when the turn succeeds; absent is no error. Its result runs no turn. An attempt that is running or
   * about to begin may have its effect outside. It is interrupted if it blocks, and otherwise not stopped.
   *
   * @param key 1 to 64 bytes of UTF-8
   * @return this
   * @throws io.borough.error.RejectedException as {@link #startTask(String, String, Payload)} does
   */
  Turn cancelTask(String key);

  /** {@return the end of the task that runs this turn, also that of a callback; null in any other turn} */
  default @Nullable TaskResult taskResult() {
    return null;
  }

  /**
   * Calls a handler when the turn has taken effect: the place to tell others of it, such as the readers of an
   * earlier reply's stream. The handler is called <b>at most once</b>, and never for a turn that has not taken effect.
   * The handlers of a partition's turns on one node are called <b>in the order of the turns</b>, also those that are
   * called late. What must happen in any case needs a {@link #send(String, Payload) message} or a timer.
   *
   * <p>When the outcome of the turn's write is unknown at first, because followers pause or the leader changes, the
   * handler is called late: when this node's replica applies the write. The actor has been deactivated by then, and the
   * caller may have its reply. The handler is not called at all, though the turn may take effect, when this node stops
   * or the actors are undeployed before that, when the replica is closed or gets the write as part of a snapshot, and
   * when it has not applied the write within a minute.
   *
   * @param handler called on the actor's context, before the reply is sent unless it is called late, perhaps while a
   *     later turn is open; gets the revision of what the turn has written, or 0 when that is nothing. When it awaits a
   *     future on a virtual thread, the reply does not wait for it
   * @return this
   */
  Turn onCommit(Handler<Long> handler);

  /**
   * Refuses the request from code that cannot throw, such as a stream's handler. When the turn's future has completed,
   * with whatever result, the turn fails: nothing is written, and the actor is evicted.
   *
   * @param why what the caller gets; of several calls the first counts
   * @throws io.borough.error.RejectedException {@code TURN_OVER} after the turn
   */
  void abort(HandlerException why);

  @Override
  <K, V> TypedTurn<K, V> as(Codec<K> keys, Codec<V> values);
}
