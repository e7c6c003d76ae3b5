package io.borough;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes of one partition that take effect together, as {@link Partition#transact} says. Writes are kept in
 * memory until the end; a read sees those that were called before it. The transaction waits for the reads that it has
 * begun, and fails when one of their handlers throws or their failure is left unhandled.
 *
 * <p>Thread: one caller at a time. After the end of the transaction every call fails with {@code TURN_OVER}. A write
 * that is refused, for example because its key is too long, fails the transaction at its end.
 */
public interface Transaction {
  /**
   * Reads a value.
   *
   * @param key at most {@code maxKeyBytes}
   * @return the value, with the transaction's own writes; null when the key is absent
   */
  Future<@Nullable Buffer> get(Buffer key);

  /**
   * Reads entries in the order of their keys.
   *
   * @param options the range, the direction and the limit. {@link Listing#isCut(List)} tells whether more entries
   *     follow the list
   * @return the entries, with the transaction's own writes, whose revision is 0. Fails with {@link
   *     io.borough.error.RejectedException} {@code BATCH_TOO_LARGE} when the transaction has read more than 1,000
   *     entries in this way: use a smaller limit, or a {@link Turn}, which has no such bound
   */
  Future<List<Entry>> list(ScanOptions options);

  /**
   * Writes a value.
   *
   * @param key at most {@code maxKeyBytes}
   * @param value at most {@code maxValueBytes}
   * @return this
   */
  Transaction put(Buffer key, Buffer value);

  /**
   * Writes a value that expires.
   *
   * @param key at most {@code maxKeyBytes}
   * @param value at most {@code maxValueBytes}
   * @param ttl its time to live, 1 ms or more
   * @return this
   */
  Transaction put(Buffer key, Buffer value, Duration ttl);

  /**
   * Deletes a key; absent is no error.
   *
   * @param key at most {@code maxKeyBytes}
   * @return this
   */
  Transaction delete(Buffer key);

  /**
   * Deletes a range of keys.
   *
   * @param range the keys
   * @return this
   */
  Transaction clear(KeyRange range);
}
