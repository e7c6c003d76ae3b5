package io.borough.examples.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cluster example itself, at a smaller scale. */
@ProcessTest
class ClusterExampleTest {
  /** Real processes, a real kill -9: what the README's first command promises. */
  @Test
  void aKilledLeaderLosesNoAcknowledgedWrite() {
    assertPasses(false);
  }

  @LongTest
  @Test
  void norWithCertificatesAndAToken() {
    assertPasses(true);
  }

  /** Returns the distribution's launcher if this build has packaged it: its nodes start in half the time. */
  private static NodeCommand nodes() {
    Path home = Path.of(System.getProperty("borough.home", "none"));
    String jar = home.resolveSibling("borough-verticles-").toString();
    boolean packaged = System.getProperty("java.class.path").contains(jar);
    return packaged && Files.isDirectory(home) ? NodeCommand.ofDistribution(home) : NodeCommand.ofClassPath();
  }

  private static void assertPasses(boolean secure) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    boolean passed = new ClusterExample(Scale.SMALL, nodes(), secure,
        new PrintStream(printed, true, StandardCharsets.UTF_8)).run();

    assertThat(printed.toString(StandardCharsets.UTF_8))
        .contains("1,000 entries are written", "kill -9 of node", "has caught up").endsWith("PASS\n");
    assertThat(passed).isTrue();
  }

  /** A program that said PASS whatever happens would show nothing: nodes that do not start must fail it. */
  @Test
  void nodesThatDoNotStartFailIt() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    NodeCommand refusing = new NodeCommand(List.of("false"));
    boolean passed = new ClusterExample(Scale.SMALL, refusing, false,
        new PrintStream(printed, true, StandardCharsets.UTF_8)).run();

    assertThat(printed.toString(StandardCharsets.UTF_8))
        .contains("node A ended before it was ready").endsWith("FAIL\n");
    assertThat(passed).isFalse();
  }
}
