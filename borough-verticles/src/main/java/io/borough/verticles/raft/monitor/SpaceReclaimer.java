package io.borough.verticles.raft.monitor;

import io.borough.error.StorageException;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import io.borough.verticles.statemachine.ShardStore.Reclaimed;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Makes this node's replicas return the disk space that their data does not need, whether or not they are written to.
 * Each replica does that for itself, leader or follower: nothing of it is in the log.
 *
 * <p>The replicas take steps in turn. A step examines or compacts a part of the store; after a compaction and after the
 * last step, the snapshot is renewed and the log is purged. Thread: the event loop; steps run on a worker. Bounds: one
 * step at a time, and examining takes a tenth of the time unless a disk is full.
 */
public final class SpaceReclaimer implements GroupMonitor {
  private static final Logger LOG = EscapingLogger.of(SpaceReclaimer.class);

  private static final long URGENT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int REST_PER_WORK = 9;

  private final Vertx vertx;
  private final Executor eventLoop;
  private final Executor workers;
  private final DiskSpaceGuard space;
  private final Predicate<HostedGroup> hasFullFollower;
  private final long intervalNanos;
  private final Ticker ticker;
  private final Set<HostedGroup> waiting = new LinkedHashSet<>();
  private long checkedNanos;
  private boolean busy; // with a step, or the rest after it

  public SpaceReclaimer(Vertx vertx, Executor eventLoop, Executor workers, DiskSpaceGuard space,
      Predicate<HostedGroup> hasFullFollower, long reclaimMs, Ticker ticker) {
    this.vertx = vertx;
    this.eventLoop = eventLoop;
    this.workers = workers;
    this.space = space;
    this.hasFullFollower = hasFullFollower;
    this.ticker = ticker;
    this.checkedNanos = ticker.nanos();
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(reclaimMs);
  }

  /** Begins a check of every replica when one is due. */
  @Override
  public void poll(Collection<HostedGroup> groups) {
    long sinceNanos = ticker.nanos() - checkedNanos;
    if (sinceNanos >= intervalNanos || sinceNanos >= URGENT_NANOS && groups.stream().anyMatch(this::isUrgent)) {
      checkedNanos = ticker.nanos();
      waiting.removeIf(HostedGroup::isClosed);
      waiting.addAll(groups);
      next();
    }
  }

  /** A leader hurries for a full follower too: that follower gets entries again when the leader's store has shrunk. */
  private boolean isUrgent(HostedGroup group) {
    return space.isFull() || hasFullFollower.test(group);
  }

  private void next() {
    if (busy || waiting.isEmpty()) {
      return;
    }
    Iterator<HostedGroup> first = waiting.iterator();
    HostedGroup group = first.next();
    first.remove();
    boolean urgent = isUrgent(group);
    busy = true;
    workers.execute(() -> {
      long begunNanos = ticker.nanos();
      Reclaimed done = step(group, urgent);
      long workNanos = done == Reclaimed.EXAMINED && !urgent ? ticker.nanos() - begunNanos : 0;
      eventLoop.execute(() -> rest(group, done, Math.min(intervalNanos, REST_PER_WORK * workNanos)));
    });
  }

  private void rest(HostedGroup group, Reclaimed done, long nanos) {
    if (done != Reclaimed.NOTHING) {
      waiting.add(group);
    }
    vertx.setTimer(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)), timer -> eventLoop.execute(() -> {
      busy = false;
      next();
    }));
  }

  /** Runs on a worker. A step that fails is tried again at the next check. */
  private Reclaimed step(HostedGroup group, boolean urgent) {
    if (group.isClosed()) {
      return Reclaimed.NOTHING;
    }
    try {
      Reclaimed done = reclaimStore(group, urgent);
      if (done != Reclaimed.EXAMINED) {
        // Under load every check would find a reason for a snapshot, during which no entry is applied.
        group.stateMachine().trim(urgent, urgent || done == Reclaimed.COMPACTED ? 0 : intervalNanos);
      }
      return done;
    } catch (IOException | RuntimeException | Error e) { // an error too, or no replica would be checked again
      if (!group.isClosed()) {
        LOG.warn("shard {}: disk space was not reclaimed: {}", group.shard(), e.toString());
      }
      return Reclaimed.NOTHING;
    }
  }

  private Reclaimed reclaimStore(HostedGroup group, boolean urgent) {
    try {
      return group.stateMachine().store().reclaim(space.roomBytes(), urgent);
    } catch (UnavailableException e) { // the store was closed, or replaced by a snapshot
      return Reclaimed.NOTHING;
    } catch (StorageException e) { // the log and the snapshots can still be trimmed
      LOG.warn("shard {}: the store was not compacted: {}", group.shard(), e.getMessage());
      return Reclaimed.NOTHING;
    }
  }
}
