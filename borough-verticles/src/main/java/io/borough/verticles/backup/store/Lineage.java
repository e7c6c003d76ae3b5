package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.ClusterIds;
import io.borough.info.BackupInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Tells which clusters are <em>relatives</em>: they stem from one cluster by restores, and so may hold the same data.
 * Their ids end alike, so a ring or a manifest of any feature level shows that. Any thread.
 */
public final class Lineage {
  private Lineage() {}

  /** Returns an id for a cluster that is restored from another. It keeps the family and the founding level. */
  public static String successorOf(String clusterId, UUID fresh) {
    String random = ClusterIds.of(fresh, ClusterIds.foundingLevelOf(clusterId));
    return random.substring(0, random.lastIndexOf('-') + 1) + familyOf(clusterId);
  }

  private static String familyOf(String clusterId) {
    return clusterId.substring(clusterId.lastIndexOf('-') + 1);
  }

  /** Returns the backups of a cluster's relatives, each one's oldest first. Blocks, and fails as the target does. */
  public static List<BackupInfo> backupsOfRelatives(BackupTarget target, String clusterId) {
    Set<String> passed = new HashSet<>(Set.of(BackupId.of(clusterId, 1).cluster()));
    List<BackupInfo> backups = new ArrayList<>();
    for (BackupId id : target.ids()) {
      Manifest manifest = passed.contains(id.cluster()) ? null : readable(target, id);
      if (manifest != null && familyOf(manifest.clusterId()).equals(familyOf(clusterId))) {
        backups.add(manifest.info());
      } else if (manifest != null) {
        passed.add(id.cluster());
      }
    }
    return backups;
  }

  /** Returns null also for a manifest of a later format, so that an upgraded relative stops no erasure here. */
  private static Manifest readable(BackupTarget target, BackupId id) {
    try {
      return target.intactManifest(id);
    } catch (BoroughException e) {
      if (e.code() == ErrorCode.FORMAT_TOO_NEW) {
        return null;
      }
      throw e;
    }
  }
}
