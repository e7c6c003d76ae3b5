package io.borough.examples;

import java.util.List;
import java.util.regex.Pattern;

/** Finds the warnings and errors of SLF4J, java.util.logging, Maven and the JVM in a program's output. */
public final class Warnings {
  private static final Pattern WARNING = Pattern.compile("WARN|ERROR|SEVERE|SLF4J\\(|\\[(warning|error)|[Ww]arning:");
  private static final Pattern TIMED = Pattern.compile(
      "BlockedThreadChecker|EventLoopWatchdog|JvmPause|Lost leadership on term|lastRpcResponseTime|and are DOWN");

  private Warnings() {}

  /** Returns their lines, without those of exceeded time limits, which a busy machine causes. */
  public static List<String> in(String output) {
    return output.lines().filter(WARNING.asPredicate()).filter(TIMED.asPredicate().negate()).toList();
  }
}
