package io.borough.verticles.cli.node;

import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Groups the commands for the tokens file. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Makes the tokens with which clients use the gateway.")
public final class TokenCommand {
  /** Makes a token. */
  @Command(
      name = "new",
      mixinStandardHelpOptions = true,
      description = {
        "Makes a token, adds its line to the tokens file (security.tokensPath), and prints the token.",
        "The file has only the token's hash: nobody can find the token there, and it is not shown again. Nodes that",
        "use the file accept the token after two seconds, and refuse it two seconds after its line was deleted."
      })
  public static final class New implements Callable<Integer> {
    private final Console console;

    @Option(names = "--file", required = true, paramLabel = "FILE",
        description = "The tokens file; made when it does not exist.")
    private Path file;

    @Option(names = "--name", required = true, paramLabel = "NAME",
        description = "The client's name, which the audit log shows.")
    private String name;

    @Option(names = "--role", required = true, split = FlagValues.COMMA, splitSynopsisLabel = ",",
        paramLabel = "ROLE", description = {
          "reader (reads entries), writer (reads and writes entries), caller (sends requests to handlers), monitor"
              + " (sees nodes, shards and metrics, as every role does) or operator (changes the cluster); a list is"
              + " separated by commas."
        })
    private List<AccessRole> roles;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = {
      "Allows only partitions whose names begin with this text; may be repeated. All partitions by default."
    })
    private List<String> prefixes = List.of();

    public New(Console console) {
      this.console = console;
    }

    @Override
    public Integer call() throws IOException, CommandException {
      String token = Tokens.create();
      try {
        Tokens.append(file, Tokens.line(token, new Grant(name, EnumSet.copyOf(roles), prefixes)));
      } catch (IllegalArgumentException e) {
        throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
      } catch (IOException e) {
        throw new CommandException(ExitCodes.FAILED, "--file: " + file + " cannot be written: " + e, e);
      }
      console.print(token + "\n");
      return ExitCodes.DONE;
    }
  }
}
