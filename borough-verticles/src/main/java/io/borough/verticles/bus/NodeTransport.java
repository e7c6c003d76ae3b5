package io.borough.verticles.bus;

import io.borough.impl.async.Contexts;
import io.borough.verticles.access.HandshakeGuard;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.net.AcceptThrottle;
import io.borough.verticles.net.HandshakeWatch;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Vertx;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/**
 * Vert.x's NIO transport with {@link SeparateEventLoops} for the node and its handlers, and with a {@link
 * HandshakeWatch} in each connection to one of the node's ports. Vert.x has no option for either.
 *
 * <p>It extends the internal class, because Vert.x takes any other transport for a native one: it would report that to
 * the application, and ignore the multicast options of datagram sockets.
 *
 * <p>Thread: any; a connection is initialised on its event loop.
 */
public class NodeTransport extends NioTransport implements Transport {
  /** As many as a Vert.x has by default: one handler that blocks should share its loop with few others. */
  private static final int HANDLER_LOOPS = 2 * Runtime.getRuntime().availableProcessors();

  private final PortGuards guards;
  private final boolean separatesLoops;

  /**
   * Creates the transport of one Vert.x.
   *
   * @param guards those of the node's ports; connections to others are left as they are
   */
  public NodeTransport(PortGuards guards) {
    this(guards, true);
  }

  NodeTransport(PortGuards guards, boolean separatesLoops) {
    this.guards = guards;
    this.separatesLoops = separatesLoops;
  }

  /** Returns the guards of a Vert.x that Borough has built, which a node on that Vert.x uses for its own ports too. */
  public static Optional<PortGuards> guardsOf(Vertx vertx) {
    return Contexts.transport(vertx) instanceof NodeTransport own ? Optional.of(own.guards) : Optional.empty();
  }

  @Override
  public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap bootstrap) {
    super.configure(config, domainSocket, bootstrap);
    ChannelHandler vertx = bootstrap.config().childHandler();
    if (vertx == null) {
      throw new IllegalStateException("this Vert.x initialises servers in an order that is not supported here");
    }
    if (!domainSocket) {
      bootstrap.handler(new AcceptThrottle(guards)).childHandler(new Initializer(vertx));
    }
  }

  /**
   * Called when Vert.x has initialised an accepted connection.
   *
   * @param port the port that it was accepted at
   */
  void accepted(Channel connection, int port) {
    HandshakeGuard guard = guards.at(port);
    if (guard != null) {
      connection.pipeline().addFirst(new HandshakeWatch(guard));
    }
  }

  /** Initialises a connection as Vert.x does, and then calls {@link #accepted}. */
  private final class Initializer extends ChannelInitializer<Channel> {
    private final ChannelHandler vertx;

    private Initializer(ChannelHandler vertx) {
      this.vertx = vertx;
    }

    @Override
    protected void initChannel(Channel connection) {
      connection.pipeline().addLast(vertx); // initialises the connection immediately
      accepted(connection, ((InetSocketAddress) connection.localAddress()).getPort());
    }
  }

  @Override
  public String name() {
    return "nio";
  }

  @Override
  public boolean available() {
    return true;
  }

  @Override
  public Throwable unavailabilityCause() {
    return null;
  }

  @Override
  public io.vertx.core.spi.transport.Transport implementation() {
    return this;
  }

  /** Returns the event loops of a Vert.x; {@code threads} are those of the node, without those of the handlers. */
  @Override
  public EventLoopGroup eventLoopGroup(int type, int threads, ThreadFactory factory, int ioRatio) {
    return separatesLoops && type == IO_EVENT_LOOP_GROUP
        ? new SeparateEventLoops(threads, HANDLER_LOOPS, factory, ioHandlerFactory())
        : super.eventLoopGroup(type, threads, factory, ioRatio);
  }
}
