package io.borough.verticles.gateway.flow;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.async.ForcedClose;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.gateway.connection.ConnectionTracker;
import io.borough.verticles.gateway.connection.GatewayMetrics;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.OpenExchanges;
import io.borough.verticles.metrics.HttpLoad;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients whose sockets stay open and are not read. Vert.x's own close of a connection waits for such a client. */
@UnitTest
class UnreadResponsesTest {
  private static final int BODY_BYTES = 12 << 20; // more than the buffers of the operating system take
  private static final long IDLE_MS = 120_000;

  private final Vertx vertx = Vertx.vertx();
  private final ContextInternal context = ((VertxInternal) vertx).createEventLoopContext();
  private final ByteBudget budget = new ByteBudget(64 << 20);
  private final HeldResponses held = new HeldResponses(vertx, budget.account(1), Ticker.SYSTEM);
  private final ConnectionTracker connections = new ConnectionTracker(10, 0, IDLE_MS, null, Ticker.SYSTEM);
  private final Promise<HttpExchange> answered = Promise.promise();
  private RawHttp client;

  @AfterEach
  void close() {
    if (client != null) {
      client.close();
    }
    await(vertx.close());
  }

  /** Sends a request to a server that answers as it is told, and reads nothing. */
  private HttpExchange ask(Consumer<HttpExchange> answer) {
    client = new RawHttp(listen(answer), 4_096).request("GET", "/", null);
    return await(answered.future());
  }

  private int listen(Consumer<HttpExchange> answer) {
    OpenExchanges exchanges =
        new OpenExchanges(vertx, new GatewayMetrics(null, "node-1"), connections, new AuditLog(Ticker.SYSTEM),
            new HttpLoad(failure -> { }), Ticker.SYSTEM, () -> null);
    return await(Future.<HttpServer>future(bound -> context.runOnContext(now -> vertx.createHttpServer()
        .connectionHandler(connections::opened)
        .requestHandler(request -> {
          HttpExchange exchange = exchanges.begin(request, 60_000);
          answer.accept(exchange);
          answered.tryComplete(exchange);
        })
        .listen(0, "127.0.0.1").onComplete(bound)))).actualPort();
  }

  private void sendWhole(HttpExchange exchange) {
    held.send(exchange, "application/octet-stream", Buffer.buffer(new byte[BODY_BYTES]));
  }

  private int openConnections() {
    return await(Future.future(size -> context.runOnContext(now -> size.complete(connections.size()))));
  }

  private void awaitNothingHeld() {
    Awaitility.await().until(() -> budget.reserved() == 0 && openConnections() == 0);
  }

  @Test
  void aResponseThatWaitsTooLongIsFreedForOthers() {
    ask(this::sendWhole);
    assertThat(budget.reserved()).isEqualTo(BODY_BYTES);
    context.runOnContext(now -> held.endStalled(System.nanoTime() + HttpExchange.PATIENCE_NANOS + 1));
    awaitNothingHeld();
  }

  @Test
  void anIdleConnectionEndsAlthoughItsLastResponseIsNotRead() {
    ask(this::sendWhole);
    context.runOnContext(now -> connections.sweep(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2 * IDLE_MS + 1)));
    awaitNothingHeld();
  }

  /** A connection counts as idle from the moment at which its response is handed to Vert.x. */
  @Test
  void aSlowClientGetsItsLastResponseAfterTheIdleTime() {
    ask(this::sendWhole);
    context.runOnContext(now -> connections.sweep(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(IDLE_MS + 1)));
    assertThat(openConnections()).isEqualTo(1);
    assertThat(client.read().body().length).isEqualTo(BODY_BYTES);
    awaitNothingHeld();
  }

  /** The budget no longer counts the bytes of a stream that was given up. */
  @Test
  void aStreamedResponseThatIsResetEndsItsConnection() {
    HttpExchange exchange = ask(begun -> begun.response().setChunked(true).write(Buffer.buffer(new byte[BODY_BYTES])));
    context.runOnContext(now -> exchange.reset());
    awaitNothingHeld();
  }

  /** As a scan or an export that fails. HTTP/1.0 has no chunks, so a normal close would end the response. */
  @Test
  void aClientOfHttp10GetsTheLinesBeforeAFailureAndThenAReset() throws IOException {
    try (Socket old = new Socket("127.0.0.1", listen(begun -> begun.write(Buffer.buffer("line\n"))))) {
      old.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      HttpExchange exchange = await(answered.future());
      context.runOnContext(now -> exchange.reset());
      awaitNothingHeld();

      BufferedReader response = new BufferedReader(new InputStreamReader(old.getInputStream(), UTF_8));
      assertThat(response.lines().anyMatch("line"::equals)).isTrue();
      assertThatThrownBy(response::read).isInstanceOf(SocketException.class);
    }
  }

  @Test
  void aConnectionThatMustFlushInTimeEndsOnlyWhileItsClientDoesNotRead() {
    HttpExchange exchange = ask(this::sendWhole);
    assertThat(client.read().status()).isEqualTo(200);
    ForcedClose.unlessFlushed(exchange.request().connection(), TimeUnit.MILLISECONDS.toNanos(100));
    Awaitility.await().during(Duration.ofMillis(200)).until(() -> openConnections() == 1);
    client.request("GET", "/", null);
    Awaitility.await().until(() -> budget.reserved() == BODY_BYTES);
    ForcedClose.unlessFlushed(exchange.request().connection(), TimeUnit.MILLISECONDS.toNanos(100));
    awaitNothingHeld();
  }
}
