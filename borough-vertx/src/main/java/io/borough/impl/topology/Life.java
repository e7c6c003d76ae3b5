package io.borough.impl.topology;

import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.random.RandomGenerator;

/**
 * Counts the starts of a node, so that an outdated copy of its data folder is told from the folder itself.
 *
 * <p>A start increments the start count only when the ring has recorded the previous count. So a copy that is refused
 * stays refused, however often it is started.
 *
 * @param number 1 for the first start
 * @param token random, because a folder and its copy both begin the next number
 */
public record Life(long number, long token) implements WireMessage {
  /** Of clients, of earlier versions, and of rings below {@link FeatureLevel#LIVES}. */
  public static final Life NONE = new Life(0, 0);

  /** Returns the next start count. */
  public Life next(RandomGenerator random) {
    return new Life(number + 1, random.nextLong());
  }

  /** Returns whether a data folder with the other count lacks what the node has done under this one. */
  public boolean outdates(Life other) {
    return other.number > 0 && number >= other.number && !equals(other);
  }

  @Override
  public void writeTo(WireWriter wire) {
    wire.int64(number).int64(token);
  }

  /** Reads the bytes of {@link #writeTo}; returns {@link #NONE} at the end of a message of an earlier version. */
  public static Life readFrom(WireReader wire) {
    return wire.remaining() == 0 ? NONE : new Life(wire.int64(), wire.int64());
  }
}
