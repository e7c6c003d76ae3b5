package io.borough.verticles.cli.offline;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.log.Escapes;
import io.borough.info.BackupSpan;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ChainVerifier;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.cli.operator.BackupCommands;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.Output;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.ScratchFlag;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.offline.BackupVerifier;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Reads every byte of a backup, and of the log. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Reads every byte of a backup, compares it with its checksum, and opens and reads the store of each shard. Needs",
      "no cluster, and writes nothing to the target.",
      "Also reads the cluster's whole log in the target, or with --backup the log after that backup.",
      "Exit code 0 when the backup is intact, 1 when something is damaged or missing, 2 when it cannot be verified."
    })
public final class BackupVerifyCommand implements Callable<Integer> {
  private final Console console;

  @Spec
  private CommandSpec command;

  @Mixin
  private BackupChoice choice;

  @Mixin
  private ScratchFlag scratch;

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  public BackupVerifyCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, CommandException {
    List<OptionSpec> ofBackup = command.parent().commandLine().getParseResult().matchedOptions();
    if (!ofBackup.isEmpty()) {
      throw new CommandException(ExitCodes.FAILED, ofBackup.get(0).longestName() + ": has no use before 'verify'");
    }
    try (BackupTarget target = choice.open()) {
      BackupId id = choice.in(target);
      Manifest backup;
      try {
        backup = target.manifest(id);
      } catch (StorageException e) {
        if (e.code() != ErrorCode.CORRUPT_DATA) {
          throw e;
        }
        return report(target, id, 0, List.of(), List.of(e.getMessage()), verifyLog(target, id));
      }
      List<BackupVerifier.Found> found = verify(target, backup);
      return report(target, id, backup.info().bytes(), found,
          found.stream().flatMap(each -> each.problems().stream()).toList(), verifyLog(target, id));
    } catch (BoroughException e) {
      throw CommandException.of(e);
    }
  }

  private List<BackupVerifier.Found> verify(BackupTarget target, Manifest backup) throws CommandException {
    try {
      return new BackupVerifier(target, scratch.folder(),
          new ProgressLines(console).adding("verifying " + backup.id(), backup.info().bytes())).verify(backup);
    } catch (IOException e) {
      throw scratch.unusable(e);
    }
  }

  private ChainVerifier.Found verifyLog(BackupTarget target, BackupId id) {
    ChainVerifier.Found found =
        new ChainVerifier(target, new ProgressLines(console)::say).verify(id, !choice.isNamed());
    Chain chain = target.log().chain(id);
    if (choice.isNamed() && chain.hasMomentBefore(id)) {
      console.warn(command.qualifiedName(), "the log before backup " + id + " is not verified; --of-cluster "
          + id.cluster() + " in place of --backup reads all of it");
    }
    chain.gaps().forEach(gap -> console.warn(command.qualifiedName(), gap));
    if (found.moments() > 0 && !chain.isWhole()) {
      console.warn(command.qualifiedName(), "no complete backup leads to the log's last moment, so the newest writes"
          + " cannot be restored; make a backup");
    }
    return found;
  }

  private int report(BackupTarget target, BackupId id, long bytes, List<BackupVerifier.Found> found,
      List<String> ofBackup, ChainVerifier.Found log) throws IOException {
    List<String> problems = Stream.concat(ofBackup.stream(), log.problems().stream()).toList();
    JsonArray spans = new JsonArray(log.spans().stream().map(BackupSpan::toJson).toList());
    TextTable table = new TextTable("SHARD", "FILES", "ENTRIES", "PROBLEMS");
    JsonArray shards = new JsonArray();
    for (BackupVerifier.Found each : found) {
      Long entries = each.entries() < 0 ? null : each.entries();
      table.row(each.shard().shard(), each.shard().files().size(), entries, each.problems().size());
      shards.add(JsonObject.of("shard", each.shard().shard().number(), "files", each.shard().files().size(),
          "entries", entries));
    }
    JsonObject json = JsonObject.of("id", id.toString(), "bytes", bytes, "shards", shards, "problems", problems,
        "log", JsonObject.of("moments", log.moments(), "entries", log.entries(), "bytes", log.bytes(), "spans", spans));
    console.print(output == Output.JSON ? json.encode() + "\n"
        : "backup " + id + "\n\n" + table + BackupCommands.reach(spans) + "\n\n"
            + (spans.isEmpty() || problems.isEmpty() ? "" : "these problems may keep a restore from those times:\n")
            + problems.stream().map(each -> Escapes.line(each) + "\n").collect(Collectors.joining())
            + bytes + " bytes, "
            + (log.moments() == 0 ? "" : log.bytes() + " bytes of log in " + log.moments() + " moments, ")
            + problems.size() + " problems\n");
    if (problems.isEmpty()) {
      return ExitCodes.DONE;
    }
    BackupChoice.wayAroundMissingFiles(target, id).ifPresent(way -> console.warn(command.qualifiedName(), way));
    return ExitCodes.DAMAGED;
  }
}
