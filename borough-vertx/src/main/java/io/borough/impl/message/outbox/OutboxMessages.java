package io.borough.impl.message.outbox;

import io.borough.impl.command.outbox.MessageFloor;
import io.borough.impl.command.outbox.OutboxSweep.Mark;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.ShardRead;
import io.borough.impl.message.StorageMessages;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** What nodes and their services exchange to bring the messages of turns from an outbox to their receiver. */
public sealed interface OutboxMessages extends RecordMessage {
  /** Names the queue of the messages from one partition to another. */
  record QueueName(String sender, String receiver) {}

  /**
   * Why the turn of a message has failed. The sender's store keeps it, in the form of {@link #toBuffer}.
   *
   * @param number the message's
   * @param failures how many of its turns have failed in a row
   * @param text the message of the last failure
   * @param refusal when not null, the receiver's actor is not called again: the next delivery stores this refusal
   */
  record DeliveryFailure(long number, int failures, String text, @Nullable HandlerRefusal refusal) {
    /** Begins the text of a wait. It is part of the format, because released nodes store it and decide by it. */
    private static final String WAIT = "the message waits for ";

    /** Returns the beginning of the text of a {@linkplain #isWait wait}. */
    public static String waitingFor(String awaited) {
      return WAIT + awaited;
    }

    /** Returns a failure's text as that of a wait: for the receiver, unless the text names what is awaited. */
    public static String asWait(String text) {
      return text.startsWith(WAIT) ? text : waitingFor("its receiver: " + text);
    }

    /** Returns whether the message only waits for code that can take it, which uses up none of its attempts. */
    public boolean isWait() {
      return text.startsWith(WAIT);
    }

    public Buffer toBuffer() {
      WireWriter wire = new WireWriter();
      RecordCodec.of(DeliveryFailure.class).write(wire, this);
      return wire.toBuffer();
    }

    /** Reads a stored failure. */
    public static DeliveryFailure of(Buffer stored) {
      return RecordCodec.of(DeliveryFailure.class).read(new WireReader(stored));
    }
  }

  /**
   * A message as its queue has it.
   *
   * @param message an encoded {@code StoredMessage}
   * @param failure of its last turn, or null
   */
  record QueuedMessage(String sender, long number, Buffer message, @Nullable DeliveryFailure failure) {
    /** Returns roughly what the message keeps in memory. */
    public int bytes() {
      return StorageMessages.ITEM_BYTES + sender.length() + message.length()
          + (failure == null ? 0 : failure.text().length())
          + (failure == null || failure.refusal() == null ? 0 : failure.refusal().heldBytes());
    }
  }

  /**
   * Has messages run their turns, on the node that leads the receiver's shard; answered with {@link Delivered} when the
   * outcomes are stored. May be sent any number of times.
   *
   * @param messages one or more; those of one sender in the order of their numbers, and without a gap
   */
  record Deliver(ShardId shard, String receiver, List<QueuedMessage> messages) implements OutboxMessages {
    @Override
    public int heldBytes() {
      return (int) Math.min(Integer.MAX_VALUE, messages.stream().mapToLong(QueuedMessage::bytes).sum());
    }
  }

  /**
   * Tells what has become of the messages of a {@link Deliver}. What has neither arrived nor failed is delivered again.
   *
   * @param arrived for each message, whether the receiver's mark has passed it
   * @param failures at most one for each sender
   * @param floors for each message, the receiver's floor if the message lies below it, or 0; may be empty if all are 0
   */
  record Delivered(List<Boolean> arrived, List<DeliveryFailure> failures, @Added List<Long> floors)
      implements OutboxMessages {
    /** Creates the outcome of messages of which none lies below its floor. */
    public Delivered(List<Boolean> arrived, List<DeliveryFailure> failures) {
      this(arrived, failures, List.of());
    }

    /** Returns whether the message at an index lies below its floor. */
    public boolean isBelowFloor(int index) {
      return index < floors.size() && floors.get(index) != 0;
    }
  }

  /** Asks the own store for a partition's marks of some senders; answered with {@link Marks}. */
  record MarksRequest(ShardId shard, String receiver, List<String> senders) implements OutboxMessages {}

  /**
   * What a partition has taken of each sender.
   *
   * @param numbers up to which it has taken the sender's messages, by their mark or their floor
   * @param floors 0 for a sender without one
   */
  record Marks(List<Long> numbers, List<Long> floors) implements OutboxMessages {}

  /**
   * Asks the own store which marks it has; answered with {@link StoredMarks}.
   *
   * @param after the last mark of the page before, or null
   */
  record StoredMarksRequest(ShardId shard, @Nullable Mark after, int limit) implements OutboxMessages {}

  /**
   * A mark as the store has it.
   *
   * @param revision of the write that has set it
   */
  record StoredMark(Mark name, long number, long revision) {}

  /** A page of marks; the last page is shorter than the limit. */
  record StoredMarks(List<StoredMark> marks) implements OutboxMessages {}

  /**
   * Asks a shard for the floor of its partitions' messages to some receivers; answered with {@link FloorPage}.
   *
   * @param point of one sender, which the shard must hold
   * @param after the last queue of the page before, or null
   * @param limit how many queues are read
   * @param maxNamed how many queues the floor may name
   */
  record FloorRequest(ShardId shard, long point, Arc receivers, @Nullable QueueName after, int limit, int maxNamed)
      implements OutboxMessages, ShardRead {}

  /**
   * The floor of one page of a shard's queues.
   *
   * @param last the last queue that was read; null on the last page
   */
  record FloorPage(MessageFloor floor, @Nullable QueueName last) implements OutboxMessages {}

  /** The place in a queue behind a message, or 0 for its beginning. */
  record QueueCursor(String sender, long after) {}

  /** The queues from which one delivery to a receiver is made. */
  record ReceiverCursors(String receiver, List<QueueCursor> queues) {}

  /**
   * Asks the own store for the next messages of some receivers; answered with {@link Batches}.
   *
   * @param nowMs the time of timers, by which queues are paused
   * @param maxMessages for each receiver
   * @param maxBatchBytes for each receiver, after which no further message is read
   * @param maxBytes for all receivers, likewise
   */
  record BatchesRequest(ShardId shard, List<ReceiverCursors> receivers, long nowMs, int maxMessages, long maxBatchBytes,
      long maxBytes) implements OutboxMessages {}

  /**
   * What was read of one queue.
   *
   * @param more whether the queue has further messages, which are not paused
   * @param pausedUntilMs 0 unless the queue is paused
   */
  record QueuePage(List<QueuedMessage> messages, boolean more, long pausedUntilMs) {}

  /** The pages of one receiver's first queues, in the order of the request. The other queues were not read. */
  record Batch(List<QueuePage> queues) {}

  /** A batch for each receiver, in the order of the request. */
  record Batches(List<Batch> batches) implements OutboxMessages {}

  /**
   * Asks the own store which queues have messages; answered with {@link Queues}.
   *
   * @param after the last queue of the page before, or null
   */
  record QueuesRequest(ShardId shard, @Nullable QueueName after, int limit) implements OutboxMessages {}

  /**
   * A queue that has messages.
   *
   * @param pausedUntilMs by the time of timers; 0 when no message of it has failed
   */
  record WaitingQueue(QueueName name, long pausedUntilMs) {}

  /** A page of queues; the last page is shorter than the limit. */
  record Queues(List<WaitingQueue> queues) implements OutboxMessages {}

  /**
   * Asks the own store for the delayed messages that are due, the oldest first; answered with {@link DueMessages}.
   *
   * @param sender null for all senders; their page also ends at a bound in bytes
   */
  record DueMessagesRequest(ShardId shard, long upToMs, int limit, @Nullable String sender) implements OutboxMessages {}

  /**
   * Asks this node, as the leader, for a sender's next delayed messages, which the sender's turns then release
   * themselves; answered with {@link DueReleased}.
   *
   * @param room how many due messages the reply may have. If more are due, or large ones, the leader releases them
   *     first
   * @param ahead how many messages the reply may have that are not due yet
   */
  record ReleaseDue(ShardId shard, String sender, int room, int ahead) implements OutboxMessages {}

  /**
   * The delayed messages of a sender that are left, the oldest first.
   *
   * @param next all that are due before {@code untilMs}
   * @param nowMs the time of timers at the request, which is before {@code untilMs}
   * @param nanos the node's monotonic clock at that time
   */
  record DueReleased(List<DueMessage> next, long untilMs, long nowMs, long nanos) implements OutboxMessages {}

  /**
   * A delayed message that is due.
   *
   * @param bytes of its stored value
   */
  record DueMessage(QueueName queue, long number, long dueMs, int bytes) {}

  /** A page of delayed messages. */
  record DueMessages(List<DueMessage> messages) implements OutboxMessages {}
}
