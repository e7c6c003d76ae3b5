package io.borough.verticles.bus;

import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.CertificateLimits;
import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.verticles.access.MessageRefusals;
import io.borough.verticles.access.PortGuards;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The node's transport with a {@link BusMessageGuard} in each connection that the event bus accepts. Vert.x has no
 * option that bounds the length of a message. {@link DeadConnections} watches those connections, and those that the
 * event bus makes.
 *
 * <p>Thread: any; a connection is initialised on its event loop.
 */
final class BusTransport extends NodeTransport implements BusMessageGuard.PeerCertificate {
  private final UnfinishedFrames frames = new UnfinishedFrames();
  private final int busPort;
  private final String clusterName;
  private final List<String> nodeNames;
  private final CertificateLimits limits;
  private final MessageRefusals refusals;

  /**
   * Creates a transport that guards connections to {@code busPort} and leaves all others unchanged.
   *
   * @param nodeNames the option {@code security.nodeNames}
   * @param separatesLoops false for the event loops that Vert.x would make
   */
  BusTransport(int busPort, String clusterName, List<String> nodeNames, CertificateLimits limits, PortGuards guards,
      boolean separatesLoops) {
    super(guards, separatesLoops);
    guards.bind(busPort, guards.bus());
    this.busPort = busPort;
    this.clusterName = clusterName;
    this.nodeNames = List.copyOf(nodeNames);
    this.limits = limits;
    this.refusals = guards.messages();
  }

  @Override
  public long version() {
    return limits.version();
  }

  @Override
  public String client(ChannelHandlerContext guard) throws SSLPeerUnverifiedException {
    SslHandler tls = guard.pipeline().get(SslHandler.class);
    if (tls == null) {
      return null;
    }
    X509Certificate shown = (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
    try {
      CertificateIdentity holder = CertificateIdentity.of(shown, clusterName, nodeNames);
      limits.check(holder);
      return holder.isNode() ? null : CertificateIdentity.uri(clusterName, false, holder.name());
    } catch (CertificateException e) {
      throw new SSLPeerUnverifiedException(e.getMessage());
    }
  }

  @Override
  void accepted(Channel connection, int port) {
    if (port == busPort) {
      ChannelPipeline pipeline = connection.pipeline();
      ChannelHandlerContext tls = pipeline.context(SslHandler.class);
      if (tls == null) {
        pipeline.addFirst(new BusMessageGuard(refusals, frames, this));
      } else {
        pipeline.addAfter(tls.name(), null, new BusMessageGuard(refusals, frames, this));
      }
      pipeline.addFirst(new QuietReset(), new DeadConnections(DeadConnections.ACCEPTED_SECONDS));
    }
    super.accepted(connection, port);
  }

  @Override
  public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
    ChannelFactory<? extends Channel> plain = super.channelFactory(domainSocket);
    ChannelFactory<Channel> quiet = () -> plain.newChannel().pipeline()
        .addFirst(new QuietReset(), new DeadConnections(DeadConnections.DIALLED_SECONDS),
            new BusWriteGuard(this)).channel();
    return QuietReset.isWanted() ? quiet : plain;
  }
}
