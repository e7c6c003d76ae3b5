package io.borough.verticles.actor.memory;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.probe.Probes;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Bounds the state of the actors that a node cannot evict, because they have requests or open streams.
 *
 * <p>An activation reserves the bytes that it is expected to load, and waits while they exceed the limit. One that
 * loads more than was expected is stopped at twice the limit. An activation for which another turn waits goes first and
 * may exceed the limit by half, because that turn's actor may be what fills it. Each further turn in a chain of calls
 * adds half as much again, so that the last actor of the chain finds room.
 *
 * <p>Actors with streams have a limit of their own, because they may stay for hours. So have the stored payloads of
 * timers and of the results of tasks, which would otherwise take the memory that their own actors wait for.
 *
 * <p>Thread: any. Bound: each open request has at most one waiting load.
 */
public final class ActiveMemory implements MetricSource {
  private final long maxBytes;
  private final long maxStreamingBytes;
  private final long maxPayloadBytes;
  private final long countedBytes;
  private final NavigableSet<Load> waiting = new TreeSet<>(
      Comparator.<Load>comparingInt(load -> -load.depth).thenComparingLong(load -> load.number));
  private long queuedLoads; // so far
  private long bytes; // of actors with requests, and of loads
  private long streamingBytes;
  private long payloadBytes;

  /** One attempt to load an actor, with the bytes that are reserved for it. */
  public final class Load {
    private final long expectedBytes;
    private int depth;
    private long number; // in the order of queueing; 0 unless the load was queued
    private Runnable granted;
    private long reservedBytes;
    private volatile long foundBytes;
    private volatile boolean stopped;

    private Load(long expectedBytes) {
      this.expectedBytes = expectedBytes;
    }

    /**
     * Reserves the expected bytes and returns true, or queues the load and returns false.
     *
     * @param callDepth how many turns wait for the actor, each for the next
     * @param whenReserved called with a lock held when a queued load has its bytes
     */
    public boolean reserveOrQueue(int callDepth, Runnable whenReserved) {
      if (expectedBytes == 0) {
        return true;
      }
      synchronized (ActiveMemory.this) {
        depth = callDepth;
        if ((waiting.isEmpty() || waiting.first().depth < depth) && tryReserve()) {
          return true;
        }
        granted = whenReserved;
        number = ++queuedLoads;
        waiting.add(this);
        return false;
      }
    }

    /** An actor that is larger than the limit fits when the others leave half of it. */
    private boolean tryReserve() {
      long limit = 2 * maxBytes - (maxBytes >> depth);
      if (bytes + Math.min(expectedBytes, maxBytes >> Math.max(1, depth)) > limit) {
        return false;
      }
      bytes += expectedBytes;
      reservedBytes = expectedBytes;
      return true;
    }

    /** Passes the reserved bytes on to the actor's weight, and returns their number. */
    long take() {
      if (expectedBytes == 0) {
        return 0;
      }
      synchronized (ActiveMemory.this) {
        long taken = reservedBytes;
        reservedBytes = 0;
        return taken;
      }
    }

    void found(long stateBytes) {
      foundBytes = stateBytes;
    }

    void stop() {
      stopped = true;
    }

    public long expectedBytes() {
      return expectedBytes;
    }

    /** Returns the bytes of the actor's state, as far as it was loaded. */
    public long foundBytes() {
      return foundBytes;
    }

    /** Returns whether the load has failed for lack of memory. */
    public boolean isStopped() {
      return stopped;
    }

    /** Leaves the queue, and frees the bytes that no actor has taken. May be called twice. */
    public void close() {
      if (expectedBytes > 0) {
        synchronized (ActiveMemory.this) {
          waiting.remove(this);
          count(-take(), 0);
        }
      }
    }
  }

  public ActiveMemory(MemoryPlan plan) {
    this.maxBytes = Probes.limit("the bytes of actors with requests", plan.activeActorBytes(), 2_048);
    this.maxStreamingBytes = plan.streamingActorBytes();
    this.maxPayloadBytes = plan.triggerPayloadBytes();
    this.countedBytes = Probes.limit("the least state of an actor that counts", ByteBudget.COUNTED_BYTES, 1);
  }

  /** Returns the failure of a call whose actor finds no memory; the call had no effect. */
  public static BoroughException exhausted() {
    return ErrorCode.OVERLOADED.failure("the node's busy actors hold as much state in memory as they may");
  }

  /** Returns a load without a reservation, which the caller closes. */
  public Load newLoad(long expectedBytes) {
    return new Load(counted(expectedBytes));
  }

  /** Returns what an actor's state counts as. Small ones never wait: the open requests bound their number. */
  public long counted(long stateBytes) {
    return stateBytes < countedBytes ? 0 : stateBytes;
  }

  /** Counts bytes that cannot be refused, or frees bytes. */
  synchronized void count(long more, long moreStreaming) {
    bytes += more;
    streamingBytes += moreStreaming;
    assert bytes >= 0 && streamingBytes >= 0 || broken("the actors free more bytes than they have counted");
    while (more <= 0 && !waiting.isEmpty() && waiting.first().tryReserve()) {
      waiting.pollFirst().granted.run();
    }
  }

  /** Counts more bytes of a load, or returns false. A load goes on in any case while the others are in the limit. */
  synchronized boolean tryGrow(long ownBytes, long more) {
    if (bytes + more > 2 * maxBytes && bytes - ownBytes > maxBytes) {
      return false;
    }
    bytes += more;
    return true;
  }

  /** Counts an actor's state as that of an actor with streams, or returns false. */
  synchronized boolean tryStream(long stateBytes) {
    if (streamingBytes > 0 && streamingBytes + stateBytes > maxStreamingBytes) {
      return false;
    }
    count(-stateBytes, stateBytes);
    return true;
  }

  /** Counts the payload of a trigger's turn, or returns false. */
  public synchronized boolean tryHoldPayload(long more) {
    if (payloadBytes > 0 && payloadBytes + more > maxPayloadBytes) {
      return false;
    }
    payloadBytes += more;
    return true;
  }

  public synchronized void releasePayloads(long fewer) {
    payloadBytes -= fewer;
    assert payloadBytes >= 0 || broken("more bytes of payloads are freed than were counted");
  }

  private synchronized long allBytes() {
    return bytes + streamingBytes + payloadBytes;
  }

  private synchronized long waitingLoads() {
    return waiting.size();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.actors.active.bytes", "State of the actors with requests or streams", this::allBytes);
    metrics.register("borough.actors.waiting", "Activations that wait for memory", this::waitingLoads);
  }
}
