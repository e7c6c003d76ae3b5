package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the pom of docs/start/installation.md gives an application's compiler. InstallationRecipeTest asks Maven. */
@UnitTest
class InstallationPomTest {
  /** Maven compiles without the dependencies of borough-verticles, which has the scope runtime there. */
  private static final Path API = Path.of("..", "borough-vertx", "pom.xml");

  static final String ANNOTATED = """
      record Price(@com.fasterxml.jackson.annotation.JsonProperty("cents") long amount,
          @org.jspecify.annotations.Nullable String note) {}
      """;
  static final String WITH_MODULE = """
      class Setup {
        Object mapper = io.vertx.core.json.jackson.DatabindCodec.mapper()
            .registerModule(new io.borough.codec.BoroughModule());
      }
      """;

  @TempDir
  private Path folder;

  @Test
  void theApiAloneCompilesTheAnnotationsOfJacksonAndJspecify() throws IOException {
    assertCompiles(ANNOTATED, compileScopeOf(Files.readString(API).split("<build>")[0]).toList());
  }

  @Test
  void thePagesPomCompilesTheRegistrationOfTheModule() throws IOException {
    String page = Files.readString(Path.of("..", "docs", "start", "installation.md"));

    assertCompiles(WITH_MODULE,
        Stream.concat(compileScopeOf(page), compileScopeOf(Files.readString(API).split("<build>")[0])).toList());
  }

  private static Stream<String> compileScopeOf(String pom) {
    return Pattern.compile("(?s)<dependency>.*?<artifactId>(.*?)</artifactId>(.*?)</dependency>").matcher(pom).results()
        .filter(dependency -> !dependency.group(2).contains("<scope>")).map(dependency -> dependency.group(1));
  }

  private void assertCompiles(String source, List<String> artifacts) throws IOException {
    String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> artifacts.stream().anyMatch(name -> entry.contains(File.separator + name + File.separator)))
        .collect(Collectors.joining(File.pathSeparator));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, output, output, "-proc:none", "-cp", classPath,
        Files.writeString(folder.resolve("Source.java"), source).toString());
    assertThat(status).as(output.toString()).isZero();
  }
}
