package io.borough.impl.async;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Finds the Netty channel under a connection of Vert.x. The public API can neither stop a connection's reads at once
 * nor close it while bytes wait to be written. Thread: any.
 */
public final class NettyChannels {
  private NettyChannels() {}

  /** Returns the channel of a server's connection. */
  public static Channel of(HttpConnection connection) {
    return ((ConnectionBase) connection).channel();
  }

  /** Returns the position of Vert.x's handler in the pipeline of a server's connection. */
  static ChannelHandlerContext handlerContext(HttpConnection connection) {
    return ((ConnectionBase) connection).channelHandlerContext();
  }

  /** Returns the position of Vert.x's handler in the pipeline of a socket. */
  static ChannelHandlerContext handlerContext(NetSocket socket) {
    return ((ConnectionBase) socket).channelHandlerContext();
  }
}
