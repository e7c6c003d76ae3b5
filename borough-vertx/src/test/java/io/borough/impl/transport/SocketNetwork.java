package io.borough.impl.transport;

import static io.borough.testing.Futures.await;

import io.borough.impl.async.Ticker;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.transport.socket.SocketCarrier;
import io.borough.impl.transport.socket.SocketConfig;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Vert.x instances without a cluster manager, and carriers that find each other on loopback. */
public final class SocketNetwork implements AutoCloseable {
  private final List<Vertx> instances = new ArrayList<>();
  private final List<SocketCarrier> carriers = new CopyOnWriteArrayList<>();

  /** Starts one more instance. */
  public Vertx start() {
    Vertx vertx = Vertx.vertx();
    instances.add(vertx);
    return vertx;
  }

  /** Returns an instance by the order of their starts. */
  public Vertx vertx(int number) {
    return instances.get(number);
  }

  /** Makes a carrier of a data node, which connects to all others of this network. */
  public SocketCarrier carrier(VertxInternal vertx) {
    return carrier(vertx, true, null);
  }

  /** Makes a carrier of a data node or of a client, which no other connects to. */
  public SocketCarrier carrier(VertxInternal vertx, boolean isNode, NodeCertificates certificates) {
    SocketCarrier carrier = new SocketCarrier(vertx, new SocketConfig("test", isNode, "127.0.0.1",
        isNode ? 0 : SocketConfig.NO_PORT, new HostAndPort("127.0.0.1", 0), this::addresses, certificates),
        Ticker.SYSTEM);
    carriers.add(carrier);
    return carrier;
  }

  private List<String> addresses() {
    return carriers.stream().filter(carrier -> carrier.port() > 0)
        .map(carrier -> "127.0.0.1:" + carrier.port()).toList();
  }

  /** Ends an instance. */
  public void stop(Vertx vertx) {
    instances.remove(vertx);
    await(vertx.close());
  }

  @Override
  public void close() {
    List.copyOf(instances).forEach(this::stop);
  }
}
