package io.borough.verticles.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.Borough;
import io.borough.impl.node.JvmModules;
import io.borough.impl.options.DeletedOptions;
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
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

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
      "Every option of a node has a variable too: raft.auditMs is BOROUGH_RAFT_AUDIT_MS.",
      "But --retry, --drop, --remove, --cancel, --backup, --of-cluster, --at, --before, --since, --until, --of-key,"
          + " --contains, the --from of export and the flags specific to steps and task-limits have no variable."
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
    return Boolean.getBoolean("borough.terminal") || System.console() != null && System.console().isTerminal();
  }

  /** Runs the command with the given streams and returns its exit code. */
  public static int run(Console console, String... arguments) {
    return execute(console, parser(console, arguments), arguments);
  }

  /**
   * Returns the command with the subcommands that the arguments need. Reading the annotations of all of them slows the
   * start, so the others are added only for the help, or to find out whether one of them has an environment variable.
   */
  static CommandLine parser(Console console, String... arguments) {
    CommandLine command = new CommandLine(new BoroughCommand(console));
    Map<String, Supplier<CommandLine>> others = subcommands(console);
    String named = arguments.length == 0 ? "" : arguments[0];
    if (others.containsKey(named) && !named.equals("archive")) { // the archive gets the classes of all commands
      command.addSubcommand(others.remove(named).get());
      if (new EnvironmentDefaults(console.environment()).unknown(command).isEmpty()) {
        return command;
      }
    }
    others.values().forEach(other -> command.addSubcommand(other.get()));
    return command;
  }

  /** Returns the subcommands by their names, in the order of the help. */
  private static Map<String, Supplier<CommandLine>> subcommands(Console console) {
    Map<String, Supplier<CommandLine>> all = new LinkedHashMap<>();
    all.put("node", () -> new CommandLine(new NodeCommand(console, Borough::create)));
    all.put("get", () -> new CommandLine(new EntryCommands.Get()));
    all.put("put", () -> new CommandLine(new EntryCommands.Put()));
    all.put("del", () -> new CommandLine(new EntryCommands.Delete()));
    all.put("scan", () -> new CommandLine(new ScanCommand()));
    all.put("watch", () -> new CommandLine(new WatchCommand()));
    all.put("view", () -> new CommandLine(new ViewCommand()));
    all.put("batch", () -> new CommandLine(new EntryCommands.Batch()));
    all.put("info", () -> new CommandLine(new ClusterCommands.Info()));
    all.put("request", () -> new CommandLine(new RequestCommand()));
    all.put("openapi", () -> new CommandLine(new OpenApiCommand(console)));
    all.put("timers", () -> new CommandLine(new ListCommands.Timers()));
    all.put("tasks", () -> new CommandLine(new TasksCommand()));
    all.put("task-limits", () -> new CommandLine(new TaskLimitsCommand()));
    all.put("steps", () -> new CommandLine(new StepsCommand()));
    all.put("schedules", () -> new CommandLine(new SchedulesCommand()));
    all.put("pending", () -> new CommandLine(new PatternCommands.Pending()));
    all.put("migrate", () -> new CommandLine(new PatternCommands.Migrate()));
    all.put("partitions", () -> new CommandLine(new ListCommands.AllPartitions()));
    all.put("outbox", () -> new CommandLine(new OutboxCommand()));
    all.put("drop", () -> new CommandLine(new ListCommands.Drop()));
    all.put("erase", () -> new CommandLine(new ErasureCommands.Erase()));
    all.put("erasures", () -> new CommandLine(new ErasureCommands.Erasures()));
    all.put("export", () -> new CommandLine(new ExportCommands.Export()));
    all.put("import", () -> new CommandLine(new ExportCommands.Import()));
    all.put("history", () -> new CommandLine(new HistoryCommand()));
    all.put("rewind", () -> new CommandLine(new RewindCommand()));
    all.put("rewinds", () -> RewindsCommand.group(console));
    all.put("ring", () -> new CommandLine(new ClusterCommands.Ring()));
    all.put("nodes", () -> new CommandLine(new ClusterCommands.Nodes()));
    all.put("shards", () -> new CommandLine(new ClusterCommands.Shards()));
    all.put("status", () -> new CommandLine(new ClusterCommands.Status()));
    all.put("hot", () -> new CommandLine(new ClusterCommands.Hot()));
    all.put("split", () -> new CommandLine(new ClusterCommands.Split()));
    all.put("leave", () -> new CommandLine(new ClusterCommands.Leave()));
    all.put("token", () -> new CommandLine(new TokenCommand()).addSubcommand(new TokenCommand.New(console)));
    all.put("backup",
        () -> new CommandLine(new BackupCommands.Backup()).addSubcommand(new BackupVerifyCommand(console)));
    all.put("backups", () -> new CommandLine(new BackupCommands.Backups()));
    all.put("restore", () -> new CommandLine(new RestoreCommand(console)));
    all.put("resume", () -> new CommandLine(new BackupCommands.Resume()));
    all.put("bench", () -> new CommandLine(new BenchCommand(console)));
    all.put("verify", () -> new CommandLine(new VerifyCommand(console)));
    all.put("adopt", () -> new CommandLine(new AdoptCommand(console)));
    all.put("recover", () -> new CommandLine(new RecoverCommand(console)));
    all.put("ca", () -> CaCommand.with(console));
    all.put("archive", () -> new CommandLine(new ArchiveCommand()));
    return all;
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
          List<String> unknown = environment.unknown(command);
          if (last.userObject() instanceof NodeCommand && !unknown.isEmpty() && !asksForHelp(parsed)) {
            console.failed(name, new CommandException(ExitCodes.NODE_REFUSED,
                unknown.stream().map(DeletedOptions::refusalOf).collect(Collectors.joining("; "))));
            return ExitCodes.NODE_REFUSED;
          }
          unknown.forEach(
              variable -> console.warn(name, variable + " is ignored: no option and no flag has this variable"));
          UnusedFlags.of(parsed).forEach(warning -> console.warn(name, warning));
          LiteralStars.of(last).forEach(warning -> console.warn(name, warning));
          FlagValues.quotedPaths(last).forEach(warning -> console.warn(name, warning));
          try {
            return new CommandLine.RunLast().execute(parsed);
          } catch (LinkageError e) {
            console.failed(name, JvmModules.explain(e).orElseThrow(() -> e));
            return failureCodeOf(last);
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

  private static boolean asksForHelp(ParseResult parsed) {
    return parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested()
        || parsed.hasSubcommand() && asksForHelp(parsed.subcommand());
  }

  private static int refused(Console console, ParameterException failure) {
    CommandLine at = failure.getCommandLine();
    String name = at.getCommandSpec().qualifiedName();
    console.failed(name, failure);
    if (failure instanceof UnmatchedArgumentException unmatched) {
      unmatched.getUnmatched().stream().filter(argument -> argument.startsWith("--"))
          .map(argument -> argument.split("=", 2)[0])
          .forEach(flag -> DeletedOptions.stepOf(flag).ifPresent(step -> console.err().println(flag + ": " + step)));
    }
    console.err().println("Try '" + name + " --help'.");
    return failureCodeOf(at.getCommandSpec());
  }

  private static int failed(Console console, Exception failure, CommandLine at, ParseResult parsed) {
    console.failed(at.getCommandSpec().qualifiedName(),
        JvmModules.explain(failure).map(Exception.class::cast).orElse(failure));
    return failure instanceof CommandException known ? known.exitCode() : failureCodeOf(at.getCommandSpec());
  }

  /** Returns a command's exit code for invalid input, and for a failure that has no code of its own. */
  private static int failureCodeOf(CommandSpec command) {
    return command.userObject() instanceof NodeCommand ? ExitCodes.NODE_REFUSED : ExitCodes.FAILED;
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
