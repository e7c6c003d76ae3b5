package io.borough.verticles.cli.offline;

import io.borough.error.BoroughException;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.Output;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.ring.StoppedFolder;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets a node start from a copy of its data folder. */
@Command(
    name = "adopt",
    mixinStandardHelpOptions = true,
    description = {
      "Lets a node start from a copy of its data directory, for example on a new disk. Without this the start"
          + " is refused (DATA_DIR_COPIED). Use it only when the original will not run again and has written nothing"
          + " since the copy was made: a copy that lacks acknowledged writes can bring old values back. Exit code 3"
          + " when a node uses the directory."
    })
public final class AdoptCommand implements Callable<Integer> {
  private final Console console;

  @Option(names = "--data", required = true, paramLabel = "FOLDER", description = "The copied data directory.")
  private Path data;

  @Option(names = "--always", description = {
    "Turns off the check for copies at all later starts. Use it on file systems that change inode numbers"
        + " by themselves."
  })
  private boolean always;

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  public AdoptCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, CommandException {
    NodeRecord record;
    try (StoppedFolder folder = StoppedFolder.openToChange(data)) {
      record = folder.adopt(always);
    } catch (BoroughException e) {
      throw CommandException.of(e);
    }
    String text = output == Output.JSON
        ? new JsonObject().put("nodeId", record.nodeId().text()).put("clusterName", record.clusterName())
            .put("always", always).encode()
        : "node " + record.nodeId() + " of cluster " + record.clusterName() + " may start from this folder"
            + (always ? ", which is never again checked for being a copy" : "");
    console.print(text + "\n");
    console.warn("borough adopt", "a copy that is older than its original loses writes and messages unnoticed. A copy"
        + " of a whole cluster needs its own target of backups, or it deletes those of the original");
    return ExitCodes.DONE;
  }
}
