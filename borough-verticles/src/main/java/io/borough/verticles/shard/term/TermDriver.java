package io.borough.verticles.shard.term;

import io.borough.impl.async.Scheduler;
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
public abstract class TermDriver<W extends TermDriver.Work> {
  private final Messenger messenger;
  private final Scheduler scheduler;
  private final long pollMs;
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
  protected abstract W begin(Replica group, long term);

  /** Returns whether this node does none of the work for now, even for the shards that it leads. */
  protected boolean isHeld() {
    return false;
  }

  protected final LedTerm ledTerm(Replica group, long term, LedTerm.LateResults late) {
    return new LedTerm(group, term, late, messenger, scheduler, pollMs);
  }

  /** Returns the work for a shard, or null. */
  protected final W workOf(Replica group) {
    return shards.get(group);
  }

  protected final Collection<W> allWork() {
    return shards.values();
  }

  /** Begins or ends the work for a shard, as its leadership is now, and does what is due. */
  public final void poll(Replica group) {
    boolean rests = group.isClosed() || group.shard().isSystem() || isHeld() || group.isUntrimmed();
    long term = rests ? Replica.NO_TERM : group.servingTerm();
    if (shards.containsKey(group) && shards.get(group).led().term() != term) {
      remove(group);
    }
    if (term != Replica.NO_TERM) {
      shards.computeIfAbsent(group, led -> begin(led, term)).poll();
    }
  }

  /** Ends the work for a shard. */
  public final void remove(Replica group) {
    W former = shards.remove(group);
    if (former != null) {
      former.led().end();
      former.end();
    }
  }

  /** Ends the work for all shards. */
  public final void stop() {
    List.copyOf(shards.keySet()).forEach(this::remove);
  }
}
