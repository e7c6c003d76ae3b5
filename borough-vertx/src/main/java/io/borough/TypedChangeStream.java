package io.borough;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ChangeStream} whose keys and values are decoded by codecs.
 *
 * <p>Made by {@link Partition#changes(StateDeclaration, ChangeOptions)}, by its counterpart in {@link Borough}, and by
 * {@link TypedPartition#changes}. It behaves as a {@link ChangeStream} does. When a codec cannot decode a
 * change, the stream fails with {@code INVALID_ARGUMENT}, and its cursor stays before that change's write.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public interface TypedChangeStream<K, V> extends ReadStream<TypedChange<K, V>>, ItemStream<TypedChange<K, V>> {
  @Override
  TypedChangeStream<K, V> exceptionHandler(@Nullable Handler<Throwable> handler);

  /** Sets the handler of the changes. To remove that of a feed that is not paused closes the feed, as a pipe does. */
  @Override
  TypedChangeStream<K, V> handler(@Nullable Handler<TypedChange<K, V>> handler);

  @Override
  TypedChangeStream<K, V> pause();

  @Override
  TypedChangeStream<K, V> resume();

  @Override
  TypedChangeStream<K, V> fetch(long amount);

  /** Sets a handler that is never called, because a feed has no end. */
  @Override
  TypedChangeStream<K, V> endHandler(@Nullable Handler<@Nullable Void> endHandler);

  /** {@return the position, as {@link ChangeStream#cursor()} does} */
  @Nullable ChangeCursor cursor();

  /** {@return when the position is fixed, as {@link ChangeStream#started()} does} */
  Future<@Nullable Void> started();

  /**
   * Ends the feed, as {@link ChangeStream#close()} does.
   *
   * @return completes on the caller's context; never fails
   */
  @Override
  Future<@Nullable Void> close();
}
