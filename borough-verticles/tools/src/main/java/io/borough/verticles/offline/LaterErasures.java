package io.borough.verticles.offline;

import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.impl.view.ErasedRows;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.storage.stopped.SeedEraser;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The erasures whose data a backup or its log may hold, which a restore must not bring back. One thread; blocks.
 *
 * <p>An erasure after the restored moment is begun again, and the messages from and to its partition are dropped. An
 * earlier one is replayed, but its purge is not, and it may not have reached the views yet. Messages and rows of views
 * lie in any shard, so every shard is searched and rewritten.
 */
final class LaterErasures {
  private static final int MAX_PEERS = 100;

  private final Manifest backup;
  private final List<ErasureRecord> erasures;
  private final NavigableMap<Long, Long> restoredRevisions = new TreeMap<>(Long::compareUnsigned); // by arc start
  private final Map<String, Long> lastRevisions; // by the hash of the name
  private final Set<String> peers = new TreeSet<>();
  private int partitions;
  private long messages;

  LaterErasures(BackupTarget target, Chain.Route route) {
    this.backup = route.base();
    this.erasures = target.erasures().toApply(backup.id(), each -> each.lastAttempt() >= backup.number());
    this.lastRevisions = erasures.stream()
        .collect(Collectors.toMap(ErasureRecord::nameHash, ErasureRecord::revision, Math::max, TreeMap::new));
    if (!erasures.isEmpty()) {
      readRevisions(target, route.moments());
    }
  }

  /** A shard's messages depend on the erasures of all shards, so their revisions are needed before their replays. */
  private void readRevisions(BackupTarget target, List<MomentId> moments) {
    Map<Long, ShardId> shards = new HashMap<>(); // by arc start
    for (Manifest.Shard shard : backup.shards()) {
      shards.put(shard.arcStart(), shard.shard());
      restoredRevisions.put(shard.arcStart(), shard.applied().revision());
    }
    for (MomentId id : moments) {
      Moment moment = target.log().moment(id);
      moment.splits().forEach(split -> shards.put(split.point(), split.child()));
      shards.forEach((start, shard) -> restoredRevisions.put(start, moment.cut(shard).revision()));
    }
  }

  /** Returns the space that rewriting the largest shard takes. */
  long spareBytes() {
    return erasures.isEmpty() ? 0 : backup.shards().stream()
        .mapToLong(shard -> shard.files().stream().mapToLong(BackupFile::bytes).sum()).max().orElse(0);
  }

  /**
   * Removes the erased data from a shard's store.
   *
   * @param revision the store's, before its leap. A checkpoint may be a little later than its manifest says
   */
  void applyTo(Arc arc, StoreSeed store, long revision) {
    if (erasures.isEmpty()) {
      return;
    }
    List<ErasureRecord> lacking = erasures.stream().filter(each -> each.revision()
        > (arc.hasPoint(each.point()) ? revision : restoredRevisions.floorEntry(each.point()).getValue())).toList();
    Set<Long> points = lacking.stream().map(ErasureRecord::point).collect(Collectors.toSet());
    Set<String> hashes = lacking.stream().map(ErasureRecord::nameHash).collect(Collectors.toSet());
    Predicate<String> isErased =
        name -> points.contains(PartitionHash.of(name)) && hashes.contains(ErasureRecord.hashOf(name));

    SeedEraser eraser = new SeedEraser(store);
    List<String> names = eraser.partitionsAt(points).stream().filter(isErased).toList();
    messages += eraser.dropMessages((sender, receiver) -> drops(sender, receiver, isErased));
    for (String view : eraser.partitionsOf(OwnPartitions.VIEWS.prefix())) {
      new ErasedRows(lastRevisions, (keys, entries) -> eraser.scan(view, keys, entries),
          change -> eraser.write(view, change)).remove();
    }
    names.forEach(name -> eraser.write(name, new Mutation.Erase()));
    partitions += names.size();
    eraser.finish();
  }

  private boolean drops(String sender, String receiver, Predicate<String> isErased) {
    boolean drops = isErased.test(sender) || isErased.test(receiver);
    if (drops && peers.size() < MAX_PEERS) {
      Stream.of(sender, receiver).filter(isErased.negate()).forEach(peers::add);
    }
    return drops;
  }

  /** Returns what was left out of the shards so far. */
  Restore.Erased result() {
    return new Restore.Erased(partitions, messages, List.copyOf(peers));
  }
}
