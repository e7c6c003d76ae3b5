package io.borough.examples.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.vertx.core.json.JsonArray;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster example itself, at a smaller scale. */
@ProcessTest
class ClusterExampleTest {
  private static final Duration PATIENCE = Duration.ofMinutes(4); // the demo has its own deadlines
  private static final Pattern NODE =
      Pattern.compile("node (\\w)  (http://127\\.0\\.0\\.1:\\d+)/console/  id (\\w+)  pid (\\d+)  kill -9 \\4\n");

  private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** A node as the demo prints it. */
  private record Node(String name, String url, String id, long pid) {}

  /**
   * Real processes, a real kill -9: what the README's first command promises. The same cluster then shows the flag
   * {@code demo.keep}. A shell stands in for Maven, whose end must end the demo.
   */
  @Test
  void aKilledLeaderLosesNoAcknowledgedWriteAndTheKeptClusterEndsWithItsParent(@TempDir Path folder)
      throws IOException {
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    Path output = folder.resolve("output");
    Process shell = startKeptDemo(temporary, output);
    List<ProcessHandle> processes = new ArrayList<>();
    try {
      awaitOutput(output, "Ctrl-C ends the demo");
      processes.addAll(shell.descendants().toList());
      List<Node> nodes = printedNodes(output);
      assertThat(nodes).hasSize(3);
      assertThat(Files.readString(output)).contains("the console is at " + nodes.get(0).url() + "/console/",
          "1,000 entries are written", "kill -9 of node", "has caught up", "\nPASS\n");

      assertKilledNodeReturns(nodes.get(1), output);
      processes.addAll(shell.descendants().toList());
      assertShopIsOpen(nodes.get(1));

      awaitBody(post(nodes.get(0), "/nodes/" + nodes.get(2).id() + "/leave"), nodes.get(2).id());
      awaitOutput(output, "node C has left the cluster, and is not started again");

      shell.destroyForcibly();
      await().untilAsserted(() -> assertThat(temporary).isEmptyDirectory());
      await().untilAsserted(() -> assertThat(processes).noneMatch(ClusterExampleTest::runs));
    } finally {
      processes.addAll(shell.descendants().toList());
      shell.destroyForcibly();
      processes.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static void assertKilledNodeReturns(Node node, Path output) throws IOException {
    ProcessHandle.of(node.pid()).orElseThrow().destroyForcibly();
    awaitOutput(output, "node " + node.name() + " is back; ");

    Node back = printedNodes(output).get(3);
    assertThat(back).isEqualTo(new Node(node.name(), node.url(), node.id(), back.pid()));
    assertThat(back.pid()).isNotEqualTo(node.pid());
  }

  /** Each part of the console has something to show, and orders go on. */
  private void assertShopIsOpen(Node node) {
    for (String status : List.of("PAID", "DECLINED", "SOLD_OUT")) {
      awaitBody(get(node, "/views/orders-by-status/rows?encoding=utf8&prefix=" + status), "order/");
    }
    awaitBody(get(node, "/partitions/warehouse/timers"), "restock");
    awaitBody(get(node, "/partitions/warehouse/outbox"), "stock/cocoa");
    awaitBody(get(node, "/partitions/warehouse/tasks"), "carrier-");
    awaitBody(get(node, "/partitions/warehouse/dead-letters"), "BAD_COUNT");
    awaitBody(get(node, "/backups"), "bytes");
    HttpRequest orders = get(node, "/partitions?prefix=order/&limit=1000");
    int before = new JsonArray(awaitBody(orders, "order/")).size();
    await().until(() -> new JsonArray(awaitBody(orders, "order/")).size() > before + 1);
  }

  private static Process startKeptDemo(Path temporary, Path output) throws IOException {
    String flags = System.getProperty("borough.jvmFlags", "").strip();
    List<String> words = new ArrayList<>(List.of("sh", "-c", "\"$@\"; exit", "sh",
        Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    Stream.of(flags.split("\\s+")).filter(flag -> !flag.isEmpty()).forEach(words::add);
    words.addAll(NodeCommand.JVM_FLAGS);
    words.addAll(List.of("-Dborough.jvmFlags=" + flags, "-Dborough.home=" + home(), "-Ddemo.keep=true",
        "-Djava.io.tmpdir=" + temporary, "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
        "-cp", System.getProperty("java.class.path"), SmallDemo.class.getName()));
    return new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /** A process that has ended counts as alive until a parent collects it, but has no command. */
  private static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private static List<Node> printedNodes(Path output) throws IOException {
    return NODE.matcher(Files.readString(output)).results()
        .map(line -> new Node(line.group(1), line.group(2), line.group(3), Long.parseLong(line.group(4)))).toList();
  }

  private static void awaitOutput(Path output, String text) throws IOException {
    await().untilAsserted(() -> assertThat(Files.readString(output)).containsAnyOf(text, "\nFAIL\n").endsWith("\n"));
    assertThat(Files.readString(output)).contains(text);
  }

  private String awaitBody(HttpRequest request, String text) {
    return await().ignoreExceptions().until(() -> http.send(request, BodyHandlers.ofString()),
        response -> response.statusCode() < 300 && response.body().contains(text)).body();
  }

  private static HttpRequest get(Node node, String path) {
    return HttpRequest.newBuilder(URI.create(node.url() + path)).build();
  }

  private static HttpRequest post(Node node, String path) {
    return HttpRequest.newBuilder(URI.create(node.url() + path)).POST(BodyPublishers.noBody()).build();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100));
  }

  @LongTest
  @Test
  void withCertificatesAndATokenItPassesAndEnds() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    NodeCommand nodes = home().isEmpty() ? NodeCommand.ofClassPath() : NodeCommand.ofDistribution(Path.of(home()));
    boolean passed = new ClusterExample(Scale.SMALL, nodes, true,
        new PrintStream(printed, true, StandardCharsets.UTF_8)).run();

    assertThat(printed.toString(StandardCharsets.UTF_8))
        .contains("the console is at https://", "1,000 entries are written", "kill -9 of node", "has caught up")
        .endsWith("PASS\n");
    assertThat(passed).isTrue();
  }

  /** Returns the distribution's folder if this build has packaged it, else "": its nodes start in half the time. */
  private static String home() {
    Path home = Path.of(System.getProperty("borough.home", "none"));
    String jar = home.resolveSibling("borough-verticles-").toString();
    boolean packaged = System.getProperty("java.class.path").contains(jar);
    return packaged && Files.isDirectory(home) ? home.toString() : "";
  }

  /** A program that said PASS whatever happens would show nothing: nodes that do not start must fail it. */
  @Test
  void nodesThatDoNotStartFailIt() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    NodeCommand refusing = new NodeCommand(List.of("false"));
    boolean passed = new ClusterExample(Scale.SMALL, refusing, false,
        new PrintStream(printed, true, StandardCharsets.UTF_8)).run();

    assertThat(printed.toString(StandardCharsets.UTF_8))
        .contains("node A ended before it was ready").endsWith("FAIL\n");
    assertThat(passed).isFalse();
  }
}
