package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.simulation.Simulation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs seeds in a JVM of their own. */
public final class ForkedRuns {
  static final String FAILS = " FAILS: ";

  private ForkedRuns() {}

  /**
   * Runs seeds until one fails.
   *
   * @param overlays folders whose classes replace those of this JVM
   * @param flags further ones of the JVM
   * @return {@link RandomRun#toString} for each seed that has passed, and a line with {@link #FAILS} if one has not
   */
  public static List<String> of(List<Path> overlays, List<String> flags, List<Long> seeds)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-ea", "-Dborough.strictInvariants=true", "-Xmx2g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    Stream.of(System.getProperty("borough.jvmFlags", "").split("\\s+")).filter(flag -> !flag.isEmpty())
        .forEach(command::add);
    command.addAll(flags);
    String before = overlays.stream().map(folder -> folder + File.pathSeparator).collect(Collectors.joining());
    command.addAll(List.of("-cp", before + System.getProperty("java.class.path"), ForkedRuns.class.getName()));
    seeds.forEach(seed -> command.add(seed.toString()));
    Path folder = Files.createTempDirectory("borough-runs"); // so that its traces replace none of this build
    Path output = folder.resolve("output");
    Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor()).as("the exit code after %s", Files.readString(output)).isZero();
      List<String> lines = Files.readAllLines(output);
      lines.stream().dropWhile(line -> !line.contains(FAILS)).forEach(System.out::println); // with the stack
      return lines.stream().filter(line -> line.startsWith("seed ")).toList();
    } finally {
      process.destroyForcibly().waitFor();
      LocalCluster.delete(folder);
    }
  }

  /** Runs seeds until one fails, prints a line for each, and ends the process. */
  public static void main(String[] seeds) {
    for (String seed : seeds) {
      try {
        System.out.println(RandomRun.of(Long.parseLong(seed)));
      } catch (AssertionError failure) {
        System.out.println("seed " + seed + FAILS + Simulation.summaryOf(failure));
        failure.printStackTrace();
        break;
      }
    }
    System.exit(0);
  }
}
