package io.borough.impl.security;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.SecurityOptions;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of the three certificate files at one time. Holds the bytes, so that a file that is replaced meanwhile
 * cannot mix two contents.
 *
 * @param cert the content of {@code security.certPath}
 * @param key the content of {@code security.keyPath}
 * @param trust the content of {@code security.trustPath}
 */
public record CertificateFiles(PemFile cert, PemFile key, PemFile trust) {
  /**
   * Certificates that fit each other and are valid now.
   *
   * @param own this node's certificate
   * @param expiry when that certificate, or one above it up to its authority's, expires
   * @param keys shows the chain to others
   * @param trust accepts what a trusted certificate has signed
   */
  record Usable(X509Certificate own, Instant expiry, X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

  /**
   * Reads the files. Blocks on the disk.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  public static CertificateFiles read(SecurityOptions security) {
    return new CertificateFiles(PemFile.read("security.certPath", security.getCertPath()),
        PemFile.read("security.keyPath", security.getKeyPath()),
        PemFile.read("security.trustPath", security.getTrustPath()));
  }

  boolean hasSameContent(CertificateFiles other) {
    return cert.hasSameContent(other.cert) && key.hasSameContent(other.key) && trust.hasSameContent(other.trust);
  }

  /**
   * Checks that the key belongs to the certificate, and that the certificate is valid now and signed by a trusted one.
   *
   * @param generation differs from that of other contents in use; begins the names of this one's keys
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  Usable check(long generation) {
    X509Certificate[] chain = cert.chain().toArray(new X509Certificate[0]);
    X509ExtendedTrustManager signers = MemoryKeyStore.ofTrusted(trust).trustManager();
    X509ExtendedKeyManager keys = MemoryKeyStore.ofKey("g" + generation, cert, key).keyManager();
    try {
      chain[0].checkValidity(); // the trust manager does not check when the certificate itself is trusted
      signers.checkServerTrusted(chain, "UNKNOWN");
      signers.checkClientTrusted(chain, "UNKNOWN");
    } catch (CertificateException e) {
      throw cert.refused("is not accepted by " + trust.path() + ": " + e.getMessage(), e);
    }
    List<X509Certificate> trusted = trust.certificates();
    Instant expiry = Stream.of(chain).map(each -> expiry(each, trusted)).min(Comparator.naturalOrder()).orElseThrow();
    return new Usable(chain[0], expiry, keys, signers);
  }

  /**
   * Returns when a certificate expires, or the trusted ones above it. Of several that have signed it, as after an
   * authority was renewed with its key, the last to expire counts.
   */
  private static Instant expiry(X509Certificate certificate, List<X509Certificate> trusted) {
    Instant own = certificate.getNotAfter().toInstant();
    List<X509Certificate> others = trusted.stream().filter(each -> !each.equals(certificate)).toList();
    return hasSigned(certificate, certificate) ? own : others.stream()
        .filter(signer -> hasSigned(signer, certificate)).map(signer -> expiry(signer, others))
        .max(Comparator.naturalOrder()).filter(own::isAfter).orElse(own);
  }

  private static boolean hasSigned(X509Certificate signer, X509Certificate certificate) {
    if (!signer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(signer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // another authority of the same name
    }
  }

  static BoroughException refused(String option, String why, Exception cause) {
    return ErrorCode.INVALID_OPTION.failure(option + ": " + why, cause);
  }
}
