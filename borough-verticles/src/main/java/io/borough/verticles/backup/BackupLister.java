package io.borough.verticles.backup;

import io.borough.impl.message.backup.BackupMessages.BackupList;
import io.borough.info.BackupInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Lists a cluster's complete backups. A manifest never changes, so each is read once.
 *
 * <p>Thread: the one that calls the target for the coordinator.
 */
final class BackupLister {
  private final BackupTarget target;
  private final Map<BackupId, BackupInfo> known = new TreeMap<>();

  BackupLister(BackupTarget target) {
    this.target = target;
  }

  /** Returns the backups, and the spans only on request, because for those all log backups must be listed. */
  BackupList list(String clusterId, boolean withSpans) {
    BackupId any = BackupId.of(clusterId, 1);
    List<BackupId> ids = target.idsLike(any);
    known.keySet().retainAll(Set.copyOf(ids));
    for (BackupId id : ids) {
      Manifest manifest = known.containsKey(id) ? null : target.intactManifest(id);
      if (manifest != null) {
        known.put(id, manifest.info());
      }
    }
    return new BackupList(List.copyOf(known.values()), withSpans ? target.log().chain(any).spans() : List.of());
  }
}
