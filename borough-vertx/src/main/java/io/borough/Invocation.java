package io.borough;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import org.jspecify.annotations.Nullable;

/**
 * A call as an {@link Interceptor} sees it.
 *
 * <p>Thread: the context of the call.
 */
public interface Invocation {
  /** What a call is. Later versions may add constants. */
  enum Kind {
    /** A request for a turn or for a request handler. */
    REQUEST,
    /** A request that only reads, such as the call of a {@link Shared} method. */
    READ,
    /** The turn of a message at its receiver. */
    MESSAGE,
    /** The turn at the sender of a message that was refused. */
    REFUSAL,
    /** The turn of a timer. */
    TIMER,
    /** An attempt of a task, which is no turn. */
    TASK,
    /** The turn of a task's result or final failure. */
    TASK_RESULT
  }

  /** {@return what the call is} */
  Kind kind();

  /** {@return the name of the partition that is called} */
  String partition();

  /** {@return the pattern under which the partition's code is deployed; {@code *} when it has none} */
  String pattern();

  /**
   * Returns the method that is called.
   *
   * @return what the caller names by {@link ServiceActor#METHOD}, which may not exist; for a task and its result, the
   *     task's name; otherwise null
   */
  @Nullable String method();

  /**
   * Returns the headers of the call's payload. What an interceptor changes before it proceeds is seen by the later
   * interceptors, and by the actor or handler in {@link Payload#headers()}. The sender's own payload is not changed.
   *
   * @return the headers. Those whose names begin with {@code borough-} must not be added, changed or removed: that
   *     fails the call
   */
  MultiMap headers();

  /** {@return on whose behalf the call is made, as {@link Call#principal} says; null when nobody is known} */
  default @Nullable Principal principal() {
    return null;
  }

  /** A call on the node that runs it. */
  interface Incoming extends Invocation {
    /** {@return the partition that has sent the message, as {@link Call#sender()} does; otherwise null} */
    @Nullable String sender();

    /** {@return whether the request has taken effect before, and gets its stored reply without a turn} */
    boolean isReplay();

    /**
     * Copies a header, with the values that it has now, to all that this turn or read sends: its {@link
     * ReadTurn#request requests} and the calls of its {@link ReadTurn#service services}, its messages, its timers, and
     * its tasks with their results. A payload that has the header keeps its own values. A request handler and the
     * function of a task have no such methods, and pass headers on by themselves.
     *
     * @param header the name; nothing is passed on when the call has no such header
     * @return this
     * @throws IllegalArgumentException when the name begins with {@code borough-}
     */
    Incoming passOn(String header);

    /**
     * Tells how the call has ended on this node. An interceptor's future must not wait for it.
     *
     * @return completes on the call's context when the turn is committed, the reply of a read or a handler is sent, or
     *     a task's function has succeeded; fails with a {@link io.borough.error.BoroughException} otherwise
     */
    Future<@Nullable Void> outcome();
  }
}
