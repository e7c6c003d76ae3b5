package io.borough.verticles.logging;

import static io.borough.verticles.logging.LoggingApplication.GRPC;
import static io.borough.verticles.logging.LoggingApplication.HAZELCAST;
import static io.borough.verticles.logging.LoggingApplication.OWN;
import static io.borough.verticles.logging.LoggingApplication.RATIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an application reads in its log. Each test starts a JVM with one backend of SLF4J, and no flags for Borough. */
@ProcessTest
class LibraryLogsTest {
  private static final int MAX_LINES = 20;
  private static final Path BACKENDS = Path.of("target", "log-backends"); // Maven copies them there
  /** A report of a machine that has too much to do, with its stack trace. */
  private static final Pattern OVERLOAD = Pattern.compile("(?m)^.*(EventLoopWatchdog|BlockedThreadChecker|JvmPause).*"
      + "\\R(\\S*(Exception|Throwable).*\\R)?(\\t.*\\R)*");

  @TempDir
  Path folder;

  /** A backend, and a file of its settings that has INFO for the root logger and for Ratis. */
  enum Backend {
    SIMPLE("simplelogger.properties", "org.slf4j.simpleLogger.log.org.apache.ratis=info"),
    LOGBACK("logback.xml", """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%level %msg%n</pattern></encoder>
          </appender>
          <logger name="org.apache.ratis" level="info"/>
          <root level="info"><appender-ref ref="out"/></root>
        </configuration>""", "logback-classic", "logback-core"),
    LOG4J("log4j2.xml", """
        <Configuration>
          <Appenders><Console name="out"><PatternLayout pattern="%level %msg%n"/></Console></Appenders>
          <Loggers>
            <Logger name="org.apache.ratis" level="info"/>
            <Root level="info"><AppenderRef ref="out"/></Root>
          </Loggers>
        </Configuration>""", "log4j-api", "log4j-core", "log4j-slf4j2-impl"),
    JUL("logging.properties", """
        handlers=java.util.logging.ConsoleHandler
        org.apache.ratis.level=INFO""", "slf4j-jdk14");

    private final String file;
    private final String settings;
    private final List<String> jars;

    Backend(String file, String settings, String... jars) {
      this.file = file;
      this.settings = settings;
      this.jars = List.of(jars);
    }
  }

  @Test
  void threeNodesOnSocketsStartInFewLinesAndRestartUnderLoadWithoutAStackTrace() throws Exception {
    Map<String, String> log =
        run(Backend.SIMPLE, List.of(), Transport.SOCKETS, "start", "join", "third", "restarts", "probe");

    assertShort(log, "start", "join", "third");
    assertThat(log.get("start")).contains("founds cluster").doesNotContain("cannot set the levels");
    assertThat(log.get("restarts")).doesNotContain("\tat ", "ERROR", "SEVERE");
    assertQuiet(log, RATIS, GRPC);
    assertThat(String.join("", log.values())).contains("Lost leadership").doesNotContain("Failed to recognize");
    assertThat(log.get("probe")).contains("gRPC has failed").doesNotContain("a stream was closed");
    assertThat(log.get("probe")).as("a Hazelcast is the application's").contains("info of " + HAZELCAST);
  }

  @Test
  @LongTest
  void threeNodesWithHazelcastStartInFewLinesAndRestartUnderLoadWithoutAStackTrace() throws Exception {
    Map<String, String> log = run(Backend.SIMPLE, List.of(), Transport.AUTO, "start", "join", "third", "restarts");

    assertShort(log, "start", "join", "third");
    assertThat(log.get("restarts")).doesNotContain("\tat ", "ERROR", "SEVERE");
  }

  /** Logback without a configuration logs at DEBUG. */
  @Test
  void twoNodesWithHazelcastStartInFewLinesUnderLogbackAndOneStopsWithoutAStackTrace() throws Exception {
    Map<String, String> log = run(Backend.LOGBACK, List.of(), Transport.BUS, "start", "join", "stop", "probe");

    assertShort(log, "start", "join");
    assertThat(log.get("stop")).doesNotContain("\tat ", "ERROR", "SEVERE");
    assertQuiet(log, RATIS, GRPC, HAZELCAST);
  }

  @Test
  void aNodeWithHazelcastSetsNoSystemProperty() throws Exception {
    Map<String, String> log = run(Backend.SIMPLE, List.of(), Transport.BUS, "start", "properties", "probe");

    assertThat(log.get("properties").lines().filter(line -> line.matches("[\\w.]+")))
        .as("Ratis configures its own copy of Netty").allMatch(name -> name.startsWith("org.apache.ratis.thirdparty."));
    assertQuiet(log, RATIS, HAZELCAST);
  }

  /** Log4j without a configuration logs errors only, so it is given INFO. */
  @ParameterizedTest
  @EnumSource(names = {"LOG4J", "JUL"})
  void theLibrariesAreQuietWithOtherBackends(Backend backend) throws Exception {
    Map<String, String> log = probe(backend, "-Dlog4j2.level=INFO");

    assertThat(log.get("probe")).contains("gRPC has failed").doesNotContain("a stream was closed");
    assertQuiet(log, RATIS, GRPC, HAZELCAST);
  }

  @ParameterizedTest
  @EnumSource
  void aLevelOfTheApplicationStays(Backend backend) throws Exception {
    Path file = Files.writeString(Files.createDirectories(settings()).resolve(backend.file), backend.settings);
    List<String> flags = backend == Backend.JUL ? List.of("-Djava.util.logging.config.file=" + file) : List.of();
    Map<String, String> log = run(backend, flags, Transport.SOCKETS, "quiet", "probe");

    assertThat(log.get("probe")).contains("info of " + RATIS, "info of " + GRPC, "a stream was closed");
    assertQuiet(log, HAZELCAST);
  }

  /** The distribution's settings have this level, which java.util.logging does not read. */
  @Test
  void aQuietLevelForRatisHoldsForItsGrpcToo() throws Exception {
    assertThat(probe(Backend.SIMPLE, "-Dorg.slf4j.simpleLogger.log.org.apache.ratis=error").get("probe"))
        .contains("gRPC has failed").doesNotContain("a stream was closed");
  }

  @Test
  void noLibraryLogsMoreThanTheRootLogger() throws Exception {
    assertThat(probe(Backend.SIMPLE, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error").get("probe"))
        .contains("error of " + RATIS).doesNotContain("warning of");
  }

  @Test
  void aPropertyBringsTheFullLogsBack() throws Exception {
    assertThat(probe(Backend.SIMPLE, "-Dborough.quietLibraries=false").get("probe"))
        .contains("info of " + RATIS, "info of " + GRPC, "info of " + HAZELCAST);
  }

  @Test
  void anUnknownBackendIsToldOnceWhichLevelsToSet() throws Exception {
    List<String> flags = List.of("-Dslf4j.provider=" + UnknownBackend.class.getName());
    Map<String, String> log = run(Backend.SIMPLE, flags, Transport.SOCKETS, "quiet", "quiet");

    assertThat(log.get("quiet")).containsOnlyOnce("org.apache.ratis=WARN").containsOnlyOnce("com.hazelcast=WARN")
        .doesNotContain("io.netty");
  }

  private static void assertShort(Map<String, String> log, String... steps) {
    for (String step : steps) {
      System.out.println(step + ": " + log.get(step).lines().count() + " lines");
      assertThat(log.get(step).lines()).as(step).hasSizeLessThanOrEqualTo(MAX_LINES);
    }
  }

  /** Asserts that these loggers pass warnings and errors only, and that the application's logger is as it was. */
  private static void assertQuiet(Map<String, String> log, String... loggers) {
    assertThat(log.get("probe")).contains("info of " + OWN);
    for (String logger : loggers) {
      assertThat(log.get("probe")).contains("warning of " + logger, "error of " + logger)
          .doesNotContain("info of " + logger);
    }
  }

  private Map<String, String> probe(Backend backend, String flag) throws IOException, InterruptedException {
    return run(backend, List.of(flag), Transport.SOCKETS, "quiet", "probe");
  }

  /** Runs the application, and returns what it has printed in each step. */
  private Map<String, String> run(Backend backend, List<String> flags, Transport transport, String... steps)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m", "-Djava.io.tmpdir=" + folder));
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath(backend), LoggingApplication.class.getName(), folder.toString(),
        transport.name()));
    command.addAll(List.of(steps));
    Path output = folder.resolve("output");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      boolean ended = process.waitFor(3, TimeUnit.MINUTES);
      assertThat(ended && process.exitValue() == 0).as(Files.readString(output)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
    Map<String, String> log = new HashMap<>();
    String printed = OVERLOAD.matcher(Files.readString(output)).replaceAll("");
    Stream.of(printed.split("(?m)^" + LoggingApplication.STEP)).skip(1).map(step -> step.split("\\R", 2))
        .forEach(step -> log.merge(step[0], step[1], String::concat));
    return log;
  }

  /** Returns this JVM's class path with a backend, and without the settings that the tests have for their own log. */
  private String classPath(Backend backend) throws IOException {
    List<String> path = new ArrayList<>(List.of(copyApplication().toString(), settings().toString()));
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.contains("test-classes") && !entry.endsWith("-tests.jar"))
        .filter(entry -> !Path.of(entry).endsWith("dist/conf"))
        .filter(entry -> backend == Backend.SIMPLE || !entry.contains("slf4j-simple"))
        .forEach(path::add);
    for (String jar : backend.jars) {
      Path file = BACKENDS.resolve(jar + ".jar");
      assertThat(file).as("Maven's phase process-test-resources copies it").exists();
      path.add(file.toString());
    }
    return String.join(File.pathSeparator, path);
  }

  private Path copyApplication() throws IOException {
    Path classes = folder.resolve("classes");
    Path inPackage = Path.of(getClass().getPackageName().replace('.', File.separatorChar));
    Path copies = Files.createDirectories(classes.resolve(inPackage));
    try (Stream<Path> files = Files.list(Path.of("target", "test-classes").resolve(inPackage))) {
      for (Path file : files.toList()) {
        Files.copy(file, copies.resolve(file.getFileName()));
      }
    }
    return classes;
  }

  private Path settings() {
    return folder.resolve("settings");
  }
}
