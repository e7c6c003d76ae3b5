package io.borough.impl.async;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection whose other end may not read, and so frees the bytes that wait in the connection.
 *
 * <p>Vert.x's {@code close()} waits until everything is written, and Vert.x turns a close of Netty's channel into the
 * same wait. Vert.x has no public way around that, so this class closes from behind Vert.x's handler, as Vert.x's idle
 * timeout does.
 *
 * <p>Thread: any. The close is a later task of the connection's event loop, so no handler runs within the call.
 */
public final class ForcedClose {
  private ForcedClose() {}

  /** Sends what the operating system takes at once, drops the rest, and closes the socket. */
  public static void now(NetSocket socket) {
    now(NettyChannels.handlerContext(socket));
  }

  /** Sends what the operating system takes at once, drops the rest, and closes a server's connection. */
  public static void now(HttpConnection connection) {
    now(NettyChannels.handlerContext(connection));
  }

  /** Closes a server's connection unless the operating system takes in time what was written to it so far. */
  public static void unlessFlushed(HttpConnection connection, long timeoutNanos) {
    ChannelHandlerContext context = NettyChannels.handlerContext(connection);
    context.executor().execute(() -> {
      Future<?> timer = context.executor().schedule(() -> now(context), timeoutNanos, TimeUnit.NANOSECONDS);
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> timer.cancel(false));
    });
  }

  private static void now(ChannelHandlerContext context) {
    context.executor().execute(() -> {
      context.flush().close();
      ChannelHandlerContext first = context.pipeline().firstContext();
      if (first != null) {
        first.close(); // TLS would wait for three more seconds to send its last record
      }
    });
  }
}
