package io.borough.verticles.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Large writes beside small ones, at a node that answers when the test lets it. */
@UnitTest
class LargeRequestsHttpTest {
  private static final String ENTRY = "/partitions/p/entries/k";
  private static final byte[] LARGE = new byte[3 << 20]; // the first window has room for one

  @RegisterExtension
  final GatewayExtension gateway = new GatewayExtension(new BoroughOptions().setMaxValueBytes(LARGE.length));

  /** Each write that has no answer keeps its room for a second. */
  @Test
  void largeWritesWaitForEachOtherAndASmallOneWaitsForNone() {
    Promise<Void> answering = Promise.promise();
    gateway.node().gate = answering.future();
    List<CompletableFuture<Integer>> patient = Stream.generate(() -> CompletableFuture.supplyAsync(
        () -> put("?timeoutMs=60000"), task -> new Thread(task).start())).limit(12).toList();
    Awaitility.await().until(() -> gateway.ask("GET", "/metrics").text().contains("borough_http_open 13.0"));
    Awaitility.await().until(() -> put("?timeoutMs=400") == 429);
    assertThat(gateway.send("PUT", ENTRY + "?timeoutMs=400", "v").code()).as("passed on").isEqualTo("TIMEOUT");
    answering.complete();
    assertThat(patient.stream().map(CompletableFuture::join)).containsOnly(204);
    gateway.awaitIdle();
  }

  private int put(String query) {
    return RawHttp.ask(gateway.port(), "PUT", ENTRY + query, LARGE).status();
  }
}
