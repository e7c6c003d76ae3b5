package io.borough.verticles.simulation.workload.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.PartitionHash;
import io.borough.info.ErasureInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.simulation.workload.erasure.Secrets.Secret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a target against erasures. A complete erasure lists each backup that has its bytes, and none that began after
 * it. The target has its record for as long as it has such a backup.
 */
final class ErasedBackups {
  private final Path folder;
  private final Secrets secrets;
  private final Map<Path, Set<Secret>> searched = new HashMap<>();

  ErasedBackups(Path folder, Secrets secrets) {
    this.folder = folder;
    this.secrets = secrets;
  }

  /** Checks the list of a complete erasure, and returns whether it has a backup of the customer's own cluster. */
  boolean checkHolders(Customer customer, ErasureInfo erasure) {
    assertThat(erasure.backups()).as("the backups of %s", erasure).isNotNull();
    List<BackupId> listed = erasure.backups().stream().map(BackupId::parse).toList();
    assertThat(listed.stream().filter(customer::isOwn)).as("the backups of %s", erasure)
        .allMatch(id -> id.number() <= customer.lastAttemptOf(erasure.revision()));
    if (Files.notExists(folder)) {
      assertThat(listed).as("the backups of a cluster that has none").isEmpty();
      return false;
    }
    if (listed.isEmpty()) {
      List<Secret> erased = customer.before(erasure.revision());
      Secrets.filesBelow(folder).forEach(file -> customer.requireNone(erased, in(file), file.toString()));
    }
    try (BackupTarget target = open()) {
      assertThat(listed).as("the backups of %s", erasure).containsAll(holders(target, customer, erasure));
    }
    checkRecords(customer, erasure);
    return listed.stream().anyMatch(customer::isOwn);
  }

  /** Checks that each backup which has an erasure's bytes comes with its record, by which a restore leaves them out. */
  void checkRecords(Customer customer, ErasureInfo erasure) {
    if (Files.notExists(folder)) {
      return;
    }
    try (BackupTarget target = open()) {
      for (BackupId id : holders(target, customer, erasure)) {
        boolean isOwn = customer.isOwn(id);
        assertThat(target.erasures().list(id)).as("the records that backup %s has for %s", id, erasure).anyMatch(each ->
            each.nameHash().equals(erasure.nameHash()) && each.point() == PartitionHash.of(customer.name)
                && each.timeMs() == erasure.timeMs() && each.lastAttempt() >= id.number()
                && (isOwn ? each.revision() == erasure.revision() : each.revision() > erasure.revision())
                && (!erasure.isComplete() || each.lastAttempt() != ErasureRecord.PURGING));
      }
    }
  }

  private List<BackupId> holders(BackupTarget target, Customer customer, ErasureInfo erasure) {
    List<Secret> erased = customer.before(erasure.revision());
    return target.ids().stream().filter(id -> target.manifest(id).files().stream()
        .flatMap(file -> in(folder.resolve(file.object())).stream()).anyMatch(erased::contains)).toList();
  }

  private BackupTarget open() {
    return new BackupTarget(BackupStores.open("backup.to", folder.toString()));
  }

  private Set<Secret> in(Path file) {
    return searched.computeIfAbsent(file, secrets::in);
  }
}
