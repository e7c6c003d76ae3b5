package io.borough.verticles.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.ByteBudget;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway with 512 KiB for the heads of open requests, and 256 KiB for the long lines of its connections. */
@UnitTest
class LargeHeadsHttpTest {
  private static final String ENTRY = "/partitions/p/entries/k?timeoutMs=60000";
  private static final String COOKIE = "Cookie: " + "c".repeat(30_000);

  @RegisterExtension
  final GatewayExtension gateway = new GatewayExtension(new BoroughOptions(), new ByteBudget(1 << 20));

  private final List<RawHttp> clients = new ArrayList<>();

  @AfterEach
  void disconnect() {
    clients.forEach(RawHttp::close);
  }

  private RawHttp get(String... headers) {
    RawHttp client = new RawHttp(gateway.port());
    clients.add(client);
    return client.request("GET", ENTRY, null, headers);
  }

  private void awaitMetric(String line) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> gateway.ask("GET", "/metrics").text().contains(line));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeHeadsAreRefusedWhileTheOpenOnesTakeTheirShare(boolean ofManyHeaders) {
    String[] headers =
        ofManyHeaders ? IntStream.range(0, 460).mapToObj(i -> "h" + i + ": v").toArray(String[]::new)
            : new String[] {COOKIE};
    Promise<Void> gate = Promise.promise();
    gateway.node().gate = gate.future();
    IntStream.range(0, 9).forEach(i -> get(headers));
    awaitMetric("borough_http_open 10.0");

    RawHttp refused = get(headers);
    get("Cookie: small");
    assertThat(refused.read().code()).isEqualTo("OVERLOADED");
    awaitMetric("borough_http_open 11.0");
    assertThat(gateway.ask("GET", "/health/live", headers).status()).isEqualTo(200);

    gate.complete();
    assertThat(clients).filteredOn(client -> client != refused).allMatch(client -> client.read().status() == 404);
    gateway.awaitIdle();
    assertThat(get(headers).read().status()).isEqualTo(404);
  }

  /** A connection keeps the buffer of its longest line while it is idle. */
  @Test
  void onlySomeConnectionsWithLongLinesAreKeptOpen() {
    for (int i = 0; i < 8; i++) {
      assertThat(get(COOKIE).read().header("Connection")).isNull();
    }
    RawHttp.Answer last = get(COOKIE).read();
    assertThat(last.status()).isEqualTo(404);
    assertThat(last.header("Connection")).isEqualTo("close");
    assertThat(get("Cookie: small").read().header("Connection")).isNull();
    awaitMetric("borough_http_connections 10.0");
    assertThat(clients.get(0).request("GET", ENTRY, null, COOKIE).read().header("Connection")).isNull();

    clients.get(0).close();
    awaitMetric("borough_http_connections 9.0");
    assertThat(get(COOKIE).read().header("Connection")).isNull();
  }
}
