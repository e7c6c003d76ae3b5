package io.borough.verticles.raft.monitor;

import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingMoments;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.log.KeptLog;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Tells each replica's {@link KeptLog} what the backup of the log still needs, by the ring. Nothing is kept on a disk
 * that is nearly full, so that a target which fails for long stops no writes. Thread: the event loop.
 */
public final class LogKeeper implements GroupMonitor {
  private final Supplier<Ring> rings;
  private final long maxBytes;
  private final BooleanSupplier isDiskNearlyFull;
  private final Executor workers;

  /** Creates a keeper; {@code maxBytes} is for each replica, and 0 when the log is not backed up. */
  public LogKeeper(Supplier<Ring> rings, long maxBytes, BooleanSupplier isDiskNearlyFull, Executor workers) {
    this.rings = rings;
    this.maxBytes = maxBytes;
    this.isDiskNearlyFull = isDiskNearlyFull;
    this.workers = workers;
  }

  @Override
  public void poll(Collection<HostedGroup> open) {
    Ring ring = rings.get();
    if (ring == null) {
      return;
    }
    boolean keeps = maxBytes > 0 && !isDiskNearlyFull.getAsBoolean();
    Map<UUID, Long> positions = new HashMap<>();
    ring.moments().positions().forEach(position -> positions.put(position.groupId(), position.index()));
    for (HostedGroup group : open) {
      KeptLog kept = group.stateMachine().keptLog();
      if (kept.need(!keeps || group.shard().isSystem() ? KeptLog.Need.NOTHING
          : new KeptLog.Need(positions.getOrDefault(group.groupId(), -1L), maxBytes,
              RingMoments.crossesSplits(ring)))) {
        workers.execute(kept::trim);
      }
    }
  }
}
