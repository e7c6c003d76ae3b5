package io.borough.verticles.cli.shell;

import io.borough.verticles.offline.ScratchFolder;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The flag of the commands that copy a shard from a backup to read it. */
public final class ScratchFlag {
  @Option(names = "--scratch", paramLabel = "FOLDER", description = {
    "A directory with space for the largest shard, which is copied there; the temporary directory by default."
  })
  private Path folder = Path.of(System.getProperty("java.io.tmpdir"));

  public Path folder() {
    return folder;
  }

  /** Makes a new folder within the flag's folder. */
  public ScratchFolder newFolder() throws CommandException {
    try {
      return new ScratchFolder(folder);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** Returns the failure of a command that cannot use the folder. */
  public CommandException unusable(IOException cause) {
    return new CommandException(ExitCodes.FAILED, "--scratch: " + folder + " cannot be used: " + cause, cause);
  }
}
