package io.borough.impl.spi;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;

/** The turn of a migration, which is told in which types its actor reads values and rows. */
public interface DecodedEntries {
  /** Notes that a codec decodes bytes of the entry with a stored key. */
  void decodes(Buffer key, Codec<?> codec, Buffer bytes);
}
