package io.borough;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Declares a {@link Value} once, for its actor, its views and its feeds.
 *
 * <pre>{@code
 * static final ValueDeclaration<Long> BALANCE = ValueDeclaration.of("balance", Long.class, 0L);
 *
 * private final Value<Long> balance = declareValue(BALANCE);
 * }</pre>
 *
 * <p>The factories throw {@link io.borough.error.RejectedException} {@code INVALID_ARGUMENT} for what {@link
 * PartitionActor#declareValue(String, Class, Object)} refuses.
 *
 * @param <T> the value's type
 */
public final class ValueDeclaration<T extends @Nullable Object> extends StateDeclaration<Void, @NonNull T> {
  final Buffer initial; // null for none; never changed

  private ValueDeclaration(String name, Codec<T> codec, T initial) {
    super(name, null, codec);
    this.initial = initial == null ? null : in(null).encode(codec, initial, "value").copy();
  }

  /**
   * Declares a value that is stored as JSON.
   *
   * @param name 1 to 64 ASCII letters, digits, '_', '.' or '-'
   * @param type a class that Jackson can write and read. A generic type needs {@link Codec#generic}
   * @param initial what {@link Value#get} returns while nothing is stored, which no view or feed shows; may be null
   * @param <T> the value's type
   * @return the declaration, for a constant
   */
  public static <T extends @Nullable Object> ValueDeclaration<T> of(String name, Class<@NonNull T> type, T initial) {
    return of(name, Declarations.valuesOf(name, type), initial);
  }

  /**
   * Declares a value with a codec; otherwise as {@link #of(String, Class, Object)}.
   *
   * @param name of the value
   * @param codec of the value
   * @param initial what {@link Value#get} returns while nothing is stored; may be null
   * @param <T> the value's type
   * @return the declaration, for a constant
   */
  public static <T extends @Nullable Object> ValueDeclaration<T> of(String name, Codec<@NonNull T> codec, T initial) {
    return new ValueDeclaration<>(name, codec, initial);
  }
}
