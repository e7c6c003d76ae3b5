package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.security.CertificateLimits;
import io.borough.testing.SecondTier;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.PortGuards;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections of the event bus whose other end has vanished without a reset. */
@UnitTest
@SecondTier
class DeadConnectionsTest {
  private static final int BUS_PORT = 1; // nothing binds it
  private static final int LARGE_BYTES = 32 << 20; // more than the kernel takes

  private final BusTransport transport =
      new BusTransport(BUS_PORT, "c", List.of(), CertificateLimits.NONE, new PortGuards(Ticker.SYSTEM), true);
  private final Vertx vertx = Vertx.builder().withTransport(transport).build();
  private final NetClient client = vertx.createNetClient();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private NetSocket connectAsTheBus(ServerSocket port) {
    Context connecting = vertx.getOrCreateContext();
    QuietReset.mark(connecting);
    return await(Future.<NetSocket>future(connected -> connecting.runOnContext(nothing ->
        client.connect(port.getLocalPort(), "127.0.0.1").onComplete(connected))));
  }

  /** Vert.x closes a connection that gives no pong, waits until all is written, and makes no other one meanwhile. */
  @Test
  void aDialledConnectionEndsAlthoughMessagesWaitInIt() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      NetSocket socket = connectAsTheBus(deaf);
      Future<Void> written = socket.write(Buffer.buffer(new byte[LARGE_BYTES]));
      await(socket.close().otherwiseEmpty());
      assertThat(await(written.map(false).otherwise(true))).as("the message is dropped").isTrue();
    }
  }

  /** The ping waits behind the message, so nothing comes back for long. */
  @Test
  void aLargeMessageOnASlowLineIsNotCutOff() throws IOException, InterruptedException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Future<Void> written = connectAsTheBus(port).write(Buffer.buffer(new byte[LARGE_BYTES]));
      try (Socket slow = port.accept()) {
        int partBytes = 1 << 20;
        for (int read = 0; read < LARGE_BYTES; read += partBytes) {
          assertThat(slow.getInputStream().readNBytes(partBytes).length).isEqualTo(partBytes);
          Thread.sleep(300); // the pace of the line
        }
        await(written);
      }
    }
  }

  @Test
  void anAcceptedConnectionIsReleasedAMinuteAfterItsLastBytes() {
    EmbeddedChannel connection = new EmbeddedChannel();
    connection.freezeTime();
    transport.accepted(connection, BUS_PORT);
    connection.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    assertThat(isOpenAfter(connection, 60)).isTrue();
    connection.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
    assertThat(isOpenAfter(connection, 60)).isTrue();
    assertThat(isOpenAfter(connection, 1)).isFalse();
    connection.finishAndReleaseAll();
  }

  private static boolean isOpenAfter(EmbeddedChannel connection, int seconds) {
    for (int i = 0; i < seconds; i++) {
      connection.advanceTimeBy(1, TimeUnit.SECONDS);
      connection.runScheduledPendingTasks();
    }
    return connection.isOpen();
  }
}
