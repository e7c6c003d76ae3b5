package io.borough.verticles.cli;

import io.borough.verticles.cli.Run.Builder;
import java.util.List;
import java.util.Map;

/** The result of a {@code borough} command that ran in this process, for the tests of other packages. */
public record InProcessCommand(int exitCode, String out, String err) {
  /** Runs the command with these environment variables and no others. */
  public static InProcessCommand run(Map<String, String> environment, List<String> arguments) {
    Builder builder = Run.with();
    environment.forEach(builder::variable);
    Run run = builder.run(arguments.toArray(String[]::new));
    return new InProcessCommand(run.exitCode(), run.out(), run.err());
  }
}
