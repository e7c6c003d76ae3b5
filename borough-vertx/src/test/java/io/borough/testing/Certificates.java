package io.borough.testing;

import io.borough.options.SecurityOptions;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * An authority that issues certificates for tests, valid for a day. The options that it returns take every certificate
 * without a URI for a node's.
 */
public final class Certificates {
  private static final String ADDRESS = "[0-9.]+";
  private static final Duration VALID = Duration.ofDays(1);
  private static final List<String> ANY_NAME = List.of("*");
  private static final String P256 = "secp256r1";

  private final Path folder;
  private final KeyPair keys;
  private final X500Name name;
  private final Path trust;
  private final String intermediates; // in PEM, from this authority up to the root and without the root
  private String kind; // of the keys that are issued

  /** Creates an authority with files in {@code folder}. */
  public Certificates(Path folder) throws IOException {
    this(folder, P256, VALID);
  }

  /**
   * Creates an authority that is valid for so long.
   *
   * @param kind of its key and of those that it issues: the name of an algorithm or of an elliptic curve
   */
  public Certificates(Path folder, String kind, Duration valid) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.kind = kind;
    keys = newKeys(kind);
    name = new X500Name("CN=authority");
    trust = pem(folder.resolve("ca.crt"), "CERTIFICATE", sign(name, keys, name, keys, true, valid));
    intermediates = "";
  }

  private Certificates(Certificates signer, String commonName, Duration valid) throws IOException {
    folder = signer.folder;
    kind = signer.kind;
    keys = newKeys(kind);
    name = new X500Name("CN=" + commonName);
    trust = signer.trust;
    intermediates = pem("CERTIFICATE", sign(name, keys, signer.name, signer.keys, true, valid)) + signer.intermediates;
  }

  /** Returns an authority that this one has signed. Its certificate follows each that it issues, in the same file. */
  public Certificates intermediate(String commonName, Duration valid) throws IOException {
    return new Certificates(this, commonName, valid);
  }

  /** Has it issue keys of another kind from now on. */
  public Certificates issuing(String nextKind) {
    kind = nextKind;
    return this;
  }

  /**
   * Returns new files with a certificate of this authority.
   *
   * @param name the common name, and the files' name
   * @param names DNS names, URIs such as {@code borough://borough/node/a}, and an IPv4 address, 127.0.0.1 by default
   */
  public SecurityOptions issue(String name, String... names) throws IOException {
    return issue(name, VALID, names);
  }

  /** Returns new files with a certificate of this authority that is valid for so long from now on; see above. */
  public SecurityOptions issue(String name, Duration valid, String... names) throws IOException {
    KeyPair own = newKeys(kind);
    SecurityOptions files =
        files(folder, name, own, sign(new X500Name("CN=" + name), own, this.name, keys, false, valid, names));
    Files.writeString(Path.of(files.getCertPath()), intermediates, StandardOpenOption.APPEND);
    return files.setTrustPath(trust.toString());
  }

  /** Returns new files with a self-signed certificate, which is its own authority. */
  public static SecurityOptions selfSigned(Path folder, String name) throws IOException {
    KeyPair own = newKeys(P256);
    X500Name subject = new X500Name("CN=" + name);
    SecurityOptions files = files(folder, name, own, sign(subject, own, subject, own, false, VALID));
    return files.setTrustPath(files.getCertPath());
  }

  /** Replaces the files of a node by others, as an operator does: each file at once, one after the other. */
  public static void replace(SecurityOptions old, SecurityOptions by) throws IOException {
    replace(old.getTrustPath(), by.getTrustPath());
    replace(old.getCertPath(), by.getCertPath());
    replace(old.getKeyPath(), by.getKeyPath());
  }

  private static void replace(String old, String by) throws IOException {
    Path copy = Files.copy(Path.of(by), Path.of(old + ".new"), StandardCopyOption.REPLACE_EXISTING);
    Files.move(copy, Path.of(old), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Rewrites a key as OpenSSL's traditional form has it, the default of cert-manager: PKCS#1 or SEC1. */
  public static void makeKeyTraditional(SecurityOptions files) throws IOException {
    Path file = Path.of(files.getKeyPath());
    PrivateKeyInfo key =
        PrivateKeyInfo.getInstance(Base64.getMimeDecoder().decode(Files.readString(file).replaceAll("-----.*", "")));
    AlgorithmIdentifier algorithm = key.getPrivateKeyAlgorithm();
    if (algorithm.getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)) {
      pem(file, "RSA PRIVATE KEY", key.getPrivateKey().getOctets());
    } else {
      BigInteger secret = ECPrivateKey.getInstance(key.parsePrivateKey()).getKey();
      pem(file, "EC PRIVATE KEY", new ECPrivateKey(secret.bitLength(), secret, algorithm.getParameters()).getEncoded());
    }
  }

  /**
   * Writes or renews the volume of a TLS Secret as the kubelet does: each name is a link into {@code ..data}, and that
   * link is swapped for one to a new folder.
   */
  public static SecurityOptions mountAsSecret(Path volume, SecurityOptions files) throws IOException {
    Path content = Files.createTempDirectory(Files.createDirectories(volume), "..");
    Map<String, String> sources =
        Map.of("tls.crt", files.getCertPath(), "tls.key", files.getKeyPath(), "ca.crt", files.getTrustPath());
    for (Map.Entry<String, String> each : sources.entrySet()) {
      Files.copy(Path.of(each.getValue()), content.resolve(each.getKey()));
      if (!Files.isSymbolicLink(volume.resolve(each.getKey()))) {
        Files.createSymbolicLink(volume.resolve(each.getKey()), Path.of("..data", each.getKey()));
      }
    }
    Files.move(Files.createSymbolicLink(volume.resolve("..data_tmp"), content.getFileName()), volume.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE);
    return new SecurityOptions().setCertPath(volume.resolve("tls.crt").toString())
        .setKeyPath(volume.resolve("tls.key").toString()).setTrustPath(volume.resolve("ca.crt").toString())
        .setNodeNames(files.getNodeNames());
  }

  private static KeyPair newKeys(String kind) {
    try {
      KeyPairGenerator generator = kind.equals("secp256k1") // Java's own provider does not have this curve
          ? KeyPairGenerator.getInstance("EC", new BouncyCastleProvider())
          : KeyPairGenerator.getInstance(kind.startsWith("secp") ? "EC" : kind);
      if (kind.startsWith("secp")) {
        generator.initialize(new ECGenParameterSpec(kind));
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] sign(X500Name subject, KeyPair own, X500Name issuer, KeyPair issuerKeys, boolean isAuthority,
      Duration valid, String... names) throws IOException {
    Instant now = Instant.now();
    boolean hasAddress = Arrays.stream(names).anyMatch(each -> each.matches(ADDRESS));
    GeneralName[] all = Stream.concat(hasAddress ? Stream.of() : Stream.of("127.0.0.1"), Arrays.stream(names))
        .map(each -> new GeneralName(each.matches(ADDRESS) ? GeneralName.iPAddress
            : each.contains(":") ? GeneralName.uniformResourceIdentifier : GeneralName.dNSName, each))
        .toArray(GeneralName[]::new);
    String algorithm = issuerKeys.getPublic() instanceof EdECKey edwards ? edwards.getParams().getName()
        : issuerKeys.getPublic() instanceof RSAKey ? "SHA256withRSA" : "SHA256withECDSA";
    try {
      return new JcaX509v3CertificateBuilder(issuer, new BigInteger(64, new SecureRandom()),
          Date.from(now.minus(VALID)), Date.from(now.plus(valid)), subject, own.getPublic())
          .addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority))
          .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(all))
          .build(new JcaContentSignerBuilder(algorithm).build(issuerKeys.getPrivate())).getEncoded();
    } catch (OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static SecurityOptions files(Path folder, String name, KeyPair keys, byte[] certificate)
      throws IOException {
    Path key = pem(folder.resolve(name + ".key"), "PRIVATE KEY", keys.getPrivate().getEncoded());
    Path cert = pem(folder.resolve(name + ".crt"), "CERTIFICATE", certificate);
    return new SecurityOptions().setKeyPath(key.toString()).setCertPath(cert.toString()).setNodeNames(ANY_NAME);
  }

  private static Path pem(Path file, String kind, byte[] der) throws IOException {
    return Files.writeString(file, pem(kind, der));
  }

  private static String pem(String kind, byte[] der) {
    String body = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(der);
    return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
  }
}
