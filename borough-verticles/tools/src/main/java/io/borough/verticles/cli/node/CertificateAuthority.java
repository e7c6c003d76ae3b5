package io.borough.verticles.cli.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.borough.impl.file.TextFiles;
import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.PemFile;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.PrivateFiles;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A folder with the certificate and the key of an authority, which signs the certificates of one cluster's nodes and
 * clients. Everything that it writes is private to this user. Blocks on the disk.
 *
 * <p>Keys are of the curve P-256. The authority's subject names the cluster.
 */
final class CertificateAuthority {
  static final String CERTIFICATE = "cert.pem";
  static final String KEY = "key.pem";
  static final String TRUST = "ca.pem";

  private static final String AUTHORITY_KEY = "ca-key.pem";
  private static final Duration CLOCKS = Duration.ofHours(1); // nodes with a slow clock accept a new certificate, too

  private final X509Certificate certificate;
  private final PrivateKey key;
  private final String clusterName;
  private final Path folder;

  private CertificateAuthority(Path folder, X509Certificate certificate, PrivateKey key, String clusterName) {
    this.folder = folder;
    this.certificate = certificate;
    this.key = key;
    this.clusterName = clusterName;
  }

  /** Whose certificate is to be made: a node's or a client's, and at which DNS names and IP addresses it may be. */
  record Holder(boolean isNode, String name, List<String> hosts) {}

  /**
   * Creates an authority.
   *
   * @param folder created if it is missing
   * @throws FileAlreadyExistsException when the folder has an authority; nothing is changed
   */
  static CertificateAuthority create(Path folder, String clusterName, Duration valid)
      throws IOException, GeneralSecurityException {
    PrivateFiles.makeFolder(folder.toAbsolutePath());
    for (String file : List.of(TRUST, AUTHORITY_KEY)) {
      if (Files.exists(folder.resolve(file))) {
        throw new FileAlreadyExistsException(folder.resolve(file).toString(), null, "the folder has an authority");
      }
    }
    KeyPair keys = newKeys();
    X500Name name = new X500NameBuilder().addRDN(BCStyle.O, clusterName).addRDN(BCStyle.CN, "Borough authority")
        .build();
    X509v3CertificateBuilder builder = builder(name, name, keys, valid)
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    byte[] certificate = sign(builder, keys.getPrivate());
    DurableFiles.replace(folder.resolve(AUTHORITY_KEY), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    DurableFiles.replace(folder.resolve(TRUST), pem("CERTIFICATE", certificate));
    return open(folder);
  }

  /** Opens the authority in a folder. */
  static CertificateAuthority open(Path folder) throws IOException, GeneralSecurityException {
    X509Certificate certificate = read(folder.resolve(TRUST)).certificates().get(0);
    String kind = certificate.getPublicKey().getAlgorithm();
    if (!kind.equals("EC")) {
      throw new GeneralSecurityException("its key is of the kind " + kind + ", and this command signs only with EC");
    }
    PrivateKey key = read(folder.resolve(AUTHORITY_KEY)).privateKey(certificate);
    RDN[] organisations = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()).getRDNs(BCStyle.O);
    if (organisations.length != 1) {
      throw new GeneralSecurityException(folder.resolve(TRUST) + " does not name a cluster: borough ca init makes one");
    }
    return new CertificateAuthority(folder, certificate, key,
        IETFUtils.valueToString(organisations[0].getFirst().getValue()));
  }

  private static PemFile read(Path file) throws NoSuchFileException {
    if (Files.notExists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return PemFile.read("--ca", file.toString());
  }

  String clusterName() {
    return clusterName;
  }

  Instant expiry() {
    return certificate.getNotAfter().toInstant();
  }

  /**
   * Writes a new certificate, its key and the authority's certificate into a folder, and replaces what is there, the
   * certificate last: a running node uses the new files when all have been written.
   *
   * @return when the certificate expires: after {@code valid}, or with the authority's
   */
  Instant issue(Holder holder, Duration valid, Path to) throws IOException, GeneralSecurityException {
    KeyPair keys = newKeys();
    X500Name subject = new X500NameBuilder().addRDN(BCStyle.O, clusterName).addRDN(BCStyle.CN, holder.name()).build();
    Duration left = Duration.between(Instant.now(), expiry());
    Duration granted = valid.compareTo(left) < 0 ? valid : left;
    X509v3CertificateBuilder builder = builder(
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()), subject, keys, granted)
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}))
        .addExtension(Extension.authorityKeyIdentifier, false,
            new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate))
        .addExtension(Extension.subjectAlternativeName, false, names(holder));
    byte[] signed = sign(builder, key);
    PrivateFiles.makeFolder(to.toAbsolutePath());
    DurableFiles.replace(to.resolve(TRUST), TextFiles.read(folder.resolve(TRUST)));
    DurableFiles.replace(to.resolve(KEY), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
    DurableFiles.replace(to.resolve(CERTIFICATE), pem("CERTIFICATE", signed));
    return Instant.now().plus(granted);
  }

  private GeneralNames names(Holder holder) {
    List<GeneralName> names = new ArrayList<>();
    names.add(new GeneralName(GeneralName.uniformResourceIdentifier,
        CertificateIdentity.uri(clusterName, holder.isNode(), holder.name())));
    for (String host : holder.hosts()) {
      boolean isAddress = NetUtil.createByteArrayFromIpAddressString(host) != null;
      names.add(new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    return new GeneralNames(names.toArray(new GeneralName[0]));
  }

  private static X509v3CertificateBuilder builder(X500Name issuer, X500Name subject, KeyPair keys, Duration valid) {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(issuer, new BigInteger(127, new SecureRandom()),
        Date.from(now.minus(CLOCKS)), Date.from(now.plus(valid)), subject, keys.getPublic());
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private static byte[] sign(X509v3CertificateBuilder builder, PrivateKey key)
      throws IOException, GeneralSecurityException {
    try {
      return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)).getEncoded();
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException("the certificate cannot be signed: " + e.getMessage(), e);
    }
  }

  private static byte[] pem(String kind, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return ("-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n").getBytes(US_ASCII);
  }
}
