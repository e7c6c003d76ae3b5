package io.borough.verticles.backup;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.outbox.MessageHold.Position;
import io.borough.impl.error.Failures;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.Moment;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One attempt at a log backup, from the finished cut to the uploaded entries. Thread: the event loop. */
final class MomentAttempt {
  private static final int MAX_IDLE_ENTRIES = 180; // sixty log backups, each with the three entries of its hold
  private static final int EPOCHS_OF_A_MOMENT = 2; // the ring changes when a log backup begins, and when it ends

  private final RoutingTable routes;
  private final ClusterCut cut;
  private final NodeUploads uploads;
  private final boolean ofBackup;
  private final Map<ShardId, NodeId> sources = new HashMap<>();
  private boolean continuesRing; // whether the previous log backup is the one whose log positions the ring has

  MomentAttempt(RoutingTable routes, ClusterCut cut, NodeUploads uploads) {
    this.routes = routes;
    this.cut = cut;
    this.uploads = uploads;
    this.ofBackup = uploads.id().number() == cut.ring().backups().begun();
  }

  /** Returns a log backup without entries, with which a chain begins. */
  Moment first() {
    return moment(0, List.of(), shard -> cutOf(shard, shard.replicas().get(0), null));
  }

  /**
   * Uploads the entries since the previous log backup.
   *
   * @param ofAllShards whether a shard uploads its entries even if they are only the steps of holds
   * @param awaitsReplicas whether the attempt fails with {@code NO_QUORUM} if only a replica that is down may have them
   * @return the manifest, which is not written yet; fails with {@code COMPACTED} when no replica has the entries
   */
  Future<Moment> after(Moment previous, boolean ofAllShards, boolean awaitsReplicas) {
    continuesRing = previous.number() == cut.ring().moments().complete().number();
    Map<UUID, Moment.Cut> before = previous.cuts().stream().collect(Collectors.toMap(Moment.Cut::groupId, at -> at));
    List<Moment.Split> splits = splitsSince(previous);
    Map<UUID, Long> ends = new HashMap<>(); // the entry of each group after which the upload begins
    before.forEach((group, at) -> ends.put(group, at.index()));
    splits.forEach(split -> ends.put(cut.ring().shard(split.child()).groupId(), split.index()));
    if (!ends.keySet().equals(cut.shards().stream().map(RingShard::groupId).collect(Collectors.toSet()))) {
      return Future.failedFuture(ErrorCode.COMPACTED.failure("the groups of the shards have changed"));
    }
    // An idle shard may upload nothing and repeat its previous position, with two exceptions. If a backup has begun
    // since, that position may lie before the backup's checkpoint. If anything else has changed the ring, a move may
    // have added a replica, which lacks the entries that were left out and so could not upload them later.
    boolean sparesIdle = !ofAllShards && previous.number() > cut.ring().backups().begun()
        && cut.ring().epoch() == previous.ringEpoch() + EPOCHS_OF_A_MOMENT;
    return Future.join(cut.shards().stream().filter(shard -> !sparesIdle || !isIdle(before.get(shard.groupId())))
            .map(shard -> link(shard, ends.get(shard.groupId()) + 1, new HashSet<>(), awaitsReplicas)).toList())
        .compose(linked -> uploads.upload(sources.values()))
        .map(files -> moment(previous.number(), splits, shard -> sources.containsKey(shard.shard())
            ? cutOf(shard, sources.get(shard.shard()), fileOf(shard.shard(), files))
            : repeated(before.get(shard.groupId()))));
  }

  /**
   * Returns the origins of the shards that the previous log backup lacks. Their log positions are still their splits'
   * entries, unless the target has lost a later log backup.
   */
  private List<Moment.Split> splitsSince(Moment previous) {
    RingMoments moments = cut.ring().moments();
    List<Moment.Split> splits = new ArrayList<>();
    for (int number = previous.cuts().size() + 1; number <= cut.shards().size(); number++) {
      RingShard child = cut.ring().shard(ShardId.of(number));
      RingMoments.LogPosition position = moments.positionOf(child.groupId());
      if (position != null && previous.number() >= moments.complete().number()) {
        splits.add(new Moment.Split(parentOf(child), position.index(), child.shard(), child.arcStart()));
      }
    }
    return splits;
  }

  /** Shards are numbered in the order of their splits, so the parent is the nearest older one on the ring. */
  private ShardId parentOf(RingShard child) {
    return cut.shards().stream().filter(row -> row.shard().number() < child.shard().number()
            && Long.compareUnsigned(row.arcStart(), child.arcStart()) < 0)
        .max(Comparator.comparing(RingShard::arcStart, Long::compareUnsigned)).orElseThrow().shard();
  }

  private boolean isIdle(Moment.Cut before) {
    Position now = cut.atCut(before.shard());
    return now.changedIndex() <= before.index()
        && now.index() - before.index() < Probes.limit("the entries of an idle shard", MAX_IDLE_ENTRIES, 4);
  }

  /** Asks one live replica after another, until one has the entries. */
  private Future<Void> link(RingShard shard, long first, Set<NodeId> lacking, boolean awaitsReplicas) {
    assert !continuesRing || cut.ring().moments().positions().stream()
        .allMatch(at -> !at.groupId().equals(shard.groupId()) || at.index() + 1 == first)
        || broken("the log of shard " + shard.shard() + " goes on at " + first + ", and not behind its log position");
    NodeId node = uploads.source(shard, null, routes.leaderOf(shard.shard()), lacking);
    long last = cut.atCut(shard.shard()).index();
    if (node == null || last < first) {
      boolean mayReturn = lacking.isEmpty() || awaitsReplicas && lacking.size() < shard.replicas().size();
      return Future.failedFuture((node == null && mayReturn ? ErrorCode.NO_QUORUM : ErrorCode.COMPACTED)
          .failure("no live replica of shard " + shard.shard() + " has its log from entry " + first + " on"));
    }
    sources.put(shard.shard(), node);
    return uploads.linkFiles(node, shard, last, first).<Void>mapEmpty().recover(cause -> {
      lacking.add(node);
      return isGap(cause) ? link(shard, first, lacking, awaitsReplicas) : Future.failedFuture(cause);
    });
  }

  /** Returns whether a failure says that the chain cannot be continued. */
  static boolean isGap(Throwable cause) {
    return Failures.of(cause).code() == ErrorCode.COMPACTED;
  }

  private static BackupFile fileOf(ShardId shard, List<BackupFile> files) {
    return files.stream().filter(file -> file.shard().equals(shard)).findFirst().orElseThrow(() ->
        ErrorCode.UNAVAILABLE.failure("the log of shard " + shard + " was lost before its upload"));
  }

  private Moment.Cut cutOf(RingShard shard, NodeId node, BackupFile file) {
    Position at = cut.atCut(shard.shard());
    // A checkpoint lies between the cut and the release, so a backup needs the later of their times. That is not always
    // the release's, because dates go back when the nodes' clocks do.
    long timeMs = ofBackup ? Math.max(at.timeMs(), cut.atRelease(shard.shard()).timeMs()) : at.timeMs();
    assert cut.checkHeldAt(shard.shard(), at.index());
    assert timeMs >= at.timeMs() && (!ofBackup || timeMs >= cut.atRelease(shard.shard()).timeMs())
        || broken("the cut of shard " + shard.shard() + " is dated before its entries");
    return new Moment.Cut(shard.shard(), shard.groupId(), node, at.term(), at.index(), at.revision(), at.digest(),
        timeMs, file);
  }

  private Moment.Cut repeated(Moment.Cut at) {
    assert !ofBackup && cut.atCut(at.shard()).changedIndex() <= at.index()
        || broken("a log backup leaves out needed entries of shard " + at.shard() + " after " + at.index());
    Probes.reached("a moment spares an idle shard");
    return new Moment.Cut(at.shard(), at.groupId(), at.node(), at.term(), at.index(), at.revision(), at.digest(),
        cut.atCut(at.shard()).timeMs(), null);
  }

  private Moment moment(long previous, List<Moment.Split> splits, Function<RingShard, Moment.Cut> cuts) {
    Ring ring = cut.ring();
    long firstCutMs = cut.shards().stream().mapToLong(shard -> cut.atCut(shard.shard()).timeMs()).min().orElseThrow();
    long timeMs = firstCutMs - 1; // more entries of the same millisecond may follow a cut
    assert cut.shards().stream().allMatch(shard -> timeMs < cut.atCut(shard.shard()).timeMs())
        || broken("a log backup claims the writes after its cut");
    return new Moment(ring.clusterId(), uploads.id().number(), previous, timeMs, ring.featureLevel(), ring.epoch(),
        cut.shards().stream().map(cuts).toList(), splits, ring.formerKeys().areKept());
  }
}
