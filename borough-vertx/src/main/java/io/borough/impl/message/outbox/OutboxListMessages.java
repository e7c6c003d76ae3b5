package io.borough.impl.message.outbox;

import io.borough.impl.message.ShardRead;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StorageMessages;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What callers and leaders exchange to list outboxes. Times are those of timers. */
public sealed interface OutboxListMessages extends RecordMessage {
  /** The place of a message in an outbox: the queued ones come first, then by receiver, then by number. */
  record OutboxPlace(boolean delayed, String receiver, long number) {
    private static final Pattern CURSOR = Pattern.compile("([qd])([0-9]{1,19}):(.+)", Pattern.DOTALL);

    /** Returns the place of an {@link io.borough.OutboxMessage#cursor}, or null when the text is none. */
    public static OutboxPlace ofCursor(String cursor) {
      Matcher parts = CURSOR.matcher(cursor);
      if (!parts.matches() || parts.group(3).length() > PartitionHash.MAX_NAME_BYTES) {
        return null;
      }
      long number = Long.parseUnsignedLong(parts.group(2));
      return number < 0 ? null : new OutboxPlace(parts.group(1).equals("d"), parts.group(3), number);
    }
  }

  /**
   * Asks for the next messages of a partition's outbox; answered with {@link OutboxPage}.
   *
   * @param after null for the first ones
   */
  record OutboxRequest(ShardId shard, String partition, @Nullable OutboxPlace after, int limit)
      implements OutboxListMessages, ShardRead {}

  /**
   * A message of an outbox.
   *
   * @param message an encoded {@code StoredMessage}
   * @param timeMs when it was queued; of a delayed message, when it is due
   * @param failure of its last turn, or null
   * @param pausedUntilMs 0 without a failure
   */
  record ListedMessage(OutboxPlace place, Buffer message, long timeMs, @Nullable DeliveryFailure failure,
      long pausedUntilMs) {}

  /** Messages of one moment, and whether more followed them. */
  record OutboxPage(List<ListedMessage> messages, boolean more) implements OutboxListMessages {
    @Override
    public int heldBytes() {
      return messages.stream().mapToInt(each -> StorageMessages.ITEM_BYTES + each.message().length()).sum();
    }
  }

  /** Asks for a partition's dead letters with numbers above one; answered with {@link DeadLettersPage}. */
  record DeadLettersRequest(ShardId shard, String partition, long after, int limit)
      implements OutboxListMessages, ShardRead {}

  /**
   * A dead letter.
   *
   * @param message an encoded {@code StoredMessage}
   * @param refusal an encoded {@code StoredMessage.Refusal}, which has the letter's number
   */
  record ListedLetter(String receiver, Buffer message, Buffer refusal) {}

  /** Dead letters of one moment, and whether more followed them. */
  record DeadLettersPage(List<ListedLetter> letters, boolean more) implements OutboxListMessages {
    @Override
    public int heldBytes() {
      return letters.stream()
          .mapToInt(each -> StorageMessages.ITEM_BYTES + each.message().length() + each.refusal().length()).sum();
    }
  }

  /**
   * Asks for the outboxes of a shard's partitions in the order of their hashes; answered with {@link OutboxesPage}.
   *
   * @param point the hash at which to begin
   * @param after a name of this hash behind which to begin; null for the first one
   * @param prefix the beginning of the names that are wanted
   * @param all false for those alone that have a dead letter or a stuck message
   * @param nowMs by which the ages of messages are measured
   * @param longestWaitMs the highest age that a message is given; null for no bound
   */
  record OutboxesRequest(ShardId shard, long point, @Nullable String after, String prefix, boolean all, long nowMs,
      int limit, @Added @Nullable Long longestWaitMs) implements OutboxListMessages, ShardRead {}

  /** The figures of an {@link io.borough.OutboxSummary}. */
  record ListedOutbox(String partition, long size, int deadLetters, int stuckQueues, long oldestAgeMs) {}

  /** Outboxes of a shard; {@code last} and {@code end} are those of a {@link StorageMessages.PartitionsPage}. */
  record OutboxesPage(ShardId shard, List<ListedOutbox> outboxes, @Nullable String last, @Nullable Long end)
      implements OutboxListMessages {}

  /**
   * Asks the own store how long some of its queues have waited; answered with {@link QueueAges}.
   *
   * @param after the last queue of the page before, or null
   * @param longestWaitMs the highest age that a message is given
   */
  record QueueAgesRequest(ShardId shard, @Nullable QueueName after, long nowMs, int limit, long longestWaitMs)
      implements OutboxListMessages {}

  /**
   * What the first messages of some queues have in sum.
   *
   * @param unstuckAgeMs the age of the oldest message of the queues that are not stuck
   * @param last the queue behind which there may be more, or null
   * @param withStuck a few of the partitions that have the stuck queues
   * @param withDeadLetters a few of the shard's partitions that have dead letters; only in the first page
   */
  record QueueAges(long stuck, long oldestAgeMs, long unstuckAgeMs, @Nullable QueueName last, List<String> withStuck,
      List<String> withDeadLetters) implements OutboxListMessages {
    /** The ages of no queues. */
    public static final QueueAges NONE = new QueueAges(0, 0, 0, null, List.of(), List.of());

    /** Returns the sum of these queues and those of the next page. */
    public QueueAges plus(QueueAges next) {
      return new QueueAges(stuck + next.stuck, Math.max(oldestAgeMs, next.oldestAgeMs),
          Math.max(unstuckAgeMs, next.unstuckAgeMs), next.last,
          Affected.named(Stream.concat(withStuck.stream(), next.withStuck.stream())),
          Affected.named(Stream.concat(withDeadLetters.stream(), next.withDeadLetters.stream())));
    }
  }
}
