package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Builds the README's program by both recipes of docs/start/installation.md. Needs {@code gradle} on the path. */
@ProcessTest
@LongTest
@EnabledIf("hasGradle")
class InstallationRecipeTest {
  private static final Path PAGE = Path.of("../docs/start/installation.md");
  private static final String POM = """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>com.example</groupId><artifactId>visitors</artifactId><version>1</version>
        %s
      </project>
      """;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void gradleRunsTheProgramWithTheLibrariesThatMavenChooses(@TempDir Path folder) throws Exception {
    Path project = folder.resolve("visitors");
    Files.writeString(Files.createDirectories(project.resolve("src/main/java")).resolve("Visitors.java"),
        block(Path.of("../README.md"), "<!-- snippet: visitors -->\n```java"));
    Files.writeString(project.resolve("src/main/java/Setup.java"),
        InstallationPomTest.ANNOTATED + InstallationPomTest.WITH_MODULE);
    Files.writeString(project.resolve("build.gradle.kts"), block(PAGE, "```kotlin"));
    Files.writeString(project.resolve("pom.xml"), POM.formatted(block(PAGE, "```xml")));
    ExampleBuild build = new ExampleBuild(folder);
    build.installThisBuild();

    assertThat(build.gradle(project, "installDist", "run").lines()).contains("1");
    String plugin = "org.apache.maven.plugins:maven-dependency-plugin:"
        + Poms.text(Poms.ROOT, "//plugin[artifactId='maven-dependency-plugin']/version");
    assertThat(build.maven(project, "compile", plugin + ":copy-dependencies")).doesNotContain("[WARNING]");

    assertThat(project.resolve("build/install/visitors/lib").toFile().list())
        .filteredOn(jar -> !jar.equals("visitors.jar"))
        .containsExactlyInAnyOrder(project.resolve("target/dependency").toFile().list());
  }

  static boolean hasGradle() {
    boolean found = Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "gradle")));
    if (!found) {
      System.out.println("Skipped the test InstallationRecipeTest: found no gradle on the path");
    }
    return found;
  }

  private static String block(Path page, String opening) throws IOException {
    return Files.readString(page).split(opening + "\n")[1].split("```")[0];
  }
}
