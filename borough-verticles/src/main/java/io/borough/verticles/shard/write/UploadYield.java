package io.borough.verticles.shard.write;

import io.borough.impl.client.call.UploadPace;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.transport.Inbound;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Makes the uploads of one shard yield to its other writes, which would wait behind megabytes of parts.
 *
 * <p>A write is <i>open</i> from when it is queued until it is applied. When a small write and a part are open at
 * once, the uploads yield for their next {@value #YIELD_BYTES} bytes. Their replies then ask for small parts. And
 * they take turns: a part waits here while {@value #OPEN_BYTES} bytes of parts are open, and other writes pass it.
 * The writes of uploads make nobody yield.
 *
 * <p>No upload starves, because a part passes whenever none is open. None fails here either: a part also passes
 * when it has waited for a quarter of its time, or finds no capacity here.
 *
 * <p>Thread: the event loop.
 *
 * @see "docs/internals/blobs.md"
 */
final class UploadYield {
  static final int YIELD_BYTES = 4 << 20;
  static final int OPEN_BYTES = 256 << 10;

  private static final int MIN_PART_BYTES = 16 << 10; // smaller writes of uploads, such as renewals, delay nobody
  private static final int WAITS_PER_TIMEOUT = 4;

  private final int maxOpenBytes = Probes.limit("the open bytes of uploads that yield", OPEN_BYTES, 1);
  private final Queue<Held> held = new ArrayDeque<>();
  private final Queue<Open> open = new ArrayDeque<>();
  private long heldBytes;
  private long openBytes;
  private long smallWrite; // the number of the last small write while that is open; otherwise 0
  private long yieldBytes; // of parts, until the uploads have their full rate again

  private record Held(Inbound<WriteRequest> part, long untilNanos) {}

  /** An open part, with its place in the order of all writes. */
  private record Open(long number, int bytes) {}

  /** Returns whether the uploads yield now. */
  boolean yields() {
    return yieldBytes > 0;
  }

  /** Keeps a write for {@link #next} if it is a part that must wait, unless the kept parts would exceed a bound. */
  boolean holds(Inbound<WriteRequest> write, long maxBytes) {
    if (!isPart(write.message()) || held.isEmpty() && mayPass(write) || heldBytes + bytesOf(write) > maxBytes) {
      return false;
    }
    Probes.reached("a part of an upload waits for small writes");
    long nowNanos = write.ticker().nanos();
    held.add(new Held(write, nowNanos + (write.deadlineNanos() - nowNanos) / WAITS_PER_TIMEOUT));
    heldBytes += bytesOf(write);
    return true;
  }

  /** Notes a write that was queued for the log, with its place in the order of all writes. */
  void queued(WriteRequest write, long number) {
    int bytes = write.command().length;
    if (isPart(write)) {
      open.add(new Open(number, bytes));
      openBytes += bytes;
      yieldBytes = Math.max(0, yieldBytes - bytes);
    } else if (!write.isOfUpload() && !write.isOfLeader() && bytes < UploadPace.SMALL_PART_BYTES) {
      smallWrite = number;
    }
    if (smallWrite > 0 && !open.isEmpty()) {
      yieldBytes = YIELD_BYTES;
    }
  }

  /**
   * Returns a part that may be queued now, or null.
   *
   * @param oldestWrite the number of the oldest write that is not applied
   * @param hurried whether no part is to wait
   */
  Inbound<WriteRequest> next(long oldestWrite, boolean hurried) {
    while (!open.isEmpty() && open.peek().number() < oldestWrite) {
      openBytes -= open.remove().bytes();
    }
    smallWrite = smallWrite < oldestWrite ? 0 : smallWrite;
    if (held.isEmpty()) {
      return null;
    }
    boolean firstPasses = hurried || mayPass(held.peek().part());
    long nowNanos = held.peek().part().ticker().nanos();
    for (Iterator<Held> all = held.iterator(); all.hasNext();) {
      Held each = all.next();
      if (firstPasses || nowNanos - each.untilNanos() >= 0) {
        all.remove();
        heldBytes -= bytesOf(each.part());
        return each.part();
      }
    }
    return null;
  }

  /** Forgets all, and returns the parts that have waited. */
  List<Inbound<WriteRequest>> clear() {
    List<Inbound<WriteRequest>> parts = held.stream().map(Held::part).toList();
    held.clear();
    open.clear();
    heldBytes = 0;
    openBytes = 0;
    smallWrite = 0;
    yieldBytes = 0;
    return parts;
  }

  /** Returns the bytes of the parts that wait here. */
  long heldBytes() {
    return heldBytes;
  }

  private boolean mayPass(Inbound<WriteRequest> part) {
    return !yields() || open.isEmpty() || openBytes + bytesOf(part) <= maxOpenBytes;
  }

  private static boolean isPart(WriteRequest write) {
    return write.isOfUpload() && write.command().length >= MIN_PART_BYTES;
  }

  private static int bytesOf(Inbound<WriteRequest> part) {
    return part.message().command().length;
  }
}
