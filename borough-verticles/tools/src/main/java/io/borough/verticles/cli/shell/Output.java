package io.borough.verticles.cli.shell;

/** The format of the output. */
public enum Output {
  /** For people. */
  TEXT,
  /** For programs. */
  JSON
}
