package io.borough.verticles.access;

import io.borough.impl.error.Failures;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/** Why a connection was refused before its other end had shown who it is. */
public enum HandshakeFailure {
  /** It showed no certificate. Many do so who have none of an authority that this node trusts. */
  NO_CERTIFICATE,
  /** Its certificate has expired. */
  EXPIRED,
  /**
   * Its certificate is signed by an untrusted authority, of another cluster, or a client's where only nodes may
   * connect.
   */
  CERTIFICATE,
  /** What it sent is not TLS. */
  NOT_TLS,
  /** It did not finish within {@link HandshakeGuard#TIMEOUT_MS}, or sent nothing at all. */
  SILENT,
  /** Too many connections were at this point, and most of them from its address. */
  TOO_MANY,
  /** Anything else, such as versions of TLS that do not fit, or a certificate of this node that it refuses. */
  OTHER,
  /** The other end closed the connection, as a port probe does. It is not counted. */
  CLOSED;

  /** Returns the reason for which a handshake failed, by the exception of the TLS of Java or of OpenSSL. */
  public static HandshakeFailure of(Throwable failure) {
    HandshakeFailure found = OTHER;
    for (Throwable cause = failure; cause != null; cause = cause.getCause() == cause ? null : cause.getCause()) {
      String text = (cause.getClass().getSimpleName() + ' ' + Failures.messageOf(cause)).toLowerCase(Locale.ROOT);
      if (cause instanceof CertificateExpiredException) {
        return EXPIRED;
      } else if (text.contains("empty client certificate") || text.contains("did_not_return_a_certificate")) {
        return NO_CERTIFICATE;
      } else if (text.contains("notsslrecord")) {
        return NOT_TLS;
      } else if (cause instanceof IOException && !(cause instanceof SSLException)) {
        return CLOSED;
      } else if (cause instanceof CertificateException) {
        found = CERTIFICATE; // a cause further down may say more
      }
    }
    return found;
  }
}
