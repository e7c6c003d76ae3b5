package io.borough.examples.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of the README's command, as a process. */
class DemoTest {
  @Test
  void itPrintsWhatTheReadmeShowsAndLeavesNothingBehind(@TempDir Path folder) throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    for (Path each : List.of(folder, temporary)) { // root runs PostgreSQL as another user
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwx--x--x"));
    }
    Path log = folder.resolve("log");
    Process demo = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + temporary, "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
        "-cp", System.getProperty("java.class.path"), Demo.class.getName())
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(demo.waitFor(4, TimeUnit.MINUTES) ? demo.exitValue() : -1).as(Files.readString(log)).isZero();
    } finally {
      demo.destroy(); // not forcibly, so that it stops its database
      demo.waitFor();
    }

    String shown = Files.readString(Path.of("README.md")).split("```text\n")[1].split("```")[0];
    assertThat(Files.readAllLines(log)).containsSubsequence(shown.lines().toList());
    assertThat(temporary).isEmptyDirectory();
    assertThat(ProcessHandle.allProcesses().flatMap(process -> process.info().commandLine().stream()))
        .noneMatch(command -> command.contains(temporary.toString()));
  }
}
