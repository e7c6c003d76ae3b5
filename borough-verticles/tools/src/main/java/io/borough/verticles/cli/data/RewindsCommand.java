package io.borough.verticles.cli.data;

import io.borough.error.BoroughException;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.ScratchFlag;
import io.borough.verticles.offline.ReplayOfMany;
import io.borough.verticles.offline.ScratchFolder;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of the commands that make or carry out a plan for many rewinds. */
public abstract class RewindsCommand extends ClientCommand {
  static final String FOLDER = "The plan's directory.";

  @Parameters(index = "0", paramLabel = "PLAN", description = FOLDER)
  private Path planFolder;

  @Option(names = "--from", required = true, paramLabel = "FOLDER|URI",
      description = "The cluster's backup target, as the nodes' --backup-to names it.")
  private String from;

  @Mixin
  private ScratchFlag scratch;

  @Command(name = "rewinds", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND",
      description = "Rewinds many partitions.")
  private record Group(Console get) implements Supplier<Console> {}

  /** Returns the command {@code rewinds} with its subcommands. */
  public static CommandLine group(Console console) {
    return new CommandLine(new Group(console)).addSubcommand(new PlanRewindsCommand())
        .addSubcommand(new ListRewindsCommand()).addSubcommand(new ApplyRewindsCommand.Apply())
        .addSubcommand(new ApplyRewindsCommand.Undo());
  }

  @Override
  protected final int run(GatewayClient client) throws IOException, CommandException {
    HttpPartitionGateway node = new HttpPartitionGateway(this, null, client);
    runThrough(new RewindsGateway() {
      @Override
      public PartitionGateway of(String partition) {
        return node.of(partition);
      }

      @Override
      public void pause(long ms) throws IOException {
        try {
          Thread.sleep(ms);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("the command was interrupted");
        }
      }
    });
    return ExitCodes.DONE;
  }

  /** Does the command's work, once its flags are parsed and checked. */
  public final void runThrough(RewindsGateway gateway) throws IOException, CommandException {
    String notExact = gateway.of(null).whyNotExact();
    if (notExact != null) {
      throw failure(notExact + " only 'borough rewind' works, for one partition at a time");
    }
    try (BackupTarget target = choice().open(ServingCluster.RELATIVES); ScratchFolder folder = scratch.newFolder()) {
      work(gateway, target, folder.path());
    } catch (BoroughException e) {
      throw CommandException.of(e);
    }
  }

  abstract void work(RewindsGateway gateway, BackupTarget target, Path scratchFolder)
      throws IOException, CommandException;

  final Path planFolder() {
    return planFolder;
  }

  final BackupChoice choice() {
    return new BackupChoice(from, null, null);
  }

  /** Returns why a route does not reach the cluster's last moment, or null when it does. */
  static String whyShort(Chain chain, Chain.Route route, ServingCluster cluster) {
    String gap = chain.gapAfter(route);
    return gap != null ? gap : cluster.whyBehind(chain);
  }

  final ReplayOfMany replay(BackupTarget target, Chain.Route route, Path scratchFolder) throws IOException {
    return new ReplayOfMany(target, route, Files.createTempDirectory(scratchFolder, null),
        new ProgressLines(console()).adding("reading the backup and the log"));
  }

  static CommandException failure(String message) {
    return new CommandException(ExitCodes.FAILED, message);
  }
}
