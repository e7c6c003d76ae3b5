package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.testing.SmokeTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saves the README's program, and runs it by the README's command on the distribution. */
@ProcessTest
class VisitorsTest {
  private static final Pattern PROGRAM = Pattern.compile("(?ms)^<!-- snippet: visitors -->\\R```java\\R(.*?)^```$");
  private static final Pattern COMMAND = Pattern.compile("(?m)^(java .*Visitors\\.java.*)$");

  @TempDir
  private Path clone;

  private record Run(int exitCode, String out, String err) {}

  @Test
  @SmokeTest
  void theCountGoesOnAtTheNextStartWithoutHazelcastOrAWarning() throws Exception {
    for (String count : new String[] {"1\n", "2\n"}) {
      Run run = run(inReadme(PROGRAM));

      assertThat(run.out()).as(run.err()).isEqualTo(count);
      assertThat(run.exitCode()).isZero();
      assertThat(run.err()).doesNotContainIgnoringCase("hazelcast").doesNotContain("--add-", "Exception");
      assertThat(Warnings.in(run.err())).isEmpty();
    }
  }

  @Test
  void aTypoShowsItsErrorAndEndsTheProcess() throws Exception {
    Run run = run(inReadme(PROGRAM).replace("counter/visitors", "counters/visitors"));

    assertThat(run.err()).contains("io.borough.error.", "counters/visitors").doesNotContain("IllegalArgumentException");
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.out()).isEmpty();
  }

  private Run run(String program) throws IOException, InterruptedException {
    Files.writeString(clone.resolve("Visitors.java"), program);
    Path out = clone.resolve("out");
    Path err = clone.resolve("err");
    String command = inReadme(COMMAND).replace("borough-verticles/target/borough", System.getProperty("borough.home"));
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command).directory(clone.toFile())
        .redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().merge("PATH", Path.of(System.getProperty("java.home"), "bin").toString(),
        (path, java) -> java + File.pathSeparator + path);
    builder.environment().put("JDK_JAVA_OPTIONS",
        "-XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow");
    Process process = builder.start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("the process has ended").isTrue();
      return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      process.destroyForcibly();
      System.err.print(Files.readString(err));
    }
  }

  private static String inReadme(Pattern pattern) throws IOException {
    return pattern.matcher(Files.readString(Pages.ROOT.resolve("README.md"))).results().findFirst().orElseThrow()
        .group(1);
  }
}
