package io.borough.verticles.gateway.flow;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Subscribers;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.gateway.MemoryNode;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.gateway.connection.ConnectionTracker;
import io.borough.verticles.gateway.connection.GatewayMetrics;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.OpenExchanges;
import io.borough.verticles.gateway.route.BlobRoutes;
import io.borough.verticles.gateway.route.PartitionRoutes;
import io.borough.verticles.gateway.syntax.BodyDigests;
import io.borough.verticles.gateway.syntax.QueryParameters;
import io.borough.verticles.metrics.HttpLoad;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which clients count as slow when others wait for the memory that their streams hold. */
@UnitTest
@ExtendWith(VertxExtension.class)
class SlowClientsTest {
  private static final String CHUNKED = "Transfer-Encoding: chunked";

  private Vertx vertx;
  private ContextInternal context;

  @BeforeEach
  void open(Vertx vertx) {
    this.vertx = vertx;
    context = ((VertxInternal) vertx).createEventLoopContext();
  }

  /** Returns the port of a server on the context, which answers each request as it is told. */
  private int serve(Consumer<HttpExchange> answer) {
    ConnectionTracker connections = new ConnectionTracker(10, 0, Long.MAX_VALUE, null, Ticker.SYSTEM);
    OpenExchanges exchanges =
        new OpenExchanges(vertx, new GatewayMetrics(null, "node-1"), connections, new AuditLog(Ticker.SYSTEM),
            new HttpLoad(failure -> { }), Ticker.SYSTEM, () -> null);
    return on(() -> vertx.createHttpServer().connectionHandler(connections::opened)
        .requestHandler(request -> answer.accept(exchanges.begin(request, 60_000)))
        .listen(0, "127.0.0.1").map(HttpServer::actualPort));
  }

  private <T> T on(Supplier<Future<T>> task) {
    Promise<T> done = Promise.promise();
    context.runOnContext(now -> task.get().onComplete(done));
    return await(done.future());
  }

  /** Its deadline may be an hour, and begins anew with each part of the body. */
  @Test
  void anUploadWhoseClientSendsNothingLosesItsMemoryToThoseWhoWait() {
    ByteBudget budget = new ByteBudget(16L << 20);
    StreamMemory uploads = new StreamMemory(vertx, budget.account(1), BlobRoutes.UPLOAD_BYTES, Ticker.SYSTEM);
    BlobRoutes blobs = new BlobRoutes(
        vertx, new MemoryNode(), new BodyReader(vertx, null, ByteBudget.ofHeap().account(1), Ticker.SYSTEM), uploads,
        null);
    int port = serve(exchange -> blobs.put(exchange,
        new PartitionRoutes.Target("p", Buffer.buffer("k"), QueryParameters.parse(""))));
    try (RawHttp http = new RawHttp(port).request("PUT", "/", null, CHUNKED).chunk("a".getBytes(UTF_8))) {
      Awaitility.await().until(() -> budget.reserved() > 0);
      long begun = System.nanoTime();
      long patient = on(() -> {
        uploads.endStalled(begun + HttpExchange.PATIENCE_NANOS / 2);
        return Future.succeededFuture(budget.reserved());
      });
      assertThat(patient).isEqualTo(BlobRoutes.UPLOAD_BYTES);
      long ended = on(() -> {
        uploads.endStalled(System.nanoTime() + HttpExchange.PATIENCE_NANOS + 1);
        return Future.succeededFuture(budget.reserved());
      });
      assertThat(ended).isZero();
      assertThat(http.read().code()).isEqualTo("OVERLOADED");
    }
  }

  /** A byte now and then would hold a mebibyte for ever. */
  @Test
  void aBodyOfSingleBytesIsWaitedForFromItsBeginning() {
    AtomicInteger received = new AtomicInteger();
    AtomicReference<RequestBodyStream> body = new AtomicReference<>();
    int port = serve(exchange -> {
      RequestBodyStream stream =
          new RequestBodyStream(context, exchange.request(), Buffer.buffer(), BodyDigests.NONE, Ticker.SYSTEM);
      stream.handler(chunk -> received.addAndGet(chunk.length())).resume();
      body.set(stream);
    });
    try (RawHttp http = new RawHttp(port).request("PUT", "/", null, CHUNKED)) {
      Awaitility.await().until(() -> body.get() != null);
      long begun = System.nanoTime();
      for (int i = 1; i <= 3; i++) {
        int count = i;
        http.chunk(new byte[1]);
        Awaitility.await().pollDelay(Duration.ofMillis(50)).until(() -> received.get() == count);
      }
      long now = System.nanoTime();
      assertThat(waited(body.get(), now)).isGreaterThan((now - begun) / 2);
      http.chunk(new byte[RequestBodyStream.PART_BYTES]);
      Awaitility.await().until(() -> received.get() == RequestBodyStream.PART_BYTES + 3);
      assertThat(waited(body.get(), now)).isLessThan(now - begun); // it has begun anew
      body.get().pause();
      http.chunk(new byte[1]);
      Awaitility.await().until(() -> waited(body.get(), System.nanoTime()) == 0); // the reader wants nothing
    }
  }

  @Test
  void aClientThatHasSentAllIsNotWaitedForWhileTheReaderIsPaused() {
    AtomicInteger received = new AtomicInteger();
    AtomicReference<RequestBodyStream> body = new AtomicReference<>();
    int port = serve(exchange -> {
      body.set(new RequestBodyStream(context, exchange.request(), Buffer.buffer(), BodyDigests.NONE, Ticker.SYSTEM));
      body.get().handler(chunk -> received.addAndGet(chunk.length())).resume();
    });
    try (RawHttp http = new RawHttp(port).request("PUT", "/", null, CHUNKED).chunk(new byte[1])) {
      Awaitility.await().until(() -> received.get() == 1);
      on(() -> Future.succeededFuture(body.get().pause())); // after the next chunk was asked for
      http.chunk(new byte[0]);
      Awaitility.await().until(() -> waited(body.get(), System.nanoTime()) == 0);
    }
  }

  private long waited(RequestBodyStream body, long now) {
    return on(() -> Future.succeededFuture(body.waitedNanos(now)));
  }

  /** Its queue is never full and so never drained, and for that it was taken for one that reads nothing. */
  @Test
  void aClientThatKeepsUpWithItsResponseReads() {
    Subscribers<Buffer> source = new Subscribers<>();
    AtomicInteger reads = new AtomicInteger();
    int port = serve(exchange -> {
      exchange.response().setChunked(true);
      new StreamedResponse(context, exchange, source.add()).begin(reads::incrementAndGet);
      source.publish(Buffer.buffer("a"));
      source.publish(Buffer.buffer("b"));
      source.end();
    });
    assertThat(RawHttp.ask(port, "GET", "/").text()).isEqualTo("ab");
    assertThat(reads).hasValue(2);
  }
}
