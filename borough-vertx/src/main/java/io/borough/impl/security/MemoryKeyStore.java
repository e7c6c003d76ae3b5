package io.borough.impl.security;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PfxOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A certificate with its key, or trusted certificates, in the forms that Java's TLS and Vert.x take. Everything that
 * speaks TLS loads its files by this class, so that all ports and commands accept the same files.
 */
public final class MemoryKeyStore {
  private static final String PASSWORD = "memory"; // a key store in memory needs one
  private static final byte[] SAMPLE = {1, 2, 3};
  private static final int MIN_RSA_BITS = 1_024; // Java's TLS refuses less
  /** The curves of TLS 1.3. Java 17 tells a key's curve by its number, and Java 25 by its name. */
  private static final Set<String> CURVES =
      Set.of("1.2.840.10045.3.1.7", "secp256r1", "1.3.132.0.34", "secp384r1", "1.3.132.0.35", "secp521r1");

  private final KeyStore store;

  private MemoryKeyStore() throws GeneralSecurityException, IOException {
    store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
  }

  /**
   * Returns the store of a certificate, its chain and its key.
   *
   * @param alias the key's name
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION} when a file cannot be used, TLS cannot use the
   *     kind of key, or the key is not the certificate's; the message begins with the option
   */
  public static MemoryKeyStore ofKey(String alias, PemFile certificates, PemFile key) {
    List<X509Certificate> chain = certificates.chain();
    try {
      PublicKey shown = chain.get(0).getPublicKey();
      Signature signature = Signature.getInstance(signatureOf(shown, certificates));
      PrivateKey secret = key.privateKey(chain.get(0));
      if (!belongTogether(signature, secret, shown)) {
        throw key.refused("is not the key of the certificate in " + certificates.path(), null);
      }
      MemoryKeyStore keys = new MemoryKeyStore();
      keys.store.setKeyEntry(alias, secret, PASSWORD.toCharArray(), chain.toArray(new X509Certificate[0]));
      return keys;
    } catch (GeneralSecurityException | IOException e) {
      throw certificates.refused("cannot be used: " + e, e);
    }
  }

  /** Returns the name of a signature by a key; refuses a kind of key with which every handshake would fail. */
  private static String signatureOf(PublicKey key, PemFile file) throws GeneralSecurityException {
    String kind = key.getAlgorithm();
    if (key instanceof EdECKey) {
      return "EdDSA";
    } else if (key instanceof ECKey elliptic) {
      AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
      curve.init(elliptic.getParams());
      if (CURVES.contains(curve.getParameterSpec(ECGenParameterSpec.class).getName())) {
        return "SHA256withECDSA";
      }
      kind = "EC on " + curve;
    } else if (key instanceof RSAKey rsa && kind.equals("RSA")) {
      if (rsa.getModulus().bitLength() >= MIN_RSA_BITS) {
        return "SHA256withRSA";
      }
      kind = "RSA of " + rsa.getModulus().bitLength() + " bits";
    }
    throw file.refused("has a key of the kind " + kind + ". Supported are RSA of " + MIN_RSA_BITS
        + " bits or more, EC on P-256, P-384 or P-521, Ed25519 and Ed448", null);
  }

  private static boolean belongTogether(Signature signature, PrivateKey secret, PublicKey shown) {
    try {
      signature.initSign(secret);
      signature.update(SAMPLE);
      byte[] signed = signature.sign();
      signature.initVerify(shown);
      signature.update(SAMPLE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // a key of another curve or size
    }
  }

  /**
   * Returns the store of trusted certificates.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message begins with the option
   */
  public static MemoryKeyStore ofTrusted(PemFile file) {
    try {
      MemoryKeyStore trusted = new MemoryKeyStore();
      for (X509Certificate certificate : file.certificates()) {
        trusted.store.setCertificateEntry("cert-" + trusted.store.size(), certificate);
      }
      return trusted;
    } catch (GeneralSecurityException | IOException e) {
      throw file.refused("cannot be used: " + e, e);
    }
  }

  /** Returns what shows the certificate to the other end of a connection. */
  public X509ExtendedKeyManager keyManager() {
    try {
      KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, PASSWORD.toCharArray());
      return only(X509ExtendedKeyManager.class, factory.getKeyManagers());
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  /** Returns what accepts the certificates that a trusted one has signed. */
  public X509ExtendedTrustManager trustManager() {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return only(X509ExtendedTrustManager.class, factory.getTrustManagers());
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  /** Returns the store for Vert.x's event bus, which copies its options through JSON and so loses a key manager. */
  public PfxOptions toPfx() {
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      store.store(bytes, PASSWORD.toCharArray());
      return new PfxOptions().setValue(Buffer.buffer(bytes.toByteArray())).setPassword(PASSWORD);
    } catch (GeneralSecurityException | IOException e) {
      throw unsupported(e);
    }
  }

  private static <M, T extends M> T only(Class<T> type, M[] managers) throws GeneralSecurityException {
    return Arrays.stream(managers).filter(type::isInstance).map(type::cast).findFirst()
        .orElseThrow(() -> new GeneralSecurityException("it has no " + type.getSimpleName()));
  }

  private static BoroughException unsupported(Exception cause) {
    return ErrorCode.UNSUPPORTED.failure("this Java cannot use the certificates: " + cause.getMessage(), cause);
  }
}
