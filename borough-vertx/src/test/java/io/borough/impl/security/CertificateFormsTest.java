package io.borough.impl.security;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.RejectedException;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificate files as OpenSSL, cert-manager and editors write them. */
@UnitTest
class CertificateFormsTest {
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir
  private Path folder;

  private static NodeCertificates open(SecurityOptions files) {
    return NodeCertificates.open(new BoroughOptions().setSecurity(files));
  }

  /** Returns in how many days the certificates expire, to the nearest day. */
  private static long daysLeft(SecurityOptions files) {
    try (NodeCertificates certificates = open(files)) {
      return daysLeft(certificates);
    }
  }

  private static long daysLeft(NodeCertificates certificates) {
    return Duration.between(Instant.now(), Instant.ofEpochSecond(certificates.expirySeconds())).plusHours(12).toDays();
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of(file));
  }

  private static void edit(String file, UnaryOperator<String> change) throws IOException {
    Files.writeString(Path.of(file), change.apply(read(file)));
  }

  private static List<String> all(SecurityOptions files) {
    return List.of(files.getCertPath(), files.getKeyPath(), files.getTrustPath());
  }

  private Certificates authority(String name, Duration valid) throws IOException {
    return new Certificates(folder.resolve(name), "secp256r1", valid);
  }

  private static void assertRefused(SecurityOptions files, String option, String... words) {
    assertThatThrownBy(() -> open(files).close()).isInstanceOf(RejectedException.class)
        .hasMessageStartingWith(option + ": ").hasMessageContainingAll(words);
  }

  @ParameterizedTest
  @CsvSource({"RSA, RSA PRIVATE KEY", "secp256r1, EC PRIVATE KEY", "secp384r1, EC PRIVATE KEY",
      "secp521r1, EC PRIVATE KEY"})
  void keysInPkcs1AndSec1AreRead(String kind, String label) throws IOException {
    SecurityOptions files = authority("ca", YEAR).issuing(kind).issue("node");
    Certificates.makeKeyTraditional(files);
    assertThat(read(files.getKeyPath())).startsWith("-----BEGIN " + label);
    // openssl ecparam -genkey writes the curve's parameters before the key
    edit(files.getKeyPath(),
        key -> "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n" + key);
    assertThat(daysLeft(files)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ed25519", "Ed448"})
  void edwardsKeysAreRead(String kind) throws IOException {
    assertThat(daysLeft(new Certificates(folder, kind, YEAR).issue("node"))).isEqualTo(1);
  }

  /** A node with such a key would start, and then fail every handshake. */
  @ParameterizedTest
  @ValueSource(strings = {"DSA", "RSASSA-PSS", "secp256k1"})
  void otherKindsOfKeysAreRefusedByName(String kind) throws IOException {
    assertRefused(authority("ca", YEAR).issuing(kind).issue("node"), "security.certPath", kind, "Ed25519");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\uFEFF", "Bag Attributes\n    friendlyName: nöde\n", "0 s:CN=node\n", "\n\n  "})
  void textAroundTheBlocksAndCarriageReturnsDoNotMatter(String before) throws IOException {
    SecurityOptions files = authority("ca", YEAR).intermediate("middle", YEAR).issue("node");
    for (String file : all(files)) {
      edit(file, pem -> (before + pem + "the end\n").replace("\n", "\r\n"));
    }
    assertThat(daysLeft(files)).isEqualTo(1);
  }

  /** Windows PowerShell writes UTF-16 by default. */
  @Test
  void filesInUtf16AreRead() throws IOException {
    SecurityOptions files = authority("ca", YEAR).issue("node");
    for (String file : all(files)) {
      Files.writeString(Path.of(file), "\uFEFF" + read(file), UTF_16LE);
    }
    assertThat(daysLeft(files)).isEqualTo(1);
  }

  @Test
  void aCertificateInDerIsRead() throws IOException {
    SecurityOptions files = authority("ca", YEAR).issue("node");
    String base64 = read(files.getTrustPath()).replaceAll("-----.*-----", "");
    Files.write(Path.of(files.getTrustPath()), Base64.getMimeDecoder().decode(base64));
    assertThat(daysLeft(files)).isEqualTo(1);
  }

  @Test
  void oneFileMayHaveTheKeyAndTheChainInAnyOrder() throws IOException {
    SecurityOptions files = authority("ca", YEAR).intermediate("middle", YEAR).issue("node");
    String[] chain = read(files.getCertPath()).split("(?=-----BEGIN)");
    Files.writeString(Path.of(files.getCertPath()),
        read(files.getKeyPath()) + read(files.getTrustPath()).strip() + chain[0] + chain[1] + chain[1]);
    assertThat(daysLeft(files.setKeyPath(files.getCertPath()))).isEqualTo(1);
  }

  @Test
  void aCertificateThatIsNotOfTheChainIsNamed() throws IOException {
    Certificates authority = authority("ca", YEAR);
    SecurityOptions files = authority.issue("node");
    String other = read(authority.issue("other").getCertPath());
    edit(files.getCertPath(), own -> own + other);
    assertRefused(files, "security.certPath", "CN=other");
  }

  /** Otherwise an authority that is missing from a truncated file would be distrusted without an error. */
  @Test
  void aFileThatIsCutOffIsRefused() throws IOException {
    SecurityOptions files = authority("ca", YEAR).issue("node");
    edit(files.getTrustPath(), intact -> intact + intact.substring(0, 100));
    assertRefused(files, "security.trustPath", "END CERTIFICATE");
  }

  @Test
  void anEncryptedKeyIsRefusedAsThat() throws IOException {
    SecurityOptions files = authority("ca", YEAR).issue("node");
    String key = read(files.getKeyPath());
    edit(files.getKeyPath(), plain -> key.replace("PRIVATE", "ENCRYPTED PRIVATE"));
    assertRefused(files, "security.keyPath", "encrypted");
    edit(files.getKeyPath(), plain -> key.replace("PRIVATE", "EC PRIVATE")
        .replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n"));
    assertRefused(files, "security.keyPath", "encrypted");
  }

  @Test
  void theExpiryIsThatOfTheFirstSignerToExpire() throws IOException {
    assertThat(daysLeft(authority("a", Duration.ofDays(2)).issue("node", YEAR))).isEqualTo(2);
    assertThat(daysLeft(authority("b", YEAR).intermediate("middle", Duration.ofDays(3)).issue("node", YEAR)))
        .isEqualTo(3);
    SecurityOptions files = authority("c", Duration.ofDays(4)).intermediate("middle", YEAR).issue("node", YEAR);
    assertThat(daysLeft(files)).isEqualTo(4);

    String[] chain = read(files.getCertPath()).split("(?=-----BEGIN)");
    edit(files.getCertPath(), both -> chain[0]);
    edit(files.getTrustPath(), root -> chain[1] + root);
    assertThat(daysLeft(files)).as("the intermediate is in the trusted file").isEqualTo(4);
  }

  /** While an authority is being replaced, the former authority is still trusted and has the same name. */
  @Test
  void aTrustedAuthorityThatDoesNotSignThisNodeDoesNotCount() throws IOException {
    SecurityOptions files = authority("new", YEAR).issue("node", Duration.ofDays(90));
    String former = read(authority("former", Duration.ofDays(2)).issue("node").getTrustPath());
    edit(files.getTrustPath(), own -> former + own);
    assertThat(daysLeft(files)).isEqualTo(90);
  }

  @Test
  void aSecretIsReadAgainWhenKubernetesSwapsItsLink() throws IOException {
    Certificates authority = authority("ca", YEAR);
    Path volume = folder.resolve("secret");
    SecurityOptions mounted = Certificates.mountAsSecret(volume, authority.issue("first", Duration.ofDays(40)));
    try (NodeCertificates certificates = open(mounted)) {
      SecurityOptions renewed = authority.issue("second", Duration.ofDays(90));
      Certificates.makeKeyTraditional(renewed);
      Certificates.mountAsSecret(volume, renewed);
      certificates.reload();
      assertThat(daysLeft(certificates)).isEqualTo(90);
    }
  }
}
