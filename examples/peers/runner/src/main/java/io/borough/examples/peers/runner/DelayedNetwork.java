package io.borough.examples.peers.runner;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the runner again in the network of {@code delay.py}, which all of its processes then inherit. */
final class DelayedNetwork {
  private static final String ENTERED = "peers.delayed";

  private DelayedNetwork() {}

  static boolean isEntered() {
    return Boolean.getBoolean(ENTERED);
  }

  /** Returns the exit code of that runner. It is ended with this one, and then ends its own processes. */
  static int run(double roundTripMs, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("python3", "delay.py", Double.toString(roundTripMs),
        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-D" + ENTERED + "=true"));
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Peers.class.getName()));
    command.addAll(List.of(arguments));
    Process runner = new ProcessBuilder(command).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(runner::destroy, "end-runner"));
    return runner.waitFor();
  }
}
