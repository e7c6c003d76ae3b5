package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.Warnings;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.net.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Does to a copy of the starter what the blocks of the tutorial say, and expects the output that they show. */
final class TutorialReader implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String FILE = "`([\\w/]+\\.(?:java|xml))`";

  private final Path folder;
  private final Path project;
  private HttpApi http;
  private CompiledProject compiled;
  private Process application;

  TutorialReader(Path folder) throws IOException {
    this.folder = folder;
    this.project = ExampleBuild.copy(Path.of("starter"), folder.resolve("auctions"));
  }

  /** Follows the blocks. Each Maven command compiles the project, and runs its tests if {@code tested} accepts it. */
  void follow(List<TutorialBlock> blocks, Predicate<TutorialBlock> tested) {
    for (TutorialBlock block : blocks) {
      try {
        switch (block.action()) {
          case CREATE -> create(block);
          case REWRITE -> Files.writeString(file(match(".*Replace all of " + FILE + ":", block.paragraph()).group(1)),
              block.text());
          case ADD -> add(block);
          case INSERT -> edit(block, "insert below", false);
          case REPLACE -> edit(block, "replace", true);
          case TEST, PACKAGE -> build(block, tested.test(block));
          case START, RESTART -> start(block);
          case CURL -> curl(block);
          default -> throw new IllegalArgumentException(block.action().name());
        }
      } catch (Exception | AssertionError failure) {
        throw new AssertionError("tutorial.md, line " + block.line() + ": " + failure.getMessage(), failure);
      }
    }
  }

  private void create(TutorialBlock block) throws IOException {
    Path file = project.resolve(match(".*Create " + FILE + ":", block.paragraph()).group(1));
    Files.createDirectories(file.getParent());
    Files.writeString(Files.createFile(file), block.text());
  }

  private void add(TutorialBlock block) throws IOException {
    Path file = file(match(".*Add to " + FILE + ":", block.paragraph()).group(1));
    int end = Files.readAllLines(file).lastIndexOf("}");
    paste(block, file, end, end);
  }

  private void edit(TutorialBlock block, String verb, boolean replaces) throws IOException {
    Matcher place = match(".*" + FILE + ".*, " + verb + " the line that begins with `([^`]+)`:", block.paragraph());
    Path file = file(place.group(1));
    List<String> lines = Files.readAllLines(file);
    List<String> found = lines.stream().filter(line -> line.strip().startsWith(place.group(2))).toList();
    assertThat(found).as("lines that begin with %s", place.group(2)).hasSize(1);
    int index = lines.indexOf(found.get(0));
    paste(block, file, replaces ? index : index + 1, index + 1);
  }

  /** Puts the block in place of a range of lines, and its imports below the package declaration. */
  private static void paste(TutorialBlock block, Path file, int from, int to) throws IOException {
    Predicate<String> isImport = line -> line.startsWith("import ");
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.subList(from, to).clear();
    lines.addAll(from, block.text().lines().filter(isImport.negate()).toList());
    lines.addAll(1, block.text().lines().filter(isImport).toList());
    Files.write(file, lines);
  }

  private Path file(String name) throws IOException {
    List<Path> files = CompiledProject.files(project, File.separator + Path.of(name));
    assertThat(files).as("files named %s", name).hasSize(1);
    return files.get(0);
  }

  private void build(TutorialBlock block, boolean tested) throws IOException, ClassNotFoundException {
    Matcher command = match("\\$ mvn -ntp (?:package|test -Dtest=(\\w+))\\n(.+)\\n", block.text());
    compiled = CompiledProject.compile(project, Files.createTempDirectory(folder, "classes"));
    if (tested) {
      CompiledProject.Results results = compiled.test(command.group(1) == null ? "Test" : command.group(1));
      assertThat("Tests run: " + (results.passed() + results.failed()) + ", Failures: " + results.failed())
          .as(results.report()).isEqualTo(command.group(2));
      if (results.failed() > 0) {
        assertThat(results.report()).contains(match(".* reports .*`(.+)`:", block.paragraph()).group(1));
      }
    }
  }

  /** Starts the JVM that the command would; {@link StarterRestartTest} runs the command itself. */
  private void start(TutorialBlock block) throws IOException {
    String started = match("\\$ mvn -q compile exec:exec\\n(.+)\\n", block.text()).group(1);
    close();
    compiled = CompiledProject.compile(project, Files.createTempDirectory(folder, "classes"));
    int httpPort = new FreePorts(InetAddress.getLoopbackAddress()).choose("httpPort", 0, 0);
    http = new HttpApi("http://127.0.0.1:" + httpPort);
    Path log = folder.resolve("application.log");
    application = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.log.io.vertx.launcher=info", "-Dhttp.port=" + httpPort,
        "--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow",
        "-Dorg.slf4j.simpleLogger.log.org.apache.ratis=warn",
        "-cp", compiled.classes() + File.pathSeparator + MainVerticleTest.classPath(),
        "com.example.counter.Main", "--conf", "conf/config.json")
        .directory(project.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Awaitility.await().atMost(LIMIT).until(() -> !application.isAlive()
        || Files.readString(log).contains(started) && http.send("GET", "/ready", null).status() == 200);
    assertThat(application.isAlive()).as(Files.readString(log)).isTrue();
    assertThat(Warnings.in(Files.readString(log))).isEmpty();
  }

  /** Repeats a GET until its answer is the page's, because views, messages and tasks follow a write. */
  private void curl(TutorialBlock block) {
    for (String each : block.text().split("(?m)^(?=\\$ )")) {
      Matcher call = match("\\$ curl (?:-X (\\w+) )?'http://127.0.0.1:8080(/\\S+)'\\n(.+)\\n", each);
      if (call.group(1) == null) {
        Awaitility.await().atMost(LIMIT)
            .untilAsserted(() -> assertThat(http.send("GET", call.group(2), null).body()).isEqualTo(call.group(3)));
      } else {
        assertThat(http.send(call.group(1), call.group(2), null).body()).isEqualTo(call.group(3));
      }
    }
  }

  private static Matcher match(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.matches()).as("\"%s\" has the form %s", text, pattern).isTrue();
    return matcher;
  }

  /** Kills the application, if it runs. */
  @Override
  public void close() {
    if (application != null) {
      application.destroyForcibly().onExit().join();
    }
  }
}
