package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.media.MediaNode;
import io.borough.testing.ProcessTest;
import io.vertx.launcher.application.VertxApplication;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Vert.x's launcher and vertx-config go on without a file that they cannot read. No main verticle of ours does. */
@ProcessTest
class UnreadConfigurationTest {
  private static final String TRAILING_COMMA = "{\"borough\": {\"dataDir\": \"data\",}}";

  @TempDir
  private Path folder;

  @Test
  void theGuidesLauncherCommandFailsOnATrailingComma() throws IOException {
    Matcher command = Pattern.compile("VertxApplication (\\S+)[\\s\\\\]+--conf node.json")
        .matcher(Files.readString(Path.of("..", "docs", "guide", "embedding.md")));
    assertThat(command.find()).isTrue();
    Files.writeString(folder.resolve("node.json"), TRAILING_COMMA);
    assertStartsNoNode(MainVerticleTest.classPath(), command.group(1), "node.json");
  }

  @Test
  void theMediaExampleFailsOnAWrongPath() throws IOException {
    assertStartsNoNode(MainVerticleTest.classPath(), MediaNode.class.getName(), "absent.json");
  }

  @Test
  void theGuidesMainVerticleFailsOnATrailingCommaAlthoughAVariableSetsAnOption() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("conf")).resolve("config.json"), TRAILING_COMMA);
    assertStartsNoNode(MainVerticleTest.classPath(), MainVerticle.class.getName(), "conf/config.json");
  }

  @Test
  void theStarterFailsOnAWrongPathAlthoughItsOwnFileIsThere(@TempDir Path build) throws IOException {
    Path project = ExampleBuild.copy(Path.of("starter"), build.resolve("starter"));
    CompiledProject compiled = CompiledProject.compile(project, Files.createDirectory(build.resolve("classes")));
    Files.move(project.resolve("conf"), folder.resolve("conf"));
    assertStartsNoNode(compiled.classes() + File.pathSeparator + MainVerticleTest.classPath(),
        List.of("com.example.counter.Main", "--conf", "absent.json"));
  }

  private void assertStartsNoNode(String classPath, String main, String file) throws IOException {
    assertStartsNoNode(classPath, List.of(VertxApplication.class.getName(), main, "--conf", file));
  }

  private void assertStartsNoNode(String classPath, List<String> program) throws IOException {
    Path log = folder.resolve("log");
    Path data = folder.resolve("borough-data");
    ProcessBuilder command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dvertx.disableDnsResolver=true", "-Dhttp.port=0",
        "-cp", classPath).directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    command.command().addAll(program);
    command.environment().put("BOROUGH_SHARDS", "1");
    Process launcher = command.start();
    try {
      Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> !launcher.isAlive() || Files.exists(data));
      assertThat(data).doesNotExist();
      assertThat(launcher.exitValue()).isNotZero();
      assertThat(Files.readString(log)).contains("has no object \"borough\"");
    } finally {
      launcher.destroyForcibly().onExit().join();
    }
  }
}
