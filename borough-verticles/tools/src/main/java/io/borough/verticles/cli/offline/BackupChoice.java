package io.borough.verticles.cli.offline;

import io.borough.error.ErrorCode;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The flags that name one backup in a target, for the commands that need no cluster. */
public final class BackupChoice {
  @Option(names = "--from", required = true, paramLabel = "FOLDER|URI",
      description = "The target that has the backup, as the nodes' --backup-to names it.")
  private String from;

  @Option(names = "--backup", paramLabel = "ID", description = {
    "The backup, as 'borough backups' lists it. The newest by default, if all are of one cluster."
  })
  private String backup;

  BackupChoice() {}

  /** Takes the flags of a command that also works without a target; the backup may be null. */
  public BackupChoice(String from, String backup) {
    this.from = from;
    this.backup = backup;
  }

  /** Returns whether {@code --backup} is given. */
  public boolean isNamed() {
    return backup != null;
  }

  public BackupTarget open() {
    return new BackupTarget(BackupStores.open("--from", from));
  }

  /** Returns the chosen backup. A damaged one is never passed over for an older one. */
  public BackupId in(BackupTarget target) {
    if (backup != null) {
      BackupId named = BackupId.parse(backup.strip());
      if (named == null) {
        throw ErrorCode.INVALID_ARGUMENT.failure("--backup: " + backup + " is no id, such as 3fa85f64-17");
      }
      return named;
    }
    Map<String, BackupId> newest = new TreeMap<>();
    target.ids().forEach(id -> newest.put(id.cluster(), id));
    if (newest.isEmpty()) {
      throw ErrorCode.NOT_FOUND.failure("--from: " + target + " has no backup");
    } else if (newest.size() > 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure("--backup is missing: " + target + " has backups of " + newest.size()
          + " clusters, whose newest are " + newest.values() + "; 'borough backups --from' lists all");
    }
    return newest.values().iterator().next();
  }
}
