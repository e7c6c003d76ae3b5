package io.borough.impl.security;

import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificate of a node, its key, and the certificates that it trusts, as the files of {@link SecurityOptions} have
 * them now.
 *
 * <p>The files are read every {@value #LOOK_SECONDS} seconds. When their content has changed and fits together, every
 * later handshake uses it, on sockets that are open already too; connections that are open stay as they are. Content
 * that does not fit is counted and logged, and the former stays in use.
 *
 * <p>Thread: any. A daemon thread reads the files until {@link #close}.
 */
public final class NodeCertificates implements AutoCloseable {
  private static final EscapingLog LOG = new EscapingLog(NodeCertificates.class);
  private static final int LOOK_SECONDS = 5;
  private static final int WARN_DAYS = 30;

  private final String clusterName;
  private final SecurityOptions security;
  private final CertificateLimits limits;
  private final boolean ofNode;
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong failedReloads = new AtomicLong();
  private final ScheduledExecutorService watcher;
  private final LogLimiter expiryWarnings = new LogLimiter(1, Duration.ofDays(1));
  private volatile State state;
  private volatile Instant keptExpiry = Instant.MAX;
  private String problem = ""; // why the files could not be used at the last poll; this and the next belong to reload
  private int problemLooks;

  /** The content in use, and the keys of the one before it, for handshakes that have begun with them. */
  private record State(CertificateFiles files, CertificateFiles.Usable now, X509ExtendedKeyManager keysBefore,
      long generation) {}

  private NodeCertificates(BoroughOptions options, CertificateLimits limits) {
    this.limits = limits;
    this.clusterName = options.getClusterName();
    this.security = new SecurityOptions(options.getSecurity());
    this.ofNode = options.getRole() == Role.DATA;
    CertificateFiles files = CertificateFiles.read(security);
    CertificateFiles.Usable first = check(files, 0);
    this.state = new State(files, first, first.keys(), 0);
    warnOfExpiry();
    this.watcher = Executors.newSingleThreadScheduledExecutor(task -> {
      Thread thread = new Thread(task, "borough-certificates");
      thread.setDaemon(true);
      return thread;
    });
    watcher.scheduleWithFixedDelay(this::reload, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
    if (limits != CertificateLimits.NONE) {
      watcher.scheduleWithFixedDelay(limits::reload, 1, 1, TimeUnit.SECONDS);
    }
  }

  /**
   * Reads and checks the files that the options name. Blocks on the disk.
   *
   * @return null when the options name none
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when a file cannot be read, or when another node
   *     with the same files would refuse this one; the message begins with the option
   */
  public static NodeCertificates open(BoroughOptions options) {
    return open(options, CertificateLimits.NONE);
  }

  /** Does the same for a node whose ports refuse some certificates, and keeps those limits up to date. */
  public static NodeCertificates open(BoroughOptions options, CertificateLimits limits) {
    return options.getSecurity().getCertPath().isEmpty() ? null : new NodeCertificates(options, limits);
  }

  /**
   * Checks that a node which binds an address has certificates, if other machines reach that address.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when it has none, and {@code security.insecure}
   *     does not allow that; the message begins with {@code host}
   */
  public static void requireFor(InetAddress bound, SecurityOptions security) {
    if (security.getCertPath().isEmpty() && !security.isInsecure() && !bound.isLoopbackAddress()) {
      throw CertificateFiles.refused("host", bound.getHostAddress() + " is reached by other machines, and without "
          + "certificates everybody there can read and write everything. Set security.certPath, keyPath and trustPath "
          + "('borough ca' makes the files), or allow it by security.insecure", null);
    }
  }

  /**
   * Reads and checks the files that the options name, as {@link #open} does, and also whether a client's certificate is
   * of this cluster. Keeps nothing open. Blocks on the disk.
   *
   * @return when the certificate or one of its signers expires; {@link Instant#MAX} without certificates
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message begins with the option
   */
  public static Instant check(BoroughOptions options) {
    try (NodeCertificates opened = open(options)) {
      if (opened == null) {
        return Instant.MAX;
      }
      opened.identify(opened.state.now().own());
      return opened.expiry();
    } catch (CertificateException e) {
      throw CertificateFiles.refused("security.certPath", options.getSecurity().getCertPath() + ": " + e.getMessage(),
          null);
    }
  }

  private CertificateFiles.Usable check(CertificateFiles files, long generation) {
    CertificateFiles.Usable usable = files.check(generation);
    if (!ofNode) {
      return usable;
    }
    String why;
    try {
      CertificateIdentity own = identify(usable.own());
      if (own.isNode()) {
        limits.check(own);
        return usable;
      }
      why = "the certificate of " + own.name() + " is a client's, and a node with role DATA needs one of a node. If"
          + " your own authority has issued it for a node, set security.nodeNames on every node and client to patterns"
          + " that match the names of all nodes, and of nobody else";
    } catch (CertificateException e) {
      why = e.getMessage();
    }
    throw CertificateFiles.refused("security.certPath", security.getCertPath() + ": " + why, null);
  }

  /** Returns what Vert.x shows to the other end of a connection, as a server and as a client. */
  public KeyCertOptions keyCertOptions() {
    return KeyCertOptions.wrap(keyManager());
  }

  /**
   * Returns what Vert.x believes the other end of a connection by, as a server and as a client.
   *
   * @param nodesOnly whether certificates of clients are refused
   */
  public TrustOptions trustOptions(boolean nodesOnly) {
    return TrustOptions.wrap(trustManager(nodesOnly));
  }

  /** Returns what Java's TLS shows to the other end of a connection. */
  public X509ExtendedKeyManager keyManager() {
    return new ReloadingKeys(() -> state.now().keys(), () -> state.keysBefore());
  }

  /**
   * Returns what Java's TLS believes the other end of a connection by. It also checks the host's name, if the
   * connection asks for that.
   *
   * @param nodesOnly whether certificates of clients are refused
   */
  public X509ExtendedTrustManager trustManager(boolean nodesOnly) {
    return new PeerTrust(() -> state.now().trust(), clusterName, security, limits, nodesOnly, refusals);
  }

  /**
   * Returns who the other end of a connection is, whose certificate was checked in the handshake.
   *
   * @throws SSLPeerUnverifiedException when the other end has shown no certificate, or one of another cluster
   */
  public CertificateIdentity identify(SSLSession session) throws SSLPeerUnverifiedException {
    try {
      return identify((X509Certificate) session.getPeerCertificates()[0]);
    } catch (CertificateException e) {
      throw new SSLPeerUnverifiedException(e.getMessage());
    }
  }

  /**
   * Returns the same for a connection to a port of nodes.
   *
   * @throws SSLPeerUnverifiedException also when the certificate may use only the gateway
   */
  public CertificateIdentity admit(SSLSession session) throws SSLPeerUnverifiedException {
    CertificateIdentity holder = identify(session);
    try {
      limits.check(holder);
    } catch (CertificateException e) {
      throw new SSLPeerUnverifiedException(e.getMessage());
    }
    return holder;
  }

  /** Returns the limits by which {@link #admit} refuses. */
  public CertificateLimits limits() {
    return limits;
  }

  /** Returns a number that changes when {@link #admit} may refuse a connection that it has admitted. */
  public long limitsVersion() {
    return limits.version();
  }

  private CertificateIdentity identify(X509Certificate certificate) throws CertificateException {
    return CertificateIdentity.of(certificate, clusterName, security.getNodeNames());
  }

  /**
   * Notes that the node's event bus keeps a certificate until its Vert.x is closed. That one's expiry then counts also
   * after the files have changed.
   */
  public void keepInUse(Instant expiry) {
    keptExpiry = expiry;
  }

  /**
   * Returns when a certificate that this node shows expires, or an intermediate or authority that has signed it: in
   * seconds since 1970.
   */
  public long expirySeconds() {
    return expiry().getEpochSecond();
  }

  /**
   * Returns for how long the node's certificate was issued, or {@link Long#MAX_VALUE} when another one expires before
   * it: one that has signed it, or a former one that stays in use.
   */
  public long lifetimeMs() {
    X509Certificate own = state.now().own();
    return expiry().isBefore(own.getNotAfter().toInstant()) ? Long.MAX_VALUE
        : own.getNotAfter().getTime() - own.getNotBefore().getTime();
  }

  private Instant expiry() {
    Instant loaded = state.now().expiry();
    return keptExpiry.isBefore(loaded) ? keptExpiry : loaded;
  }

  /** Returns how many certificates of others were refused. */
  public long refusals() {
    return refusals.get();
  }

  /** Returns how many times changed files did not fit and were not used. */
  public long failedReloads() {
    return failedReloads.get();
  }

  /**
   * Reads the files now and uses them if they have changed and fit. What does not fit the first time may be half
   * written, so it counts as a failure when it is still the same at the next call. Blocks on the disk.
   */
  public synchronized void reload() {
    warnOfExpiry();
    try {
      CertificateFiles files = CertificateFiles.read(security);
      State old = state;
      if (!files.hasSameContent(old.files())) {
        CertificateFiles.Usable next = check(files, old.generation() + 1);
        state = new State(files, next, old.now().keys(), old.generation() + 1);
        LOG.info("New connections use the changed certificate in " + security.getCertPath() + ", valid until "
            + next.expiry());
      }
      problem = "";
    } catch (RuntimeException e) {
      String next = Failures.messageOf(e);
      problemLooks = next.equals(problem) ? problemLooks + 1 : 1;
      problem = next;
      if (problemLooks == 2) {
        failedReloads.incrementAndGet();
        LOG.error("The changed certificate files are not used, those from before stay in use: " + problem);
      }
    }
  }

  private void warnOfExpiry() {
    if (Duration.between(Instant.now(), expiry()).toDays() < WARN_DAYS && expiryWarnings.allows()) {
      LOG.warn("The certificate in " + security.getCertPath() + ", or one that it is signed by, is valid until "
          + expiry() + ". After that, others may refuse this node. " + (keptExpiry.equals(Instant.MAX)
              ? "A new certificate is used without a restart" : "The event bus uses a new one only after a restart"));
    }
  }

  @Override
  public void close() {
    watcher.shutdownNow();
  }
}
