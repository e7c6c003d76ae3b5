package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.ValueDeclaration;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds examples/spring, which is no module of this build, and runs its repackaged jar. Needs {@code mvn}. */
@ProcessTest
class SpringExampleTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Path POM = Path.of("spring", "pom.xml");
  private static final String READINESS = "/actuator/health/readiness";

  private static Path jar;

  @TempDir
  private Path folder;

  private Process process;
  private HttpApi http;

  @BeforeAll
  static void build(@TempDir Path build) throws Exception {
    // With another version, Maven would only say that it cannot find Borough.
    assertThat(Poms.text(POM, "/project/properties/borough.version"))
        .isEqualTo(Poms.text(Poms.ROOT, "/project/version"));
    jar = new ExampleBuild(build).spring();
  }

  @AfterEach
  void end() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void itHasTheJavaAndTheVertxOfThisBuildAndNoHazelcast() throws Exception {
    assertThat(Poms.text(POM, "/project/properties/java.version"))
        .isEqualTo(Poms.text(Poms.ROOT, "/project/properties/maven.compiler.release"));
    try (JarFile entries = new JarFile(jar.toFile())) {
      assertThat(entries.stream().map(Object::toString))
          .contains("BOOT-INF/lib/vertx-core-" + Poms.text(Poms.ROOT, "/project/properties/vertx.version") + ".jar")
          .noneMatch(name -> name.contains("hazelcast"));
    }
  }

  @Test
  void aClassWithAnAnnotationOfSpringsJacksonIsRefused() throws Exception {
    Path jackson3 = folder.resolve("jackson-databind.jar");
    try (JarFile entries = new JarFile(jar.toFile())) {
      Files.copy(entries.getInputStream(entries.stream().filter(each -> each.getName().contains("jackson-databind-3"))
          .findAny().orElseThrow()), jackson3);
    }
    Path source = Files.writeString(folder.resolve("Price.java"), """
        @tools.jackson.databind.annotation.JsonNaming(
            tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
        record Price(long priceCents) {}
        """);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", jackson3.toString(), "-nowarn",
        source.toString())).isZero();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL(), jackson3.toUri().toURL()})) {
      Class<?> price = loader.loadClass("Price");
      assertThatThrownBy(() -> ValueDeclaration.of("price", price, null))
          .hasMessageContainingAll("Price", "Jackson 3", "com.fasterxml.jackson.databind.annotation.JsonNaming");
    }
  }

  @Test
  void aSecondRunOnTheSameFolderHasTheCountOfTheFirst() throws Exception {
    start();
    awaitReady();
    assertThat(http.send("POST", "/counters/visits?amount=5", null).body()).isEqualTo("{\"count\":5}");
    assertRefused("/counters/visits?amount=1001", "an amount is 1 to 1000");
    assertRefused("/counters/" + "n".repeat(2_000), "NAME_INVALID");
    stop();
    assertThat(folder.resolve("data")).isNotEmptyDirectory();

    start("--counter.max-amount=2000", "--port=8080", "--host=shop"); // the last two are the application's
    awaitReady();
    assertThat(http.send("GET", "/counters/visits", null).body()).isEqualTo("{\"count\":5}");
    assertThat(http.send("POST", "/counters/visits?amount=1001", null).body()).isEqualTo("{\"count\":1006}");
    awaitLargest("[1001,5]");
    stop();
  }

  /** The second run finds the row of one task, as if the node had died just after that insertion. */
  @LongTest
  @Test
  void tasksOutlastAFailingDatabaseAndARepetitionAddsNoRow() throws Exception {
    int gateway = new FreePorts(InetAddress.getLoopbackAddress()).choose("httpPort", 0, 0);
    start("--spring.sql.init.mode=never", "--borough.http-port=" + gateway); // so the table is missing
    awaitReady();
    assertThat(http.send("POST", "/counters/visits?amount=5", null).body()).isEqualTo("{\"count\":5}");
    String id = new JsonArray(new HttpApi("http://127.0.0.1:" + gateway)
        .send("GET", "/partitions/counter%2Fvisits/tasks", null).body()).getJsonObject(0).getString("id");
    assertThat(http.send("POST", "/counters/visits?amount=7", null).body()).isEqualTo("{\"count\":12}");
    process.destroy();
    awaitEnd();
    Files.writeString(folder.resolve("row.sql"), "INSERT INTO additions VALUES ('" + id + "', 'counter/visits', 5);");

    start("--spring.sql.init.data-locations=file:row.sql");
    awaitReady();
    Awaitility.await().atMost(LIMIT).untilAsserted(() ->
        assertThat(folder.resolve("log")).content().contains("An earlier attempt of task " + id));
    awaitLargest("[7,5]");
    stop();
  }

  @Test
  void aMisspeltOptionEndsTheStart() throws Exception {
    start("--borough.raft.fsinc=true");

    assertThat(awaitEnd()).contains("borough.raft.fsinc: there is no such option");
    assertThat(process.exitValue()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      --security.tokens-path=tokens                 | security.tokens-path: does not begin with
      --borough.security.http-token=${NO_SECRET:}   | borough.security.http-token: is empty
      --borough.rehearse-migrations=true            | was deleted
      """)
  void anOptionThatSpringWouldSkipEndsTheStart(String argument, String words) throws Exception {
    start(argument);

    assertThat(awaitEnd()).contains(words);
    assertThat(folder.resolve("data")).doesNotExist();
  }

  private void awaitLargest(String amounts) {
    Awaitility.await().atMost(LIMIT)
        .untilAsserted(() -> assertThat(http.send("GET", "/counters/visits/largest", null).body()).isEqualTo(amounts));
  }

  private void assertRefused(String path, String words) {
    HttpApi.Answer answer = http.send("POST", path, null);
    assertThat(answer.status()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).contains(words);
  }

  private void start(String... arguments) throws Exception {
    int port = new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
    http = new HttpApi("http://127.0.0.1:" + port);
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Dborough.quietLibraries=true", "-Dborough.test.seed=1", "-jar", jar.toString(),
        "--server.port=" + port,
        "--logging.level.org.springframework.context.support.DefaultLifecycleProcessor=debug"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile());
    builder.environment().put("BOROUGH_DATA_DIR", "data");
    process = builder.start();
  }

  private void awaitReady() throws Exception {
    HttpApi.Answer ready = Awaitility.await().atMost(LIMIT).pollInterval(Duration.ofMillis(200))
        .until(() -> http.send("GET", READINESS, null), answer -> !process.isAlive() || answer.status() == 200);
    assertThat(process.isAlive()).as(Files.readString(folder.resolve("log"))).isTrue();
    assertThat(new JsonObject(ready.body()).getJsonObject("components").getJsonObject("borough"))
        .isEqualTo(JsonObject.of("status", "UP"));
  }

  private void stop() throws Exception {
    process.destroy();
    assertThat(awaitEnd()).doesNotContain("\tat ").containsSubsequence("started bean 'nodeLifecycle'", "Tomcat started",
        "Graceful shutdown complete", "Bean 'nodeLifecycle' completed its stop procedure");
  }

  /** Returns the log. */
  private String awaitEnd() throws Exception {
    boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
    String log = Files.readString(folder.resolve("log"));
    assertThat(ended).as(log).isTrue();
    return log;
  }
}
