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

  /** Tells a record from any other that has had its offset. The hash is of its key and value. */
  record RecordId(long offset, int epoch, long timestamp, int hash) {
    /** The ids of the record's work follow from this text, so never change it. */
    String cause() {
      return "record " + offset + " " + epoch + " " + timestamp + " " + hash;
    }
  }

  /** A credit with the record that has brought it. */
  record Received(RecordId id, Credit credit) {}

  /**
   * How far a partition was read.
   *
   * @param offset of the first record that was not taken
   * @param epoch of the Kafka leader that wrote the log just before that offset; null if it is unknown
   * @param last the last record that was taken; null if it is unknown
   */
  record Position(long offset, Integer epoch, RecordId last) {}

  /** Returns where the consumer must continue, or null until the inlet has begun. */
  @Shared
  Position position();

  /** Sets a new inlet to the oldest offset that Kafka has. Returns the position, also of an inlet that is not new. */
  Position begin(long first);

  /**
   * Takes all records between two positions, unless the inlet is at another one. The offsets between them may have
   * gaps, as transactions and compaction leave them. Needs feature level 12.
   *
   * @return where the consumer must continue
   */
  Position advance(Position from, Position next, List<Received> credits, List<Skipped> unreadable);

  /**
   * Does as {@link #advance} for a consumer that knows only offsets. Prefer that method: with this one, work gets new
   * ids after a restore, and nobody notices that Kafka's log was cut.
   *
   * @return the offset at which the consumer must continue
   */
  long take(long from, long next, List<Credit> credits, List<Skipped> unreadable);

  /** Gives up the records before an offset, and notes that. A person calls it when Kafka has deleted unread ones. */
  void skipTo(long next);

  /**
   * Goes back from the inlet's offset to an earlier one, and notes that. A person calls it when Kafka has lost the end
   * of its log, with the offset at which the log was cut. The credits of the lost records stay. Refuses with
   * {@code BAD_OFFSET} unless the inlet is at {@code from}, and {@code next} is from 0 to {@code from}.
   */
  void goBack(long from, long next);

  /** Returns the offset of the first record that was not taken. */
  @Shared
  long offset();

  /** Lists what was not passed on. A credit that its account has refused is among the inlet's dead letters instead. */
  @Shared
  Future<Page<Long, Skipped>> skipped(String cursor, int limit);
}
