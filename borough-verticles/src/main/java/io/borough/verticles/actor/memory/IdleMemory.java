package io.borough.verticles.actor.memory;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Environment;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.probe.Probes;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Bounds the weight of a node's idle actors, and has those evicted that have been idle for longest.
 *
 * <p>Only its own context can evict an actor, and that context may be slow or blocked. So from a quarter above the
 * limit, each holder evicts its own actors, however young they are.
 *
 * <p>Thread: any.
 */
public final class IdleMemory implements MetricSource {
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1); // between two looks at the heap

  private final Environment environment;
  private final IdleLimit limit; // guarded by this
  private final List<Holder> holders = new CopyOnWriteArrayList<>();
  private final AtomicLong bytes = new AtomicLong();
  private final LongAdder displaced = new LongAdder();
  private volatile long limitBytes;
  private volatile long checkedNanos;

  /** The idle actors of one context. */
  public interface Holder {
    /** Returns since when its oldest actor has been idle, if it has one. Any thread. */
    OptionalLong oldestNanos();

    /** Evicts that actor. Thread: its context. */
    void evictOldest();

    /** Calls {@link IdleMemory#trim} on its context soon. Any thread. */
    void trimLater();
  }

  public IdleMemory(Environment environment) {
    this.environment = environment;
    this.limitBytes = Probes.limit("the bytes of idle actors",
        new MemoryPlan(environment.heapBytes()).idleActorBytes(), 4 * ActorWeight.BASE_BYTES);
    this.limit = new IdleLimit(limitBytes, environment.heapBytes());
  }

  public void add(Holder holder) {
    holders.add(holder);
  }

  public void remove(Holder holder) {
    holders.remove(holder);
  }

  /** Counts the weight of an actor that becomes idle, or, if negative, that is idle no longer. */
  public void count(long more) {
    long sum = bytes.addAndGet(more);
    assert sum >= 0 || broken("the idle actors weigh " + sum + " bytes");
  }

  /** Returns whether an actor may become idle. One that exceeds the limit alone would only displace all others. */
  public boolean admits(long weight, long nowNanos) {
    if (Math.abs(nowNanos - checkedNanos) >= CHECK_NANOS) {
      checkHeap(nowNanos);
    }
    if (weight > limitBytes) {
      displaced.increment();
      return false;
    }
    return true;
  }

  private synchronized void checkHeap(long nowNanos) {
    checkedNanos = nowNanos;
    limitBytes = limit.next(environment.heapUse(), bytes.get(), nowNanos);
  }

  /** Evicts actors until the idle ones are within the limit, or has others do so. Thread: the holder's context. */
  public void trim(Holder own) {
    while (bytes.get() > limitBytes) {
      Holder oldest = oldest(own);
      if (oldest != own) {
        oldest.trimLater();
      }
      if (own.oldestNanos().isEmpty() || oldest != own && bytes.get() <= limitBytes + limitBytes / 4) {
        return;
      }
      displaced.increment();
      own.evictOldest();
    }
  }

  private Holder oldest(Holder own) {
    Holder oldest = own;
    OptionalLong earliest = own.oldestNanos();
    for (Holder each : holders) {
      OptionalLong since = each.oldestNanos();
      if (since.isPresent() && (earliest.isEmpty() || since.getAsLong() - earliest.getAsLong() < 0)) {
        oldest = each;
        earliest = since;
      }
    }
    return oldest;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.actors.idle.bytes", "Weight of the actors without requests", bytes::get);
    metrics.register("borough.actors.idle.limit.bytes", "What the actors without requests may weigh now",
        () -> limitBytes);
    metrics.register("borough.actors.displaced.total", "Idle actors evicted for lack of memory", displaced::sum);
  }
}
