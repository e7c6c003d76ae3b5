package io.borough.verticles.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.access.HandshakeGuard;
import io.borough.verticles.access.PortGuards;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

/** A port whose connections come faster than their event loop takes them. */
@UnitTest
class AcceptThrottleTest {
  @Test
  void nothingMoreIsAcceptedUntilTheEventLoopHasCaughtUp() {
    PortGuards guards = new PortGuards(Ticker.SYSTEM);
    guards.bind(7_001, new HandshakeGuard("port", 2, new AuditLog(Ticker.SYSTEM), Ticker.SYSTEM));
    EmbeddedChannel server = new EmbeddedChannel(new AcceptThrottle(guards)) {
      @Override
      protected SocketAddress localAddress0() {
        return new InetSocketAddress(7_001);
      }
    };
    EmbeddedChannel first = new EmbeddedChannel();

    server.writeInbound(first);
    assertThat(server.config().isAutoRead()).isTrue();
    server.writeInbound(new EmbeddedChannel());
    assertThat(server.config().isAutoRead()).isFalse();

    first.runPendingTasks();
    server.runPendingTasks();
    assertThat(server.config().isAutoRead()).isTrue();
  }
}
