package io.borough.verticles.cli;

import io.borough.verticles.cli.data.EntryCommands;
import io.borough.verticles.cli.data.HistoryCommand;
import io.borough.verticles.cli.data.StepsCommand;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Finds the stars that a user may mean as patterns, and that a command takes as they are. They get a warning and no
 * refusal, because a name or a key may have a star.
 */
final class LiteralStars {
  private LiteralStars() {}

  /** Returns the warnings for a parsed command. */
  static Stream<String> of(CommandSpec command) {
    return command.args().stream().filter(argument -> meaningOf(argument) != null)
        .flatMap(argument -> valuesOf(argument).filter(value -> value.contains("*")).distinct()
            .map(value -> value + " is taken as " + meaningOf(argument) + ", and not as a pattern"));
  }

  /** Returns null for an argument in which nobody expects a pattern, or which is one. */
  private static String meaningOf(ArgSpec argument) {
    if (argument instanceof OptionSpec flag) {
      return Set.of("--prefix", "--key-prefix").contains(flag.longestName()) ? "a prefix with a star in it" : null;
    } else if (argument.paramLabel().equals("KEY")) { // only del succeeds for a key that does not exist
      return argument.command().userObject() instanceof EntryCommands.Delete ? "one key" : null;
    } else if (argument.command().userObject() instanceof StepsCommand
        || argument.command().userObject() instanceof HistoryCommand) { // they say themselves when a pattern is wrong
      return null;
    }
    return argument.paramLabel().equals("PARTITION") ? "one partition's name" : null;
  }

  private static Stream<String> valuesOf(ArgSpec argument) {
    Object value = argument.getValue();
    return (value instanceof List<?> several ? several.stream() : Stream.ofNullable(value)).map(Object::toString);
  }
}
