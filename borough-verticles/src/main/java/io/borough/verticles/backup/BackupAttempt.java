package io.borough.verticles.backup;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.Manifest;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One attempt at a backup, from the cut of all shards to the uploaded files. Thread: the event loop. */
final class BackupAttempt {
  private final RoutingTable routes;
  private final ClusterCut cut;
  private final NodeUploads uploads;
  private final Map<ShardId, NodeId> sources = new HashMap<>();
  private final Map<ShardId, Checkpointed> applied = new HashMap<>();

  BackupAttempt(RoutingTable routes, ClusterCut cut, NodeUploads uploads) {
    this.routes = routes;
    this.cut = cut;
    this.uploads = uploads;
  }

  /**
   * Makes the cut with a checkpoint of each shard, and has the checkpoints uploaded.
   *
   * @param former the newest complete backup, or null
   * @param timeMs the time of day now
   * @param logBackup starts the log backup, and returns its result; its argument is the running upload of the files
   * @return the manifest, which is not written yet
   */
  Future<Manifest> run(Manifest former, long timeMs, Function<Future<?>, Future<?>> logBackup) {
    for (RingShard shard : cut.shards()) {
      NodeId source = uploads.source(shard, former, routes.leaderOf(shard.shard()), Set.of());
      if (source == null) {
        return Future.failedFuture(ErrorCode.NO_QUORUM.failure("no replica of shard " + shard.shard() + " is live"));
      }
      sources.put(shard.shard(), source);
    }
    return cut.make(this::checkpoint).compose(made -> {
      Future<List<BackupFile>> files = uploads.upload(sources.values());
      return Future.all(files, logBackup.apply(files)).map(uploaded -> manifest(files.result(), former, timeMs));
    }).onComplete(done -> uploads.end());
  }

  private Future<?> checkpoint(RingShard shard, long index) {
    return uploads.linkFiles(sources.get(shard.shard()), shard, index, 0)
        .onSuccess(made -> applied.put(shard.shard(), made));
  }

  private Manifest manifest(List<BackupFile> files, Manifest former, long timeMs) {
    Map<ShardId, List<BackupFile>> byShard = files.stream().collect(Collectors.groupingBy(BackupFile::shard));
    List<Manifest.Shard> shards = new ArrayList<>();
    for (RingShard row : cut.shards()) {
      List<BackupFile> own = byShard.get(row.shard());
      if (own == null) {
        throw ErrorCode.UNAVAILABLE.failure("the checkpoint of shard " + row.shard() + " was lost before its upload");
      }
      shards.add(
          new Manifest.Shard(row.shard(), row.arcStart(), sources.get(row.shard()), applied.get(row.shard()), own));
    }
    Set<String> known = new HashSet<>();
    if (former != null) {
      former.files().forEach(file -> known.add(file.object()));
    }
    long added = files.stream().filter(file -> known.add(file.object())).mapToLong(BackupFile::bytes).sum();
    Ring ring = cut.ring();
    assert shards.stream().allMatch(shard -> cut.checkHeldAt(shard.shard(), shard.applied().index()))
        && shards.size() == ring.shards().size() - 1 && uploads.id().number() == ring.backups().begun()
        && shards.stream().mapToInt(shard -> shard.files().size()).sum() == files.size()
        || broken("backup " + uploads.id() + " does not fit its files or " + ring);
    return new Manifest(ring.clusterName(), ring.clusterId(), uploads.id().number(), timeMs, ring.featureLevel(),
        ring.epoch(), ring.redundancy(), added, shards, ring.formerKeys().areKept());
  }
}
