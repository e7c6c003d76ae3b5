package io.borough.impl.security;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.options.SecurityOptions;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Decides in each TLS handshake whether to believe the other end: its certificate must be valid now, signed by a
 * certificate that is trusted now, and of this cluster. Refusals are counted and logged.
 *
 * <p>Both ends of a connection authenticate in every handshake: a session that could be resumed would bring its
 * holder in after its certificate has expired or is no longer trusted.
 */
final class PeerTrust extends X509ExtendedTrustManager {
  private static final EscapingLog LOG = new EscapingLog(PeerTrust.class);
  private static final int MAX_LOGGED = 64;
  private static final int MAX_TEXT = 300;

  private final Supplier<X509ExtendedTrustManager> signers;
  private final String clusterName;
  private final SecurityOptions security;
  private final CertificateLimits limits;
  private final boolean nodesOnly;
  private final AtomicLong refusals;
  private final LogLimiter limiter = new LogLimiter(MAX_LOGGED, Duration.ofMinutes(1));

  /**
   * Creates a trust manager.
   *
   * @param signers the trust manager of the trusted certificates as they are now
   * @param nodesOnly whether clients, and nodes that the limits name, are refused
   * @param refusals counts what is refused
   */
  PeerTrust(Supplier<X509ExtendedTrustManager> signers, String clusterName, SecurityOptions security,
      CertificateLimits limits, boolean nodesOnly, AtomicLong refusals) {
    this.signers = signers;
    this.clusterName = clusterName;
    this.security = security;
    this.limits = limits;
    this.nodesOnly = nodesOnly;
    this.refusals = refusals;
  }

  /** One of the checks of another trust manager. */
  private interface SignatureCheck {
    void run(X509ExtendedTrustManager signers) throws CertificateException;
  }

  private void check(X509Certificate[] chain, SSLSession session, SignatureCheck signature)
      throws CertificateException {
    try {
      if (chain == null || chain.length == 0) {
        throw new CertificateException("it is missing");
      }
      chain[0].checkValidity(); // the other trust manager skips this when the certificate itself is trusted
      signature.run(signers.get());
      CertificateIdentity identity = CertificateIdentity.of(chain[0], clusterName, security.getNodeNames());
      if (nodesOnly && !identity.isNode()) {
        throw new CertificateException("it is a client's, and only nodes may connect here. If it is a node's, see"
            + " security.nodeNames");
      } else if (nodesOnly) {
        limits.check(identity);
      }
    } catch (CertificateException e) {
      refusals.incrementAndGet();
      log(chain, e);
      throw e;
    }
    if (session != null) {
      session.invalidate(); // this connection keeps it, and no other connection may resume it
    }
  }

  private void log(X509Certificate[] chain, CertificateException why) {
    String subject = chain == null || chain.length == 0 ? "" : chain[0].getSubjectX500Principal().getName();
    String line = shortened("The certificate of " + subject + " is refused: " + why.getMessage());
    if (limiter.allowsDistinct(line)) {
      LOG.warn(line + " (" + refusals + " refused so far)");
    }
  }

  private static String shortened(String text) {
    return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT);
  }

  private static SSLSession session(Socket socket) {
    return socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null;
  }

  private static SSLSession session(SSLEngine engine) {
    return engine == null ? null : engine.getHandshakeSession();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, null, signers -> signers.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, null, signers -> signers.checkServerTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
    check(chain, session(socket), signers -> signers.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
    check(chain, session(socket), signers -> signers.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
    check(chain, session(engine), signers -> signers.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
    check(chain, session(engine), signers -> signers.checkServerTrusted(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return signers.get().getAcceptedIssuers();
  }
}
