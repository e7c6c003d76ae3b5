package io.borough.verticles.storage.outbox;

import io.borough.error.ErrorCode;
import io.borough.impl.command.outbox.MessageFloor;
import io.borough.impl.command.outbox.MessageFloor.OpenQueue;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The floors of the messages to one shard's partitions. They replace the marks that lie below them, so the floor of a
 * queue never falls. Immutable.
 *
 * @param floors in the order of their senders' points, which do not overlap
 */
public record MessageFloors(List<MessageFloor> floors) implements RecordMessage {
  /** The floors of a shard that has swept no mark. */
  public static final MessageFloors NONE = new MessageFloors(List.of());

  /**
   * Reads the value of {@link OutboxLayout#FLOORS_KEY}, which may be null.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static MessageFloors of(byte[] stored) {
    try {
      return stored == null ? NONE : RecordCodec.of(MessageFloors.class).read(new WireReader(stored));
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the floors of messages are unreadable: " + e.getMessage(), e);
    }
  }

  /** Returns the number below which a receiver has taken all messages of a sender; 0 when none is known. */
  public long numberOf(String sender, String receiver) {
    if (floors.isEmpty()) {
      return 0;
    }
    long point = PartitionHash.of(sender);
    int low = 0;
    int high = floors.size() - 1;
    while (low < high) { // the first floor that ends at or after the point
      int middle = low + high >>> 1;
      if (isBefore(floors.get(middle).last(), point)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return floors.get(low).covers(point) ? floors.get(low).numberOf(point, PartitionHash.of(receiver)) : 0;
  }

  /** Returns the floors that give each queue the higher of its present number and that of another floor. */
  public MessageFloors raisedTo(MessageFloor next) {
    List<MessageFloor> raised = new ArrayList<>();
    MessageFloor rest = next; // its senders behind those of the floors so far, or null
    for (MessageFloor former : floors) {
      if (isBefore(former.last(), next.first()) || isBefore(next.last(), former.first())) {
        raised.add(former);
        continue;
      }
      if (isBefore(former.first(), next.first())) {
        raised.add(higher(former, former, former.first(), next.first() - 1));
      } else if (isBefore(rest.first(), former.first())) {
        raised.add(higher(next, next, rest.first(), former.first() - 1));
      }
      raised.add(higher(former, next, isBefore(former.first(), next.first()) ? next.first() : former.first(),
          isBefore(former.last(), next.last()) ? former.last() : next.last()));
      if (isBefore(next.last(), former.last())) {
        raised.add(higher(former, former, next.last() + 1, former.last()));
      }
      rest = isBefore(former.last(), next.last()) ? higher(next, next, former.last() + 1, next.last()) : null;
    }
    if (rest != null) {
      raised.add(rest);
    }
    raised.sort((one, other) -> Long.compareUnsigned(one.first(), other.first()));
    return new MessageFloors(List.copyOf(raised));
  }

  /** Returns the higher of two floors for each queue of some senders, whom both cover. */
  private static MessageFloor higher(MessageFloor one, MessageFloor other, long first, long last) {
    long number = Math.max(one.number(), other.number());
    return new MessageFloor(first, last, number, Stream.concat(one.open().stream(), other.open().stream())
        .filter(queue -> !isBefore(queue.sender(), first) && !isBefore(last, queue.sender()))
        .map(queue -> new OpenQueue(queue.sender(), queue.receiver(), Math.max(
            one.numberOf(queue.sender(), queue.receiver()), other.numberOf(queue.sender(), queue.receiver()))))
        .filter(queue -> queue.number() < number).distinct().toList());
  }

  private static boolean isBefore(long point, long other) {
    return Long.compareUnsigned(point, other) < 0;
  }
}
