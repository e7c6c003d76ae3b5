package io.borough;

import io.borough.impl.flow.BlockingReader;
import io.borough.impl.flow.ForeignStream;
import io.borough.impl.flow.IteratedStream;
import io.borough.impl.flow.PipeDestination;
import io.borough.impl.flow.PublisherStream;
import io.borough.impl.flow.StreamPublisher;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A read stream that its reader can close, and that converts to and from a {@link Flow.Publisher}.
 *
 * <p>Every stream that Borough makes is one. Where a method declares only a {@link ReadStream}, as
 * {@link Payload#stream(String)} does, {@link #of(ReadStream)} returns the same stream with this type.
 *
 * <p>The stream has one reader, and delivers nothing until it has a handler. Its end or its failure comes once, after
 * the items before it, and also reaches a handler that is set later.
 *
 * <p>Thread: methods may be called from any thread. Handlers run on the context on which the stream was made. Those of
 * a stream without a context run one at a time, on the threads that call the stream or feed it.
 *
 * @param <T> the items, which are never null
 */
public interface ItemStream<T> extends ReadStream<T> {
  /**
   * Returns any read stream as an item stream. A stream of another library is paused and taken over, so set handlers on
   * the result alone. Closing the result stops reading such a stream, but closes no file and no socket.
   *
   * @param stream not null
   * @param <T> the items
   * @return the stream itself if it is an item stream
   */
  static <T> ItemStream<T> of(ReadStream<T> stream) {
    Objects.requireNonNull(stream, "stream");
    return stream instanceof ItemStream<T> items ? items : new ForeignStream<>(stream);
  }

  /**
   * Subscribes to a publisher, and returns its items as a stream. The stream requests only what its reader wants, and
   * at most 64 items at a time. It fails with the publisher's own failure. Closing it cancels the subscription.
   *
   * @param publisher may signal on any thread, and must not block the thread that subscribes or requests
   * @param <T> the items
   * @return a stream on the current context
   */
  static <T> ItemStream<T> of(Flow.Publisher<? extends T> publisher) {
    return PublisherStream.subscribeTo(Objects.requireNonNull(publisher, "publisher"));
  }

  /**
   * Returns the items of an iterable as a stream, which takes them only as fast as it is read.
   *
   * <p>The iterator is made when the first item is wanted, and runs on a virtual thread of its own. So it may block or
   * await, but has no Vert.x context, and must not use an actor's state or fields. It must not change an item that it
   * has returned, except a buffer. An {@code ArrayList}, a {@code HashSet} and the like are copied at once.
   *
   * <p>What the iterator throws fails the stream after the items before it, and so does a null item. When the reader
   * gives up, or the verticle that has made the stream is undeployed, the iterator is interrupted. However the stream
   * ends, the iterator and the iterable are closed if they are {@link AutoCloseable}.
   *
   * @param items any number of them
   * @param <T> the items
   * @return a stream on the current context
   */
  static <T> ItemStream<T> of(Iterable<? extends T> items) {
    return IteratedStream.over(Objects.requireNonNull(items, "items"));
  }

  /**
   * Returns the items of a stream of the JDK, as {@link #of(Iterable)} does.
   *
   * @param items runs sequentially, and is closed however the result ends: do not close it yourself
   * @param <T> the items
   * @return a stream on the current context
   */
  static <T> ItemStream<T> of(Stream<? extends T> items) {
    return IteratedStream.over(Objects.requireNonNull(items, "items"));
  }

  /**
   * Gives the stream up, without calling a handler. That drops the items that were not read, frees a scan, and informs
   * the writer. Closing a stream that has ended or was closed is no error.
   *
   * @return completes on the caller's context, when no handler will be called any more. Never fails
   */
  Future<@Nullable Void> close();

  /**
   * Returns this stream as a publisher for one subscriber, who takes the stream over. The subscriber's demand is the
   * stream's, and cancelling closes the stream. A second subscriber of the publisher gets an
   * {@link IllegalStateException}.
   *
   * @return a publisher that calls {@code onNext} where the stream calls its handler
   */
  default Flow.Publisher<T> toPublisher() {
    return new StreamPublisher<>(this);
  }

  /**
   * Returns the items for a thread that may block. Closing the result closes this stream, so use try-with-resources
   * unless you read to the end. The result throws this stream's failure after the items before it, and {@code
   * STREAM_RESET} if this stream is closed before its end.
   */
  @Override
  default Stream<T> blockingStream() {
    return new BlockingReader<>(this).open();
  }

  /**
   * Pipes this stream as Vert.x does. A {@link Channel} as the destination fails when this stream fails, where other
   * destinations are ended, and this stream is closed when the channel fails or its reader gives up. The same holds for
   * an {@link Exchange}. Unlike with {@link #pipe}, the destination may be a file or a socket of another thread.
   */
  @Override
  default Future<@Nullable Void> pipeTo(WriteStream<T> destination) {
    if (destination instanceof Exchange<T, ?> exchange) {
      return exchange.writeAll(this);
    }
    if (destination instanceof Channel<T> channel) {
      return channel.pipeFrom(this);
    }
    return ReadStream.super.pipeTo(new PipeDestination<>(destination));
  }
}
