package io.borough.verticles.access;

import io.borough.error.ErrorCode;
import io.borough.impl.file.TextFiles;
import io.borough.impl.membership.Membership;
import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.CertificateLimits;
import io.borough.options.SecurityOptions;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a certificate from the ports of nodes if its line in the tokens file allows less than it could do there: a
 * client writes and calls everywhere, and a node also changes the cluster. Thread: any.
 */
public final class CertificateLines implements CertificateLimits {
  private static final String BUS_MAP = "borough.certificateLines";
  private static final String OPTION = "security.tokensPath";
  private static final String MISSING = "missing";

  private final String path;
  private final FollowedFile file;
  private final AtomicLong version = new AtomicLong();
  private volatile Tokens tokens;

  private CertificateLines(String path) {
    this.path = path;
    file = new FollowedFile(OPTION, path, content -> {
      tokens = Tokens.of("").with(TextFiles.decode(content));
      version.incrementAndGet();
    });
  }

  /**
   * Reads the limits that options name. Blocks on the disk.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when the tokens file cannot be used
   */
  public static CertificateLimits of(SecurityOptions security) {
    if (security.getCertPath().isEmpty()) {
      return NONE;
    }
    return security.getTokensPath().isEmpty() ? new MissingLines() : new CertificateLines(security.getTokensPath());
  }

  /** Keeps the limits that guard the event bus of a Vert.x up to date, until that Vert.x closes. */
  public static void follow(CertificateLimits limits, Vertx vertx) {
    if (limits instanceof CertificateLines lines) {
      guarding(vertx).put(OPTION, lines.path);
      vertx.setPeriodic(AccessControl.RELOAD_MS, tick -> vertx.executeBlocking(() -> {
        lines.reload();
        return null;
      }, false));
    } else if (limits instanceof MissingLines missing) {
      guarding(vertx).put(MISSING, missing);
    }
  }

  /**
   * Has a node with a tokens file announce whether that limits a certificate, and one without follow the others.
   *
   * @return ends that
   */
  public static Runnable shareBy(Membership membership, CertificateLimits limits, Vertx vertx) {
    if (limits instanceof CertificateLines lines) {
      membership.setLimitsCertificates(lines.limitsAny());
      long timer =
          vertx.setPeriodic(AccessControl.RELOAD_MS, tick -> membership.setLimitsCertificates(lines.limitsAny()));
      return () -> vertx.cancelTimer(timer);
    }
    for (Object each : new Object[] {limits, guarding(vertx).get(MISSING)}) { // the event bus has limits of its own
      if (each instanceof MissingLines missing) {
        membership.onChange(changed -> membership.all().stream()
            .filter(other -> other.data() && membership.isOurs(other)).forEach(missing::note));
      }
    }
    return () -> { };
  }

  /** Returns whether a node lacks the tokens file by which another node limits certificates. */
  static boolean areMissing(CertificateLimits limits) {
    return limits instanceof MissingLines missing && missing.refusesClients();
  }

  private boolean limitsAny() {
    return tokens.ofCertificates().stream().anyMatch(line -> isLimited(line, false));
  }

  /**
   * Checks the Vert.x of a node whose transport is the event bus.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} if that bus would admit a limited certificate
   */
  public static void requireOn(Vertx vertx, CertificateLimits limits) {
    if (vertx.isClustered() && limits instanceof CertificateLines lines
        && !lines.path.equals(guarding(vertx).get(OPTION)) && lines.limitsAny()) {
      throw ErrorCode.INVALID_OPTION.failure(OPTION + ": " + lines.path + " limits certificates, which could read and"
          + " write everything by the event bus of this clustered Vert.x. Build the Vert.x by"
          + " ClusteredVertx.builder(options) with the same file, or set transport to SOCKETS on every node and"
          + " client");
    }
  }

  private static LocalMap<String, Object> guarding(Vertx vertx) {
    return vertx.sharedData().getLocalMap(BUS_MAP);
  }

  @Override
  public void check(CertificateIdentity holder) throws CertificateException {
    for (Grant line : tokens.ofCertificate(holder)) {
      if (isLimited(line, holder.isNode())) {
        throw new CertificateException("the line of " + line.name() + " in the tokens file limits it, so it may use"
            + " only the gateway");
      }
    }
  }

  private static boolean isLimited(Grant line, boolean isNode) {
    Set<AccessRole> roles = line.roles();
    return !line.prefixes().isEmpty() || !roles.containsAll(List.of(AccessRole.WRITER, AccessRole.CALLER))
        || isNode && !roles.contains(AccessRole.OPERATOR);
  }

  @Override
  public long version() {
    return version.get();
  }

  @Override
  public synchronized void reload() {
    file.reload();
  }
}
