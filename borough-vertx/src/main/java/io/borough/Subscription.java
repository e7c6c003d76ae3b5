package io.borough;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * The items of a stream that is asked for again whenever it breaks: each once, in their order, and none left out.
 *
 * <p>Made by {@link Borough#follow}. It begins when {@link #handler(Handler)} sets a handler or it is piped, and keeps
 * one item at most that its reader has not asked for.
 *
 * <p>The stream is asked for again after random pauses, which grow to ten seconds while nothing new comes:
 *
 * <ul>
 *   <li>when its actor was evicted, its node is gone or is overloaded, and after every other
 *       {@link io.borough.error.UnavailableException};
 *   <li>when the outcome of the request is unknown: it should do no harm to ask twice;
 *   <li>when the actor or the handler fails or is missing, after it has answered once: nodes may be being replaced.
 * </ul>
 *
 * <p>The subscription fails after any other failure: when the handler or the stream has answered with a {@link
 * io.borough.error.HandlerException}, when an item cannot be read, when the handler of the items throws, when this node
 * is stopped. It ends when the stream ends without a failure.
 *
 * <p>Thread: handlers run on the context on which it was made; methods may be called from any thread.
 *
 * @param <T> the items
 */
public interface Subscription<T> extends ReadStream<T>, ItemStream<T> {
  /**
   * Sets the handler of the failure after which the stream is not asked for again.
   */
  @Override
  Subscription<T> exceptionHandler(@Nullable Handler<Throwable> handler);

  /** Sets the handler of the items. To remove that of a subscription that is not paused closes it, as a pipe does. */
  @Override
  Subscription<T> handler(@Nullable Handler<T> handler);

  @Override
  Subscription<T> pause();

  @Override
  Subscription<T> resume();

  @Override
  Subscription<T> fetch(long amount);

  /** Sets the handler of the end: the stream has ended without a failure. */
  @Override
  Subscription<T> endHandler(@Nullable Handler<@Nullable Void> handler);

  /**
   * Ends the subscription, also while the stream is being asked for. One that has ended is closed already; closing it
   * again is no error.
   *
   * @return completes on the caller's context, when no handler will be called any more. Never fails
   */
  @Override
  Future<@Nullable Void> close();
}
