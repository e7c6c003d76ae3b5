package io.borough.verticles.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.stream.RepeatableStream;
import io.borough.options.BoroughOptions;
import io.borough.testing.SilentSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway whose node may hold 16 MiB for its callers, a quarter of it in responses: one page of large values. */
@UnitTest
class HeldBytesHttpTest {
  private static final int MIB = 1 << 20;
  private static final int CLIENTS = 12;
  private static final int VALUES = 3;

  private final ByteBudget budget = new ByteBudget(16L * MIB);

  @RegisterExtension
  final GatewayExtension gateway = new GatewayExtension(new BoroughOptions(), budget);

  /** Each scan holds a page and some text, and many at once ended nodes. */
  @Test
  void scansWithoutRoomWaitForEachOtherAndAreWhole() {
    for (int i = 0; i < VALUES; i++) {
      byte[] key = {(byte) i};
      gateway.node().entries("p").put(key,
          new Entry(Buffer.buffer(key), Buffer.buffer(new byte[i == 0 ? 10 : MIB]), gateway.node().next()));
    }
    List<CompletableFuture<RawHttp.Answer>> answers = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      answers.add(CompletableFuture.supplyAsync(
          () -> gateway.ask("GET", "/partitions/p/entries?timeoutMs=60000"), task -> new Thread(task).start()));
    }
    answers.forEach(answer -> {
      assertThat(answer.join().whole()).isTrue();
      assertThat(answer.join().text().lines()).hasSize(VALUES);
    });
    gateway.awaitIdle();
    assertThat(budget.reserved()).isZero();
  }

  /** Three bytes of text become a key of a hundred bytes in memory. */
  @Test
  void theItemsOfAnArrayCountAgainstTheBudget() {
    String keys = "[" + "\"\",".repeat(49_999) + "\"\"]";
    String json = "Content-Type: application/json";
    Promise<Void> gate = Promise.promise();
    gateway.node().gate = gate.future();
    try (RawHttp first = new RawHttp(gateway.port())) {
      first.request("POST", "/partitions/p/reads?timeoutMs=60000", keys.getBytes(UTF_8), json);
      Awaitility.await().until(() -> budget.reserved() > 5L * MIB);
      assertThat(gateway.send("POST", "/partitions/p/reads", keys, json).status()).isEqualTo(429);
      gate.complete();
      assertThat(first.read().status()).isEqualTo(200);
    }
    String neverFits = "[" + "{\"type\":\"clear\"},".repeat(80_000) + "{}]";
    assertThat(gateway.send("POST", "/partitions/p/batch", neverFits, json).code()).isEqualTo("BATCH_TOO_LARGE");
    Awaitility.await().until(() -> budget.reserved() == 0);
  }

  @Test
  void aSmallBodyIsTakenWhenLargeOnesHaveLeftNoRoom() {
    budget.account(1).reserve(budget.maxBytes());

    assertThat(gateway.send("PUT", "/partitions/p/entries/k", "v".repeat(2_000)).status()).isEqualTo(429);
    assertThat(gateway.send("PUT", "/partitions/p/entries/k", "v".repeat(100)).status()).isEqualTo(204);
    gateway.awaitIdle();
  }

  /** JSON has six bytes for a zero: three such values in one array of text ended a node with the collector G1. */
  @Test
  void aTextThatIsLargerThanTheBudgetIsMadeAsItIsRead() throws IOException {
    byte[] key = {'k'};
    gateway.node().entries("p").put(key, new Entry(Buffer.buffer(key), Buffer.buffer(new byte[MIB]), 1));
    byte[] keys = "[\"k\",\"k\",\"none\",\"k\"]".getBytes(UTF_8);
    for (boolean reads : List.of(true, false)) {
      try (RawHttp http = new RawHttp(gateway.port(), 4_096)) {
        http.request("POST", "/partitions/p/reads?encoding=utf8", keys, "Content-Type: application/json");
        RawHttp.Answer head = http.readHead();

        assertThat(head.status()).isEqualTo(200);
        Awaitility.await().until(() -> budget.reserved() > 3L * MIB && budget.reserved() < 4L * MIB);
        if (reads) {
          JsonObject zeros = new JsonObject().put("value", "\0".repeat(MIB)).put("revision", 1);
          JsonArray read = http.readBody(head.status(), head.headers()).array();
          assertThat(read.equals(new JsonArray().add(zeros).add(zeros).addNull().add(zeros))).isTrue();
        }
      }
      Awaitility.await().until(() -> budget.reserved() == 0);
    }
  }

  /** A subscription lasts for hours, and its handler has the body as a value. */
  @Test
  void aBodyWhoseStreamNobodyReadsCountsWhileTheReplyStreams() throws IOException {
    gateway.node().handler = request -> Future.succeededFuture(Payload.of(null).stream("body", new SilentSource()));
    byte[] json = ("[" + "{},".repeat(10_000) + "0]").getBytes(UTF_8);
    try (RawHttp http = new RawHttp(gateway.port())) {
      http.request("POST", "/partitions/p/requests", json, "Content-Type: application/json");
      assertThat(http.readHead().status()).isEqualTo(200);
      assertThat(gateway.ask("GET", "/partitions/p/entries/none").status()).isEqualTo(404);
      assertThat(budget.reserved()).as("the text, and not its objects").isEqualTo(json.length);
    }
    Awaitility.await().until(() -> budget.reserved() == 0);
  }

  /** A client gives up during a failover, and the next leader replies without reading the body's stream. */
  @Test
  void aBodyThatIsSentAgainAfterItsClientHasLeftIsReleased() {
    gateway.node().handler = request -> {
      Promise<Payload> reply = Promise.promise();
      RepeatableStream body = (RepeatableStream) request.stream("body");
      body.exceptionHandler(clientLeft -> Vertx.currentContext().runOnContext(nextAttempt -> {
        body.again();
        reply.complete(Payload.of(null));
      }));
      return reply.future();
    };
    try (RawHttp http = new RawHttp(gateway.port())) {
      http.request("POST", "/partitions/p/requests", "x".repeat(2_000).getBytes(UTF_8), "Content-Type: text/plain");
      Awaitility.await().until(() -> gateway.node().lastRequestId != null && budget.reserved() > 0);
    }
    Awaitility.await().untilAsserted(() -> assertThat(budget.reserved()).isZero());
  }

  /** After {@code OVERLOADED} a client would send the request again, and the handler would run twice. */
  @ParameterizedTest
  @ValueSource(strings = {"body", "header", "failure"})
  void aHandlersAnswerThatFindsNoRoomEndsAsUnknown(String large) {
    String text = "x".repeat(2_000);
    gateway.node().handler = request -> {
      budget.account(1).reserve(budget.maxBytes());
      Payload reply = Payload.of(large.equals("body") ? text : null);
      reply.headers().add("X-Large", large.equals("header") ? text : "no");
      return large.equals("failure") ? Future.failedFuture(new HandlerException(409, "TAKEN", text))
          : Future.succeededFuture(reply);
    };

    assertThat(gateway.send("POST", "/partitions/p/requests", "{}", "Content-Type: application/json").code())
        .isEqualTo("CONNECTION_LOST");
    gateway.awaitIdle();
  }

  @Test
  void aShortTextOfTooManyObjectsIsRefusedBeforeTheyAreMade() {
    String json = "Content-Type: application/json";
    String requests = "/partitions/p/requests";
    assertThat(gateway.send("POST", requests, "[" + "{},".repeat(100_000) + "0]", json).status()).isEqualTo(413);
    assertThat(gateway.send("POST", requests, "[" + "{},".repeat(1_000) + "0]", json).status()).isLessThan(300);
    gateway.awaitIdle();
  }
}
