package io.borough.verticles.access;

import io.borough.impl.security.CertificateIdentity;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;

/**
 * Follows the grant of credentials for as long as a response lasts. The credentials are checked again only when the
 * tokens or the keys have changed, so that many open responses cost no signature checks. Belongs to the gateway's event
 * loop.
 */
public final class LastingGrant {
  private final AccessControl access;
  private final String authorization;
  private final CertificateIdentity certificate;
  private final BooleanSupplier expired;
  private Future<Grant> grant; // the last check; null before the first
  private long checkedVersion;

  /** Takes credentials that were accepted, as {@link AccessControl#grantOf} does. */
  public LastingGrant(AccessControl access, String authorization, CertificateIdentity certificate) {
    this.access = access;
    this.authorization = authorization;
    this.certificate = certificate;
    this.expired = access.expiryOf(authorization);
  }

  /**
   * Returns what the credentials allow at present.
   *
   * @return null when they have expired or were withdrawn. Is incomplete or has failed while that is not known; the
   *     caller asks again later
   */
  public Future<Grant> current() {
    if (expired.getAsBoolean()) {
      return Future.succeededFuture();
    }
    long version = access.version();
    if (grant == null || grant.failed() || grant.succeeded() && version != checkedVersion) {
      checkedVersion = version;
      grant = access.grantOf(authorization, certificate);
    }
    return grant;
  }
}
