package io.borough.impl.security;

import io.borough.error.BoroughException;
import io.borough.impl.file.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a file with certificates, a private key, or both. Text outside the blocks, blocks of other kinds, a
 * byte order mark and the kind of line ends have no meaning. Immutable.
 *
 * <p>Every failure is a {@link io.borough.error.RejectedException} with {@code INVALID_OPTION}, whose message begins
 * with the option and shows nothing of a key.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7468">RFC 7468</a>
 */
public final class PemFile {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 #]+)-----");
  private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", "PKCS7");

  private final String option;
  private final String path;
  private final byte[] content;

  private record Block(String label, String body) {
    byte[] der() {
      return Base64.getMimeDecoder().decode(body);
    }
  }

  private PemFile(String option, String path, byte[] content) {
    this.option = option;
    this.path = path;
    this.content = content;
  }

  /**
   * Reads a file, following symbolic links. Blocks on the disk.
   *
   * @param option the option or flag that names the file
   */
  public static PemFile read(String option, String path) {
    try {
      return new PemFile(option, path, TextFiles.read(Path.of(path)));
    } catch (IOException | RuntimeException e) {
      throw CertificateFiles.refused(option, path + " cannot be read: " + e, e);
    }
  }

  String path() {
    return path;
  }

  boolean hasSameContent(PemFile other) {
    return Arrays.equals(content, other.content);
  }

  private List<Block> blocks() {
    String text = TextFiles.decodeAscii(content); // DER is no text, and has no blocks
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    while (begin.find()) {
      String last = "-----END " + begin.group(1) + "-----";
      int end = text.indexOf("-----", begin.end());
      if (!text.startsWith(last, end)) {
        throw refused("is incomplete: it lacks a line " + last, null);
      }
      blocks.add(new Block(begin.group(1), text.substring(begin.end(), end)));
    }
    return blocks;
  }

  /** Returns the certificates, at least one and each once, in the file's order. A file without blocks may be DER. */
  public List<X509Certificate> certificates() {
    List<Block> blocks = blocks();
    List<X509Certificate> found = new ArrayList<>();
    try {
      List<byte[]> encoded = blocks.isEmpty() ? List.of(content)
          : blocks.stream().filter(block -> CERTIFICATES.contains(block.label())).map(Block::der).toList();
      for (byte[] der : encoded) {
        CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der))
            .forEach(each -> found.add((X509Certificate) each));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw refused("cannot be read: " + e, e);
    }
    if (found.isEmpty()) {
      throw refused("has no certificate", null);
    }
    return found.stream().distinct().toList();
  }

  /** Returns the certificates in the order of TLS: the holder's own, and after each the one that has issued it. */
  List<X509Certificate> chain() {
    List<X509Certificate> rest = new ArrayList<>(certificates());
    X509Certificate own = rest.stream()
        .filter(each -> rest.stream().noneMatch(other -> other != each && isIssuer(each, other)))
        .findFirst().orElse(rest.get(0));
    List<X509Certificate> chain = new ArrayList<>(List.of(own));
    rest.remove(own);
    while (!rest.isEmpty()) {
      X509Certificate last = chain.get(chain.size() - 1);
      X509Certificate issuer = rest.stream().filter(each -> isIssuer(each, last)).findFirst()
          .orElseThrow(() -> refused("has the certificate of " + rest.get(0).getSubjectX500Principal()
              + ", which is not in the chain of " + own.getSubjectX500Principal(), null));
      rest.remove(issuer);
      chain.add(issuer);
    }
    return chain;
  }

  private static boolean isIssuer(X509Certificate issuer, X509Certificate of) {
    return issuer.getSubjectX500Principal().equals(of.getIssuerX500Principal());
  }

  /**
   * Returns the first private key, which is in PKCS#8, PKCS#1 or SEC1.
   *
   * @param certificate tells the key's algorithm
   */
  public PrivateKey privateKey(X509Certificate certificate) {
    Block block = blocks().stream().filter(each -> each.label().endsWith("PRIVATE KEY")).findFirst()
        .orElseThrow(() -> refused("has no private key in PEM", null));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
      throw refused("has an encrypted key: 'openssl pkey' writes it without its password", null);
    }
    String algorithm = certificate.getPublicKey().getAlgorithm();
    try {
      KeySpec key = switch (block.label()) { // Java itself reads PKCS#8 only
        case "RSA PRIVATE KEY" -> TraditionalKeys.rsa(block.der());
        case "EC PRIVATE KEY" -> TraditionalKeys.elliptic(block.der());
        default -> new PKCS8EncodedKeySpec(block.der());
      };
      return KeyFactory.getInstance(algorithm).generatePrivate(key);
    } catch (GeneralSecurityException | RuntimeException e) {
      throw refused("has a block " + block.label() + " that cannot be read as the certificate's " + algorithm
          + " key: " + e, e);
    }
  }

  /** Returns a failure whose message is the option, the path and then {@code why}. */
  BoroughException refused(String why, Exception cause) {
    return CertificateFiles.refused(option, path + " " + why, cause);
  }
}
