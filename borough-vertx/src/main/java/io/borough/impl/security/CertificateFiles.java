package io.borough.impl.security;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.text.TextFiles;
import io.borough.options.SecurityOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of the three certificate files at one time. Holds the bytes, so that a file that is replaced meanwhile
 * cannot mix two contents.
 */
record CertificateFiles(SecurityOptions security, byte[] certPem, byte[] keyPem, byte[] trustPem) {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
  private static final byte[] SAMPLE = {1, 2, 3};
  private static final char[] PASSWORD = "memory".toCharArray(); // a key store in memory needs one

  /**
   * Certificates that fit each other and are valid now.
   *
   * @param chain this node's certificate, then those that sign it
   * @param keys shows the chain to others
   * @param trust accepts what a trusted certificate has signed
   */
  record Usable(X509Certificate[] chain, X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

  /**
   * Reads the files. Blocks on the disk.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  static CertificateFiles read(SecurityOptions security) {
    return new CertificateFiles(security, bytes("security.certPath", security.getCertPath()),
        bytes("security.keyPath", security.getKeyPath()), bytes("security.trustPath", security.getTrustPath()));
  }

  private static byte[] bytes(String option, String file) {
    try {
      return TextFiles.toUtf8(Files.readAllBytes(Path.of(file)));
    } catch (IOException | RuntimeException e) {
      throw refused(option, file + " cannot be read: " + e, e);
    }
  }

  boolean hasSameContent(CertificateFiles other) {
    return other != null && Arrays.equals(certPem, other.certPem) && Arrays.equals(keyPem, other.keyPem)
        && Arrays.equals(trustPem, other.trustPem);
  }

  /**
   * Checks that the key belongs to the certificate, and that the certificate is valid now and signed by a trusted one.
   *
   * @param generation differs from that of other contents in use; begins the names of this one's keys
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  Usable check(long generation) {
    X509Certificate[] chain = certificates("security.certPath", security.getCertPath(), certPem);
    X509Certificate[] trusted = certificates("security.trustPath", security.getTrustPath(), trustPem);
    PrivateKey key = key(chain[0].getPublicKey());
    if (!belongTogether(key, chain[0].getPublicKey())) {
      throw refused("security.keyPath", security.getKeyPath() + " is not the key of the certificate in "
          + security.getCertPath(), null);
    }
    try {
      X509ExtendedTrustManager trust = trustManager(trusted);
      chain[0].checkValidity(); // the trust manager does not look when the certificate itself is trusted
      trust.checkServerTrusted(chain, "UNKNOWN");
      trust.checkClientTrusted(chain, "UNKNOWN");
      return new Usable(chain, keyManager("g" + generation, key, chain), trust);
    } catch (GeneralSecurityException | IOException e) {
      throw refused("security.certPath", security.getCertPath() + " is not accepted by "
          + security.getTrustPath() + ": " + e.getMessage(), e);
    }
  }

  private static X509Certificate[] certificates(String option, String file, byte[] pem) {
    try {
      X509Certificate[] found = CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(pem)).toArray(new X509Certificate[0]);
      if (found.length > 0) {
        return found;
      }
    } catch (GeneralSecurityException e) {
      throw refused(option, file + " cannot be read: " + e, e);
    }
    throw refused(option, file + " has no certificate", null);
  }

  private PrivateKey key(PublicKey other) {
    String file = security.getKeyPath();
    try {
      Matcher pem = KEY.matcher(new String(keyPem, StandardCharsets.US_ASCII));
      if (pem.find()) {
        byte[] bytes = Base64.getMimeDecoder().decode(pem.group(1));
        return KeyFactory.getInstance(other.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(bytes));
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw refused("security.keyPath", file + " cannot be read as a key of the certificate: " + e, e);
    }
    throw refused("security.keyPath", file + " has no private key in PKCS#8", null);
  }

  private static boolean belongTogether(PrivateKey key, PublicKey other) {
    String algorithm = switch (other.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> other.getAlgorithm();
    };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(SAMPLE);
      byte[] signed = signature.sign();
      signature.initVerify(other);
      signature.update(SAMPLE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // a key of another curve or size
    }
  }

  private static X509ExtendedKeyManager keyManager(String alias, PrivateKey key, X509Certificate[] chain)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    store.setKeyEntry(alias, key, PASSWORD, chain);
    KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, PASSWORD);
    return only(X509ExtendedKeyManager.class, factory.getKeyManagers());
  }

  private static X509ExtendedTrustManager trustManager(X509Certificate[] trusted)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (int i = 0; i < trusted.length; i++) {
      store.setCertificateEntry("trusted-" + i, trusted[i]);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return only(X509ExtendedTrustManager.class, factory.getTrustManagers());
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }

  private static <T> T only(Class<T> type, Object[] managers) throws GeneralSecurityException {
    return Arrays.stream(managers).filter(type::isInstance).map(type::cast).findFirst()
        .orElseThrow(() -> new GeneralSecurityException("this Java has no " + type.getSimpleName()));
  }

  static BoroughException refused(String option, String why, Exception cause) {
    return ErrorCode.INVALID_OPTION.failure(option + ": " + why, cause);
  }
}
