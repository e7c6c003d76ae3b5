package io.borough.impl.stream;

import io.borough.error.BoroughException;
import io.borough.impl.async.Deadline;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * The reading end of a stream.
 *
 * <p>The stream flows when a handler is set, unless it was paused. {@link #resume} without a handler reads the stream
 * and drops it. Handlers run on the context on which the stream was made. They get buffers as far as there is demand,
 * and after the last buffer either the end, when there is demand, or the failure. A failure is {@code STREAM_RESET}
 * when the writer abandoned the stream or its source failed, a {@code HandlerException} when the source failed with
 * one, {@code STREAM_BROKEN} when a frame or the writer's node was lost, {@code OVERLOADED} when either node had too
 * many streams; without an exception handler the failure goes to the context's exception handler. A stream of which
 * nothing was asked for {@code stream.unreadTimeoutMs} is abandoned with {@code STREAM_RESET}, as by
 * {@link #abandon(BoroughException)}.
 *
 * <p>Removing the handler of a flowing stream gives the stream up, as {@link #abandon} does. A paused stream waits for
 * another handler. Any thread may call any method; after a call from another thread, a buffer that is being delivered
 * may still arrive.
 */
public interface InboundStream extends ReadStream<Buffer> {
  /** Begins the message that the sender gets when the reader lets go. Nothing else tells that from a failure. */
  String CLOSED = "the reader gave the stream up";

  @Override
  InboundStream exceptionHandler(Handler<Throwable> handler);

  @Override
  InboundStream handler(Handler<Buffer> handler);

  @Override
  InboundStream pause();

  @Override
  InboundStream resume();

  @Override
  InboundStream fetch(long amount);

  @Override
  InboundStream endHandler(Handler<Void> endHandler);

  /** Abandons the stream: the sender is informed, received buffers are dropped, and no handler is called any more. */
  void abandon();

  /** Abandons the stream with a failure, which the sender gets, and the exception handler at once. */
  void abandon(BoroughException cause);

  /** As {@link #abandon(BoroughException)}, but only an exception handler of the stream gets the failure. */
  void cutOff(BoroughException cause);

  /**
   * Has the stream fail when its verticle is undeployed. Otherwise it is abandoned, because a reader that asks again
   * after a failure would outlive its verticle.
   */
  void failOnUndeploy();

  /** Completes on any thread when the stream has ended for its sender, in whichever way. */
  Future<Void> ended();

  /** Returns whether the reader has closed the stream or has thrown, and so gets nothing more. */
  boolean isDropped();

  /** Reports the stream's progress to a deadline, and to the sender. Called before the stream is read. */
  void watch(IdleDeadline deadline);

  /** Sets until when an upload of the stream may yield, because the stream's request has a fixed deadline. */
  void setPatience(Deadline until);

  /** Returns what {@link #setPatience} was given, or null. */
  Deadline patience();

  /** Shows each frame to an observer when it arrives. Called on the stream's context, before the first frame. */
  void observe(Handler<Buffer> observer);

  /** Passes all that the reader gets to a hasher too. Called on the stream's context, before the stream is read. */
  void hashInto(StreamHasher hasher);
}
