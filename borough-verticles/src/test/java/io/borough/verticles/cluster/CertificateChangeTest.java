package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.NodeInfo;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.SteadyLoad;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates of a cluster that serves are renewed, as they are every year. */
@NodeTest
@LongTest
class CertificateChangeTest {
  private static final int NODES = 3;

  @TempDir
  private Path folder;

  /** Nobody restarts a cluster, or loses a request, because a file was replaced. */
  @Test
  void renewedCertificatesFailNoOperation() throws Exception {
    Certificates authority = new Certificates(folder.resolve("ca"));
    List<SecurityOptions> files = new ArrayList<>();
    LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).onDefaultTransport();
    Vertx probe = Vertx.vertx();
    try {
      for (int i = 0; i < NODES; i++) {
        files.add(authority.issue("before-" + i));
        cluster.add(cluster.options(i).setSecurity(files.get(i)));
      }
      cluster.awaitSettled();
      try (SteadyLoad load = SteadyLoad.ofEntries(cluster.node(0))) {
        load.awaitServed(500);
        for (int i = 0; i < NODES; i++) {
          Certificates.replace(files.get(i), authority.issue("after-" + i));
          String name = "CN=after-" + i;
          NodeInfo node = info(cluster.node(i));
          Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() ->
              subject(probe, node.host(), node.raftPort(), files.get(0)).equals(name)
                  && subject(probe, node.host(), node.port(), files.get(0)).equals(name));
          load.awaitServed(500);
        }
        cluster.add(cluster.options(NODES).setSecurity(authority.issue("new"))); // new connections to and from all
        cluster.awaitSettled();
        load.awaitServed(500);
        assertThat(load.failures()).as("of %d served", load.served()).isEmpty();
        System.out.println("operations while certificates changed: " + load.served() + ", none failed");
      }
    } finally {
      await(probe.close());
      cluster.close();
    }
  }

  private static NodeInfo info(Borough node) {
    return await(node.ring()).nodes().stream().filter(each -> each.nodeId().equals(node.nodeId())).findFirst()
        .orElseThrow();
  }

  /** Returns whose certificate a node shows on the port of Raft or of its sockets. */
  private static String subject(Vertx vertx, String host, int port, SecurityOptions files) throws Exception {
    NetClient client = vertx.createNetClient(new NetClientOptions().setSsl(true).setTrustAll(true)
        .setHostnameVerificationAlgorithm("").setUseAlpn(true).setApplicationLayerProtocols(List.of("h2", "borough/1"))
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(files.getCertPath()).setKeyPath(files.getKeyPath())));
    try {
      NetSocket socket = await(client.connect(port, host));
      return ((X509Certificate) socket.sslSession().getPeerCertificates()[0]).getSubjectX500Principal().getName();
    } finally {
      await(client.close());
    }
  }
}
