package io.borough.impl.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who is a node and who a client decides what a stranger with a genuine certificate may do. */
@UnitTest
class CertificateIdentityTest {
  private static final List<String> ALL = List.of("*");

  @TempDir
  private static Path folder;

  private static X509Certificate node;
  private static X509Certificate client;
  private static X509Certificate plain;
  private static X509Certificate malformed;

  @BeforeAll
  static void make() throws Exception {
    Certificates authority = new Certificates(folder);
    node = read(authority.issue("a", "" + CertificateIdentity.uri("my_cluster", true, "node-1")));
    client = read(authority.issue("b", "borough://other/node/x", "borough://c/client/shop", "shop"));
    plain = read(authority.issue("common", "db-7.example.org", "*.pods.example.org", "spiffe://x/y"));
    malformed = read(authority.issue("d", "borough://c/nodes/x"));
  }

  private static X509Certificate read(SecurityOptions files) throws Exception {
    try (InputStream in = Files.newInputStream(Path.of(files.getCertPath()))) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  @Test
  void theUriSaysClusterRoleAndName() throws Exception {
    assertThat(CertificateIdentity.of(node, "my_cluster", List.of()))
        .isEqualTo(new CertificateIdentity(true, "node-1", List.of("127.0.0.1")));
  }

  /** Otherwise a wide pattern of security.nodeNames would make a certificate for a client a node's. */
  @Test
  void theUriCountsMoreThanNodeNames() throws Exception {
    assertThat(CertificateIdentity.of(client, "c", ALL))
        .isEqualTo(new CertificateIdentity(false, "shop", List.of("shop", "127.0.0.1")));
  }

  @Test
  void aCertificateOfOtherClustersOrWithAMalformedUriIsRefused() {
    assertThatThrownBy(() -> CertificateIdentity.of(node, "c", ALL))
        .isInstanceOf(CertificateException.class).hasMessage("it is of cluster my_cluster, not c");
    assertThatThrownBy(() -> CertificateIdentity.of(malformed, "c", ALL))
        .isInstanceOf(CertificateException.class).hasMessageContaining("borough://c/nodes/x");
  }

  @Test
  void withoutAUriThePatternsDecide() throws Exception {
    assertThat(CertificateIdentity.of(plain, "c", List.of("other", "DB-*.example.org")))
        .extracting(CertificateIdentity::isNode, CertificateIdentity::name).containsExactly(true, "db-7.example.org");
    assertThat(CertificateIdentity.of(plain, "c", List.of("common")))
        .extracting(CertificateIdentity::isNode, CertificateIdentity::name).containsExactly(true, "common");
    assertThat(CertificateIdentity.of(plain, "c", List.of("db-7", "db-.*")))
        .extracting(CertificateIdentity::isNode, CertificateIdentity::name).containsExactly(false, "db-7.example.org");
    assertThat(CertificateIdentity.of(plain, "c", List.of()).isNode()).isFalse();
  }

  @Test
  void hostsAreComparedAsHttpsDoes() throws Exception {
    CertificateIdentity identity = CertificateIdentity.of(plain, "c", ALL);
    assertThat(List.of("127.0.0.1", "DB-7.example.org", "x.pods.example.org"))
        .allMatch(identity::names);
    assertThat(List.of("127.0.0.2", "::1", "common", "pods.example.org", "x.y.pods.example.org", ""))
        .noneMatch(identity::names);
  }
}
