package io.borough.examples.bridges;

import io.borough.Page;
import io.borough.Shared;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * Passes the records of one Kafka partition on to the accounts, each exactly once. Its partition is
 * {@code inlet/TOPIC-ID/NUMBER}, because a topic that is created again under its name repeats its offsets.
 *
 * <p>Never drop, erase or rewind an inlet whose topic is still read: its offset would go back, and its records would
 * count again.
 */
public interface Inlet {
  /** A record whose key is the name of an account, and whose value is a decimal number of cents. */
  record Credit(String to, long cents) {}

  /** A record that was not passed on, with the first bytes of its key and value, which may be null. */
  record Skipped(long offset, String reason, Buffer key, Buffer value) {}

  /**
   * Takes all records from the offset {@code from} up to {@code next}, unless the inlet is at another offset. The
   * offsets between them may have gaps, as transactions and compaction leave them.
   *
   * @return the offset at which the consumer must continue
   */
  long take(long from, long next, List<Credit> credits, List<Skipped> unreadable);

  /** Gives up the records before an offset, and notes that. A person calls it when Kafka has deleted unread ones. */
  void skipTo(long next);

  /** Returns the offset of the first record that was not taken. */
  @Shared
  long offset();

  /** Lists what was not passed on. A credit that its account has refused is among the inlet's dead letters instead. */
  @Shared
  Future<Page<Long, Skipped>> skipped(String cursor, int limit);
}
