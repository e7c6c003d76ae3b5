package io.borough.verticles.raft.server;

import io.borough.impl.security.NodeCertificates;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.peer.KeepAlive;
import io.borough.verticles.raft.peer.WatchedNegotiator;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalNettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.slf4j.Logger;

/**
 * Makes this node's connections to the Raft ports of its peers, each with a {@link KeepAlive}.
 *
 * <p>Ratis builds its two channels to a peer itself, and lets nobody configure them. It only takes their event loops
 * from a field, so it is given loops that watch each connection which is registered with them.
 *
 * <p>Thread: any; no method waits. Bound: {@value #MAX_THREADS} threads.
 */
final class PeerDialer implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(PeerDialer.class);
  private static final int MAX_THREADS = 4;

  private final KeepAlive keepAlive;
  private final SslContext tls;
  private final EventLoopGroup loops;
  private volatile GrpcServicesImpl transport;

  /**
   * Creates a dialer, which must be closed.
   *
   * @param certificates null for plain text
   */
  PeerDialer(String peerId, NodeCertificates certificates, KeepAlive keepAlive) {
    this.keepAlive = keepAlive;
    this.tls = WatchedNegotiator.clientTls(certificates);
    this.loops = new WatchingLoops(peerId);
  }

  /**
   * Returns the transport of a server that is being built.
   *
   * @param port configures the server's port, with its TLS
   */
  GrpcServices newTransport(RaftServer server, GrpcServices.Customizer port) {
    GrpcServicesImpl.Builder builder =
        GrpcServicesImpl.newBuilder().setServer(server).setCustomizer(port).setServerSslContextForClient(tls);
    transport = builder.build();
    RatisPatches.setClientLoops(builder, loops); // only now: Ratis would stop loops that it has at the start
    return transport;
  }

  /** Returns the builder of a further channel to a peer, on gRPC's own event loops. */
  NettyChannelBuilder newChannel(String target) {
    NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target).proxyDetector(address -> null).disableRetry();
    InternalNettyChannelBuilder.setProtocolNegotiatorFactory(builder, () -> new WatchingNegotiator(
        tls == null ? InternalProtocolNegotiators.plaintext() : InternalProtocolNegotiators.tls(tls, null, null)));
    return builder;
  }

  /**
   * Connects the channel for votes to a peer now, if its last attempt has failed. Leaves a connection, and an attempt
   * under way, alone. Only a leader uses the channel for heartbeats, and Ratis's leader does the same after each error.
   */
  void redial(String peerId) {
    loops.execute(() -> {
      try {
        ManagedChannel votes = RatisPatches.channelForVotes(transport, RaftPeerId.valueOf(peerId));
        if (votes.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
          votes.resetConnectBackoff();
        }
      } catch (IOException | RuntimeException e) {
        LOG.debug("Ratis has no channel to peer {}: it does not know the peer yet, or it is closing", peerId, e);
      }
    });
  }

  /** Ends the threads, without waiting for them. Call it after the server was closed. */
  @Override
  public void close() {
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /** Netty's event loop is a final class, so a proxy sees what gRPC registers with it. */
  private final class WatchingLoops extends NioEventLoopGroup {
    WatchingLoops(String peerId) {
      super(Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()),
          new DefaultThreadFactory("borough-raft-" + peerId + "-dialer", true));
    }

    @Override
    public EventLoop next() {
      EventLoop loop = super.next();
      return (EventLoop) Proxy.newProxyInstance(EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class},
          (proxy, method, arguments) -> {
            if (method.getName().equals("register") && arguments[0] instanceof Channel connection) {
              keepAlive.watch(connection);
            }
            try {
              return method.invoke(loop, arguments);
            } catch (InvocationTargetException e) {
              throw e.getCause();
            }
          });
    }
  }

  /** Begins a connection as gRPC does, and watches it. */
  private final class WatchingNegotiator implements ProtocolNegotiator {
    private final ProtocolNegotiator negotiator;

    WatchingNegotiator(ProtocolNegotiator negotiator) {
      this.negotiator = negotiator;
    }

    @Override
    public AsciiString scheme() {
      return negotiator.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
      ChannelHandler next = negotiator.newHandler(connection);
      return new ChannelHandlerAdapter() {
        @Override
        public void handlerAdded(ChannelHandlerContext context) {
          keepAlive.watch(context.channel());
          context.pipeline().replace(this, null, next);
        }
      };
    }

    @Override
    public void close() {
      negotiator.close();
    }
  }
}
