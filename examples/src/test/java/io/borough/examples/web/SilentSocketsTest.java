package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.impl.async.NettyChannels;
import io.borough.impl.http.socket.SocketPings;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.web.BoroughWeb;
import io.netty.channel.ChannelPipeline;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pings of the routes' sockets, with checks that come every few milliseconds. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class SilentSocketsTest {
  private final AtomicInteger pings = new AtomicInteger();
  private WebSocketClient client; // Vert.x closes a client that is collected
  private volatile ChannelPipeline pipeline;

  /** Neither reads nor writes. */
  private static final class Silent extends RequestVerticle {
    Silent() {
      super("silent");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(null).stream("body", Channel.<Buffer>create().reader()));
    }
  }

  @Deploy
  static Future<?> deploy(Vertx vertx) {
    return vertx.deployVerticle(new Silent());
  }

  private ClientWebSocket connect(Vertx vertx, Borough borough, HttpServerOptions options) {
    Router router = Router.router(vertx);
    router.route().handler(routing -> {
      pipeline = NettyChannels.of(routing.request().connection()).pipeline();
      pipeline.channel().eventLoop().scheduleWithFixedDelay(this::check, 10, 10, TimeUnit.MILLISECONDS);
      routing.next();
    }).handler(BoroughWeb.uploadSocketHandler(borough, "silent"));
    int port = await(vertx.createHttpServer(options).requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    client = vertx.createWebSocketClient(new WebSocketClientOptions().setTryUsePerMessageCompression(true));
    ClientWebSocket socket = client.webSocket();
    socket.frameHandler(frame -> pings.addAndGet(frame.isPing() ? 1 : 0));
    await(socket.connect(port, "127.0.0.1", "/"));
    return socket;
  }

  private void check() {
    SocketPings handler = pipeline.get(SocketPings.class);
    if (handler != null) {
      handler.check();
    }
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(Futures.PATIENCE).until(condition);
  }

  @Test
  void aSocketWhoseHandlerDoesNotReadIsPingedAndStaysOpen(Vertx vertx, Borough borough) {
    ClientWebSocket socket = connect(vertx, borough, new HttpServerOptions());
    for (int i = 0; i < 100; i++) {
      socket.writeBinaryMessage(Buffer.buffer(new byte[60_000]));
    }
    int before = pings.get();

    until(() -> pings.get() > before + 50);

    assertThat(socket.isClosed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"both", "read", "write"})
  void anIdleTimeoutClosesASocketThatHasOnlyPingsAndPongs(String direction, Vertx vertx, Borough borough) {
    HttpServerOptions options = new HttpServerOptions();
    ClientWebSocket socket = connect(vertx, borough, switch (direction) {
      case "read" -> options.setReadIdleTimeout(1);
      case "write" -> options.setWriteIdleTimeout(1);
      default -> options.setIdleTimeout(1);
    });

    until(socket::isClosed);
  }
}
