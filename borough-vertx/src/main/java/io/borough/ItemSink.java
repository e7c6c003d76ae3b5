package io.borough;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.WriteStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A write stream that takes any number of items in one call: a service's {@linkplain Borough#sink sink}, an
 * {@link Exchange}, a {@link Channel} or a {@link PartitionSender}.
 *
 * <pre>{@code
 * borough.sink(Log.class, "log/door", Log::append).writeAll(Files.lines(file).map(Line::new)).await();
 * }</pre>
 *
 * <p>Thread: any.
 *
 * @param <T> the items
 */
public interface ItemSink<T extends @Nullable Object> extends WriteStream<T> {
  /**
   * Writes all items and ends this stream. The items are taken only as fast as there is room for them, so any number of
   * them needs bounded memory. This method does not block, and the iterator may: see {@link ItemStream#of(Iterable)}.
   *
   * <p>If the iterator throws, the items before are still delivered. Then an exchange or a channel fails, and a
   * service's sink or a sender ends.
   *
   * @param items none of them null. They are closed as that method says, also when this stream fails
   * @return completes as {@link #end()} does. Fails as this stream does, or with what the iterator has thrown
   */
  default Future<@Nullable Void> writeAll(Iterable<? extends T> items) {
    return ItemStream.<T>of(items).pipeTo(this);
  }

  /**
   * Writes all items of a stream of the JDK as {@link #writeAll(Iterable)} does, and closes that stream.
   *
   * @param items none of them null
   * @return completes as {@link #end()} does. Fails as this stream does, or with what the other one has thrown
   */
  default Future<@Nullable Void> writeAll(Stream<? extends T> items) {
    return ItemStream.<T>of(items).pipeTo(this);
  }

  @Override
  ItemSink<T> setWriteQueueMaxSize(int maxSize);

  @Override
  ItemSink<T> drainHandler(@Nullable Handler<@Nullable Void> handler);

  @Override
  ItemSink<T> exceptionHandler(@Nullable Handler<Throwable> handler);
}
