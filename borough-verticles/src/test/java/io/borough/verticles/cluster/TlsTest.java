package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.impl.security.NodeCertificates;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.testing.Certificates;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with certificates: on the bus and for Raft, both ends show one. */
@NodeTest
class TlsTest {
  @TempDir
  private Path folder;

  @Test
  void nodesWithTheClustersCertificateServe() throws Exception {
    SecurityOptions certificate = Certificates.selfSigned(folder, "cluster");
    LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).onDefaultTransport().withShards(1);
    try {
      for (int i = 0; i < 2; i++) {
        cluster.add(cluster.options(i).setSecurity(certificate));
      }
      cluster.awaitSettled();
      await(cluster.node(0).partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")));
      assertThat(await(cluster.node(1).partition("p").get(Buffer.buffer("k")))).isEqualTo(Buffer.buffer("v"));
    } finally {
      cluster.close();
    }
  }

  /**
   * Vert.x's own reader of PEM files knows no Ed25519. The event bus also keeps its certificate until the node is
   * restarted, so that a renewal must not silence the alarm.
   */
  @Test
  void theEventBusTakesEd25519AndItsCertificateCountsForTheExpiryUntilARestart() throws Exception {
    Certificates authority = new Certificates(folder.resolve("ca"), "Ed25519", Duration.ofDays(365));
    SecurityOptions files = authority.issue("node").setHttpTls(false);
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster"))) {
      Borough node =
          cluster.add(cluster.options(0).setTransport(Transport.BUS).setShards(1).setHttpPort(0).setSecurity(files));
      Borough client = cluster.add(cluster.options(1).setTransport(Transport.BUS).setRole(Role.CLIENT)
          .setSecurity(authority.issue("client")));
      await(client.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")));

      NodeInfo info = await(node.ring()).nodes().get(0);
      Certificates.replace(files, authority.issue("renewed", Duration.ofDays(90)));
      Awaitility.await().atMost(60, TimeUnit.SECONDS).pollInterval(Duration.ofMillis(500))
          .until(() -> subjectAt(info.raftPort(), files).equals("CN=renewed"));
      String expiry = new HttpApi("http://127.0.0.1:" + info.httpPort()).send("GET", "/metrics", null).body().lines()
          .filter(line -> line.startsWith("borough_certificate_expiry")).findFirst().orElseThrow();
      assertThat(Instant.ofEpochSecond((long) Double.parseDouble(expiry.substring(expiry.lastIndexOf(' ')))))
          .isBetween(Instant.now(), Instant.now().plus(Duration.ofDays(1)));
    }
  }

  private static String subjectAt(int port, SecurityOptions files) throws Exception {
    try (NodeCertificates own = NodeCertificates.open(new BoroughOptions().setSecurity(files))) {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(new KeyManager[] {own.keyManager()}, new TrustManager[] {own.trustManager(true)}, null);
      try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
        return socket.getSession().getPeerPrincipal().getName();
      }
    }
  }

  /** A node without the certificate is on the member list, but nobody speaks with it: it learns no ring. */
  @Test
  void aNodeWithAnotherCertificateIsLeftOut() throws Exception {
    SecurityOptions certificate = Certificates.selfSigned(folder, "cluster");
    LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).onDefaultTransport().withShards(1);
    try {
      cluster.add(cluster.options(0).setSecurity(certificate));
      BoroughOptions strange = cluster.options(1).setSecurity(Certificates.selfSigned(folder, "stranger"))
          .setStartTimeoutMs(6_000);
      Borough stranger = Borough.create(strange);
      assertThatThrownBy(() -> await(stranger.start())).hasMessageContaining("startTimeoutMs");
      assertThat(await(cluster.node(0).ring()).nodes()).hasSize(1);
    } finally {
      cluster.close();
    }
  }
}
