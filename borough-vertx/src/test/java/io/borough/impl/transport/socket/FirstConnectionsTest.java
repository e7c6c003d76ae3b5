package io.borough.impl.transport.socket;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.membership.Membership;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A starting node must hear the others before it opens its replicas, because only they know that it is outdated. */
@UnitTest
@ExtendWith(VertxExtension.class)
class FirstConnectionsTest {
  @Test
  void aSlowNodeIsMissedUntilTheFirstAttemptToConnectHasFailed(Vertx vertx) throws IOException {
    try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      slow.setSoTimeout(60_000);
      String address = "127.0.0.1:" + slow.getLocalPort();
      SocketConfig config = new SocketConfig("test", true, "127.0.0.1", 0, new HostAndPort("127.0.0.1", 0),
          () -> List.of(address), null);
      FrameMessenger messenger =
          await(Messengers.open(vertx, new SocketCarrier(vertx, config, () -> 0), "", new StreamOptions()));
      Membership membership = await(Membership.open(vertx, messenger));
      try {
        Socket silent = slow.accept();
        try (silent) {
          assertThat(await(membership.absent())).singleElement().asString().contains(address);
        }
        await().until(() -> await(membership.absent()).isEmpty());
      } finally {
        await(membership.close());
        await(messenger.close());
      }
    }
  }
}
