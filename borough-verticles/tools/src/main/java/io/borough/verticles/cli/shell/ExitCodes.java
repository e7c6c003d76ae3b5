package io.borough.verticles.cli.shell;

/** The exit codes of the command. Scripts rely on the numbers. */
public final class ExitCodes {
  /** The command succeeded. */
  public static final int DONE = 0;

  /** {@code get}: the key does not exist. */
  public static final int ABSENT = 1;

  /** {@code node}: the node did not start. */
  public static final int NODE_REFUSED = 1;

  /** The command failed or its outcome is unknown; stderr says which. */
  public static final int FAILED = 2;

  /** {@code verify}: something in the data folder is damaged. */
  public static final int DAMAGED = 1;

  /** {@code rewinds}, {@code steps}: the command names partitions that it has left alone or that need a look. */
  public static final int LEFT_ALONE = 1;

  /** {@code verify} and {@code recover}: a node uses the data folder. */
  public static final int IN_USE = 3;

  private ExitCodes() {}
}
