package io.borough;

import io.borough.codec.Codec;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Partition} whose keys and values are encoded and decoded by codecs.
 *
 * <p>Made by {@link Partition#as(Codec, Codec)}. Every method does what the partition's does, and completes and fails
 * the same way. Further, a key or value that a codec refuses fails the future with {@link
 * io.borough.error.RejectedException} {@code INVALID_ARGUMENT}: while encoding, nothing was sent; while decoding, the
 * stored bytes were written with another codec.
 *
 * <p>For ranges, and for batches that also delete or expect, use the partition itself with the codecs: {@code
 * typed.partition().batch().put(typed.keys().encode(k), typed.values().encode(v))}.
 *
 * <p>Thread: any. Codecs run on the caller's thread and on the context that a future completes on.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public interface TypedPartition<K, V> {
  /**
   * Returns the partition behind this wrapper.
   *
   * @return never null
   */
  Partition partition();

  /**
   * Returns the codec of the keys.
   *
   * @return never null
   */
  Codec<K> keys();

  /**
   * Returns the codec of the values.
   *
   * @return never null
   */
  Codec<V> values();

  /**
   * Reads a value, as {@link Partition#get(io.vertx.core.buffer.Buffer)} does.
   *
   * @param key the key
   * @return the value; null when the key is absent
   */
  Future<@Nullable V> get(K key);

  /**
   * Reads a value with its revision, as {@link Partition#getEntry(io.vertx.core.buffer.Buffer)} does.
   *
   * @param key the key
   * @return the entry; null when the key is absent
   */
  Future<@Nullable TypedEntry<K, V>> getEntry(K key);

  /**
   * Reads many values as they were at one moment, as {@link Partition#getMany(List)} does.
   *
   * @param keys any number
   * @return as many values as keys, in their order, null where a key is absent
   */
  Future<List<@Nullable V>> getMany(List<K> keys);

  /**
   * Writes a value, as {@link Partition#put(io.vertx.core.buffer.Buffer, io.vertx.core.buffer.Buffer)} does.
   *
   * @param key the key
   * @param value the value
   * @return the revision of the write
   */
  Future<Long> put(K key, V value);

  /**
   * Writes a value with a time to live, as {@link Partition#put(io.vertx.core.buffer.Buffer,
   * io.vertx.core.buffer.Buffer, Duration)} does.
   *
   * @param key the key
   * @param value the value
   * @param ttl more than zero
   * @return the revision of the write
   */
  Future<Long> put(K key, V value, Duration ttl);

  /**
   * Writes values together or not at all, as one {@link WriteBatch} does and within its bounds. Of several values with
   * one key the last is stored. Without values the batch is written too, and changes nothing.
   *
   * @param values are encoded at once
   * @param keyOf returns a value's key. If it throws, the write fails with {@code INVALID_ARGUMENT}
   * @return the revision of the write, which all of the entries have. Fails with {@code BATCH_TOO_LARGE} beyond {@code
   *     maxBatchBytes}, and then nothing was written
   */
  Future<Long> putAll(Collection<? extends V> values, Function<? super V, ? extends K> keyOf);

  /**
   * Writes entries together or not at all, as {@link #putAll(Collection, Function)} does.
   *
   * @param entries are encoded at once
   * @return the revision of the write, which all of the entries have
   */
  Future<Long> putAll(Map<? extends K, ? extends V> entries);

  /**
   * Removes a key, as {@link Partition#delete} does.
   *
   * @param key the key
   * @return the revision of the write
   */
  Future<Long> delete(K key);

  /**
   * Writes a value if the key has not changed since it was read, as {@link
   * Partition#compareAndPut(io.vertx.core.buffer.Buffer, io.vertx.core.buffer.Buffer, long)} does.
   *
   * @param key the key
   * @param value the value
   * @param expectedRevision the revision last read, or 0 when the key must be absent
   * @return the revision of the write
   */
  Future<Long> compareAndPut(K key, V value, long expectedRevision);

  /**
   * Writes a value with a time to live if the key has not changed since it was read.
   *
   * @param key the key
   * @param value the value
   * @param expectedRevision the revision last read, or 0 when the key must be absent
   * @param ttl more than zero
   * @return the revision of the write
   */
  Future<Long> compareAndPut(K key, V value, long expectedRevision, Duration ttl);

  /**
   * Removes a key if it has not changed since it was read, as {@link Partition#compareAndDelete} does.
   *
   * @param key the key
   * @param expectedRevision the revision last read, or 0 when the key must be absent
   * @return the revision of the write
   */
  Future<Long> compareAndDelete(K key, long expectedRevision);

  /**
   * Reads a range into a list, as {@link Partition#list} does. Its order is that of the encoded keys.
   *
   * @param options what to read, with bounds in encoded form; copied
   * @return the entries, and whether more follow the limit; more than 10,000 fail with {@code BATCH_TOO_LARGE}
   */
  Future<Listing<TypedEntry<K, V>>> list(ScanOptions options);

  /**
   * Reads a range as a stream, as {@link Partition#scan(ScanOptions)} does. Its order is that of the encoded keys.
   *
   * @param options what to read, with bounds in encoded form; copied
   * @return a stream, paused until a handler is set
   */
  TypedEntryStream<K, V> scan(ScanOptions options);

  /**
   * Follows the partition's changes, as {@link Partition#changes} does.
   *
   * @param options where to begin and what to deliver, with bounds in encoded form; copied
   * @return a feed that has begun, to be closed
   */
  TypedChangeStream<K, V> changes(ChangeOptions options);
}
