package io.borough.impl.stream;

import io.borough.error.BoroughException;
import io.borough.impl.flow.SourceClaim;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.function.UnaryOperator;

/** The sending end of a stream. Any thread. */
public interface OutboundStream {
  /** Returns the number that, with this node's bus id, identifies the stream. */
  long streamId();

  /**
   * Completes when the reader has consumed everything, including the end. Fails with the source's failure as
   * {@code STREAM_RESET}, or as it is when it is a {@code HandlerException} of the source's own, with
   * {@code STREAM_RESET} when the reader abandoned the stream or the stream was withdrawn, {@code STREAM_BROKEN} when a
   * frame or the reader's node was lost, {@code OVERLOADED} when there were too many streams, {@code STOPPED} when this
   * node stops.
   *
   * <p>Completes on the context on which the stream was made, when the source has been released.
   */
  Future<Void> ended();

  /**
   * Stops sending. A source that has not begun to flow stays paused, and the caller sends it again or releases it. To
   * be called on the context on which the stream was made.
   *
   * @return whether nothing was read from the source, so that it can be sent to another node
   */
  boolean withdraw();

  /** Ends the stream with a failure, which the reader gets after what was sent. Does nothing when it has ended. */
  void giveUp(BoroughException failure);

  /** Returns whether the stream has ended before it began to flow, and has left its source to the caller. */
  boolean isUnused();

  /** Returns this stream's claim to its source. */
  SourceClaim claim();

  /** Returns whether the source has given nothing for that long, although the reader had room for more. */
  boolean isSilent(long forNanos);

  /** Reports the stream's progress to a deadline. Called before the reader knows the stream. */
  void watch(IdleDeadline deadline);

  /**
   * Sets what runs at once when the stream fails, on any thread: {@link #ended} waits for the stream's context. Called
   * before the reader knows the stream.
   */
  void onFailure(Runnable listener);

  /** Shows each frame to an observer when it has been sent. Called before the reader knows the stream. */
  void observe(Handler<Buffer> observer);

  /** Fails the stream as a failure of its source does: after the bytes so far, unless it has ended. Thread: any. */
  void failAfterSent(BoroughException cause);

  /**
   * Replaces the failure that both ends get when the source fails. Called before the reader knows the stream.
   *
   * @param mapper gets the source's own {@code HandlerException}, or a {@code STREAM_RESET} whose cause is the source's
   */
  void mapSourceFailure(UnaryOperator<BoroughException> mapper);
}
