package io.borough.verticles.cli.offline;

import io.borough.options.BoroughOptions;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import picocli.CommandLine.Option;

/** The flag by which a restore or a recovery changes the redundancy of its cluster. */
final class CopiesFlag {
  @Option(names = "--copies", paramLabel = "COUNT",
      description = "How many copies of each shard the cluster keeps afterwards, 1 to 7; as many as before by default.")
  private Integer copies;

  /** Returns the redundancy that the flag asks for, or null without the flag. */
  Integer redundancy() throws CommandException {
    try {
      return copies == null ? null : new BoroughOptions().setRedundancy(copies - 1).getRedundancy();
    } catch (IllegalArgumentException e) {
      throw new CommandException(ExitCodes.FAILED, "--copies: " + copies + " is not within 1 to 7", e);
    }
  }
}
