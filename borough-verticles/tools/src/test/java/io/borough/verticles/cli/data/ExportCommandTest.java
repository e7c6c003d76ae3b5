package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.Run;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands export and import, with a node whose heap is smaller than the largest export. */
@ProcessTest
class ExportCommandTest {
  private static final int HEAP_MIB = 64; // and a quarter of that is the budget
  private static final String HEADER = "{\"type\":\"header\",\"format\":\"borough-export\",\"version\":1,"
      + "\"partition\":\"%s\",\"omittedMessages\":%d,\"omittedTasks\":0}\n";
  private static final String LINES = """
      {"type":"entry","key":"a","value":"gr\\u00fcn","expires":"2100-01-01T00:00:00Z"}
      {"type":"timer","id":"t","due":"2100-01-01T00:00:00Z","everyMs":1000}
      {"type":"end","count":2}
      """;

  @TempDir
  private static Path shared;

  private static ForkedNode node;

  @TempDir
  private Path folder;

  @BeforeAll
  static void start() {
    node = new ForkedNode(shared, List.of("-Xmx" + HEAP_MIB + "m", "-XX:+ExitOnOutOfMemoryError"),
        List.of("--port", "0", "--http-port", "0"))
        .given(Map.of("BOROUGH_SHARDS", "1", "BOROUGH_TRANSPORT", "SOCKETS", "BOROUGH_RAFT_FSYNC", "false"))
        .launch().awaitReady();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Run.Builder command() {
    return Run.patient().variable("BOROUGH_URL", node.url());
  }

  private static long heldBytes() {
    return (long) node.api().send("GET", "/metrics", null).body().lines()
        .filter(line -> line.matches("borough_held_bytes[ {].*"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).max().orElseThrow();
  }

  /** Writes an export of entries with 48 KiB each, without its last line. */
  private static Path entries(Path file, String partition, int count) throws IOException {
    Random random = new Random(1);
    byte[] value = new byte[48 * 1_024];
    try (Writer out = Files.newBufferedWriter(file)) {
      out.write(HEADER.formatted(partition, 0));
      for (int i = 0; i < count; i++) {
        random.nextBytes(value);
        out.write("{\"type\":\"entry\",\"key\":\"%05d\",\"valueBase64\":\"%s\"}\n"
            .formatted(i, Base64.getEncoder().encodeToString(value)));
      }
    }
    return file;
  }

  @Test
  void aPartitionIsCopiedByAFileAndByAPipe() throws IOException {
    Path saved = Files.writeString(folder.resolve("saved.jsonl"),
        "\ufeff" + (HEADER.formatted("old", 3) + LINES).replace("\n", "\r\n\r\n"), StandardCharsets.UTF_16LE);
    Path file = Files.writeString(folder.resolve("ada.jsonl"), "an earlier export");

    Run imported = command().run("import", "cart/ada", saved.toString());
    Run exported = command().run("export", "cart/ada", file.toString());
    Run piped = command().stdin(command().run("export", "cart/ada").bytes()).run("import", "cart/bob", "-o", "json");

    assertThat(List.of(imported.out(), exported.out())).containsOnly("entries: 1, timers: 1\n");
    assertThat(imported.err()).contains("warning", "does not include the messages (3)", "partition old");
    assertThat(exported.err() + piped.err()).isEmpty();
    assertThat(file).hasContent(HEADER.formatted("cart/ada", 0) + LINES);
    assertThat(new JsonObject(piped.out()).getString("partition")).isEqualTo("cart/ada");
    assertThat(command().run("get", "cart/bob", "a").out()).isEqualTo("grün");
    assertThat(command().run("import", "p", folder.resolve("none").toString()).err()).contains("none: no such file");
    assertThat(command().run("export", "cart/ada", folder.resolve("no/such").toString()).err())
        .contains("cannot write");
    assertThat(command().run("import", "p").err()).contains("the export is empty");
  }

  @Test
  void aFileIsCheckedBeforeAnythingIsWrittenAndStdinSaysHowFarItCame() throws IOException {
    Path file = Files.writeString(entries(folder.resolve("broken"), "p", 100), "{oops\n", StandardOpenOption.APPEND);

    Run checked = command().run("import", "broken", file.toString());
    assertThat(checked.exitCode()).isEqualTo(2);
    assertThat(checked.err()).contains("INVALID_ARGUMENT", file + ": line 102: it is no JSON");
    assertThat(command().run("scan", "broken").out()).isEmpty();

    Run streamed = command().stdin(Files.readAllBytes(file)).run("import", "broken");
    assertThat(streamed.exitCode()).isEqualTo(2);
    assertThat(streamed.err()).contains("IMPORT_INCOMPLETE", "lines 1 to 86 written", "line 102");
  }

  /** A proxy may end a response normally although the gateway has broken it off. */
  @Test
  void anExportThatIsCutOffFailsAndLeavesTheEarlierFile() throws IOException {
    Path file = Files.writeString(folder.resolve("export"), "an earlier export");
    Vertx vertx = Vertx.vertx();
    try {
      HttpServer proxy = await(vertx.createHttpServer().requestHandler(request -> request.response()
          .end(HEADER.formatted("p", 3) + (request.path().contains("/whole/") ? LINES : ""))).listen(0, "127.0.0.1"));
      String url = "http://127.0.0.1:" + proxy.actualPort();

      Run cut = Run.of("export", "cut", file.toString(), "--url", url);

      assertThat(cut.exitCode()).isEqualTo(2);
      assertThat(cut.err()).contains("cut off after line 1");
      assertThat(file).hasContent("an earlier export");
      assertThat(folder.toFile().list()).containsExactly("export");
      assertThat(Run.of("export", "whole", "--url", url).err()).contains("does not include the messages (3)");
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void moreThanTheHeapIsImportedAndExportedAlsoBesideAReaderThatStalls() throws IOException {
    int count = HEAP_MIB * 1_024 / 48;
    Path source = Files.writeString(entries(folder.resolve("source"), "large", count),
        "{\"type\":\"end\",\"count\":" + count + "}\n", StandardOpenOption.APPEND);
    Path copy = folder.resolve("copy");

    try (InputStream in = Files.newInputStream(source)) {
      assertThat(command().stdin(in).run("import", "large").err()).isEmpty();
    }
    try (RawHttp stalled = new RawHttp(node.httpPort())) {
      stalled.request("GET", "/partitions/large/export", null);
      Awaitility.await().until(() -> heldBytes() > 0);
      assertThat(command().run("export", "large", copy.toString()).err()).isEmpty();
      assertThat(heldBytes()).as("for the reader that stalls").isBetween(1L << 16, 2L << 20);
    }

    assertThat(Files.mismatch(source, copy)).isEqualTo(-1);
    Awaitility.await().until(() -> heldBytes() == 0);
  }

  @Test
  void aMistypedPartitionIsNotExported() throws IOException {
    String good = HEADER.formatted("cart/ada", 0) + LINES;
    Path file = Files.writeString(folder.resolve("ada.jsonl"), good);

    for (Object target : List.of("-", file, folder.resolve("new"))) {
      Run mistyped = command().run("export", "cart/adda", target.toString());
      assertThat(mistyped).returns(1, Run::exitCode).returns("", Run::out);
      assertThat(mistyped.err()).contains("NOT_FOUND", "partition cart/adda has nothing to export");
    }
    assertThat(file).hasContent(good);
    assertThat(folder.toFile().list()).containsExactly("ada.jsonl");
  }

  @Test
  void anEarlierReleasesExportOfNothingEmptiesNoPartition() throws IOException {
    Path file = Files.writeString(folder.resolve("nothing"),
        HEADER.formatted("cart/nobody", 0) + "{\"type\":\"end\",\"count\":0}\n");
    command().run("put", "kept", "a", "b");

    assertThat(command().run("import", "kept", file.toString()).err()).contains("PARTITION_NOT_EMPTY", "drop");
    assertThat(command().run("get", "kept", "a").out()).isEqualTo("b");
    assertThat(command().run("import", "unused", file.toString()).exitCode()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"40, line 2: it has more than 35651584 characters", "35, line 2 does not fit into the heap"})
  void aHugeLineIsNamedByACommandWithASmallHeap(int millions, String failure) throws Exception {
    Path file = folder.resolve("huge");
    try (Writer out = Files.newBufferedWriter(file)) {
      out.write(HEADER.formatted("p", 0) + "{\"type\":\"entry\",\"key\":\"k\",\"value\":\"");
      for (int i = 0; i < millions; i++) {
        out.write("x".repeat(1_000_000));
      }
      out.write("\"}\n");
    }
    Path errors = folder.resolve("errors");
    Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx128m",
        "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
        BoroughCommand.class.getName(), "import", "p", file.toString(), "--url", node.url())
        .redirectError(errors.toFile()).start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
      assertThat(errors).content().contains(file + ": " + failure).doesNotContain("OutOfMemoryError");
      assertThat(process.exitValue()).isEqualTo(2);
    } finally {
      process.destroyForcibly();
    }
  }
}
