package io.borough.verticles.cli.node;

import io.borough.Borough;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.shell.Console;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/**
 * Is {@code borough node} for a test's main class, which registers tasks before the node starts. It also runs on the
 * jars of earlier releases, so it may call only what they have too.
 */
public final class PreparedNode {
  private PreparedNode() {}

  /**
   * Runs the node, and ends the process with it.
   *
   * @param arguments "node" and its flags
   */
  public static void run(Consumer<Borough> prepare, String... arguments) {
    Console console = new Console(System.in, System.out, System.err, System.getenv(), false);
    System.setOut(System.err);
    NodeCommand command = new NodeCommand(console, options -> {
      Borough node = Borough.create(options);
      prepare.accept(node);
      return node;
    });
    System.exit(BoroughCommand.execute(console, new CommandLine(command),
        Arrays.copyOfRange(arguments, 1, arguments.length)));
  }

  /** Runs a node that is given an application's deployments at its start; otherwise as {@link #run}. */
  public static void runDeploying(Function<Borough, Future<?>> deployments, String... arguments) {
    Console console = new Console(System.in, System.out, System.err, System.getenv(), false);
    System.setOut(System.err);
    CommandLine line = new CommandLine(new Callable<Integer>() {
      @Mixin // only a declared mixin is told its command, which the flags need
      private NodeFlags flags;

      @Override
      public Integer call() throws Exception {
        var application = new NodeProcess.Deployment("the application", node -> deployments.apply(node).map(""));
        return new NodeProcess(Borough.create(flags.toOptions(console)), List.of(application), console).run();
      }
    });
    System.exit(BoroughCommand.execute(console, line, Arrays.copyOfRange(arguments, 1, arguments.length)));
  }
}
