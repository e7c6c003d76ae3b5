package io.borough.impl.command.outbox;

import io.borough.impl.wire.WireFormatException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Says that the messages of some senders below a number have left their queues. A message leaves its queue only when
 * its receiver has taken it, and later messages get higher numbers. So a floor that is true once stays true.
 *
 * <p>A floor names partitions by their points, which are the hashes of their names. Thread: any.
 *
 * @param first the first point of the senders, unsigned
 * @param last their last point
 * @param number the floor of all their queues but the open ones
 * @param open the queues that have a lower floor
 */
public record MessageFloor(long first, long last, long number, List<OpenQueue> open) {
  /**
   * A queue that has messages.
   *
   * @param number no message of the queue has a lower number
   */
  public record OpenQueue(long sender, long receiver, long number) {}

  public MessageFloor {
    if (Long.compareUnsigned(first, last) > 0 || number < 0) {
      throw new WireFormatException("a floor of " + number + " for the points from " + first + " to " + last);
    }
    open = List.copyOf(open);
  }

  /** Returns whether a point is that of one of the senders. */
  public boolean covers(long sender) {
    return Long.compareUnsigned(first, sender) <= 0 && Long.compareUnsigned(sender, last) <= 0;
  }

  /** Returns the number below which one of the senders has no message for a receiver. */
  public long numberOf(long sender, long receiver) {
    long lowest = number;
    for (OpenQueue queue : open) {
      if (queue.sender() == sender && queue.receiver() == receiver) {
        lowest = Math.min(lowest, queue.number());
      }
    }
    return lowest;
  }

  /** Returns the floor for the queues of two floors of the same senders, such as those of two pages. */
  public MessageFloor and(MessageFloor other) {
    return new MessageFloor(first, last, Math.min(number, other.number),
        Stream.concat(open.stream(), other.open.stream()).toList());
  }

  /** Returns the highest floor that follows from this one and names at most so many queues: the oldest ones. */
  public MessageFloor naming(int maxQueues) {
    List<OpenQueue> oldestFirst = open.stream().filter(queue -> queue.number() < number)
        .sorted(Comparator.comparingLong(OpenQueue::number)).toList();
    return oldestFirst.size() <= maxQueues ? new MessageFloor(first, last, number, oldestFirst)
        : new MessageFloor(first, last, oldestFirst.get(maxQueues).number(), oldestFirst.subList(0, maxQueues));
  }
}
