package io.borough.verticles.storage.outbox;

import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The records of messages between partitions, byte by byte; since feature level 10. NAME and the two forms of a value
 * are those of {@link KeyLayout}, and PEER stands for int16 length and name of the receiver. Times are those of timers.
 *
 * <pre>
 * 00 | "floors"                      -> {@link MessageFloors}; since feature level 13
 * 00 | "outbox"                      -> int64 queued | int64 delayed | int64 dead: the shard's totals
 * 00 | "skipped"                     -> 01 | int64 revision | int64 revisions that messages skip; since level 13
 * 05 | NAME | PEER | int64 number    -> 02 | int64 revision | int64 when it was queued | the message
 * 06 | NAME | name of a sender       -> 01 | int64 revision | int64 number of its last message that was taken
 * 07 | NAME | int64 number           -> 02 | int64 revision | int64 when it was stored | {@link Letter}
 * 08 | NAME | PEER | int64 number    -> 02 | int64 revision | int64 when it is due | the delayed message
 * 09 | NAME                          -> 01 | int64 revision | int64 the partition's records in 05, 07 and 08
 * 0A | NAME | PEER                   -> 02 | int64 revision | int64 until when it is paused | {@link Queue}
 * 15 | int64 when it is due | NAME | PEER | int64 number -> nothing
 * </pre>
 *
 * <p>A partition has its records in 09 and 0A only while they count something. Thread: any.
 */
public final class OutboxLayout {
  /** Metadata: the shard's {@link OutboxTotals}; absent until it has had a message. */
  public static final byte[] TOTALS_KEY = KeyLayout.metadata("outbox");
  /** Metadata: the shard's {@link MessageFloors}; absent until it has swept marks. */
  public static final byte[] FLOORS_KEY = KeyLayout.metadata("floors");
  /** Metadata: what the numbers of the shard's messages add to their revisions; absent unless it has lost writes. */
  public static final byte[] SKIPPED_KEY = KeyLayout.metadata("skipped");

  private OutboxLayout() {}

  /**
   * The messages from one partition to another. A reader that keeps to these bounds passes over no removed record.
   *
   * @param first no message has a lower number
   * @param last the number of the last message
   * @param failure of the first message's last turn, encoded; empty for none
   */
  public record Queue(long first, long last, long pausedUntilMs, Buffer failure) {
    public static Queue of(byte[] stored) {
      WireReader wire = new WireReader(KeyLayout.userValue(stored));
      return new Queue(wire.int64(), wire.int64(), KeyLayout.expiresMs(stored), wire.buffer());
    }

    /** Returns why the last turn of a message has failed, or null. */
    public DeliveryFailure failureOf(long number) {
      DeliveryFailure stored = failure.length() == 0 ? null : DeliveryFailure.of(failure);
      return stored != null && stored.number() == number ? stored : null;
    }

    public byte[] toValue(long revision) {
      return value(revision, pausedUntilMs, new WireWriter().int64(first).int64(last).bytes(failure).toBuffer());
    }
  }

  /**
   * A dead letter.
   *
   * @param message what a retry sends
   * @param refusal encoded
   */
  public record Letter(String receiver, Buffer message, Buffer refusal) {
    public static Letter of(byte[] stored) {
      WireReader wire = new WireReader(KeyLayout.userValue(stored));
      return new Letter(wire.text(), wire.buffer(), wire.buffer());
    }

    public byte[] toValue(long revision, long timeMs) {
      return value(revision, timeMs, new WireWriter().text(receiver).bytes(message).bytes(refusal).toBuffer());
    }
  }

  /** Returns the key of a partition's queue for a receiver. */
  public static byte[] queue(byte[] prefix, String receiver) {
    byte[] name = receiver.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(prefix.length + Short.BYTES + name.length).put(prefix).putShort((short) name.length)
        .put(name).put(0, KeySpace.QUEUE.id()).array();
  }

  /**
   * Returns the key of a queue's message.
   *
   * @param space {@link KeySpace#MESSAGE} or {@link KeySpace#DELAYED}
   */
  public static byte[] message(KeySpace space, byte[] queue, long number) {
    return ByteBuffer.allocate(queue.length + Long.BYTES).put(queue).putLong(number).put(0, space.id()).array();
  }

  /** Returns the two partitions in the key of a queue or of a message. */
  public static QueueName queueName(byte[] key) {
    Buffer peer = KeyLayout.userKey(key);
    return new QueueName(KeyLayout.partition(key), peer.getString(Short.BYTES, Short.BYTES + peer.getShort(0)));
  }

  /** Returns the number in the key of a message or of a dead letter. */
  public static long number(byte[] key) {
    return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
  }

  public static byte[] mark(byte[] prefix, String sender) {
    byte[] key = KeyLayout.key(prefix, Buffer.buffer(sender));
    key[0] = KeySpace.MARK.id();
    return key;
  }

  public static byte[] deadLetter(byte[] prefix, long number) {
    return message(KeySpace.DEAD_LETTER, prefix, number);
  }

  public static byte[] count(byte[] prefix) {
    return KeySpace.OUTBOX_COUNT.key(prefix);
  }

  /** Returns the value of a record with a time. */
  public static byte[] value(long revision, long timeMs, Buffer content) {
    byte[] value = new byte[KeyLayout.EXPIRING_HEADER_BYTES + content.length()];
    KeyLayout.valueHeader(revision, timeMs, value, 0);
    content.getBytes(value, KeyLayout.EXPIRING_HEADER_BYTES);
    return value;
  }

  /** Returns the value of a mark or a count. */
  public static byte[] numberValue(long revision, long number) {
    byte[] value = new byte[KeyLayout.VALUE_HEADER_BYTES + Long.BYTES];
    KeyLayout.valueHeader(revision, value, 0);
    return ByteBuffer.wrap(value).putLong(KeyLayout.VALUE_HEADER_BYTES, number).array();
  }

  /** Returns the number of a mark or a count, which is 0 when the value is null. */
  public static long numberOf(byte[] value) {
    return value == null ? 0 : KeyLayout.int64(Arrays.copyOfRange(value, KeyLayout.VALUE_HEADER_BYTES, value.length));
  }

  public static byte[] totalsValue(OutboxTotals totals) {
    return new WireWriter().int64(totals.queued()).int64(totals.delayed()).int64(totals.dead()).toBytes();
  }

  /** Returns the totals of a value, which may be null. */
  public static OutboxTotals totalsOf(byte[] value) {
    if (value == null) {
      return OutboxTotals.NONE;
    }
    WireReader wire = new WireReader(value);
    return new OutboxTotals(wire.int64(), wire.int64(), wire.int64());
  }
}
