package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class JvmTest {
  @Test
  void everySystemGetsTheLaunchersLimitsForTheSecondCompilerBeforeItsOwnFlags() {
    List<String> flags = Jvm.after(Path.of("../../../borough-verticles/tools/src/dist/bin/borough"), List.of("-Xmx2g"));

    assertEquals(List.of("-XX:MaxInlineLevel", "-XX:FreqInlineSize", "-XX:InlineSmallCode",
        "-XX:Tier4CompileThreshold", "-XX:Tier4BackEdgeThreshold", "-XX:Tier4InvocationThreshold", "-Xmx2g"),
        flags.stream().map(flag -> flag.split("=")[0]).toList());
  }
}
