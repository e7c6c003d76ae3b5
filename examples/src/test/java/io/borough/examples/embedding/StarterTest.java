package io.borough.examples.embedding;

import static io.borough.examples.embedding.Poms.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps examples/starter, which is no module of this build, in step with it. {@link StarterRestartTest} builds it. */
@NodeTest
class StarterTest {
  private static final Path STARTER = Path.of("starter");
  private static final Path POM = STARTER.resolve("pom.xml");

  @Test
  void itsVersionsAreThoseOfThisBuild() throws Exception {
    assertThat(text(POM, "/project/properties/borough.version")).isEqualTo(text(Poms.ROOT, "/project/version"));
    Stream<String> properties = Stream.of("maven.compiler.release", "junit.version")
        .map(name -> "/project/properties/" + name);
    Stream<String> plugins = Stream.of("maven-resources", "maven-compiler", "maven-surefire", "maven-jar", "exec-maven")
        .map(name -> "//plugin[artifactId='" + name + "-plugin']/version");
    for (String path : Stream.concat(properties, plugins).toList()) {
      assertThat(text(POM, path)).as(path).isNotEmpty().isEqualTo(text(Poms.ROOT, path));
    }
  }

  @Test
  void itsLimitsOfTheCompilerAreThoseOfTheLauncher() throws Exception {
    assertThat(compilerFlags(STARTER.resolve("jvm.options"))).isNotEmpty()
        .isEqualTo(compilerFlags(Path.of("../borough-verticles/tools/src/dist/bin/borough")));
  }

  private static List<String> compilerFlags(Path file) throws IOException {
    return Pattern.compile("-XX:\\w*(Inline|Tier4)\\w*=\\d+|-XX:CompileCommand=CompileThresholdScaling,[^\\s\"]+")
        .matcher(Files.readString(file)).results().map(MatchResult::group).toList();
  }

  @Test
  void itCompilesWithoutAWarningAndItsTestsPass(@TempDir Path classes) throws Exception {
    CompiledProject.Results results = CompiledProject.compile(STARTER, classes).test("Test");

    assertThat(results.report()).isEmpty();
    assertThat(results.passed()).isPositive();
  }
}
