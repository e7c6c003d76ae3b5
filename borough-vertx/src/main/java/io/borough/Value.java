package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.spi.KeyUpdates;
import io.vertx.core.buffer.Buffer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * One durable value of an actor's partition, declared by {@link PartitionActor#declareValue(String, Class, Object)}.
 *
 * <pre>{@code
 * private final Value<Long> balance = declareValue("balance", Long.class, 0L);
 *
 * balance.set(balance.get() + cents);
 * }</pre>
 *
 * <p>The value is loaded before the actor is activated, so that reading it needs no future. Writing it is a write of
 * the turn, and takes effect with the turn or not at all. It is stored under the key {@code :NAME}.
 *
 * <p>A value has no time to live, because expiry does not reach an actor's memory. Put what expires into a {@link
 * Table}, or delete the value in a timer's turn.
 *
 * <p>The methods belong to the call of the actor that they are used in, and so do that call's callbacks. They throw
 * {@link io.borough.error.RejectedException} {@code TURN_OVER} when that call has ended, and {@link
 * IllegalStateException} outside of a call and for a write in a call that only reads.
 *
 * <p>Thread: the actor's context.
 *
 * @param <T> the value's type
 */
public final class Value<T extends @Nullable Object> {
  private final Declaration declared;
  private final Codec<T> codec;
  private final Buffer initial; // null for none

  Value(Declaration declared, Codec<T> codec, Buffer initial) {
    this.declared = declared;
    this.codec = codec;
    this.initial = initial;
  }

  /**
   * Returns the value, with the turn's own writes. Each call returns a new object, so that changing the object changes
   * nothing until it is {@link #set}.
   *
   * @return the stored value; the initial one, which may be null, when none is stored
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the stored bytes cannot be decoded; {@link
   *     #set} and {@link #delete} still work then
   */
  public T get() {
    Buffer stored = declared.loaded();
    T built = stored == null ? null : declared.build(codec, stored);
    if (built != null) {
      return built;
    }
    Buffer bytes = stored != null ? stored : initial;
    return bytes == null ? null : declared.decode(codec, bytes.copy());
  }

  /**
   * Writes the value when the turn succeeds.
   *
   * @param value not null; encoded at once
   * @throws io.borough.error.RejectedException as {@link Turn#put(Buffer, Buffer)} does
   */
  public void set(@NonNull T value) {
    declared.set(codec, value);
  }

  /**
   * Writes what a function makes of the value. The updates of threads that share a turn all count.
   *
   * @param change gets the result of {@link #get}, and returns the new value, which is not null
   * @return the new value
   */
  public @NonNull T update(UnaryOperator<T> change) {
    synchronized (declared.reading() instanceof KeyUpdates turn ? turn.valueLock() : this) {
      T next = change.apply(get());
      set(next);
      return next;
    }
  }

  /** Deletes the stored value when the turn succeeds, so that {@link #get} returns the initial one. */
  public void delete() {
    declared.writing().delete(declared.key());
  }

  /**
   * Returns this value for another thread, or for a callback that does not run on its call's context.
   *
   * @param turn the turn or read of this actor that the callback belongs to
   * @return the value for that call alone
   */
  public Value<T> in(ReadTurn turn) {
    return new Value<>(declared.in(turn), codec, initial);
  }

  @Override
  public String toString() {
    return declared.toString();
  }
}
