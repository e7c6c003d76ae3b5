package io.borough.verticles.net;

import io.borough.verticles.access.HandshakeFailure;
import io.borough.verticles.access.HandshakeGuard;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/**
 * Tells a {@link HandshakeGuard} when the other end of an accepted connection has finished its TLS handshake, or
 * without TLS has sent something, and closes the connection when that takes too long. The first handler of its
 * connection; removes itself at the first bytes.
 *
 * <p>Thread: the connection's event loop.
 */
public final class HandshakeWatch extends ChannelInboundHandlerAdapter {
  private final HandshakeGuard guard;
  private HandshakeGuard.Opening opening; // set by handlerAdded

  public HandshakeWatch(HandshakeGuard guard) {
    this.guard = guard;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    opening = guard.begin(context.channel().remoteAddress(), context.channel()::close, context.executor());
    context.channel().closeFuture().addListener(closed -> guard.refused(opening, HandshakeFailure.CLOSED));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls == null) {
      guard.opened(opening);
    } else {
      tls.handshakeFuture().addListener(done -> {
        if (done.isSuccess()) {
          guard.opened(opening);
        } else {
          guard.refused(opening, HandshakeFailure.of(done.cause()));
        }
      });
    }
    context.pipeline().remove(this);
    context.fireChannelRead(bytes);
  }
}
