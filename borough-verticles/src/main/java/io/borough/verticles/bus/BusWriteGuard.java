package io.borough.verticles.bus;

import io.borough.error.ErrorCode;
import io.borough.impl.log.LogLimiter;
import io.borough.verticles.bus.BusMessageGuard.PeerCertificate;
import io.borough.verticles.logging.EscapingLogger;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.net.SocketAddress;
import java.time.Duration;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;

/**
 * Guards a connection that the event bus makes. It sends nothing to a certificate of another cluster, which the same
 * authority may have signed. And it fails a message for which the receiver's {@link BusMessageGuard} would close the
 * connection, and so lose the messages behind it. Vert.x writes each message as one buffer.
 *
 * <p>Thread: the connection's event loop.
 */
final class BusWriteGuard extends ChannelOutboundHandlerAdapter {
  private static final Logger LOG = EscapingLogger.of(BusWriteGuard.class);
  private static final LogLimiter LINES = new LogLimiter(10, Duration.ofMinutes(1));

  private final PeerCertificate certificate;

  BusWriteGuard(PeerCertificate certificate) {
    this.certificate = certificate;
  }

  /** By now the pipeline has TLS, and not yet Vert.x's handler, so the check comes between the two. */
  @Override
  public void connect(ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise done) {
    context.pipeline().addLast(new Check());
    context.connect(remote, local, done);
  }

  private final class Check extends ChannelOutboundHandlerAdapter {
    private long identifiedAt = -1; // a version of the certificate

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise written) {
      try {
        long version = certificate.version();
        if (identifiedAt != version) { // Vert.x writes only after the handshake
          certificate.client(context);
          identifiedAt = version;
        }
      } catch (SSLPeerUnverifiedException e) {
        refuse(message, written, ErrorCode.FORBIDDEN, "No event-bus message is sent to "
            + context.channel().remoteAddress() + ", because its certificate is refused: " + e.getMessage());
        context.close();
        return;
      }
      if (message instanceof ByteBuf bytes && bytes.readableBytes() - 4 > BusMessageGuard.MAX_MESSAGE_BYTES) {
        refuse(message, written, ErrorCode.PAYLOAD_TOO_LARGE, "An event-bus message of " + bytes.readableBytes()
            + " bytes is not sent: one to another member may have " + (BusMessageGuard.MAX_MESSAGE_BYTES >> 20)
            + " MiB");
      } else {
        context.write(message, written);
      }
    }

    private static void refuse(Object message, ChannelPromise written, ErrorCode code, String why) {
      ReferenceCountUtil.release(message);
      if (LINES.allows()) { // a send and a publish tell their sender nothing
        LOG.error(why);
      }
      written.setFailure(new ReplyException(ReplyFailure.ERROR, code.number(), why));
    }
  }
}
