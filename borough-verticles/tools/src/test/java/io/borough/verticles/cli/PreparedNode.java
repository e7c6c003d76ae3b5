package io.borough.verticles.cli;

import io.borough.Borough;
import java.util.Arrays;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Is {@code borough node} for a test's main class, which registers tasks before the node starts. */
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
}
