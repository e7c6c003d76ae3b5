package io.borough.verticles.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.Borough;
import io.borough.impl.node.JvmModules;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.cli.data.EntryCommands;
import io.borough.verticles.cli.data.ExportCommands;
import io.borough.verticles.cli.data.HistoryCommand;
import io.borough.verticles.cli.data.ListCommands;
import io.borough.verticles.cli.data.OutboxCommand;
import io.borough.verticles.cli.data.RequestCommand;
import io.borough.verticles.cli.data.RewindCommand;
import io.borough.verticles.cli.data.RewindsCommand;
import io.borough.verticles.cli.data.ScanCommand;
import io.borough.verticles.cli.data.SchedulesCommand;
import io.borough.verticles.cli.data.StepsCommand;
import io.borough.verticles.cli.data.TasksCommand;
import io.borough.verticles.cli.data.ViewCommand;
import io.borough.verticles.cli.data.WatchCommand;
import io.borough.verticles.cli.node.ArchiveCommand;
import io.borough.verticles.cli.node.CaCommand;
import io.borough.verticles.cli.node.NodeCommand;
import io.borough.verticles.cli.node.OpenApiCommand;
import io.borough.verticles.cli.node.TokenCommand;
import io.borough.verticles.cli.offline.AdoptCommand;
import io.borough.verticles.cli.offline.BackupVerifyCommand;
import io.borough.verticles.cli.offline.RecoverCommand;
import io.borough.verticles.cli.offline.RestoreCommand;
import io.borough.verticles.cli.offline.VerifyCommand;
import io.borough.verticles.cli.operator.BackupCommands;
import io.borough.verticles.cli.operator.BenchCommand;
import io.borough.verticles.cli.operator.ClusterCommands;
import io.borough.verticles.cli.operator.ErasureCommands;
import io.borough.verticles.cli.operator.PatternCommands;
import io.borough.verticles.cli.operator.TaskLimitsCommand;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.EnvironmentDefaults;
import io.borough.verticles.cli.shell.FlagValues;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The {@code borough} command: {@code borough node} runs a node, the other subcommands are HTTP clients of a node.
 *
 * <p>A failure is one line on stderr; the environment variable {@code BOROUGH_DEBUG} adds its stack trace.
 */
@Command(
    name = "borough",
    mixinStandardHelpOptions = true,
    versionProvider = BoroughCommand.Version.class,
    description = "Replicated, durable partitions that live where their handlers run.",
    footer = {
      "", "'borough COMMAND --help' describes a command.",
      "'borough --version' prints the version, and on a second line the highest feature level that it supports.",
      "A flag that has a value may be set in the environment too: --http-port as BOROUGH_HTTP_PORT.",
      "So may every option of a node: raft.auditMs as BOROUGH_RAFT_AUDIT_MS.",
      "But --retry, --drop, --remove, --backup, --of-cluster, --at, --before, --since, --until, --of-key,"
          + " --contains, the --from of export and the own flags of steps and task-limits have no variable."
    })
public final class BoroughCommand implements Supplier<Console> {
  private final Console console;

  private BoroughCommand(Console console) {
    this.console = console;
  }

  /** Returns the streams and the environment of this run of the command. */
  @Override
  public Console get() {
    return console;
  }

  /**
   * Runs the command and exits the process with its exit code, even if other threads are running.
   *
   * @param arguments the name of a subcommand and its arguments
   */
  public static void main(String[] arguments) {
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
    System.setOut(err); // output of a library or of a user's handler must not mix with the command's output
    System.setErr(new LogOutput(err));
    System.exit(run(new Console(System.in, out, err, System.getenv(), isTerminal(),
        Boolean.getBoolean("borough.errTerminal")), arguments));
  }

  /** Returns whether stdout is a terminal. The launcher knows; Java knows only whether stdin is one as well. */
  private static boolean isTerminal() {
    boolean hasConsoleOnlyOnTerminals = Runtime.version().feature() < 22;
    return Boolean.getBoolean("borough.terminal") || hasConsoleOnlyOnTerminals && System.console() != null;
  }

  /** Runs the command with the given streams and returns its exit code. */
  public static int run(Console console, String... arguments) {
    return execute(console, parser(console, arguments), arguments);
  }

  /** Returns the command with the subcommands that the arguments need: all of them if there are no arguments. */
  static CommandLine parser(Console console, String... arguments) {
    CommandLine command = new CommandLine(new BoroughCommand(console))
        .addSubcommand(new NodeCommand(console, Borough::create));
    // Reading the annotations of all commands slows a node's start. It needs them only to know their variables.
    boolean isNode = arguments.length > 0 && arguments[0].equals("node");
    if (!isNode || !new EnvironmentDefaults(console.environment()).unknown(command).isEmpty()) {
      addOtherCommands(command, console);
    }
    return command;
  }

  private static void addOtherCommands(CommandLine command, Console console) {
    command
        .addSubcommand(new EntryCommands.Get())
        .addSubcommand(new EntryCommands.Put())
        .addSubcommand(new EntryCommands.Delete())
        .addSubcommand(new ScanCommand())
        .addSubcommand(new WatchCommand())
        .addSubcommand(new ViewCommand())
        .addSubcommand(new EntryCommands.Batch())
        .addSubcommand(new ClusterCommands.Info())
        .addSubcommand(new RequestCommand())
        .addSubcommand(new OpenApiCommand(console))
        .addSubcommand(new ListCommands.Timers())
        .addSubcommand(new TasksCommand())
        .addSubcommand(new TaskLimitsCommand())
        .addSubcommand(new StepsCommand())
        .addSubcommand(new SchedulesCommand())
        .addSubcommand(new PatternCommands.Pending())
        .addSubcommand(new PatternCommands.Migrate())
        .addSubcommand(new ListCommands.AllPartitions())
        .addSubcommand(new OutboxCommand())
        .addSubcommand(new ListCommands.Drop())
        .addSubcommand(new ErasureCommands.Erase())
        .addSubcommand(new ErasureCommands.Erasures())
        .addSubcommand(new ExportCommands.Export())
        .addSubcommand(new ExportCommands.Import())
        .addSubcommand(new HistoryCommand())
        .addSubcommand(new RewindCommand())
        .addSubcommand(RewindsCommand.group(console))
        .addSubcommand(new ClusterCommands.Ring())
        .addSubcommand(new ClusterCommands.Nodes())
        .addSubcommand(new ClusterCommands.Shards())
        .addSubcommand(new ClusterCommands.Status())
        .addSubcommand(new ClusterCommands.Hot())
        .addSubcommand(new ClusterCommands.Split())
        .addSubcommand(new ClusterCommands.Leave())
        .addSubcommand(new CommandLine(new TokenCommand()).addSubcommand(new TokenCommand.New(console)))
        .addSubcommand(new CommandLine(new BackupCommands.Backup()).addSubcommand(new BackupVerifyCommand(console)))
        .addSubcommand(new BackupCommands.Backups())
        .addSubcommand(new RestoreCommand(console))
        .addSubcommand(new BackupCommands.Resume())
        .addSubcommand(new BenchCommand(console))
        .addSubcommand(new VerifyCommand(console))
        .addSubcommand(new AdoptCommand(console))
        .addSubcommand(new RecoverCommand(console))
        .addSubcommand(CaCommand.with(console))
        .addSubcommand(new ArchiveCommand());
  }

  /** Runs a command with the rules that all share: arguments are taken literally, and a failure is one line. */
  public static int execute(Console console, CommandLine command, String... arguments) {
    EnvironmentDefaults environment = new EnvironmentDefaults(console.environment());
    return command
        .setDefaultValueProvider(environment)
        .registerConverter(Path.class, FlagValues::path)
        .setExecutionStrategy(parsed -> {
          List<CommandLine> named = parsed.asCommandLineList();
          CommandSpec last = named.get(named.size() - 1).getCommandSpec();
          String name = last.qualifiedName();
          environment.unknown(command).forEach(
              variable -> console.warn(name, variable + " is ignored: no option and no flag has this variable"));
          UnusedFlags.of(parsed).forEach(warning -> console.warn(name, warning));
          LiteralStars.of(last).forEach(warning -> console.warn(name, warning));
          FlagValues.quotedPaths(last).forEach(warning -> console.warn(name, warning));
          try {
            return new CommandLine.RunLast().execute(parsed);
          } catch (LinkageError e) {
            console.failed(name, JvmModules.explain(e).orElseThrow(() -> e));
            return last.exitCodeOnExecutionException();
          }
        })
        .setExpandAtFiles(false) // a key may begin with @ and is not the name of a file
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(new PrintWriter(new OutputStreamWriter(console.out(), UTF_8), true))
        .setErr(new PrintWriter(console.err(), true))
        .setParameterExceptionHandler((failure, all) -> refused(console, failure))
        .setExecutionExceptionHandler((failure, at, parsed) -> failed(console, failure, at, parsed))
        .execute(arguments);
  }

  private static int refused(Console console, ParameterException failure) {
    CommandLine at = failure.getCommandLine();
    String name = at.getCommandSpec().qualifiedName();
    console.failed(name, failure);
    console.err().println("Try '" + name + " --help'.");
    return at.getCommandSpec().exitCodeOnInvalidInput();
  }

  private static int failed(Console console, Exception failure, CommandLine at, ParseResult parsed) {
    console.failed(at.getCommandSpec().qualifiedName(),
        JvmModules.explain(failure).map(Exception.class::cast).orElse(failure));
    return failure instanceof CommandException known
        ? known.exitCode()
        : at.getCommandSpec().exitCodeOnExecutionException();
  }

  /** Names the version in the jar's manifest, and the feature level, which tells releases of one version apart. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = BoroughCommand.class.getPackage().getImplementationVersion();
      return new String[] {
        "borough " + (version == null ? "(not from a jar)" : version), "feature level " + FeatureLevel.NEWEST
      };
    }
  }
}
