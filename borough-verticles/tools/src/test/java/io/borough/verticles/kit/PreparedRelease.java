package io.borough.verticles.kit;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine;

/** Does what {@code PreparedNode} does, on the jars of level 10, whose command has other packages. */
public final class PreparedRelease {
  private static final String CLI = "io.borough.verticles.cli.";

  private PreparedRelease() {}

  /**
   * Runs the node, and ends the process with it.
   *
   * @param arguments "node" and its flags
   */
  public static void run(Consumer<Borough> prepare, String... arguments) throws ReflectiveOperationException {
    Class<?> consoleType = Class.forName(CLI + "Console");
    Constructor<?> newConsole = consoleType.getDeclaredConstructor(InputStream.class, OutputStream.class,
        PrintStream.class, Map.class, boolean.class);
    Constructor<?> newCommand = Class.forName(CLI + "NodeCommand").getDeclaredConstructor(consoleType, Function.class);
    Method execute = Class.forName(CLI + "BoroughCommand")
        .getDeclaredMethod("execute", consoleType, CommandLine.class, String[].class);
    newConsole.setAccessible(true);
    newCommand.setAccessible(true);
    execute.setAccessible(true);

    Object console = newConsole.newInstance(System.in, System.out, System.err, System.getenv(), false);
    System.setOut(System.err);
    Function<BoroughOptions, Borough> create = options -> {
      Borough node = Borough.create(options);
      prepare.accept(node);
      return node;
    };
    System.exit((int) execute.invoke(null, console, new CommandLine(newCommand.newInstance(console, create)),
        Arrays.copyOfRange(arguments, 1, arguments.length)));
  }
}
