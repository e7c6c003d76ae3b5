package io.borough;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * Items for a partition's handler, and its answer to each of them. The exchange keeps each item until its answer has
 * arrived, and after a break sends the unanswered items again, in a new request. So the caller gets each answer once
 * and in order, and the handler gets each item at least once.
 *
 * <pre>{@code
 * Exchange<Line, Ack> log = borough.exchange("log/door", Line.class, Ack.class);
 * log.handler(ack -> System.out.println(ack));
 * log.writeAll(lines).await();
 * }</pre>
 *
 * <p>The handler answers by {@link Request#answerBatches} or {@link Request#answerEach}.
 *
 * <p>A <i>break</i> is a lost node, a lost leadership, an undeployment, or a refusal that is safe to retry. Any other
 * failure ends the exchange: the open writes, all later ones and {@link #end()} fail with it, and the exception handler
 * gets it after the answers that have arrived. The handler may or may not have had the unanswered items.
 *
 * <p>Thread: any. Handlers run on the context that has made the exchange, and a future completes on its caller's.
 *
 * @param <I> the items
 * @param <A> the answers
 * @see Borough#exchange(String, Class, Class, io.borough.options.RequestOptions)
 */
public interface Exchange<I, A> extends ItemSink<I>, ItemStream<A> {
  /**
   * The place of one request in its exchange. An item has the same number in every request that carries it.
   *
   * @param id the same for all requests of one exchange, and for no other exchange
   * @param firstItem the number of the request's first item; the exchange's first item has the number 1
   */
  record Position(String id, long firstItem) {}

  /**
   * Adds an item. An item that is refused ends the exchange, once the items before it are answered.
   *
   * @param item is encoded at once, so the writer may change it afterwards
   * @return completes when the item's answer has arrived, which may be before the reader takes it. Fails with {@code
   *     INVALID_ARGUMENT} after {@link #end()} and for an item that is null or has no JSON form within 1 MiB, and with
   *     {@code OVERLOADED} when a full queue holds 16,384 further items or 64 MiB
   */
  @Override
  Future<@Nullable Void> write(I item);

  /**
   * Ends the items. Ending again is no error.
   *
   * @return completes when every answer has arrived, and the handler has ended its reply or its request has broken
   */
  @Override
  Future<@Nullable Void> end();

  /**
   * Writes all items of a stream and ends the exchange, as {@link ItemStream#pipeTo} does. If the source fails, the
   * exchange fails after the answers to the earlier items, whereas Vert.x's own pipe would end it normally.
   *
   * @param source is released when the exchange fails
   * @return completes as {@link #end()} does, and fails as soon as the source or the exchange has failed
   */
  Future<@Nullable Void> writeAll(ReadStream<I> source);

  /**
   * Returns whether 1,024 items or 1 MiB are unanswered, or the exchange takes no more items. Fewer items fill the
   * queue while the node's memory for write queues is short.
   */
  @Override
  boolean writeQueueFull();

  /**
   * Sets the number of unanswered items with which the queue is full.
   *
   * @throws IllegalArgumentException when it is less than 1
   */
  @Override
  Exchange<I, A> setWriteQueueMaxSize(int maxSize);

  /** Sets the handler that is called when a full queue has become half empty, or a full exchange has failed. */
  @Override
  Exchange<I, A> drainHandler(@Nullable Handler<@Nullable Void> handler);

  /** Sets the reader's handler for the failure. A pipe from this exchange and {@code collect} replace it. */
  @Override
  Exchange<I, A> exceptionHandler(@Nullable Handler<Throwable> handler);

  /**
   * Sets the handler of the answers. If answers wait for the exchange's timeout while it has no handler and is not
   * paused, the exchange fails with {@code INVALID_ARGUMENT}.
   */
  @Override
  Exchange<I, A> handler(@Nullable Handler<A> handler);

  @Override
  Exchange<I, A> endHandler(@Nullable Handler<@Nullable Void> handler);

  @Override
  Exchange<I, A> pause();

  @Override
  Exchange<I, A> resume();

  @Override
  Exchange<I, A> fetch(long amount);

  /** Cancels both directions without calling a handler of the answers. Open writes fail with {@code STREAM_RESET}. */
  @Override
  Future<@Nullable Void> close();
}
