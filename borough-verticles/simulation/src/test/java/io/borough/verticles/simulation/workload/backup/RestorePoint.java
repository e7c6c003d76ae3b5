package io.borough.verticles.simulation.workload.backup;

import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.info.BackupSpan;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.simulation.workload.Restored;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The times of the world between which the shards of a restore were cut; see {@link Restored}. They come from the
 * simulated logs, so no wrong clock shifts them. But a restore to a moment's time may have no write that was begun more
 * than a second later, which also bounds {@code toMs}.
 */
public record RestorePoint(long fromMs, long toMs) {
  /** Restores a state that the seed chooses, as {@code borough restore} does. Returns null without a backup. */
  public static RestorePoint restore(SimulatedCluster cluster, Path from, Path data) {
    World world = cluster.world();
    // The cleanup has mostly deleted the backups of the faulty time, whose states are the richer ones.
    Map<String, byte[]> kept = world.choices().isOn("undeleted backups", 0.8) ? cluster.target().deleted() : Map.of();
    try (BackupTarget target = new BackupTarget(new ChangedStore(BackupStores.open("--from", from.toString()), kept))) {
      if (target.ids().isEmpty()) {
        return null;
      }
      Chain.Route route = choose(target, world.choices().of("the restored state"));
      RestorePoint point = of(cluster, target, route);
      world.trace().add("run", "restore of backup " + route.base().number() + " and " + route.moments().size()
          + " moments, which were cut from " + point.fromMs + " to " + point.toMs + " ms");
      Probes.reached("a restore replays the log", !route.moments().isEmpty());
      new Restore(target, route, bytes -> { }, world.start("restore").ticker().environment())
          .into(data, route.base().clusterName());
      return point;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Chain.Route choose(BackupTarget target, Random random) {
    List<BackupId> backups = target.ids();
    BackupId backup = backups.get(random.nextInt(backups.size()));
    Chain chain = target.log().chain(backup);
    List<BackupSpan> spans = chain.spans();
    int kind = random.nextInt(6);
    if (kind == 0) {
      return chain.toNewest();
    } else if (kind == 1 || spans.isEmpty()) {
      return Chain.Route.of(target.manifest(backup));
    }
    return Stream.generate(() -> spans.get(random.nextInt(spans.size()))).limit(12)
        .map(span -> chain.toMoment(random.nextLong(span.fromMs(), span.toMs() + 1)))
        .min(Comparator.comparing(route -> route.moments().isEmpty())).orElseThrow(); // the first that replays a log
  }

  /** Returns the point at which a route ends. */
  static RestorePoint of(SimulatedCluster cluster, BackupTarget target, Chain.Route route) {
    Map<ShardId, Long> ends = new LinkedHashMap<>();
    route.base().shards().forEach(shard -> ends.put(shard.shard(), shard.applied().index()));
    if (!route.moments().isEmpty()) {
      target.log().moment(route.moments().get(route.moments().size() - 1)).cuts()
          .forEach(cut -> ends.put(cut.shard(), cut.index()));
    }
    long fromMs = Long.MAX_VALUE;
    long toMs = 0;
    for (Map.Entry<ShardId, Long> end : ends.entrySet()) {
      fromMs = Math.min(fromMs, cluster.logs().commitMs(end.getKey(), end.getValue() + 1));
      toMs = Math.max(toMs, cluster.logs().commitMs(end.getKey(), end.getValue()));
    }
    if (!route.moments().isEmpty()) {
      long untilMs = BackupHistory.worldMs(route.moments().get(route.moments().size() - 1).untilMs());
      toMs = Math.min(toMs, untilMs + BackupHistory.earlyMs(cluster, untilMs, cluster.world().nowMs()));
    }
    return new RestorePoint(Math.min(fromMs, toMs), toMs);
  }
}
