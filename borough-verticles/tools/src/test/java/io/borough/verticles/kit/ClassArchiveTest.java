package io.borough.verticles.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.BoroughCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A JVM that refuses its archive still starts, so no other test fails: they only become slow. */
@ProcessTest
class ClassArchiveTest {
  @Test
  void aForkedJvmTakesTheCommandFromTheArchive() throws IOException {
    assumeFalse(Boolean.getBoolean("borough.skipClassArchive"));
    String main = BoroughCommand.class.getName();
    List<String> command = new ArrayList<>(ForkedNode.java(null));
    command.addAll(List.of("-Xlog:class+load:stdout", main, "--version"));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(process.inputReader().lines().filter(line -> line.contains(" " + main + " source:")).toList())
        .singleElement().asString().contains("shared objects file");
  }
}
