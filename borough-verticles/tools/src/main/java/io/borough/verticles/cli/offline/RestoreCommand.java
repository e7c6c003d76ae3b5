package io.borough.verticles.cli.offline;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.info.BackupInfo;
import io.borough.options.BoroughOptions;
import io.borough.verticles.backup.store.AvailableRoute;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.Output;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.offline.Restore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Makes the first node of a new cluster from a backup. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Makes the data directory of the first node of a new cluster from a backup. Start that node without"
          + " --base, and let empty nodes join it. Timers, messages and tasks wait for 'borough resume'. Repeat it if"
          + " interrupted.",
      "If the target has log backups, it restores the last one, unless --at or --backup chooses another state.",
      "Exit code 0 when it is done; 2 when it is refused or has failed; 3 when a node uses the directory."
    })
public final class RestoreCommand implements Callable<Integer> {
  private final Console console;

  @Mixin
  private BackupChoice choice;

  @Option(names = "--at", paramLabel = "TIME", converter = TimeFlag.class, description = {
    "Restores the last log backup at or before this time, " + TimeFlag.FORMS + ".",
    "--backup then only chooses the cluster."
  })
  private Long atMs;

  @Option(names = "--skip-incomplete", description = {
    "Restores the newest state that has all its files, as in a copy of the target that lags, and names what it skips."
  })
  private boolean skipsIncomplete;

  @Option(names = "--data", required = true, paramLabel = "FOLDER",
      description = "The new data directory: missing or empty, with space for all shards.")
  private Path data;

  @Option(names = "--cluster", paramLabel = "NAME", description = "The new cluster's name; the backup's by default.")
  private String cluster;

  @Mixin
  private final RelativesFlag relatives = new RelativesFlag();

  @Mixin
  private final CopiesFlag copies = new CopiesFlag();

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  public RestoreCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, CommandException {
    if (skipsIncomplete && (atMs != null || choice.isNamed())) {
      throw new CommandException(ExitCodes.FAILED, "--skip-incomplete: has no use with --at or --backup");
    }
    String name = checkedName();
    Integer redundancy = copies.redundancy();
    BackupInfo backup;
    Chain.Route route;
    Restore restore;
    Ring ring;
    try (BackupTarget target = choice.open(relatives.choice())) {
      BackupId id = choice.in(target);
      try {
        route = skipsIncomplete ? availableRoute(target, id) : route(target, id);
        backup = route.base().info();
        restore = new Restore(target, route, progress(route, backup));
        ring = restore.into(data, name == null ? backup.clusterName() : name,
            redundancy == null ? route.base().redundancy() : redundancy);
      } catch (BoroughException e) {
        if (e.code() == ErrorCode.CORRUPT_DATA && !skipsIncomplete) {
          BackupChoice.wayAroundMissingFiles(target, id).ifPresent(this::warn);
        }
        throw e;
      }
    } catch (BoroughException e) {
      throw CommandException.of(e);
    } catch (IOException e) {
      throw new CommandException(ExitCodes.FAILED, "--data: " + data + " cannot be written: " + e, e);
    }
    Restore.Erased erased = restore.erased();
    JsonObject json = JsonObject.of("backup", backup.toJson(), "clusterName", ring.clusterName(),
        "clusterId", ring.clusterId(), "nodeId", ring.nodes().get(0).nodeId().text(),
        "time", TimeFlag.text(route.timeMs()), "moments", route.moments().size(), "erased", erased.partitions(),
        "droppedMessages", erased.messages(), "droppedMessagePeers", new JsonArray(erased.peers()));
    console.print(output == Output.JSON ? json.encode() + "\n"
        : "backup " + backup.id() + " of " + backup.time() + " is restored as the new cluster "
            + TextTable.cell(ring.clusterName()) + " (" + ring.clusterId() + ")\n"
            + "it has every write that was acknowledged by " + TimeFlag.text(route.timeMs())
            + (route.moments().isEmpty() ? "" : ", from the backup and its log") + "\n"
            + textOf(erased)
            + "start its first node from " + TextTable.cell(data) + ", and let empty nodes join it\n"
            + "timers, messages and tasks rest until 'borough resume'\n");
    if (ring.wantedCopies() > 1) {
      console.err().println("each shard has 1 of " + ring.wantedCopies() + " copies until further nodes join");
    }
    noteKeys(ring, restore.restoredLevel());
    return ExitCodes.DONE;
  }

  /** A backup shows neither whether the application has workflows, nor how its former code has declared them. */
  private void noteKeys(Ring ring, int restoredLevel) {
    if (ring.formerKeys().areKept()) {
      console.err().println("new runs of workflows keep the keys of level 13, so that a provider recognizes their"
          + " steps. Run 'borough backup' when the resumed cluster has caught up; later runs have keys by name."
          + " If the former cluster has given keys by name since this backup, compare its runs since then with the"
          + " provider's records before you resume");
    } else if (restoredLevel < FeatureLevel.LEVEL_15) {
      console.err().println("new runs of workflows get keys by name. If a workflow lacked keysByName() on release 14,"
          + " its runs that began after this backup get other keys than they had, and may pay twice: compare them"
          + " with the provider's records before you resume");
    }
  }

  private static String textOf(Restore.Erased erased) {
    return (erased.partitions() == 0 ? ""
        : "partitions left out because they were erased: " + erased.partitions() + "\n")
        + (erased.messages() == 0 ? "" : "messages from and to erased partitions dropped: " + erased.messages() + "\n")
        + (erased.peers().isEmpty() ? "" : "these partitions may wait for them in vain (at most 100 are named): "
            + TextTable.cell(String.join(", ", erased.peers())) + "\n");
  }

  private LongConsumer progress(Chain.Route route, BackupInfo backup) {
    ProgressLines lines = new ProgressLines(console);
    return route.moments().isEmpty() ? lines.adding("restoring " + backup.id(), backup.bytes())
        : lines.adding("restoring " + backup.id() + " and its log");
  }

  private Chain.Route availableRoute(BackupTarget target, BackupId id) {
    Chain chain = target.log().chain(id);
    AvailableRoute available = AvailableRoute.find(target, chain, id);
    available.obstacles().forEach(this::warn);
    BackupChoice.leftOut(chain, available.route()).ifPresent(this::warn);
    // Nothing in a target tells that the record of an erasure is missing, so this warning is unconditional.
    warn("a copy that lags may lack the record of an erasure, and then the erased data returns; repeat the erasures"
        + " that were not complete at " + TimeFlag.text(available.route().base().timeMs()));
    return available.route();
  }

  private Chain.Route route(BackupTarget target, BackupId id) {
    Chain chain = target.log().chain(id);
    boolean isNewest = atMs == null && !choice.isNamed();
    Chain.Route route = isNewest ? chain.toNewest() : atMs != null ? chain.toMoment(atMs)
        : Chain.Route.of(target.manifest(id));
    BackupChoice.leftOut(chain, route, isNewest).ifPresent(this::warn);
    return route;
  }

  private void warn(String warning) {
    console.warn("borough restore", warning);
  }

  private String checkedName() throws CommandException {
    try {
      return cluster == null ? null : new BoroughOptions().setClusterName(cluster.strip()).getClusterName();
    } catch (IllegalArgumentException e) {
      throw new CommandException(ExitCodes.FAILED, "--cluster: " + e.getMessage(), e);
    }
  }
}
