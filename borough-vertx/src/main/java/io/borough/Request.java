package io.borough;

import io.borough.impl.payload.ItemAnswers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request for a partition, as its handler sees it on the node that leads the partition's shard.
 *
 * <p>Thread: the handler's context. After the handler's future has completed, or one second after the caller's
 * deadline, the request is over: streams that were not read to their end fail with {@code STREAM_RESET}. After a reply
 * with streams they last until those have ended, and with {@link #keepReading} until their own ends.
 */
public interface Request extends Call {
  /**
   * Returns the partition that the request is for. Its reads and writes are local to this node.
   *
   * <p>Writes carry the term in which the request began: when this node no longer leads the shard in that term, they
   * fail with {@code NOT_LEADER} and write nothing, or with {@code LEADERSHIP_LOST} when they were already proposed.
   * They continue through a split of the shard if this node stays the leader, as it does unless the election fails.
   *
   * @return the current partition
   */
  Partition partition();

  /**
   * Returns another partition, which may be on another node. Nothing is atomic across two partitions.
   *
   * @param name 1 to 512 bytes of UTF-8
   * @return a partition as {@link Borough#partition(String)} makes it
   * @throws IllegalArgumentException when the name is empty, too long or not encodable
   */
  Partition otherPartition(String name);

  /**
   * Returns the payload that the caller sent.
   *
   * @return body, headers and streams
   */
  Payload payload();

  /**
   * Returns the place of this request in its {@link Exchange}. A handler that stores the number of the last item with
   * the item's effect can tell an item that it gets again.
   *
   * @return null unless an exchange has sent the request
   */
  default Exchange.@Nullable Position exchange() {
    return null;
  }

  /**
   * Answers the items of an {@link Exchange} in batches. It serves any request whose stream {@code "body"} has lines of
   * JSON, so also a WebSocket and an upload. The handler returns the result:
   *
   * <pre>{@code
   * return request.answerBatches(Line.class, Ack.class, lines -> log.putAll(lines, Line::number)
   *     .map(stored -> lines.stream().map(line -> new Ack(line.number())).toList()));
   * }</pre>
   *
   * <p>A batch has the items that have arrived, and never waits for more. It has 1 to 512 items. Unless it has only
   * one, their lines take at most 256 KiB and a quarter of {@code maxBatchBytes}, so that they fit one write. Batches
   * are smaller while the node is short of memory.
   *
   * <p>The function gets the request's items in order and without a gap, on the request's context. Its next call begins
   * when the last one has succeeded and the caller has room for its answers. No call begins after a failure or a break.
   * After a break, an exchange sends the unanswered items in a new request, where they may form other batches.
   *
   * <p>The reply's stream fails after the answers of the earlier batches:
   *
   * <ul>
   *   <li>with {@code ANSWER_MISMATCH} when the function gives null, a null answer, or another number of answers;
   *   <li>with a {@link io.borough.error.HandlerException} that the function throws or fails with;
   *   <li>as a break when the function passes on a failure of the cluster, or the partition moves;
   *   <li>with {@code HANDLER_FAILED} when the function fails in any other way, or returns no future;
   *   <li>as {@link Payload#items(String, Class)} says for a bad line, after the lines before it were answered.
   * </ul>
   *
   * @param itemType a class that Jackson can read
   * @param answerType as which the answers are written, each as at most 1 MiB of JSON
   * @param function gets a list that it may keep but cannot change, and gives one answer for each item, in their order
   * @param <I> the items
   * @param <A> the answers
   * @return the reply, whose stream {@code "body"} has the answers. Fails with 400 {@code MISSING_STREAM} when the
   *     request has no such stream
   * @throws IllegalArgumentException when a class is {@code Buffer.class}, because a stream cuts and joins buffers
   * @throws IllegalStateException when the items are being read or answered already, or the handler has answered
   */
  default <I, A> Future<@Nullable Payload> answerBatches(Class<I> itemType, Class<A> answerType,
      Function<List<I>, Future<List<A>>> function) {
    return ItemAnswers.inBatches(this, itemType, answerType, function);
  }

  /**
   * Answers the items of an {@link Exchange} one at a time, as {@link #answerBatches} does with batches of one item. A
   * function that writes is much faster in batches, since each of its calls waits for the disks.
   *
   * @param itemType a class that Jackson can read
   * @param answerType as which the answers are written
   * @param function gives the answer to an item, which is not null
   * @param <I> the items
   * @param <A> the answers
   * @return the reply, which the handler returns
   */
  default <I, A> Future<@Nullable Payload> answerEach(Class<I> itemType, Class<A> answerType,
      Function<I, Future<A>> function) {
    return ItemAnswers.oneByOne(this, itemType, answerType, function);
  }

  // These defaults describe a request without a caller, such as an application's test makes. Borough overrides them.

  /**
   * Lets the request's streams outlive the reply and the reply's streams. A handler calls this before it replies, and
   * must then read each stream to its end or close it. The streams still fail when the handler fails or is too late.
   *
   * <p>{@link #partition} stays usable. When this node loses the partition's leadership or stops, the streams of both
   * directions fail, and neither event waits for them. After its reply the request does not count against {@code
   * maxRequestsInFlight}; its streams count against {@code stream.maxStreams}.
   *
   * @throws IllegalStateException when the handler has answered already
   */
  default void keepReading() {}

  /**
   * Makes a channel for the reply that belongs to the request's partition. It fails with {@code STREAM_RESET} when this
   * node stops leading the partition or the handler is undeployed. Neither event waits for its end, so write a finite
   * reply to {@link Channel#create}. The writer's exception handler is called then, and the caller gets the failure
   * after the items so far; {@link Borough#follow} continues after it. A split that leaves this node the leader leaves
   * the channel open.
   *
   * <p>The channel also fails when the request fails, or when the reply and all streams of both directions are over. So
   * its writer learns of a channel that was not sent.
   *
   * @param <T> the items
   * @return a new channel, whose reader's handlers run on the current context
   * @throws IllegalStateException when the handler has answered already, or has made 64 channels for this request
   */
  default <T> Channel<T> channel() {
    return Channel.create();
  }

  @Override
  default @Nullable String id() {
    return null;
  }

  @Override
  default @Nullable String caller() {
    return null;
  }

  @Override
  default @Nullable Instant deadline() {
    return null;
  }

  @Override
  default Future<@Nullable Void> cancelled() {
    return Promise.<Void>promise().future();
  }
}
