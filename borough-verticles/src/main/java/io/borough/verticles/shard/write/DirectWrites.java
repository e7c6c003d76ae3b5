package io.borough.verticles.shard.write;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.probe.Probes;
import java.util.Arrays;

/**
 * The numbers of the last direct writes to a shard's partitions: those that no turn has made. An actor whose partition
 * has another number than before does not know what was written.
 *
 * <p>A partition that was asked for has a number of its own from then on. The others share one with all partitions of
 * their slot, so that a direct write costs little memory and time however many partitions there are. So the number of a
 * partition may rise without a write to it, when it was not asked for yet or long ago, and never stays after one.
 *
 * <p>Thread: the event loop. Bound: {@value #KNOWN} numbers for each of {@value #SLOTS} slots, 1 MiB.
 */
final class DirectWrites {
  private static final int SLOTS = 4_096;
  private static final int KNOWN = 16;

  private final long[] last = new long[SLOTS];
  private final long[][] known = new long[SLOTS][]; // hashes and numbers in turn, the last asked first; null for none

  /**
   * Notes a write.
   *
   * @param partition the hash of the partition's name
   * @param number greater than all before it
   */
  void add(long partition, long number) {
    int slot = slot(partition);
    assert number > last[slot] || broken("direct write " + number + " follows direct write " + last[slot]);
    last[slot] = number;
    int at = find(known[slot], partition);
    if (at >= 0) {
      known[slot][at + 1] = number;
    }
  }

  /** Returns the number of the last write to a partition, or a later one when it was not asked for lately. */
  long of(long partition) {
    int slot = slot(partition);
    long[] numbers = known[slot];
    int at = find(numbers, partition);
    if (at == 0) {
      return numbers[1];
    }
    long number = at < 0 ? last[slot] : numbers[at + 1];
    if (at < 0) { // takes a new place, or that of the partition that was not asked for the longest
      int length = numbers == null ? 0 : numbers.length;
      at = Math.min(length, 2 * KNOWN - 2);
      numbers = length > at ? numbers : numbers == null ? new long[2] : Arrays.copyOf(numbers, length + 2);
      known[slot] = numbers;
    }
    System.arraycopy(numbers, 0, numbers, 2, at);
    numbers[0] = partition;
    numbers[1] = number;
    assert number == peek(partition) || broken("asking for the last direct write changes its number to " + number);
    return number;
  }

  /** Returns what {@link #of} would, and changes nothing. */
  long peek(long partition) {
    int slot = slot(partition);
    int at = find(known[slot], partition);
    return at < 0 ? last[slot] : known[slot][at + 1];
  }

  private static int find(long[] numbers, long partition) {
    for (int i = 0; numbers != null && i < numbers.length; i += 2) {
      if (numbers[i] == partition) {
        return i;
      }
    }
    return -1;
  }

  private static int slot(long partition) {
    return ((int) partition & SLOTS - 1) % Probes.limit("the slots of direct writes", SLOTS, 64);
  }
}
