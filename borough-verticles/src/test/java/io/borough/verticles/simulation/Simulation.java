package io.borough.verticles.simulation;

import io.borough.testing.Seeds;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.InvariantWatch;
import io.borough.verticles.simulation.loop.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Runs a script on a simulated cluster, and reports its failure. Its test must be a {@code NodeTest}. */
public final class Simulation {
  private static final Path TRACES = Path.of("target", "simulation").toAbsolutePath();
  private static final String MODULE = ":borough-" // as its artifact is called
      + String.valueOf(Path.of("").toAbsolutePath().getFileName()).replace("borough-", "");
  private static final int SHOWN_LINES = 30;

  private Simulation() {}

  /** Runs the script of the calling test with the build's seed. The script starts the cluster. */
  public static void run(Consumer<SimulatedCluster> script) {
    String test = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass().getSimpleName();
    run(test, Seeds.forTest(), script);
  }

  /**
   * Runs a script, and returns the digest of its trace.
   *
   * @param test the class that repeats the run when it is given the seed
   */
  public static String run(String test, long seed, Consumer<SimulatedCluster> script) {
    World world = new World(seed);
    SimulatedCluster cluster = new SimulatedCluster(world);
    NodeLogs logs = new NodeLogs(world);
    InvariantWatch watch = new InvariantWatch(world);
    try (watch; logs; world; cluster) {
      script.accept(cluster);
      world.runFor(Duration.ZERO); // throws what the script's last step has caused
    } catch (RuntimeException | AssertionError failure) {
      throw report(test, test, cluster, failure);
    }
    world.brokenInvariant().ifPresent(whileClosing -> {
      throw report(test, test, cluster, whileClosing);
    });
    if (Seeds.isRepetition()) {
      writeTrace(test, cluster);
    }
    return world.trace().digest();
  }

  /**
   * Writes the trace of a failed run under a name, and returns an error with the command that repeats the test. The
   * error's cause is the first broken invariant if there is one, since the script may have thrown only a consequence.
   */
  static AssertionError report(String test, String name, SimulatedCluster cluster, Throwable thrown) {
    Throwable failure = cluster.world().brokenInvariant().map(Throwable.class::cast).orElse(thrown);
    List<String> lines = traceOf(cluster);
    Path file = writeTrace(name, cluster);
    return new AssertionError(String.join("\n", failure.toString(), "",
        "This command repeats the run:",
        "  mvn -ntp -pl " + MODULE + " -am -Dtest=" + test + " -Dsurefire.failIfNoSpecifiedTests=false"
            + " -Dborough.seed=" + cluster.world().seed() + flag("borough.workloads")
            + " test",
        "The trace is in " + file + ". Its last faults, and its end:",
        last(lines.stream().filter(line -> line.matches("(?s) *\\S+ (fault|run) .*")).toList()), "...",
        last(lines)), failure);
  }

  /** Returns the argument that gives a system property its present value, or nothing if it has none. */
  private static String flag(String property) {
    String value = System.getProperty(property);
    return value == null ? "" : " -D" + property + "=" + value;
  }

  /** Returns the beginning of a run's failure, as one line. */
  public static String summaryOf(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return String.format("%.400s", cause.toString().replaceAll("\\s+", " "));
  }

  /** Returns the trace with the nodes' names in place of their ids and peer ids. */
  private static List<String> traceOf(SimulatedCluster cluster) {
    List<String> lines = new ArrayList<>(cluster.world().trace().lines());
    for (SimulatedNode node : cluster.machines()) {
      if (node.nodeId() != null) {
        Pattern id = Pattern.compile(node.nodeId() + "(-\\p{XDigit}{8})?");
        lines.replaceAll(line -> id.matcher(line).replaceAll(node.name()));
      }
    }
    return lines;
  }

  private static String last(List<String> lines) {
    return String.join("\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
  }

  static Path writeTrace(String name, SimulatedCluster cluster) {
    try {
      Files.createDirectories(TRACES);
      return Files.write(TRACES.resolve(name + "-" + cluster.world().seed() + ".txt"), traceOf(cluster));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
