package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the till of docs/guide/event-bus.md by the installation's Maven recipe and that page's additions. */
@ProcessTest
@LongTest
class ProxyRecipeTest {
  private static final String POM = """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>com.example</groupId><artifactId>cash</artifactId><version>1</version>
        %s
      </project>
      """;

  @Test
  void mavenGeneratesTheProxyAndItsHandler(@TempDir Path folder) throws Exception {
    String installation = xml("start/installation.md", 1)
        .replaceFirst("(?m)^</dependencies>", xml("guide/event-bus.md", 1) + "$0")
        .replaceFirst("<plugin><artifactId>maven-compiler-plugin.*", xml("guide/event-bus.md", 2));
    Path project = folder.resolve("cash");
    ExampleBuild.copy(Path.of("src/codegen/cash"),
        Files.createDirectories(project.resolve("src/main/java")).resolve("cash"));
    Files.writeString(project.resolve("pom.xml"), POM.formatted(installation));
    ExampleBuild build = new ExampleBuild(folder);
    build.installThisBuild();

    build.maven(project, "compile");

    assertThat(project.resolve("target/classes/cash").toFile().list())
        .contains("TillVertxEBProxy.class", "TillVertxProxyHandler.class", "Tills.class");
  }

  /** Returns a page's block of XML, counted from 1. */
  private static String xml(String page, int number) throws IOException {
    return Files.readString(Path.of("../docs", page)).split("```xml\n")[number].split("```")[0];
  }
}
