package io.borough.verticles.bus;

import io.borough.error.ErrorCode;
import io.borough.verticles.logging.EscapingLogger;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.net.SocketAddress;
import org.slf4j.Logger;

/**
 * Fails an application's message for which the receiver's {@link BusMessageGuard} would close the connection, and so
 * lose the messages behind it. Vert.x writes each message as one buffer.
 *
 * <p>Thread: the connection's event loop.
 */
final class OversizedMessages extends ChannelOutboundHandlerAdapter {
  private static final Logger LOG = EscapingLogger.of(OversizedMessages.class);

  /** By now the pipeline has TLS, and not yet Vert.x's handler, so the check comes between the two. */
  @Override
  public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise done) {
    context.pipeline().addLast(new Check());
    context.connect(remote, local, done);
  }

  private static final class Check extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise written) {
      if (message instanceof ByteBuf bytes && bytes.readableBytes() - 4 > BusMessageGuard.MAX_MESSAGE_BYTES) {
        String why = "An event-bus message of " + bytes.readableBytes() + " bytes is not sent: one to another member"
            + " may have " + (BusMessageGuard.MAX_MESSAGE_BYTES >> 20) + " MiB";
        bytes.release();
        LOG.error(why); // a send and a publish tell their sender nothing
        written.setFailure(new ReplyException(ReplyFailure.ERROR, ErrorCode.PAYLOAD_TOO_LARGE.number(), why));
      } else {
        context.write(message, written);
      }
    }
  }
}
