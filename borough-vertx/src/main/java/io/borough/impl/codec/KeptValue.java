package io.borough.impl.codec;

import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/**
 * The parsed form of a declared value's bytes, from which each {@code get} builds a new object. Thread: any.
 *
 * @param parts never changed; null when only Jackson can decode these bytes
 * @param heldBytes what the parts take in memory, roughly
 */
public record KeptValue(PartsReader reader, Object parts, long heldBytes) {
  /** A longer value is not kept: its parts take several times its length, and no load has reserved that. */
  public static final int MAX_BYTES = 4_096;

  /**
   * A codec whose values may be kept.
   *
   * @param <T> the values' type
   */
  public interface Source<T> {
    /** Returns the parsed form of bytes, or null when it is not worth keeping. */
    KeptValue parse(Buffer bytes);

    /** Returns whether a value was parsed for this codec's type, and with Jackson's present settings. */
    boolean owns(KeptValue kept);

    /** Returns what decoding the bytes of a value that it {@link #owns} returns, or null when they must be decoded. */
    T build(KeptValue kept);

    /** Encodes as the codec does, and hands over the parsed form, if there is one. */
    Buffer encode(T value, Consumer<KeptValue> parsed);
  }

  /** A call of an actor, which keeps the parsed form of a declared value until the value is written again. */
  public interface Holder {
    /** Returns the parsed form of a key's present bytes, or null. */
    KeptValue kept(Buffer key);

    /** Keeps the parsed form of bytes, unless the key has others by now. */
    void keep(Buffer key, Buffer bytes, KeptValue parsed);
  }
}
