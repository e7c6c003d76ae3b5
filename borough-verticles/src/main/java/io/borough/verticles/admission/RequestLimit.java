package io.borough.verticles.admission;

import io.borough.impl.memory.MemoryPlan;
import io.borough.options.BoroughOptions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the memory of a node's requests to actors and handlers, whatever their deadlines. Each instance may have
 * {@code maxRequestsInFlight} of them. If that option is 0, each has 1,024, and all instances share further room, which
 * follows the heap.
 *
 * <p>Thread: any.
 */
public final class RequestLimit {
  private final int perInstance;
  private final long shared;
  private final Set<Count> sharing = ConcurrentHashMap.newKeySet(); // those above perInstance

  /**
   * Creates the limit of a node.
   *
   * @param shared how many further requests all instances have together
   */
  public RequestLimit(int perInstance, long shared) {
    this.perInstance = perInstance;
    this.shared = shared;
  }

  /** Returns the limit of a node. */
  public static RequestLimit of(BoroughOptions options, MemoryPlan memory) {
    int fixed = options.getMaxRequestsInFlight();
    return new RequestLimit(MemoryPlan.openRequests(fixed), fixed == 0 ? memory.waitingRequests() : 0);
  }

  public int perInstance() {
    return perInstance;
  }

  /** Returns whether no instance may exceed {@link #perInstance}. */
  public boolean isFixed() {
    return shared == 0;
  }

  /** Returns the count of a new instance, which needs no close. */
  public Count newCount() {
    return new Count();
  }

  private long sharedTaken() {
    long taken = 0;
    for (Count each : sharing) {
      taken += Math.max(0, each.get() - perInstance);
    }
    return taken;
  }

  /** The requests of one instance that have no answer yet. */
  public final class Count {
    private final AtomicInteger requests = new AtomicInteger();

    private Count() {}

    public int get() {
      return requests.get();
    }

    /** Returns whether one more request fits. */
    public boolean hasRoom() {
      return get() < perInstance || !isFixed() && sharedTaken() < shared;
    }

    /** Counts a request if it fits, or returns false. */
    public boolean tryTake() {
      if (take() <= perInstance || !isFixed() && sharedTaken() <= shared) {
        return true;
      }
      release();
      return false;
    }

    /** Counts a request although it may not fit, and returns the new count. */
    public int take() {
      int now = requests.incrementAndGet();
      if (now > perInstance && !isFixed()) {
        sharing.add(this);
      }
      return now;
    }

    public void release() {
      if (requests.decrementAndGet() == perInstance) {
        sharing.remove(this); // if a take has come in between, the next one adds this count again
      }
    }
  }
}
