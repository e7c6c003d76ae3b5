package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.vertx.core.json.JsonObject;
import io.vertx.launcher.application.VertxApplication;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A slip in a configuration does not start another node than was meant. */
@ProcessTest
class ConfigurationSlipsTest {
  private static final String STARTER = "com.example.counter.Main";
  private static final String LIBRARY = "io.borough.ConfiguredBoroughVerticle";

  @TempDir
  private static Path classes;

  @TempDir
  private Path folder;

  @BeforeAll
  static void compileTheStarter() throws IOException {
    CompiledProject.compile(Path.of("starter"), classes);
  }

  @Test
  void anOptionBesideTheObjectEndsTheStart() throws IOException {
    assertThat(refusal(LIBRARY, "{'borough': {'dataDir': 'data'}, 'security': {'httpToken': 's3cret'}}", Map.of()))
        .contains("security.httpToken: stands outside").doesNotContain("s3cret");
  }

  @ParameterizedTest
  @ValueSource(strings = {STARTER, LIBRARY, "io.borough.examples.embedding.MainVerticle"})
  void aKeyThatStandsTwiceInTheFileEndsTheStart(String main) throws IOException {
    assertThat(refusal(main, "{'borough': {'dataDir': 'data', 'security': {'httpToken': 's3cret'},"
        + " 'security': {'httpTls': true}}}", Map.of()))
        .contains("borough.security: is given twice").doesNotContain("s3cret");
  }

  @ParameterizedTest
  @CsvSource({"'', is empty", "s3cret, is set"})
  void aTokensVariableThatTheLauncherDoesNotPassOnEndsTheStart(String token, String words) throws IOException {
    assertThat(refusal(LIBRARY, "{'borough': {'dataDir': 'data', 'httpPort': 0}}", Map.of("BOROUGH_HTTP_TOKEN", token)))
        .contains("BOROUGH_HTTP_TOKEN: " + words).doesNotContain("s3cret");
  }

  @Test
  void aMisspeltSystemPropertyEndsTheStart() throws IOException {
    assertThat(refusal(STARTER, "{'borough': {'dataDir': 'data'}}",
        Map.of("JAVA_TOOL_OPTIONS", "-Dborough.httpToken=a"))).contains("httpToken: there is no such option");
  }

  @ParameterizedTest
  @ValueSource(strings = {STARTER, "io.borough.examples.embedding.MainVerticle"})
  void variablesAndPropertiesArriveAsTheyWereTyped(String main) throws IOException {
    start(main, "{'borough': {'shards': 1}}",
        Map.of("BOROUGH_DATA_DIR", "01", "BOROUGH_ZONE", "[a]", "BOROUGH_HTTP_TOKEN", "1e3", "BOROUGH_HTTP_PORT", "0",
            "JAVA_TOOL_OPTIONS", "-Dborough.clusterName=true"));

    assertThat(folder.resolve("01")).isDirectory();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
      "{'security': {'tokensPath': 'tokens'}} | security",
      "{'handler': []} | handler",
      "{'http': {'port': 1}} | http",
      "{'borough.raft': {'shards': 1}} | borough.raft.shards",
      "{'borough': {'tokensPath': 'tokens'}} | borough.tokensPath",
      "{'borough': {'http.port': 1}} | borough.http.port",
      "{'borough': {'securty': {}}} | borough.securty",
      "{'borough': {'raft': {'fsinc': null}}} | borough.raft.fsinc"})
  void theStarterRefusesAKeyThatItDoesNotKnow(String slip, String key) throws IOException {
    JsonObject config = JsonObject.of("http.port", 0, "borough", JsonObject.of("dataDir", "data", "shards", 1))
        .mergeIn(new JsonObject(slip.replace('\'', '"')), true);

    assertThat(refusal(STARTER, config.encode(), Map.of())).contains("unknown keys [" + key + "]");
  }

  /** Returns the log of a launcher that has ended before it created the folder "data". */
  private String refusal(String main, String config, Map<String, String> variables) throws IOException {
    Process launcher = launch(main, config, variables);
    try {
      Awaitility.await().atMost(Duration.ofSeconds(90))
          .until(() -> !launcher.isAlive() || Files.exists(folder.resolve("data")));
      assertThat(folder.resolve("data")).doesNotExist();
      assertThat(launcher.exitValue()).isNotZero();
      return Files.readString(folder.resolve("log"));
    } finally {
      launcher.destroyForcibly().onExit().join();
    }
  }

  /** Starts the starter's main class, or Vert.x's launcher with a main verticle. */
  private Process launch(String main, String config, Map<String, String> variables) throws IOException {
    Files.writeString(folder.resolve("my node.json"), config.replace('\'', '"'));
    ProcessBuilder command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dvertx.disableDnsResolver=true", "-Dhttp.port=0",
        "-Dorg.slf4j.simpleLogger.log.io.vertx.launcher=info",
        "-cp", classes + File.pathSeparator + MainVerticleTest.classPath());
    command.command().addAll(main.equals(STARTER) ? List.of(main) : List.of(VertxApplication.class.getName(), main));
    command.command().addAll(List.of("--conf", "my node.json"));
    command.environment().putAll(variables);
    return command.directory(folder.toFile()).redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  /** Returns the log of a launcher that has deployed its verticle. */
  private String start(String main, String config, Map<String, String> variables) throws IOException {
    Path log = folder.resolve("log");
    Process launcher = launch(main, config, variables);
    try {
      Awaitility.await().atMost(Duration.ofSeconds(90))
          .until(() -> !launcher.isAlive() || Files.readString(log).contains("Succeeded in deploying"));
      assertThat(launcher.isAlive()).as(Files.readString(log)).isTrue();
      return Files.readString(log);
    } finally {
      launcher.destroyForcibly().onExit().join();
    }
  }
}
