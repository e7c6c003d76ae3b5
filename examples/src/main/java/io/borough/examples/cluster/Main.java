package io.borough.examples.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Runs the cluster example; the exit code is 0 when it passed and 1 when it did not. */
public final class Main {
  /** Long enough for the ring to say that the node is DOWN, which takes ten seconds. */
  private static final Duration RESTART_AFTER = Duration.ofSeconds(20);
  private static final long PARENT_POLL_MS = 250;

  private Main() {}

  /**
   * Runs the example. The system property {@code borough.home} names the distribution whose {@code bin/borough} the
   * nodes run; without it they run on this process's class path. With {@code borough.secure=true} the cluster has
   * certificates and a token. With {@code demo.keep=true} a cluster that has passed stays up, until this process is
   * interrupted or its parent ends.
   *
   * @param arguments none
   */
  public static void main(String[] arguments) {
    run(Scale.DEMO, RESTART_AFTER);
  }

  /** Runs the example as {@link #main} does, at any scale, and ends the process. */
  static void run(Scale scale, Duration restartAfter) {
    String home = System.getProperty("borough.home", "");
    NodeCommand command = home.isEmpty() ? NodeCommand.ofClassPath() : NodeCommand.ofDistribution(Path.of(home));
    ClusterExample example = new ClusterExample(scale, command, Boolean.getBoolean("borough.secure"), System.out);
    if (Boolean.getBoolean("demo.keep")) {
      example.keep(restartAfter);
      exitWithParent();
    }
    System.exit(example.run() ? 0 : 1);
  }

  /** A killed Maven sends no signal to this process, which gets another parent instead. */
  private static void exitWithParent() {
    Optional<ProcessHandle> parent = ProcessHandle.current().parent();
    Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(() -> {
      if (!ProcessHandle.current().parent().equals(parent)) {
        System.exit(1);
      }
    }, PARENT_POLL_MS, PARENT_POLL_MS, TimeUnit.MILLISECONDS);
  }
}
