package io.borough.verticles.bus;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.net.SocketException;

/** Closes an event-bus connection that its peer has reset. Vert.x would log an error that names no node. */
final class QuietReset extends ChannelInboundHandlerAdapter {
  /** Marks the context on which the event bus connects, so that the application's connections keep their failures. */
  static void mark(Context connecting) {
    connecting.put(QuietReset.class, true);
  }

  /** Returns whether the calling thread is on a marked context. */
  static boolean isWanted() {
    Context current = Vertx.currentContext();
    return current != null && current.get(QuietReset.class) != null;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof SocketException) {
      context.close();
    } else {
      context.fireExceptionCaught(cause);
    }
  }
}
