package io.borough.verticles.cli.shell;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;

/** A command failed; the message is the line that its user sees. */
public final class CommandException extends Exception {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CommandException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public CommandException(int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public int exitCode() {
    return exitCode;
  }

  /** Returns the failure of a command that needs a stopped node's folder or a backup. */
  public static CommandException of(BoroughException cause) {
    return new CommandException(
        cause.code() == ErrorCode.DATA_DIR_IN_USE ? ExitCodes.IN_USE : ExitCodes.FAILED, cause.getMessage(), cause);
  }
}
