package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.AcknowledgedWrites;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.KubernetesManifest;
import io.borough.verticles.kit.KubernetesSecret;
import io.borough.verticles.kit.Network;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes live as the pods of {@code deploy/kubernetes/borough.yaml} do: with the manifest's arguments,
 * variables and probes, each in a network namespace. A hosts file stands for DNS, and learns a pod's address only after
 * the pod has started. Only the gateways differ: they speak plain HTTP, and {@link PodSecretTest} covers their TLS.
 * Prints how long each step took.
 */
@ProcessTest
@LongTest
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PodsTest {
  private static final int PODS = 3;

  private final KubernetesManifest manifest = new KubernetesManifest();

  @TempDir
  private Path folder;
  private Network network;
  private ForkedCluster cluster;
  private AcknowledgedWrites writes;
  private Path hosts;
  private long stepNanos = System.nanoTime();

  @BeforeEach
  void start() throws IOException {
    network = Network.of(PODS).orElse(null);
    Assumptions.assumeTrue(network != null, "network namespaces cannot be made here");
    hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    cluster = new ForkedCluster(folder);
    writes = new AcknowledgedWrites(cluster.nodes());
  }

  @AfterEach
  void stop() {
    if (network != null) {
      cluster.close();
      network.close();
    }
  }

  @Test
  void podsOfTheManifestKeepTheirDataAtEveryAddress() throws IOException {
    KubernetesSecret secret = new KubernetesSecret(folder.resolve("cluster"));
    secret.install(folder.resolve("secrets"));
    secret.mount(manifest, folder.resolve("volume"));
    for (int i = 0; i < PODS; i++) {
      cluster.nodes().add(pod(i));
    }
    run(0, 1, 2);
    check("three empty pods start together");
    List<String> ids = cluster.nodes().stream().map(ForkedNode::nodeId).toList();

    for (int i = PODS - 1; i >= 0; i--) {
      assertThat(cluster.node(i).stop()).isZero();
      network.move(i, 10 + i);
      run(i);
      check("pod " + i + " is replaced in a rolling update");
    }

    network.move(1, 20); // first, so that the others see no connection end
    cluster.node(1).kill();
    run(1);
    check("the machine of a pod is lost");

    ForkedNode.killAll(cluster.nodes());
    network.move(0, 30);
    network.move(1, 10);
    network.move(2, 20);
    run(0, 1, 2);
    check("all pods are replaced, two of them at addresses that others had");
    assertThat(cluster.nodes()).extracting(ForkedNode::nodeId).isEqualTo(ids);

    cluster.node(0).kill();
    network.move(0, 1); // the lowest address, whose node would found a cluster
    cluster.node(0).keeping(folder.resolve("new-volume"));
    run(0);
    assertThat(cluster.node(1).api().send("POST", "/nodes/" + ids.get(0) + "/leave", null).status()).isEqualTo(202);
    check("a pod has lost its volume");
    assertThat(cluster.node(0).nodeId()).isNotIn(ids);
  }

  /** Makes a pod's volume and its file of options. */
  private ForkedNode pod(int ordinal) throws IOException {
    Path own = Files.createDirectory(folder.resolve("pod-" + ordinal));
    JsonObject options = new JsonObject(manifest.options()).put("security", JsonObject.of("httpTls", false));
    List<String> jvm = new ArrayList<>(List.of("-Xmx256m", "-Djdk.net.hosts.file=" + hosts));
    jvm.addAll(manifest.jvmFlags(own));
    Files.writeString(own.resolve("borough.json"), options.encode());
    return new ForkedNode(own, jvm, manifest.flags()).startedBy(network.command(ordinal))
        .askedWith(Files.readString(folder.resolve("secrets/admin.token")).strip());
  }

  /** Starts pods at the present addresses of their namespaces, and waits until they are ready. */
  private void run(int... ordinals) throws IOException {
    for (int i : ordinals) {
      Map<String, String> environment = manifest.environment(i, network.address(i), folder.resolve("volume"));
      environment.put("BOROUGH_CONFIG", cluster.node(i).folder().resolve("borough.json").toString());
      cluster.node(i).given(environment).launch();
    }
    awaitProbes("startupProbe");
    publishAddresses();
    awaitProbes("readinessProbe");
    for (int i : ordinals) {
      cluster.node(i).awaitReady();
    }
  }

  private void publishAddresses() throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    for (int i = 0; i < PODS; i++) {
      lines.add(network.address(i) + " " + manifest.host(i));
    }
    Files.move(Files.write(folder.resolve("hosts.new"), lines), hosts, StandardCopyOption.ATOMIC_MOVE);
  }

  private void awaitProbes(String probe) {
    String path = manifest.container().getJsonObject(probe).getJsonObject("httpGet").getString("path");
    for (int i = 0; i < PODS; i++) {
      String port = manifest.environment(i, network.address(i)).get("BOROUGH_HTTP_PORT");
      HttpApi gateway = new HttpApi("http://" + network.address(i) + ":" + port); // Kubernetes probes the address
      ForkedNode pod = cluster.node(i);
      try {
        Awaitility.await().atMost(90, TimeUnit.SECONDS)
            .until(() -> gateway.send("GET", path, null), answer -> answer.status() == 200 || !pod.isAlive());
      } catch (ConditionTimeoutException e) {
        throw new AssertionError(probe + " of pod " + i + ": " + pod.errors(), e);
      }
      assertThat(pod.isAlive()).as(pod::errors).isTrue();
    }
  }

  /** Checks that the pods are one cluster, that nothing is lost, and that new writes reach each pod's own copies. */
  private void check(String step) {
    long readyMs = (System.nanoTime() - stepNanos) / 1_000_000;
    cluster.awaitSettled();
    assertThat(cluster.node(0).api().ring().nodes()).filteredOn(node -> node.state() == NodeState.UP)
        .extracting(NodeInfo::host).containsExactlyInAnyOrder(manifest.host(0), manifest.host(1), manifest.host(2));
    if (writes.keys() > 0) {
      writes.verify();
    }
    try (AcknowledgedWrites.Load load = writes.load()) {
      load.awaitWritten(60);
    }
    cluster.nodes().forEach(writes::verifyCopiesOf);
    System.out.printf("%s: ready after %d ms, checked after %d ms%n", step, readyMs,
        (System.nanoTime() - stepNanos) / 1_000_000);
    stepNanos = System.nanoTime();
  }
}
