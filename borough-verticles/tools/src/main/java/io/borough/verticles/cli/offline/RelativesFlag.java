package io.borough.verticles.cli.offline;

import io.borough.verticles.backup.store.RelativeErasures;
import picocli.CommandLine.Option;

/** The flag of the commands that read the backups of a cluster which may no longer run. */
public final class RelativesFlag {
  @Option(names = "--erasures-of-relatives", paramLabel = "apply|ignore", description = {
    "Needed if a restored copy of the cluster, or its original, has erased partitions since the last backup: apply"
        + " leaves them out, and ignore keeps them."
  })
  private RelativeErasures choice;

  /** Returns the operator's choice, or null. */
  public RelativeErasures choice() {
    return choice;
  }
}
