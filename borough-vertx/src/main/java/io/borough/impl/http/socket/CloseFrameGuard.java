package io.borough.impl.http.socket;

import io.borough.impl.async.NettyChannels;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;

/**
 * Keeps a WebSocket that its server cuts off from closing normally, and knows which side has closed first.
 *
 * <p>Vert.x closes the sockets of a server that goes away with 1000, and the client's echo looks like the client's own
 * close. A {@code shutdownHandler} cannot prevent that, because on a worker or a virtual thread it runs too late.
 *
 * <p>Thread: frames pass on the connection's event loop; the other methods may be called on any.
 */
final class CloseFrameGuard extends ChannelDuplexHandler {
  private final Promise<Void> serverClosed = Promise.promise();
  private volatile boolean clientFirst;
  private volatile boolean whole;

  private CloseFrameGuard() {}

  /** Guards a connection that is about to become a WebSocket. */
  static CloseFrameGuard of(HttpConnection connection) {
    CloseFrameGuard guard = new CloseFrameGuard();
    NettyChannels.addBeforeVertx(connection, guard);
    return guard;
  }

  /** Lets the server close with 1000, because all of the reply is written. */
  void allowNormalClose() {
    whole = true;
  }

  /** Returns whether the client has sent a close frame that answers none of the server's. */
  boolean hasClientClosedFirst() {
    return clientFirst;
  }

  /** Completes on the event loop when the server sends a close frame that answers none of the client's. */
  Future<Void> serverClosed() {
    return serverClosed.future();
  }

  @Override
  public void channelRead(ChannelHandlerContext position, Object message) {
    if (message instanceof CloseWebSocketFrame && !serverClosed.future().isComplete()) {
      clientFirst = true;
    }
    position.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext position, Object message, ChannelPromise written) {
    if (!(message instanceof CloseWebSocketFrame close) || clientFirst) {
      position.write(message, written);
      return;
    }
    if (close.statusCode() == WebSocketCloseStatus.NORMAL_CLOSURE.code() && !whole) {
      close.release();
      position.write(new CloseWebSocketFrame(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE, "the server is going away"),
          written);
    } else {
      position.write(close, written);
    }
    serverClosed.tryComplete();
  }
}
