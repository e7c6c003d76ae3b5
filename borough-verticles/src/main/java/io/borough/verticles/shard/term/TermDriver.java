package io.borough.verticles.shard.term;

import io.borough.impl.async.Scheduler;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.shard.replica.Replica;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Has one piece of work for each term in which this node leads a data shard. It has none while the shard is
 * untrimmed, since the work would find records of the other half.
 *
 * <p>Thread: the event loop.
 */
public abstract class TermDriver<W extends TermDriver.Work> implements ShardFeature {
  private final Messenger messenger;
  private final Scheduler scheduler;
  private final long pollMs;
  private final OwnerThread owner = new OwnerThread();
  private final Map<Replica, W> shards = new LinkedHashMap<>();

  /** The work for one shard during one term. */
  public interface Work {
    LedTerm led();

    /** Does what has become due. */
    void poll();

    /** Releases what the work holds. Its term has ended. */
    void end();
  }

  /**
   * Creates a driver.
   *
   * @param pollMs the longest time between two calls of {@link #poll}
   */
  protected TermDriver(Messenger messenger, Scheduler scheduler, long pollMs) {
    this.messenger = messenger;
    this.scheduler = scheduler;
    this.pollMs = pollMs;
  }

  /** Returns the work of a term that begins. */
  protected abstract W begin(Replica replica, long term);

  /** Returns whether this node does none of the work for now, even for the shards that it leads. */
  protected boolean isHeld() {
    return false;
  }

  protected final LedTerm ledTerm(Replica replica, long term, LedTerm.LateResults late) {
    return new LedTerm(replica, term, late, messenger, scheduler, pollMs, owner);
  }

  /** Returns the work for a shard, or null. */
  protected final W workOf(Replica replica) {
    return shards.get(replica);
  }

  protected final Collection<W> allWork() {
    return shards.values();
  }

  /** Begins or ends the work for a shard, as its leadership is now, and does what is due. */
  @Override
  public final void poll(Replica replica) {
    assert owner.isCurrent();
    boolean rests = replica.isClosed() || replica.shard().isSystem() || isHeld() || replica.isUntrimmed();
    long term = rests ? Replica.NO_TERM : replica.servingTerm();
    if (shards.containsKey(replica) && shards.get(replica).led().term() != term) {
      remove(replica);
    }
    if (term != Replica.NO_TERM) {
      shards.computeIfAbsent(replica, led -> begin(led, term)).poll();
    }
  }

  @Override
  public final void changed(Replica replica) {
    poll(replica);
  }

  @Override
  public final void remove(Replica replica) {
    W former = shards.remove(replica);
    if (former != null) {
      former.led().end();
      former.end();
    }
  }

  @Override
  public final void stop() {
    List.copyOf(shards.keySet()).forEach(this::remove);
  }
}
