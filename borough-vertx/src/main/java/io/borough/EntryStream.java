package io.borough;

import io.borough.impl.flow.MappedStream;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A scan as a stream: the entries of a range in key order, with backpressure, as the partition was when the scan began.
 *
 * <p>Made by {@link Partition#scan(ScanOptions)}. The stream is paused until {@link #handler(Handler)} sets a handler
 * or the stream is piped; that begins the scan. It fetches a page at a time and reads at most one page ahead.
 *
 * <p>Thread: handlers run on the context on which the scan was made; methods may be called from any thread.
 *
 * <p>It ends in one of three ways, after the entries before the end were delivered. Then it calls no handler any more:
 *
 * <ul>
 *   <li>the end handler is called: every entry of the snapshot was given, or {@code limit} of them;
 *   <li>the exception handler is called: with {@link io.borough.error.UnavailableException}, {@code SCAN_EXPIRED} when
 *       the stream was paused for longer than {@code scanIdleMs} (ten minutes) or its snapshot's node is lost,
 *       {@code NO_QUORUM}, {@code NODE_UNREACHABLE}, {@code OVERLOADED} (too many open scans) or {@code READ_TIMEOUT}
 *       when no page came in time; or with {@link io.borough.error.RejectedException} for bounds that are too long. The
 *       entries given before are a correct part of the snapshot. A new scan from the last key on sees a newer snapshot;
 *   <li>{@link #close()} is called.
 * </ul>
 *
 * <p>A scan without a handler waits for another one. A reader that also removes the exception handler and leaves the
 * scan unpaused gives it up, as a failed pipe and the Vert.x bindings of RxJava and Mutiny do. Such a scan does not
 * count against {@code maxOpenScans}, but keeps its snapshot for up to {@code scanIdleMs}, so that another reader can
 * continue it; {@link #close()} frees the snapshot at once. A node with many such scans drops the oldest sooner. A
 * reader that comes too late gets the entries that were fetched, and then {@code SCAN_EXPIRED}.
 *
 * <p>A handler that throws fails the scan, with a {@link io.borough.error.BoroughException} made from the throwable.
 */
public interface EntryStream extends ReadStream<Entry>, ItemStream<Entry> {
  @Override
  EntryStream exceptionHandler(@Nullable Handler<Throwable> handler);

  @Override
  EntryStream handler(@Nullable Handler<Entry> handler);

  @Override
  EntryStream pause();

  @Override
  EntryStream resume();

  @Override
  EntryStream fetch(long amount);

  @Override
  EntryStream endHandler(@Nullable Handler<@Nullable Void> endHandler);

  /**
   * Returns this scan as a stream of other things, such as values or lines of text. It takes the scan over: set
   * handlers on the new stream alone.
   *
   * @param mapping called for each entry; returns no null. When it throws, the stream fails and the scan is closed
   * @param <T> what the function returns
   * @return a stream, paused until a handler is set
   */
  default <T> ReadStream<T> map(Function<Entry, T> mapping) {
    return new MappedStream<>(this, mapping);
  }

  /**
   * Stops the scan and frees its snapshot. A stream that has ended is closed already; closing again is no error.
   *
   * @return completes on the caller's context, when no handler will be called any more. Never fails: a snapshot whose
   *     node cannot be reached is freed there after {@code scanIdleMs}
   */
  @Override
  Future<@Nullable Void> close();
}
