package io.borough.verticles.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.security.NodeCertificates;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An authority for people who have none: what it makes is what a node takes. */
@UnitTest
class CaCommandTest {
  @TempDir
  private static Path folder;

  @BeforeAll
  static void init() {
    Run run = Run.of("ca", "init", "--ca", path("ca"), "--cluster", "my_shop");
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("authority of cluster my_shop, valid until 2");
  }

  private static String path(String name) {
    return folder.resolve(name).toString();
  }

  private static Run issue(String name, String... more) {
    return Run.of(Stream.concat(Stream.of("ca", "issue", "--ca", path("ca"), "--name", name, "--to", path(name)),
        Stream.of(more)).toArray(String[]::new));
  }

  private static CertificateIdentity identity(String name) throws Exception {
    try (InputStream in = Files.newInputStream(folder.resolve(name).resolve("cert.pem"))) {
      return CertificateIdentity.of(
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in), "my_shop", List.of());
    }
  }

  private static void load(String name, Role role, String clusterName) {
    SecurityOptions files = new SecurityOptions().setCertPath(path(name + "/cert.pem"))
        .setKeyPath(path(name + "/key.pem")).setTrustPath(path(name + "/ca.pem"));
    NodeCertificates.open(
        new BoroughOptions().setRole(role).setClusterName(clusterName).setSecurity(files)).close();
  }

  @Test
  void aNodeTakesWhatIsIssuedForItsCluster() throws Exception {
    assertThat(issue("one", "--host", "10.0.0.7,one.example.org,2001:db8::7").exitCode()).isZero();
    assertThat(identity("one")).isEqualTo(new CertificateIdentity(
        true, "one", List.of("one.example.org", "10.0.0.7", "2001:db8:0:0:0:0:0:7")));
    load("one", Role.DATA, "my_shop");
    assertThatThrownBy(() -> load("one", Role.DATA, "other")).hasMessageContaining("of cluster my_shop, not other");
  }

  @Test
  void aClientsCertificateIsNoNodes() throws Exception {
    assertThat(issue("shop", "--client").out()).contains("client shop");
    assertThat(identity("shop").isNode()).isFalse();
    assertThat(List.of("127.0.0.1", "::1", "localhost")).allMatch(identity("shop")::names);
    load("shop", Role.CLIENT, "my_shop");
    assertThatThrownBy(() -> load("shop", Role.DATA, "my_shop")).hasMessageContaining("shop is a client's");
  }

  @Test
  void anAuthorityIsReadInTheFormsThatANodeReadsAndAnotherKindOfKeyIsNamed() throws IOException {
    assertThat(Run.of("ca", "init", "--ca", path("edited"), "--cluster", "my_shop").exitCode()).isZero();
    Certificates.makeKeyTraditional(new SecurityOptions().setKeyPath(path("edited/ca-key.pem")));
    Path certificate = folder.resolve("edited/ca.pem");
    Files.writeString(certificate, "\uFEFF" + Files.readString(certificate).replace("\n", "\r\n"));
    String[] issue = {"ca", "issue", "--ca", path("edited"), "--name", "two", "--to", path("two")};
    assertThat(Run.of(issue).err()).isEmpty();
    load("two", Role.DATA, "my_shop");

    SecurityOptions edwards = new Certificates(folder.resolve("edwards"), "Ed25519", Duration.ofDays(1)).issue("a");
    Files.writeString(certificate, Files.readString(Path.of(edwards.getTrustPath())));
    assertThat(Run.of(issue).err()).contains("EdDSA").hasLineCount(1);
  }

  /** Whoever reads a key is the node. */
  @Test
  void onlyTheirUserReadsTheFiles() throws IOException {
    assertThat(issue("private").exitCode()).isZero();
    for (String each : List.of("ca", "private")) {
      assertThat(permissions(folder.resolve(each))).isEqualTo("rwx------");
      try (Stream<Path> files = Files.list(folder.resolve(each))) {
        assertThat(files).isNotEmpty().allSatisfy(file -> assertThat(permissions(file)).isEqualTo("rw-------"));
      }
    }
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  /** A second authority in the place of the first would end the first one's nodes, one after the other. */
  @Test
  void anAuthorityIsNeverReplaced() throws IOException {
    byte[] before = Files.readAllBytes(folder.resolve("ca/ca.pem"));
    Run run = Run.of("ca", "init", "--ca", path("ca"));
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.err()).contains("ca.pem exists");
    assertThat(folder.resolve("ca/ca.pem")).hasBinaryContent(before);
  }

  @Test
  void whatCannotBeIsRefusedByName() {
    assertThat(issue("a/b").err()).startsWith("borough ca issue: --name: ");
    assertThat(issue("a", "--host", "10.0.0.7:5701").err()).startsWith("borough ca issue: --host: ");
    assertThat(issue("a", "--days", "0").err()).startsWith("borough ca issue: --days: ");
    assertThat(Run.of("ca", "issue", "--ca", path("none"), "--name", "a").err()).contains("'borough ca init'");
    assertThat(Run.of("ca").exitCode()).isEqualTo(ExitCodes.FAILED);
  }
}
