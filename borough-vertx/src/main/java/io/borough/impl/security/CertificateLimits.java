package io.borough.impl.security;

import java.security.cert.CertificateException;

/**
 * The certificates that may not use the ports of nodes, which know no roles and no prefixes. Thread: any.
 */
public interface CertificateLimits {
  /** Refuses nobody. */
  CertificateLimits NONE = holder -> { };

  /** Refuses a holder who may do less than the ports would let it. The message says why. */
  void check(CertificateIdentity holder) throws CertificateException;

  /** Returns a number that changes with the limits. Open connections are then checked again. */
  default long version() {
    return 0;
  }

  /** Uses limits that have changed. Blocks on the disk. */
  default void reload() {}
}
