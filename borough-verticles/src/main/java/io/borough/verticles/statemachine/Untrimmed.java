package io.borough.verticles.statemachine;

import io.borough.error.ErrorCode;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.vertx.core.buffer.Buffer;
import java.util.UUID;

/**
 * The state of a store that has records of partitions outside its arc. Its timers, messages and tasks rest.
 *
 * @param first the first point of the arc before the split, unsigned
 * @param last the last point of that arc
 * @param number of the split; 0 when the store has not applied the split's entry
 * @param child the group of the split's child
 * @param term of the entry that has narrowed the arc
 * @param index of that entry
 * @param decided whether trimming has begun, so that the store can never hold its former arc again
 * @param next the stored key at which trimming continues
 */
public record Untrimmed(long first, long last, long number, UUID child, long term, long index, boolean decided,
    Buffer next) implements RecordMessage {
  /**
   * Reads the stored form. Returns null for null.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static Untrimmed read(byte[] stored) {
    try {
      return stored == null ? null : RecordCodec.of(Untrimmed.class).read(new WireReader(stored));
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the state of the split is unreadable: " + e.getMessage(), e);
    }
  }

  /** Returns the state in which trimming continues at a stored key. */
  public Untrimmed trimmedUpTo(byte[] key) {
    return new Untrimmed(first, last, number, child, term, index, true, Buffer.buffer(key));
  }
}
