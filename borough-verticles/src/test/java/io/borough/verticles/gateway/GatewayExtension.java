package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;

import io.borough.impl.memory.ByteBudget;
import io.borough.options.BoroughOptions;
import io.borough.testing.AdjustableTicker;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A gateway on a free port before a {@link MemoryNode}, new for each test. */
final class GatewayExtension implements BeforeEachCallback, AfterEachCallback {
  private static final long GRACE_MS = 200; // by which a gateway answers later than the deadline

  private final BoroughOptions options;
  private final ByteBudget budget;
  private AdjustableTicker ticker;
  private Vertx vertx;
  private MemoryNode node;
  private GatewayVerticle gateway;

  GatewayExtension() {
    this(new BoroughOptions());
  }

  GatewayExtension(BoroughOptions options) {
    this(options, ByteBudget.ofHeap());
  }

  GatewayExtension(BoroughOptions options, ByteBudget budget) {
    this.budget = budget;
    this.options = new BoroughOptions(options).setHttpPort(0);
  }

  @Override
  public void beforeEach(ExtensionContext test) throws Exception {
    vertx = Vertx.vertx();
    ticker = new AdjustableTicker();
    node = new MemoryNode(budget, ticker);
    gateway = Gateways.of(node, options);
    await(vertx.deployVerticle(gateway));
  }

  @Override
  public void afterEach(ExtensionContext test) throws Exception {
    await(vertx.close());
  }

  Vertx vertx() {
    return vertx;
  }

  MemoryNode node() {
    return node;
  }

  AdjustableTicker ticker() {
    return ticker;
  }

  int port() {
    return gateway.port();
  }

  RawHttp.Answer ask(String method, String target, String... headers) {
    return RawHttp.ask(port(), method, target, headers);
  }

  RawHttp.Answer send(String method, String target, String body, String... headers) {
    return RawHttp.ask(port(), method, target, body.getBytes(StandardCharsets.UTF_8), headers);
  }

  /** Freezes the time, sends a request, and lets its deadline pass when the node has got it. */
  RawHttp.Answer atDeadline(long timeoutMs, Supplier<RawHttp.Answer> request) {
    ticker.freeze();
    int before = node.calls.get();
    CompletableFuture<RawHttp.Answer> answer = CompletableFuture.supplyAsync(request, task -> new Thread(task).start());
    Awaitility.await().until(() -> node.calls.get() > before || answer.isDone());
    passDeadline(timeoutMs);
    return answer.join();
  }

  /** Advances the time just beyond a deadline and the gateway's grace period. */
  void passDeadline(long timeoutMs) {
    ticker.advance(Duration.ofMillis(timeoutMs + GRACE_MS + 1));
  }

  /** Waits until the gateway has looked at its deadlines: it answers a request whose body does not come. */
  void awaitSweep() {
    try (RawHttp http = new RawHttp(port())) {
      http.request("PUT", "/partitions/p/entries/late?timeoutMs=1", null, "Transfer-Encoding: chunked").read();
    }
  }

  /** Waits until nothing is being answered but the question for it, and no bytes are held. */
  void awaitIdle() {
    Awaitility.await().atMost(Duration.ofSeconds(20))
        .until(() -> {
          String metrics = ask("GET", "/metrics").text();
          return metrics.contains("borough_http_open 1.0") && metrics.contains("borough_http_held_bytes 0.0");
        });
  }
}
