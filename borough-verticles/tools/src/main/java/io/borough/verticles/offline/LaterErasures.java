package io.borough.verticles.offline;

import io.borough.impl.message.BackupMessages.BackupFile;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Feature;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.storage.StoreSeed;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The erasures whose data a backup or its log may hold, which a restore must not bring back. One thread; blocks.
 *
 * <p>An erasure after the restored moment is begun again, so that the new cluster also takes it to replies and views.
 * An earlier one is replayed, but its purge is not, and the backup's tables still have the bytes. Rows of views lie in
 * any shard, so every shard is rewritten.
 */
final class LaterErasures {
  private final Manifest backup;
  private final List<ErasureRecord> erasures;

  LaterErasures(BackupTarget target, Manifest backup) {
    this.backup = backup;
    this.erasures =
        target.erasures().list(backup.id()).stream().filter(each -> each.lastAttempt() >= backup.number()).toList();
  }

  /** Returns the least feature level of the new cluster. The former one had it when it erased. */
  int level() {
    return erasures.isEmpty() ? FeatureLevel.BASE : Feature.ERASURES.level();
  }

  /** Returns the space that rewriting the largest shard takes. */
  long spareBytes() {
    return erasures.isEmpty() ? 0 : backup.shards().stream()
        .mapToLong(shard -> shard.files().stream().mapToLong(BackupFile::bytes).sum()).max().orElse(0);
  }

  /**
   * Removes the erased data from a shard's store, and returns how many erasures it has begun.
   *
   * @param revision the store's, before its leap
   */
  int applyTo(Arc arc, StoreSeed store, long revision) {
    if (erasures.isEmpty()) {
      return 0;
    }
    List<ErasureRecord> lacking = erasures.stream()
        .filter(each -> each.revision() > revision && arc.hasPoint(each.point())).toList();
    Set<String> hashes = lacking.stream().map(ErasureRecord::nameHash).collect(Collectors.toSet());
    List<String> names = store.partitionsAt(lacking.stream().map(ErasureRecord::point).collect(Collectors.toSet()))
        .stream().filter(name -> hashes.contains(ErasureRecord.hashOf(name))).toList();
    if (!names.isEmpty()) {
      store.erase(names, level());
    }
    store.rewrite();
    return names.size();
  }
}
