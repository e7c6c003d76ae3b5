package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A name or a message that a client has chosen cannot add a line to a node's log, nor act on a terminal. */
@NodeTest
class LoggedTextTest {
  private static final String TEXT = "a\nFORGED\r\u001b[2J\u0085\u202e\u2028{}é";
  private static final String ESCAPED = "a\\nFORGED\\r\\u001b[2J\\u0085\\u202e\\u2028{}é";
  private static final ByteArrayOutputStream LOG = new ByteArrayOutputStream();

  private static PrintStream stderr;
  private static Borough node;
  private static HttpApi http;

  @BeforeAll
  static void start(@TempDir Path folder) {
    node = Borough.create(new BoroughOptions().setDataDir(folder.toString()).setHttpPort(0).setShards(1)
        .setTransport(Transport.SOCKETS));
    node.turns("cart/*", turn -> Future.failedFuture(failure()));
    node.turns("bank/*", turn -> Future.failedFuture(new HandlerException(402, "NO_FUNDS", "nothing left")));
    node.turns("shop/*", turn -> node.request("bank/1", turn.payload()));
    node.turns("huge", turn -> Future.failedFuture(
        new IllegalStateException(new IllegalArgumentException("first " + "x".repeat(12_000_000) + " last"))));
    await(node.start(() -> FunctionHandler.deploy(node, request -> Future.failedFuture(failure()))));
    http = new HttpApi("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort());
    stderr = System.err;
    System.setErr(new PrintStream(LOG, true, UTF_8));
  }

  @AfterAll
  static void stop() {
    System.setErr(stderr);
    await(node.stop());
  }

  /** Has the text in its own message, in a suppressed exception's and in that of a cause which leads back to it. */
  private static RuntimeException failure() {
    RuntimeException failure = new IllegalStateException("no " + TEXT);
    failure.initCause(new IllegalArgumentException("because of " + TEXT, failure));
    failure.addSuppressed(new ArithmeticException("also " + TEXT));
    return failure;
  }

  private static String logOfRequestTo(String partition, String lastWords) {
    LOG.reset();
    http.send("POST", "/partitions/" + URLEncoder.encode(partition, UTF_8) + "/requests", "x");
    Awaitility.await().until(() -> LOG.toString(UTF_8).contains(lastWords));
    return LOG.toString(UTF_8);
  }

  @Test
  void theFailureOfATurnOrAHandlerIsEscapedWithItsPartitionAndItsStackTrace() {
    for (String kind : List.of("cart/", "other/")) {
      assertThat(logOfRequestTo(kind + TEXT, "CIRCULAR REFERENCE"))
          .doesNotContain("\nFORGED", "\r", "\u001b", "\u0085", "\u202e", "\u2028")
          .contains("partition " + kind + ESCAPED, "java.lang.IllegalStateException: no " + ESCAPED,
              "Caused by: java.lang.IllegalArgumentException: because of " + ESCAPED,
              "Suppressed: java.lang.ArithmeticException: also " + ESCAPED,
              "\tat " + getClass().getName() + ".failure");
    }
  }

  @Test
  void aRefusalIsLoggedWithItsStatusAndReason() {
    assertThat(logOfRequestTo("shop/1", "nothing left")).contains("402 NO_FUNDS: nothing left");
  }

  @Test
  void aLineOfTheAuditLogIsEscapedAndStillJson() {
    List<String> lines = new ArrayList<>();
    new AuditLog(lines::add, Ticker.SYSTEM).record(AuditLog.Event.REFUSED, JsonObject.of("partition", TEXT));

    assertThat(lines.get(0)).doesNotContain("\n", "\u001b", "\u0085", "\u202e", "\u2028");
    assertThat(new JsonObject(lines.get(0)).getString("partition")).isEqualTo(TEXT);
  }

  @Test
  void aHugeFailureIsCutInTheLog() {
    String log = logOfRequestTo("huge", "Caused by");

    assertThat(log.length()).isLessThan(100_000);
    assertThat(log).contains("first xxx", " characters omitted]", "xxx last");
  }

  @Test
  void aHugeFailureIsCutForACallerOnTheSameNode() {
    String body = http.send("POST", "/partitions/huge/requests", "x").body();

    assertThat(body.length()).isLessThan(20_000);
    assertThat(body).contains("TURN_FAILED", "first xxx", " characters omitted]");
  }
}
