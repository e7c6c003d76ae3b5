package io.borough.verticles.floods;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Floods from a process of their own. In the test's JVM, collecting the attacker's garbage would pause the puts that
 * are measured beside it.
 */
final class FloodProcess {
  private FloodProcess() {}

  /**
   * Floods gateways until {@code meanwhile} returns.
   *
   * @return how many answers the attacker got
   */
  static String run(List<Flood> floods, List<Integer> ports, Runnable meanwhile) {
    try {
      Process attacker = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g", "-XX:MaxDirectMemorySize=4g", "-cp",
          System.getProperty("java.class.path"), FloodProcess.class.getName(), joined(floods), joined(ports))
          .redirectError(ProcessBuilder.Redirect.DISCARD).start();
      try {
        meanwhile.run();
        attacker.getOutputStream().close();
        String answers = new String(attacker.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (answers.isEmpty()) {
          throw new IllegalStateException("the attacker has ended before its time");
        }
        return answers;
      } finally {
        attacker.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String joined(List<?> values) {
    return values.stream().map(Object::toString).collect(Collectors.joining(","));
  }

  /** Floods until the standard input ends, which it also does when the test's process is killed. */
  public static void main(String[] floodsAndPorts) throws IOException {
    Attacker attacker = new Attacker(Stream.of(floodsAndPorts[1].split(",")).map(Integer::valueOf).toList());
    Stream.of(floodsAndPorts[0].split(",")).map(Flood::valueOf).forEach(flood -> flood.begin(attacker));
    System.in.readAllBytes();
    System.out.println(attacker.answers());
    System.exit(0);
  }
}
