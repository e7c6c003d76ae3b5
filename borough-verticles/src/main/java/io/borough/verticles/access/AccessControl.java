package io.borough.verticles.access;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.file.TextFiles;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.CertificateLimits;
import io.borough.options.SecurityOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * Finds the grant for the credentials of a request: a token of {@code security.httpToken} or of the tokens file, a JSON
 * web token, or a client certificate.
 *
 * <p>Thread: {@link #grantOf} and {@link #refreshKeys} belong to the gateway's event loop. The constructor and {@link
 * #reload} block on the disk.
 */
public final class AccessControl {
  /** 1,000 ms: a changed file counts after two polls. */
  public static final long RELOAD_MS = 1_000;

  private static final Logger LOG = EscapingLogger.of(AccessControl.class);
  private static final String BEARER = "Bearer ";
  private static final String NODE = "node ";
  private static final Grant EVERYBODY = Grant.ofEverything("anybody").actingFor(null, new JsonObject());

  private final boolean open;
  private final FollowedFile file; // null for none
  private final WebTokens webTokens; // null for none
  private final CertificateLimits limits;
  private final AtomicLong fileVersion = new AtomicLong();
  private final LogLimiter takenNames = new LogLimiter(16, Duration.ofMinutes(1));
  private volatile Tokens tokens;

  /**
   * Reads the tokens file and the keys of JSON web tokens.
   *
   * @param certificates whether clients may show a certificate. Then everybody needs credentials
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when a file cannot be used; the message names the
   *     option
   */
  public AccessControl(Vertx vertx, SecurityOptions security, boolean certificates, Ticker ticker) {
    this(vertx, security, certificates, CertificateLimits.NONE, ticker);
  }

  /** Does the same for a node, whose limits tell whether it lacks the tokens file of the others. */
  public AccessControl(Vertx vertx, SecurityOptions security, boolean certificates, CertificateLimits limits,
      Ticker ticker) {
    this.limits = limits;
    Tokens fixed = Tokens.of(security.getHttpToken());
    tokens = fixed;
    file = security.getTokensPath().isEmpty() ? null : new FollowedFile("security.tokensPath",
        security.getTokensPath(), content -> {
          tokens = fixed.with(TextFiles.decode(content));
          fileVersion.incrementAndGet();
        });
    webTokens = security.getJwtKeys().isEmpty() ? null : new WebTokens(vertx, security, ticker);
    open = fixed.isEmpty() && file == null && webTokens == null && !certificates;
  }

  /**
   * Checks the files that options name. Blocks on the disk.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} as the constructor does
   */
  public static void check(SecurityOptions security) {
    new AccessControl(null, security, false, Ticker.SYSTEM); // needs no Vert.x before the first request
  }

  /**
   * Checks that a gateway which other machines reach asks for credentials.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when it would let everybody in, and {@code
   *     security.insecure} does not allow that
   */
  public static void requireFor(InetAddress bound, SecurityOptions security) {
    if (!security.isHttpTls() && !security.isInsecure() && !bound.isLoopbackAddress()
        && new AccessControl(null, security, false, Ticker.SYSTEM).open) {
      throw ErrorCode.INVALID_OPTION.failure("security.httpTls: without TLS and without tokens, everybody who reaches "
          + bound.getHostAddress() + " can read and write everything. Set security.tokensPath or jwtKeys, or allow it "
          + "by security.insecure");
    }
  }

  /** Returns whether the gateway serves everybody, without credentials. */
  public boolean isOpen() {
    return open;
  }

  /** Returns what a grant of {@link #grantOf} opens, as its client is told. */
  public static JsonObject describe(Grant client) {
    JsonObject json = client.write(new JsonObject().put("open", client == EVERYBODY).put("name", client.name()));
    return client.prefixes().isEmpty() ? json.putNull("prefixes") : json;
  }

  /** Uses files that have changed. Call this from one thread at a time. */
  public void reload() {
    if (file != null) {
      file.reload();
    }
    if (webTokens != null) {
      webTokens.reload();
    }
  }

  /** Begins to fetch the keys of JSON web tokens from their provider, if that is due. Does not wait. */
  public void refreshKeys() {
    if (webTokens != null) {
      webTokens.refresh();
    }
  }

  /** Returns false as long as JSON web tokens are to be accepted and there are no keys to check them. Any thread. */
  public boolean hasKeys() {
    return webTokens == null || webTokens.hasKeys();
  }

  /**
   * Returns the grant of a request.
   *
   * @param authorization the header {@code Authorization}, which counts before a certificate; null when it is absent
   * @param certificate whose certificate the client has shown; null for none. That of a node opens everything,
   *     unless a line names it
   * @return null when the credentials are missing or wrong. Complete at once, but for a JSON web token that was not
   *     seen before; fails with {@code OVERLOADED} when too many of these are being checked
   */
  public Future<Grant> grantOf(String authorization, CertificateIdentity certificate) {
    if (open) {
      return Future.succeededFuture(EVERYBODY);
    }
    if (authorization == null) {
      return Future.succeededFuture(certificate == null ? null : grantOf(certificate));
    }
    if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return Future.succeededFuture();
    }
    String token = authorization.substring(BEARER.length()).trim();
    Grant grant = tokens.ofToken(token);
    return grant == null && webTokens != null && WebTokens.isOne(token)
        ? webTokens.grantOf(token).map(this::unlessNameIsTaken) : Future.succeededFuture(grant);
  }

  /** Returns null for a JSON web token whose user would be one principal with the holder of other credentials. */
  private Grant unlessNameIsTaken(Grant signed) {
    String name = signed == null || signed.principal() == null ? null : signed.principal().name();
    if (name == null || !tokens.hasName(name) && !name.startsWith(NODE)) {
      return signed;
    }
    if (takenNames.allowsDistinct(name)) {
      LOG.warn("A JSON web token is refused, because its sub {} is also the name of a token or a certificate", name);
    }
    return null;
  }

  /** Returns a number that grows after each change of the tokens or the keys. */
  long version() {
    return fileVersion.get() + limits.version() + (webTokens == null ? 0 : webTokens.keysVersion());
  }

  /** Returns a test of whether the token of an accepted {@code Authorization}, or of null, has expired. */
  BooleanSupplier expiryOf(String authorization) {
    String token = open || authorization == null ? null : authorization.substring(BEARER.length()).trim();
    return token != null && webTokens != null && tokens.ofToken(token) == null && WebTokens.isOne(token)
        ? WebTokens.expiryOf(token) : () -> false;
  }

  private Grant grantOf(CertificateIdentity certificate) {
    List<Grant> lines = tokens.ofCertificate(certificate);
    if (!lines.isEmpty()) {
      return lines.getFirst();
    } else if (certificate.isNode()) {
      return Grant.ofEverything(NODE + certificate.name());
    } else if (file == null && webTokens == null && !CertificateLines.areMissing(limits)) { // no sub has its name
      // As on the other ports: clients use data and do not change the cluster.
      return new Grant(certificate.name(), EnumSet.complementOf(EnumSet.of(AccessRole.OPERATOR)), List.of());
    }
    return new Grant(certificate.name(), EnumSet.noneOf(AccessRole.class), List.of());
  }
}
