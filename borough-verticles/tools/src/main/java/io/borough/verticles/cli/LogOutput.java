package io.borough.verticles.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.log.Escapes;
import java.io.OutputStream;
import java.io.PrintStream;

/**
 * The stream of the command's log, on which whatever is printed as one line stays one line. It {@linkplain Escapes
 * escapes} what libraries and users' handlers log: their logger, and stack traces, print line by line.
 */
final class LogOutput extends PrintStream {
  LogOutput(OutputStream stderr) {
    super(stderr, true, UTF_8);
  }

  @Override
  public void println(String line) {
    super.println(Escapes.except("\t", line)); // tabs indent a stack trace
  }

  @Override
  public void println(Object line) {
    println(Escapes.cut(String.valueOf(line))); // a stack trace prints its messages here
  }
}
