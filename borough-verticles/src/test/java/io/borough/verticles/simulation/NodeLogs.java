package io.borough.verticles.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.verticles.simulation.loop.World;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.regex.Pattern;

/**
 * Takes the lines that simulated nodes log from {@code System.err} into the trace. A node repairs some faults of its
 * code and only logs them, such as a replica that differs, so such a line fails the run.
 */
final class NodeLogs extends OutputStream {
  private static final Pattern HEAD = Pattern.compile("^\\S+ \\[[^]]*] (\\w+) (?:\\w+\\.)*(\\w+) -");
  private static final Pattern UNEXPECTED = Pattern.compile("^ERROR (?!BackupCoordinator|MomentCoordinator"
      + "|ClusterJoin.*NODE_LEFT)" // a node was down when its leave completed
      + "|(NullPointer|ClassCast|ConcurrentModification|IndexOutOfBounds|NoSuchElement)Exception|AssertionError");

  private final PrintStream stderr = System.err;
  private final Thread owner = Thread.currentThread();
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final World world;

  NodeLogs(World world) {
    this.world = world;
    System.setErr(new PrintStream(this, true, UTF_8));
  }

  @Override
  public void write(int next) {
    if (Thread.currentThread() != owner) { // such as a node that other tests share
      stderr.write(next);
    } else if (next != '\n') {
      line.write(next);
    } else {
      String who = world.current() == null ? "" : world.current().name();
      String text = HEAD.matcher(line.toString(UTF_8)).replaceFirst("$1 $2:");
      line.reset();
      world.trace().note(who, text);
      if (UNEXPECTED.matcher(text).find()) {
        world.fail(new AssertionError(who + " has logged: " + text));
      }
    }
  }

  @Override
  public void close() {
    System.setErr(stderr);
  }
}
