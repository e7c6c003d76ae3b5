package io.borough.verticles.simulation.workload.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What a command that reads the run's backups has printed. Its texts may name paths, so they are not for the trace.
 *
 * @param failure why the command has failed; empty if it has not
 * @param warnings all of stderr
 * @param lines those of stdout
 */
record Terminal(String failure, String warnings, List<JsonObject> lines) {
  /** Runs a command whose flags are parsed. */
  interface Start<C> {
    void of(C command) throws IOException, CommandException;
  }

  /** Runs a command on the calling thread, with the flags for the run's backups and for JSON besides the given ones. */
  static <C extends ClientCommand> Terminal run(Users users, C command, Start<C> start, List<String> flags) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8), Map.of(), false, false);
    Supplier<Console> parent = () -> console;
    List<String> arguments = new ArrayList<>(List.of("command", "--from", users.backupFolder().toString(),
        "--scratch", users.cluster().folder().toString(), "--output", "json"));
    arguments.addAll(flags);
    new CommandLine(CommandSpec.wrapWithoutInspection(parent)).addSubcommand("command", command)
        .setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments.toArray(String[]::new));
    String failure = "";
    try {
      start.of(command);
    } catch (CommandException e) {
      failure = e.getMessage();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Terminal(failure, err.toString(UTF_8), out.toString(UTF_8).lines().map(JsonObject::new).toList());
  }
}
