package io.borough.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.testing.SmokeTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saves the README's program, and runs it by the README's command on the distribution. */
@ProcessTest
class VisitorsTest {
  private static final Pattern PROGRAM = Pattern.compile("(?ms)^<!-- snippet: visitors -->\\R```java\\R(.*?)^```$");
  private static final Pattern COMMAND = Pattern.compile("(?m)^(java .*Visitors\\.java.*)$");
  private static final String CALL = "IO.println(node.service(Counter.class, \"counter/visitors\").add(1));";

  /** An inner class as the actor, with records and a table, which is called by a function. */
  private static final String GUESTS = """
      import io.borough.*;

      record Guest(String name, int visits) {}

      interface Door {
        Guest enter(String name);
      }

      class DoorActor extends ServiceActor implements Door {
        final Table<String, Guest> guests = declareTable("guests", String.class, Guest.class);

        public Guest enter(String name) {
          Guest before = guests.get(name).await();
          Guest after = new Guest(name, before == null ? 1 : before.visits() + 1);
          guests.put(name, after);
          return after;
        }
      }

      void main() {
        try (var node = Borough.create()) {
          node.start(() -> node.deployService("door", Door.class, DoorActor::new)).await();
          IO.println(node.call(Door.class, "door", door -> door.enter("Ada")).await());
        }
      }
      """;

  @TempDir
  private Path clone;

  private record Run(int exitCode, String out, String err) {
    void assertPrints(String line) {
      assertThat(out).as(err).isEqualTo(line + "\n");
      assertThat(exitCode).isZero();
      assertThat(Warnings.in(err)).isEmpty();
      if (!err.contains("WARN")) { // of a time limit, on a busy machine
        assertThat(err).isEmpty();
      }
    }

    void assertFailsWith(String... words) {
      assertThat(err).contains("Exception in thread \"main\" io.borough.error.", "Visitors.main(").contains(words)
          .doesNotContain("Suppressed");
      assertThat(exitCode).isEqualTo(1);
      assertThat(out).isEmpty();
    }
  }

  @BeforeEach
  void linkTheDistribution() throws IOException {
    Files.createSymbolicLink(Files.createDirectories(clone.resolve("borough-verticles/target")).resolve("borough"),
        Path.of(System.getProperty("borough.home")));
  }

  @Test
  @SmokeTest
  void theCountGoesOnAtTheNextStartAndNothingElseIsPrinted() throws Exception {
    run(inReadme(PROGRAM)).assertPrints("1");
    run(inReadme(PROGRAM)).assertPrints("2");
  }

  @Test
  void theNodeIsOnLoopbackAndHasNoEventBusOfHazelcast() throws Exception {
    run(replaced(CALL, """
        var self = node.ring().await().nodes().getFirst();
        IO.println(self.host() + " " + self.busPort() + " " + self.httpPort());""")).assertPrints("127.0.0.1 0 -1");
  }

  @Test
  void aTypoShowsItsErrorAndEndsTheProcess() throws Exception {
    run(replaced("counter/visitors", "counters/visitors")).assertFailsWith("NO_HANDLER", "counters/visitors");
  }

  @Test
  void aFailedStartShowsItsErrorAndEndsTheProcess() throws Exception {
    Files.writeString(clone.resolve("borough-data"), "no folder");

    run(inReadme(PROGRAM)).assertFailsWith("DATA_DIR_UNUSABLE");
  }

  @Test
  void anInnerActorKeepsItsRecordsAndAChangeOfThemIsRefused() throws Exception {
    run(GUESTS).assertPrints("Guest[name=Ada, visits=1]");
    run(GUESTS).assertPrints("Guest[name=Ada, visits=2]");

    run(GUESTS.replace("visits", "count")).assertFailsWith("INCOMPATIBLE_SCHEMA", "visits");
  }

  @Test
  void aStoredClassWithoutStaticIsRefusedAtTheDeployment() throws Exception {
    run(replaced("  final Value<Long>", "  final Value<Note> note = declareValue(\"note\", Note.class, null);\n"
        + "  final Value<Long>") + "class Note { public String text; }").assertFailsWith("Note", "static");
  }

  /** Only the bytecode shows this, and the source launcher has its classes in memory. */
  @Test
  void aFunctionThatUsesTheResultOfItsCallIsRefused() throws Exception {
    run(replaced(CALL, "IO.println(node.call(Counter.class, \"counter/a\", counter -> counter.add(1) * 2).await());"))
        .assertFailsWith("INVALID_ARGUMENT");
  }

  private static String replaced(String part, String by) throws IOException {
    assertThat(inReadme(PROGRAM)).contains(part);
    return inReadme(PROGRAM).replace(part, by);
  }

  private Run run(String program) throws IOException, InterruptedException {
    Files.writeString(clone.resolve("Visitors.java"), program);
    Path out = clone.resolve("out");
    Path err = clone.resolve("err");
    String command = inReadme(COMMAND).replaceFirst("java", "java -XX:TieredStopAtLevel=1");
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command).directory(clone.toFile())
        .redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().merge("PATH", Path.of(System.getProperty("java.home"), "bin").toString(),
        (path, java) -> java + File.pathSeparator + path);
    builder.environment().keySet().removeAll(List.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS"));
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
