package io.borough.verticles.storage.outbox;

import static io.borough.verticles.storage.rocks.RocksFailures.require;

import io.borough.error.ErrorCode;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.Arc;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout.Letter;
import io.borough.verticles.storage.outbox.OutboxLayout.Queue;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.vertx.core.buffer.Buffer;
import java.util.EnumSet;
import org.rocksdb.RocksDBException;

/**
 * Checks the records of {@link OutboxLayout} in a database that nobody writes: that each can be read, that delivery
 * finds each message, and that the counts equal the records. One thread; blocks on the disk.
 */
public final class OutboxVerifier {
  private final ReadableDb db;
  private final long revision;
  private final Arc whole;
  private long skipped; // what the numbers of messages add to their revisions
  private long queued;
  private long delayed;
  private long dead;
  private long foreign; // messages that a trim is about to remove
  private long counted; // by the partitions' counts

  /**
   * Creates a verifier.
   *
   * @param revision the last that the database has given
   * @param whole outside it a trim has removed some records and not others, so those only count; may be null
   */
  public OutboxVerifier(ReadableDb db, long revision, Arc whole) {
    this.db = db;
    this.revision = revision;
    this.whole = whole;
  }

  /** Throws {@code CORRUPT_DATA} with the first problem. */
  public void verify() throws RocksDBException {
    try {
      skipped = OutboxLayout.numberOf(db.get(OutboxLayout.SKIPPED_KEY));
      for (KeySpace space : EnumSet.range(KeySpace.MESSAGE, KeySpace.QUEUE)) {
        RangeIterator.forEach(db, space.prefix(), each -> verify(space, each.key(), each.value()));
      }
      MessageFloors.of(db.get(OutboxLayout.FLOORS_KEY));
      OutboxTotals totals = OutboxLayout.totalsOf(db.get(OutboxLayout.TOTALS_KEY));
      OutboxTotals found = new OutboxTotals(queued, delayed, dead);
      require(totals.equals(found), "the shard counts " + totals + ", and has " + found);
      require(counted + foreign == queued + delayed + dead, "a partition's messages are not counted");
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw ErrorCode.CORRUPT_DATA.failure("a record of an outbox cannot be read: " + Failures.messageOf(e), e);
    }
  }

  private void verify(KeySpace space, byte[] key, byte[] value) throws RocksDBException {
    queued += space == KeySpace.MESSAGE ? 1 : 0;
    delayed += space == KeySpace.DELAYED ? 1 : 0;
    dead += space == KeySpace.DEAD_LETTER ? 1 : 0;
    if (whole != null && !KeyLayout.isWithin(whole, key)) {
      foreign += space == KeySpace.MESSAGE || space == KeySpace.DELAYED || space == KeySpace.DEAD_LETTER ? 1 : 0;
      return;
    }
    String partition = KeyLayout.partition(key);
    byte[] prefix = KeyLayout.prefixOf(key);
    switch (space) {
      case MESSAGE -> {
        long number = message(key, KeyLayout.userValue(value));
        byte[] stored = db.get(OutboxLayout.queue(prefix, OutboxLayout.queueName(key).receiver()));
        Queue queue = stored == null ? null : Queue.of(stored);
        require(queue != null && number >= queue.first() && number <= queue.last(),
            "message " + number + " is in no queue: " + partition);
      }
      case DELAYED -> {
        long number = message(key, KeyLayout.userValue(value));
        require(db.get(Expiring.MESSAGES.pointer(KeyLayout.expiresMs(value), key)) != null,
            "delayed message " + number + " would never be due: " + partition);
      }
      case DEAD_LETTER -> {
        Letter letter = Letter.of(value);
        require(message(key, letter.message()) == StoredMessage.Refusal.of(letter.refusal()).number(),
            "a dead letter has two numbers: " + partition);
      }
      case QUEUE -> {
        Queue queue = Queue.of(value);
        queue.failureOf(queue.first());
        require(db.get(OutboxLayout.message(KeySpace.MESSAGE, key, queue.last())) != null,
            "a queue lacks its last message: " + partition);
      }
      case OUTBOX_COUNT -> {
        long records = count(KeySpace.MESSAGE, prefix) + count(KeySpace.DELAYED, prefix)
            + count(KeySpace.DEAD_LETTER, prefix);
        require(records > 0 && records == OutboxLayout.numberOf(value),
            "an outbox counts " + OutboxLayout.numberOf(value) + " messages, and has " + records + ": " + partition);
        counted += records;
      }
      default -> require(OutboxLayout.numberOf(value) > 0, "a mark has no number: " + partition);
    }
  }

  /** Reads a message and returns its number, which later messages must not get again. */
  private long message(byte[] key, Buffer stored) {
    StoredMessage.of(stored);
    long number = OutboxLayout.number(key);
    require(number / OutboxChange.MAX_MESSAGES <= revision + skipped,
        "message " + number + " is of a future revision");
    return number;
  }

  private long count(KeySpace space, byte[] prefix) throws RocksDBException {
    return RangeIterator.forEach(db, space.key(prefix), each -> { });
  }
}
