package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.GatewayStub;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code borough watch}: against a node, against a gateway that fails as the test says, and as a process. */
@ProcessTest
class WatchCommandTest {
  private static final String WRITE = "{\"type\":\"write\",\"partition\":\"p\",\"revision\":%d,"
      + "\"changes\":[{\"kind\":\"delete\",\"key\":\"k\"}],\"cursor\":\"c%<d\"}\n";

  @TempDir
  private static Path folder;
  private static LocalCluster cluster;
  private static Borough node;
  private static String url;

  @RegisterExtension
  private final GatewayStub stub = new GatewayStub();

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder).withShards(2);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    cluster.awaitSettled();
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run watch(String gateway, String... arguments) {
    return Run.with().variable("BOROUGH_URL", gateway)
        .run(Stream.concat(Stream.of("watch"), Stream.of(arguments)).toArray(String[]::new));
  }

  private static String cursorOf(ChangeStream feed) {
    await(feed.started());
    await(feed.close());
    return feed.cursor().toString();
  }

  @Test
  void aChangeIsALineOfEscapedFields() {
    Partition fruit = node.partition("fruit");
    String before = cursorOf(fruit.changes(new ChangeOptions()));
    long first = await(fruit.batch().put(buffer("a\tb"), buffer("\u001b[2J\n\u202e"))
        .put(buffer(new byte[] {-1}), buffer("x")).delete(buffer("c")).clear(KeyRange.prefix(buffer("d"))).write());
    long second = await(fruit.drop());

    Run run = Run.with().terminal().run("watch", "fruit", "--url", url, "--after", before, "--limit", "2");
    assertThat(run.out().lines()).containsExactly(
        "fruit\t" + first + "\tput\ta\\tb\t\\u001b[2J\\n\\u202e", "fruit\t" + first + "\tput\t\ufffd\tx",
        "fruit\t" + first + "\tdelete\tc", "fruit\t" + first + "\tclear\td\te", "fruit\t" + second + "\tdropped");
    assertThat(run.err()).isEmpty();
    assertThat(run.exitCode()).isEqualTo(ExitCodes.DONE);
    assertThat(watch(url, "fruit", "--after", before, "--limit", "1", "--prefix", "YQ", "--encoding", "base64",
        "--keys-only").out()).isEqualTo("fruit\t" + first + "\tput\tYQli\n");
  }

  @Test
  void aPrefixBeginsWithASnapshotAndResumesByTheCursorOfItsJson() {
    String before = cursorOf(node.changes("cart/", new ChangeOptions()));
    long revision = await(node.partition("cart/1").batch().put(buffer("a"), buffer("1")).put(buffer("b"), buffer("2"))
        .write());

    assertThat(watch(url, "--prefix", "cart/", "--key-prefix", "b", "--snapshot", "--limit", "1").out())
        .isEqualTo("snapshot\ncart/1\t" + revision + "\tput\tb\t2\n");
    List<String> lines = watch(url, "--prefix", "cart/", "--after", before, "--limit", "1", "-o", "json").out().lines()
        .toList();
    JsonObject write = new JsonObject(lines.get(lines.size() - 1));
    assertThat(write.getJsonArray("changes")).hasSize(2);
    long next = await(node.partition("cart/2").delete(buffer("a")));
    assertThat(watch(url, "--prefix", "cart/", "--after", write.getString("cursor"), "--limit", "1").out())
        .isEqualTo("cart/2\t" + next + "\tdelete\ta\n");
  }

  @Test
  void aSnapshotIsInterleavedOnlyByItsFlag() {
    long revision = await(node.partition("copied").put(buffer("a"), buffer("1")));
    assertThat(watch(url, "copied", "--snapshot", "--interleaved", "--limit", "1"))
        .returns("snapshot\ncopied\t" + revision + "\tput\ta\t1\n", Run::out).returns("", Run::err);

    stub.answering(response -> response.end(WRITE.formatted(1)));
    watch(stub.url(), "p", "--snapshot", "--limit", "1");
    assertThat(stub.last().uri()).doesNotContain("interleaved");
    watch(stub.url(), "p", "--snapshot", "--interleaved", "--limit", "1");
    assertThat(stub.last().uri()).contains("interleaved=true");
    assertThat(watch(stub.url(), "p", "--interleaved", "--limit", "1").err()).contains("the feed has no snapshot");
  }

  @Test
  void badArgumentsAreOneLineOnStderr() {
    Map.of(List.of("p", "--after", "nonsense"), "INVALID_CURSOR (139)", List.<String>of(), "give a PARTITION",
        List.of("p", "--prefix", "a", "--key-prefix", "b"), "either", List.of("p", "--limit", "0"), "--limit")
        .forEach((arguments, message) -> {
          Run run = watch(url, arguments.toArray(String[]::new));
          assertThat(run.err()).hasLineCount(1).contains(message);
          assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
        });
  }

  @Test
  void itReconnectsWithTheCursorOfItsLastWholeLineUntilAFailureIsFinal() {
    Promise<Void> printed = Promise.promise();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ByteArrayOutputStream out = new ByteArrayOutputStream() {
      @Override
      public void flush() {
        printed.tryComplete();
      }
    };
    stub.answering(response -> {
      switch (stub.asked().size()) {
        case 1 -> response.setChunked(true).write(WRITE.formatted(1) + WRITE.formatted(2).substring(0, 40))
            .compose(written -> printed.future()).onComplete(ready -> response.reset());
        case 2 -> response.setStatusCode(503).end("{\"code\":\"NO_RING\",\"number\":204,\"message\":\"later\"}");
        case 3 -> response.end(WRITE.formatted(2) + "{\"type\":\"failure\",\"code\":\"STOPPED\",\"number\":207}\n");
        default -> response.setStatusCode(410).end("{\"code\":\"COMPACTED\",\"number\":138,\"message\":\"lost\"}");
      }
    });

    int exitCode = BoroughCommand.run(Run.with().console(out, err), "watch", "p", "--url", stub.url());
    assertThat(out).hasToString("p\t1\tdelete\tk\np\t2\tdelete\tk\n");
    assertThat(stub.asked()).map(asked -> asked.headers().get("Last-Event-ID")).containsExactly(null, "c1", "c1", "c2");
    assertThat(err.toString()).contains("reconnecting").endsWith("borough watch: COMPACTED (138): lost\n");
    assertThat(exitCode).isEqualTo(ExitCodes.FAILED);
  }

  /** The first event of an expiry of two partitions has the cursor from before that write. */
  @Test
  void aWriteOfSeveralEventsIsPrintedOnceAndCountedOnce() {
    String first = WRITE.formatted(2).replace("\"p\"", "\"o\"")
        .replace("\"cursor\":\"c2", "\"more\":true,\"cursor\":\"c1");
    stub.answering(response ->
        response.end(stub.asked().size() == 1 ? WRITE.formatted(1) + first : first + WRITE.formatted(2)));

    assertThat(watch(stub.url(), "--prefix", "", "--limit", "2").out())
        .isEqualTo("p\t1\tdelete\tk\no\t2\tdelete\tk\np\t2\tdelete\tk\n");
    assertThat(stub.last().headers().get("Last-Event-ID")).isEqualTo("c1");
  }

  /** A proxy that speaks HTTP/1.0 to a gateway takes the gateway's death for the end of the response. */
  @Test
  void itReconnectsWhenAResponseEndsWithinALine() {
    stub.answering(response -> response.end(
        stub.asked().size() == 1 ? WRITE.formatted(1) + WRITE.formatted(2).substring(0, 40) : WRITE.formatted(2)));

    assertThat(watch(stub.url(), "p", "--limit", "2").out()).isEqualTo("p\t1\tdelete\tk\np\t2\tdelete\tk\n");
  }

  @Test
  void itNamesItsCursorWhenItsTokenEnds() {
    stub.answering(200, WRITE.formatted(1)
        + "{\"type\":\"failure\",\"code\":\"UNAUTHORIZED\",\"number\":110,\"message\":\"expired\"}\n");

    Run run = watch(stub.url(), "p");
    assertThat(run.err()).isEqualTo("borough watch: UNAUTHORIZED (110): expired; continue with --after c1\n");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
  }

  /** The client has five connections, so five abandoned requests would keep it from ever reconnecting. */
  @Test
  @LongTest
  void itClosesARequestThatAGatewayDoesNotAnswer() {
    Promise<Void> closed = Promise.promise();
    stub.answering(response -> {
      switch (stub.asked().size()) {
        case 1 -> response.end(WRITE.formatted(1));
        case 2 -> response.closeHandler(closed::tryComplete);
        default -> closed.future().onSuccess(now -> response.end(WRITE.formatted(2)));
      }
    });

    assertThat(watch(stub.url(), "p", "--limit", "2", "--timeout-ms", "1", "--reconnect-ms", "20s").exitCode())
        .isEqualTo(ExitCodes.DONE);
  }

  @Test
  void itGivesUpInTimeAndNamesItsCursor() {
    stub.answering(response -> response.setStatusCode(stub.asked().size() == 1 ? 200 : 502).end(WRITE.formatted(1)));

    Run run = watch(stub.url(), "p", "--reconnect-ms", "150");
    assertThat(run.err()).endsWith("continue with --after c1\n");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);

    int asked = stub.asked().size();
    assertThat(watch(stub.url(), "p").err()).as("a first request is not repeated").contains("HTTP status 502");
    assertThat(stub.asked()).hasSize(asked + 1);
  }

  @Test
  void aClosedPipeIsNoFailureButAnotherErrorOfStdoutIs() throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    OutputStream full = new OutputStream() {
      @Override
      public void write(int b) throws IOException {
        throw new IOException("No space left on device");
      }
    };
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    String[] arguments = {"watch", "p", "--snapshot", "--url", url};
    try (OutputStream closed = Channels.newOutputStream(pipe.sink())) {
      assertThat(BoroughCommand.run(Run.with().console(closed, err), arguments)).isEqualTo(ExitCodes.DONE);
    }
    assertThat(BoroughCommand.run(Run.with().console(full, err), arguments)).isEqualTo(ExitCodes.FAILED);
    assertThat(err).hasToString("borough watch: No space left on device\n");
  }

  /** SIGINT has the handler of SIGTERM, but a shell may have made its children ignore it. */
  @Test
  void aSignalEndsTheProcessWithZeroAndItsCursor() throws Exception {
    Path err = folder.resolve("err");
    Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
        BoroughCommand.class.getName(), "watch", "forked", "--snapshot", "--url", url)
        .redirectError(err.toFile()).start();
    try {
      assertThat(process.inputReader().readLine()).isEqualTo("snapshot");
      assertThat(process.inputReader().readLine()).isEqualTo("snapshot-end");
      await(node.partition("forked").delete(buffer("k")));
      assertThat(process.inputReader().readLine()).endsWith("delete\tk");
      process.toHandle().destroy();

      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isZero();
      assertThat(Files.readString(err)).contains("borough watch: continue with --after ");
    } finally {
      process.destroyForcibly();
    }
  }
}
