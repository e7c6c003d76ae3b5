package io.borough.verticles.shard.write;

import static io.borough.impl.invariant.Invariants.broken;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts what each partition takes of the capacity for a shard's waiting writes, so that a full shard refuses the
 * writes of the partition that takes most. A partition's share is the larger of its parts of the commands and of the
 * bytes.
 *
 * <p>Partitions with several writes are kept in classes by the power of two of their share, so that finding a large one
 * needs no search. Thread: the event loop. Bound: the waiting writes.
 */
final class WriteShares {
  private final long maxCommands;
  private final long maxBytes;
  private final Map<String, Share> shares = new HashMap<>();
  private final List<Set<Share>> classes = new ArrayList<>(); // the largest shares first

  private final class Share {
    private final String partition;
    private int commands;
    private long bytes;
    private Set<Share> filed; // null with less than two writes

    Share(String partition) {
      this.partition = partition;
    }

    double size() {
      return Math.max((double) commands / maxCommands, (double) bytes / maxBytes);
    }
  }

  WriteShares(long maxCommands, long maxBytes) {
    this.maxCommands = maxCommands;
    this.maxBytes = maxBytes;
  }

  /** Counts a write that begins to wait, with 1, or that waits no longer, with -1. */
  void count(String partition, int change, int bytes) {
    Share share = shares.computeIfAbsent(partition, Share::new);
    share.commands += change;
    share.bytes += (long) change * bytes;
    assert share.commands > 0 && share.bytes > 0 || share.commands == 0 && share.bytes == 0
        || broken("a partition has " + share.commands + " waiting writes of " + share.bytes + " bytes");
    Set<Share> next = share.commands < 2 ? null : classOf(share);
    if (next != share.filed) {
      if (share.filed != null) {
        share.filed.remove(share);
      }
      if (next != null) {
        next.add(share);
      }
      share.filed = next;
    }
    if (share.commands == 0) {
      shares.remove(partition);
    }
  }

  private Set<Share> classOf(Share share) {
    int index = Math.max(0, -Math.getExponent(share.size()));
    while (classes.size() <= index) {
      classes.add(new LinkedHashSet<>());
    }
    return classes.get(index);
  }

  /**
   * Returns a partition that has more than half of the largest share, and would still have more than another partition
   * without one of its writes; or null.
   */
  String largerThan(String partition) {
    Share own = shares.get(partition);
    for (Set<Share> each : classes) {
      if (!each.isEmpty()) {
        Share large = each.iterator().next();
        double left = large.size() * (large.commands - 1) / large.commands;
        return own == null || left > own.size() ? large.partition : null;
      }
    }
    return null;
  }

  /** Asserts that the shares add up to the writes that wait. */
  boolean checkTotals(int commands, long bytes) {
    assert shares.size() <= commands && shares.values().stream().mapToInt(share -> share.commands).sum() == commands
        && shares.values().stream().mapToLong(share -> share.bytes).sum() == bytes
        || broken("the partitions' shares do not add up to " + commands + " writes of " + bytes + " bytes");
    return true;
  }

  void clear() {
    shares.clear();
    classes.clear();
  }
}
