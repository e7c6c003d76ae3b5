package io.borough.verticles.cli;

/** The format of the output. */
enum Output {
  /** For people. */
  TEXT,
  /** For programs. */
  JSON
}
