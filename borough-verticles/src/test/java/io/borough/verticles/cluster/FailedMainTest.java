package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs whose main method ends without stopping its node. Java's source launcher runs them, as in the README. */
@ProcessTest
class FailedMainTest {
  private static final String PROGRAM = """
      import io.borough.Borough;
      import io.borough.Payload;
      import io.borough.codec.Codec;
      import io.borough.options.BoroughOptions;

      public class Visitors {
        public static void main(String[] arguments) {
          Borough borough = Borough.create(new BoroughOptions().setDataDir(arguments[0])%s);
          borough.turns("counter/*", turn -> turn
              .as(Codec.string(), Codec.int64())
              .update("count", count -> count == null ? 1 : count + 1)
              .map(count -> Payload.of(count.toString())));
          borough.start().await();
          %s
        }
      }
      """;

  /** Uses the node when the main thread has been dead for longer than the node takes to notice that. */
  private static final String LATER = """
      Thread main = Thread.currentThread();
      Thread later = new Thread(() -> {
        try {
          main.join();
          Thread.sleep(2_000);
        } catch (InterruptedException e) {
          return;
        }
        System.out.println("count " + borough.request("counter/visitors", Payload.of(null)).await().body());
        if (Thread.currentThread().isDaemon()) {
          borough.stop();
        }
      });
      """;

  private static final String SMALL = ".setShards(1).setTransport(io.borough.options.Transport.SOCKETS)";

  @TempDir
  Path folder;

  private String run(String options, String end, int exitCode) throws IOException, InterruptedException {
    Path source = Files.writeString(folder.resolve("Visitors.java"), PROGRAM.formatted(options, end));
    Path output = folder.resolve("output");
    Process program = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), source.toString(),
        folder.resolve("data").toString()).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(program.waitFor(120, TimeUnit.SECONDS)).as(Files.readString(output)).isTrue();
    } finally {
      program.destroyForcibly().waitFor();
    }
    assertThat(program.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
    return Files.readString(output);
  }

  @Test
  void aFailedCallIsShownWithItsLineAndEndsTheProcess() throws Exception {
    assertThat(run("", """
        String count = borough.request("counters/visitors", Payload.of(null)).await().body();
        System.out.println(count);
        borough.stop().await();""", 1))
        .containsPattern("Exception in thread \"main\" .*NO_HANDLER.*counters/visitors")
        .contains("at Visitors.main(Visitors.java:14)");
  }

  @Test
  void theNodeOutlivesAFailedMainForAsLongAsAnotherThreadOfTheApplicationRuns() throws Exception {
    assertThat(run(SMALL, LATER + "later.start(); throw new IllegalStateException(\"broken\");", 1))
        .containsSubsequence("IllegalStateException: broken", "count 1");
  }

  @Test
  void theNodeKeepsTheProcessAliveWhenMainReturns() throws Exception {
    assertThat(run(SMALL, LATER + "later.setDaemon(true); later.start();", 0)).contains("count 1");
  }
}
