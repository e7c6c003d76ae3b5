package io.borough.verticles.net;

import io.borough.verticles.access.HandshakeGuard;
import io.borough.verticles.access.PortGuards;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Accepts connections at a node's port no faster than their event loops take them. The bounds of connections are kept
 * on those loops, so that an acceptor that ran ahead could use up the file descriptors. Further connections wait in the
 * backlog of the operating system, where they need none. The ports of gRPC and Hazelcast have no such throttle.
 *
 * <p>Thread: the acceptor's. One instance for each listening socket.
 */
public final class AcceptThrottle extends ChannelInboundHandlerAdapter {
  private static final int MAX_WAITING = 8; // more would make a round of the loop long for its other connections

  private final PortGuards guards;
  private int waiting;

  public AcceptThrottle(PortGuards guards) {
    this.guards = guards;
  }

  @Override
  public void channelRead(ChannelHandlerContext server, Object accepted) {
    server.fireChannelRead(accepted); // gives the connection an event loop
    HandshakeGuard guard = guards.at(((InetSocketAddress) server.channel().localAddress()).getPort());
    Channel connection = (Channel) accepted;
    if (guard == null || !connection.isOpen()) {
      return;
    }
    EventLoop loop = connection.eventLoop();
    Runnable taken = () -> server.executor().execute(() -> count(server, guard, -1));
    // In the loop's next round: the descriptor of a closed connection is free only after the loop has selected again.
    loop.execute(() -> loop.schedule(taken, 0, TimeUnit.MILLISECONDS));
    count(server, guard, 1);
  }

  private void count(ChannelHandlerContext server, HandshakeGuard guard, int more) {
    waiting += more;
    server.channel().config().setAutoRead(waiting <= Math.min(MAX_WAITING, guard.maxOpening() / 2));
  }
}
