package io.borough.verticles.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.verticles.simulation.loop.World;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

/**
 * Takes the lines that simulated nodes log from {@code System.err} into the trace. A node repairs some faults of its
 * code and only logs them, such as a replica that differs, so such a line fails the run.
 */
final class NodeLogs implements AutoCloseable {
  private static final Pattern HEAD = Pattern.compile("^\\S+ \\[[^]]*] (\\w+) (?:\\w+\\.)*(\\w+) -");
  private static final Pattern UNEXPECTED = Pattern.compile("^ERROR (?!BackupCoordinator|MomentCoordinator"
      + "|ClusterJoin.*NODE_LEFT)" // a node was down when its leave completed
      + "|(NullPointer|ClassCast|ConcurrentModification|IndexOutOfBounds|NoSuchElement)Exception|AssertionError");

  private static final Map<Thread, NodeLogs> OF_OWNER = new ConcurrentHashMap<>(); // runs may share the JVM
  private static PrintStream stderr;
  private static int open;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final World world;

  NodeLogs(World world) {
    if (LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory) {
      throw new IllegalStateException("a run cannot check its nodes' logs without slf4j-simple on the class path");
    }
    this.world = world;
    OF_OWNER.put(Thread.currentThread(), this);
    divert();
  }

  private static synchronized void divert() {
    if (open++ == 0) {
      PrintStream others = System.err;
      stderr = others;
      System.setErr(new PrintStream(new OutputStream() {
        @Override
        public void write(int next) {
          NodeLogs logs = OF_OWNER.get(World.ownerOfCaller());
          if (logs == null) { // such as a node that other tests share
            others.write(next);
          } else {
            logs.write(next);
          }
        }
      }, true, UTF_8));
    }
  }

  private static synchronized void restore() {
    if (--open == 0) {
      System.setErr(stderr);
    }
  }

  private void write(int next) {
    if (next != '\n') {
      line.write(next);
    } else {
      String who = world.current() == null ? "" : world.current().name();
      String text = HEAD.matcher(line.toString(UTF_8)).replaceFirst("$1 $2:");
      line.reset();
      world.trace().note(who, text);
      if (UNEXPECTED.matcher(text).find() && !world.isExpected(text)) {
        world.fail(new AssertionError(who + " has logged: " + text));
      }
    }
  }

  @Override
  public void close() {
    OF_OWNER.values().remove(this);
    restore();
  }
}
