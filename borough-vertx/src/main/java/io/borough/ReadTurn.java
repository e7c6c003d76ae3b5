package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.recording.ResultCalls;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceProxies;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A partition as a {@link PartitionActor} reads it: as it was at one moment, with all that was acknowledged before.
 *
 * <p>The one exception is expiry, which does not wait for turns or reads. An entry with a time to live may be found by
 * one read and be absent for the next read of the same call, and so may another entry with the same time. One {@link
 * #getMany}, {@link #list} or {@link #scan} sees the store at one moment: use it for entries that must agree.
 *
 * <p>Entries that the turn has written have the revision 0 and no time of expiry in lists, scans and iterators. So may
 * entries that the turns just before it have written: while turns follow each other without waiting for the log, their
 * writes are read from memory, where they do not expire either.
 *
 * <p>Thread: the actor's context. Every read is local to this node and needs no other one. After the turn is over,
 * reads fail with {@code TURN_OVER}; other failures are those of a {@link Partition}.
 */
public interface ReadTurn extends Call {
  /** {@return the partition's name} */
  String partition();

  /** {@return what the caller sent; null in {@link PartitionActor#activate}} */
  @Nullable Payload payload();

  /**
   * Returns when the actor was called, by the time that the partition's timers run by: the median of its nodes' clocks.
   * An actor that is made before a new leader knows that time has the leader's estimate, until its next turn. Like a
   * wall clock, the time may step back.
   *
   * @return the same instant throughout the call
   */
  Instant now();

  /**
   * Returns a revision of the partition's shard, up to which this call sees every write. The turn's own writes get a
   * greater one, as do those of earlier turns that are not committed yet.
   *
   * @return the same number throughout the call; 0 before the shard's first write
   */
  long revision();

  /**
   * Reads a value. One that the actor has lately read or written comes from memory, and then the future may be complete
   * when this method returns.
   *
   * @param key at most {@code maxKeyBytes}
   * @return the value, with the turn's own writes; null when the key is absent
   */
  Future<@Nullable Buffer> get(Buffer key);

  /**
   * Reads many values. Fails with {@code BATCH_TOO_LARGE} when the stored ones are larger together than {@code
   * maxBatchBytes}.
   *
   * @param keys any number of keys; a key may occur twice
   * @return as many values as keys, in their order, with the turn's own writes; null where a key is absent
   */
  Future<List<@Nullable Buffer>> getMany(List<Buffer> keys);

  /**
   * Reads entries in the order of their keys.
   *
   * @param options the range, the direction and the limit. {@link Listing#isCut(List)} tells whether more follow
   *     the limit
   * @return the entries, with the turn's own writes; these, and perhaps those of the turns just before it, have the
   *     revision 0 and no time of expiry. Fails with {@code BATCH_TOO_LARGE} when the entries are larger together than
   *     {@code maxBatchBytes}, or more than 10,000 are asked for and found
   */
  Future<List<Entry>> list(ScanOptions options);

  /**
   * Reads any number of entries, a page at a time. The scan has what the turn has written before this call, as {@link
   * #list} has it, and nothing that the turn writes later.
   *
   * <p>The scan is closed when the turn ends, and its next page fails with {@code TURN_OVER}. But a reply's stream
   * may read it: when the reply has streams, a scan that has given no entry yet keeps its snapshot until they have
   * ended. So does any open scan if one of them is a {@link Channel}'s reader or a publisher.
   *
   * @param options as for {@link Partition#scan}
   * @return a stream, paused until a handler is set
   */
  EntryStream scan(ScanOptions options);

  /**
   * Reads what {@link #scan} does, one entry at a time and with jumps. The iterator is closed when the turn ends.
   *
   * @param options as for {@link Partition#iterator}
   * @return an iterator
   */
  EntryIterator iterator(ScanOptions options);

  /**
   * Returns another partition, which may be on another node. What is written to it is no part of this turn, and stays
   * when this turn fails. Its writes are checked before they leave, and watched for deadlocks, as a {@link #request}
   * is.
   *
   * @param name 1 to 512 bytes of UTF-8
   * @return a partition as {@link Borough#partition(String)} makes it
   * @throws IllegalArgumentException when the name is empty, too long or not encodable
   */
  Partition otherPartition(String name);

  /**
   * Sends a request to another partition, as {@link Borough#request(String, Payload, RequestOptions)} does. This
   * partition waits until the actor's future has completed.
   *
   * <p>A request that is no read leaves only when this node is confirmed to lead still, and the writes of former turns
   * are applied; otherwise it fails with {@code UNAVAILABLE}. Once it has left, it may take effect although this turn
   * does not, and is sent again when this turn runs again.
   *
   * <p>Fails at once with {@code WOULD_DEADLOCK} when this turn was called from the other partition's turn, or is that
   * turn. When turns that began apart wait for one another, the request of one of them fails so within a second, and
   * never takes effect. A request counts as awaited until it is answered or this turn ends. A request by
   * {@link Borough} itself is neither checked nor watched, and would wait until its deadline.
   *
   * @param otherPartition the partition's name
   * @param request what to send
   * @param options the deadline, and headers
   * @return the reply
   */
  Future<Payload> request(String otherPartition, Payload request, RequestOptions options);

  /**
   * Returns another partition's typed service, as {@link #service(Class, String, RequestOptions)} does with the default
   * options.
   *
   * @param service the interface that {@link Borough#deployService} has deployed for the other partition
   * @param otherPartition the partition's name
   * @param <S> the interface
   * @return an object for this turn alone
   */
  default <S> S service(Class<S> service, String otherPartition) {
    return service(service, otherPartition, new RequestOptions());
  }

  /**
   * Returns another partition's typed service, whose calls are sent by {@link #request}: in a circle of calls one fails
   * with {@code WOULD_DEADLOCK}.
   *
   * @param service the interface that {@link Borough#deployService} has deployed for the other partition
   * @param otherPartition the partition's name
   * @param options of every call
   * @param <S> the interface
   * @return an object for this turn alone
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  default <S> S service(Class<S> service, String otherPartition, RequestOptions options) {
    return service.cast(ServiceProxies.sending(ServiceInterface.of(service), this::request, otherPartition, options));
  }

  /**
   * Calls another partition's method that has a plain result, as {@link Borough#call(Class, String, Function)} does,
   * but by {@link #request}.
   *
   * @param service the interface that {@link Borough#deployService} has deployed for the other partition
   * @param otherPartition the partition's name
   * @param options of the request
   * @param call calls one method of its argument, and returns its result
   * @param <S> the interface
   * @param <R> the result
   * @return the result
   */
  default <S, R extends @Nullable Object> Future<R> call(Class<S> service, String otherPartition,
      RequestOptions options, Function<S, R> call) {
    return ResultCalls.call(this::request, service, otherPartition, options, call);
  }

  /**
   * Calls another partition's {@code void} method, as {@link #call} does. Another method's result is discarded.
   *
   * @param service the interface that {@link Borough#deployService} has deployed for the other partition
   * @param otherPartition the partition's name
   * @param options of the request
   * @param call calls one method of its argument
   * @param <S> the interface
   * @return completes when the method has taken effect
   */
  default <S> Future<@Nullable Void> run(Class<S> service, String otherPartition, RequestOptions options,
      Consumer<S> call) {
    return ResultCalls.run(this::request, service, otherPartition, options, call);
  }

  /**
   * Tells the node how much memory the actor's fields take, so that they count towards its bounds for actors as
   * declared values do. Without this, large fields are noticed only when the heap is full. It holds until the actor
   * says otherwise, and is no write.
   *
   * @param bytes an estimate, without the declared values; 0 or more
   * @param worthKeeping false to have the actor evicted whenever it has no requests and no streams
   * @throws IllegalArgumentException when the bytes are negative
   */
  default void weighFields(long bytes, boolean worthKeeping) {
    // only a node keeps actors
  }

  /**
   * Returns this partition with keys and values of the application's types.
   *
   * @param keys of the keys
   * @param values of the values
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return a wrapper
   */
  <K, V> TypedReadTurn<K, V> as(Codec<K> keys, Codec<V> values);
}
