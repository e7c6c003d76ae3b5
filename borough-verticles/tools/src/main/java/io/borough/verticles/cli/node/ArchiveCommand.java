package io.borough.verticles.cli.node;

import io.borough.verticles.TrainingRun;
import io.borough.verticles.cli.shell.ExitCodes;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Makes a {@link TrainingRun}; the launcher sets the JVM flags that archive its classes. */
@Command(
    name = "archive",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a class data sharing (CDS) archive into the directory lib; nodes then start in about half the time.",
      "Run it after installing, and after each change of Java or of the jars: the JVM ignores an outdated archive."
    })
public final class ArchiveCommand implements Callable<Integer> {
  /** For the command line. */
  public ArchiveCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    TrainingRun.main();
    return ExitCodes.DONE;
  }
}
