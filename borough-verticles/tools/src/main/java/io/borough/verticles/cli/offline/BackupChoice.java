package io.borough.verticles.cli.offline;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.verticles.backup.store.AvailableRoute;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.RelativeErasures;
import io.borough.verticles.cli.shell.TimeFlag;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The flags that name one backup or one cluster in a target, for the commands that need no cluster. */
public final class BackupChoice {
  /** The help of {@code --of-cluster}. */
  public static final String OF_CLUSTER =
      "Selects a cluster if the target has backups of several. ID is the part of a backup's id before the hyphen.";

  @Option(names = "--from", required = true, paramLabel = "FOLDER|URI",
      description = "The target that has the backup, as the nodes' --backup-to names it.")
  private String from;

  @Option(names = "--backup", paramLabel = "ID", description = {
    "The backup, as 'borough backups' lists it. The newest by default."
  })
  private String backup;

  @Option(names = "--of-cluster", paramLabel = "ID", description = OF_CLUSTER)
  private String cluster;

  BackupChoice() {}

  /** Takes the flags of a command that also works without a target; the backup and the cluster may be null. */
  public BackupChoice(String from, String backup, String cluster) {
    this.from = from;
    this.backup = backup;
    this.cluster = cluster;
  }

  /** Returns whether {@code --backup} is given. */
  public boolean isNamed() {
    return backup != null;
  }

  /** Returns the flag that has chosen a backup or a cluster, or null. */
  public String flag() {
    return backup != null ? "--backup" : cluster != null ? "--of-cluster" : null;
  }

  public BackupTarget open() {
    return open(null);
  }

  /** Opens the target with a choice about the erasures of relatives, which may be null. */
  public BackupTarget open(RelativeErasures relatives) {
    return new BackupTarget(BackupStores.open("--from", from), relatives);
  }

  /** Returns the chosen backup, or the chosen cluster's newest. A damaged one is never passed over for an older one. */
  public BackupId in(BackupTarget target) {
    if (backup != null) {
      return named();
    }
    Map<String, BackupId> newest = new TreeMap<>();
    target.ids().forEach(id -> newest.put(id.cluster(), id));
    if (newest.isEmpty()) {
      throw ErrorCode.NOT_FOUND.failure("--from: " + target + " has no backup");
    } else if (cluster != null) {
      String id = cluster.strip().toLowerCase(Locale.ROOT).replaceFirst("(-\\p{XDigit}{4,12}){4}$", ""); // a whole id
      return Optional.ofNullable(newest.get(id)).orElseThrow(() -> ErrorCode.NOT_FOUND.failure("--of-cluster: "
          + target + " has no backup of cluster " + cluster + ", only of " + String.join(", ", newest.keySet())));
    } else if (newest.size() > 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure("--of-cluster or --backup is missing: " + target + " has backups of "
          + newest.size() + " clusters. For the newest state of one, with its log, give "
          + newest.values().stream().map(id -> offer(target, id)).collect(Collectors.joining(" or ")));
    }
    return newest.values().iterator().next();
  }

  private BackupId named() {
    BackupId named = BackupId.parse(backup.strip());
    if (cluster != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("give only one of --backup and --of-cluster");
    } else if (named == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("--backup: " + backup + " is no id, such as 3fa85f64-17");
    }
    return named;
  }

  private static String offer(BackupTarget target, BackupId newest) {
    String state;
    try {
      Chain.Route route = target.log().chain(newest).from(newest);
      state = "of " + route.base().clusterName() + ", reaches " + TimeFlag.text(route.timeMs());
    } catch (BoroughException e) { // one cluster's damage must not hide the others
      state = "cannot be read: " + e.code();
    }
    return "--of-cluster " + newest.cluster() + " (backup " + newest + " " + state + ")";
  }

  /** Returns advice if a target lacks files of its newest state, and has all those of an earlier one. */
  static Optional<String> wayAroundMissingFiles(BackupTarget target, BackupId any) {
    try {
      AvailableRoute available = AvailableRoute.find(target, target.log().chain(any), any);
      Chain.Route route = available.route();
      return available.obstacles().isEmpty() ? Optional.empty()
          : Optional.of("the newest state that has all its files is that of " + TimeFlag.text(route.timeMs())
              + ", from backup " + route.base().id() + "; 'borough restore --skip-incomplete' restores it");
    } catch (BoroughException e) { // the caller reports the damage itself, which a failed search must not hide
      return Optional.empty();
    }
  }

  /**
   * Returns a warning if the log has moments after the end of a route.
   *
   * @param isNewest whether the route is the one to the newest state, so that only a gap can have ended it
   */
  public static Optional<String> leftOut(Chain chain, Chain.Route route, boolean isNewest) {
    return leftOut(chain, route).map(warning -> warning + (isNewest ? ", since " + chain.gapAfter(route)
        : "; --of-cluster " + route.base().id().cluster() + " alone gives the newest state"));
  }

  /** Returns that warning without a cause or advice. */
  static Optional<String> leftOut(Chain chain, Chain.Route route) {
    return chain.lastAfter(route).map(last -> "the log goes on until " + TimeFlag.text(last.timeMs())
        + ", and the writes after " + TimeFlag.text(route.timeMs()) + " are left out");
  }
}
