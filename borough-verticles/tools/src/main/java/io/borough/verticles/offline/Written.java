package io.borough.verticles.offline;

import java.io.IOException;

/**
 * Some writes of a partition.
 *
 * @param erasedAt the revision of the last erasure that was known when the writes were read; 0 for none
 */
public record Written(String partition, long firstMs, long lastMs, long writes, long erasedAt) {
  /** Takes the writes of one partition after the other. */
  public interface Sink {
    void accept(Written written) throws IOException;
  }

  /** Adds other writes of the partition, in any order. Those that an erasure has followed do not count. */
  Written plus(Written other) {
    if (erasedAt != other.erasedAt) {
      return erasedAt > other.erasedAt ? this : other;
    }
    return new Written(partition, Math.min(firstMs, other.firstMs), Math.max(lastMs, other.lastMs),
        writes + other.writes, erasedAt);
  }
}
