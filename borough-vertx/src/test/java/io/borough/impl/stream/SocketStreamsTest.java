package io.borough.impl.stream;

import static io.borough.testing.Futures.await;
import static org.awaitility.Awaitility.await;

import io.borough.impl.transport.SocketNetwork;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Streams between two nodes that are connected by sockets of their own. */
@NodeTest
@LongTest
class SocketStreamsTest extends StreamTransportContract {
  private final SocketNetwork network = new SocketNetwork();
  private FrameMessenger a;
  private FrameMessenger b;
  private End writer;
  private End reader;

  @BeforeEach
  void open() {
    a = messenger(network.start());
    b = messenger(network.start());
    await().until(() -> a.nodes().contains(b.busId().instance()) && b.nodes().contains(a.busId().instance()));
    writer = end(network.vertx(0), a);
    reader = end(network.vertx(1), b);
  }

  private FrameMessenger messenger(Vertx vertx) {
    return await(Messengers.open(vertx, network.carrier((VertxInternal) vertx), "c1", options()));
  }

  @AfterEach
  void close() {
    await(a.close());
    await(b.close());
    network.close();
  }

  @Override
  End writer() {
    return writer;
  }

  @Override
  End reader() {
    return reader;
  }
}
