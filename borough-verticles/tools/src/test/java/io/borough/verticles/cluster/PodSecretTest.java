package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.security.MemoryKeyStore;
import io.borough.impl.security.PemFile;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.KubernetesManifest;
import io.borough.verticles.kit.KubernetesSecret;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code deploy/kubernetes/secret.sh} makes the Secret, and processes with the manifest's arguments and variables use
 * it. Each has an address of its own on loopback, because the manifest fixes the ports. A hosts file stands for DNS.
 */
@ProcessTest
@EnabledOnOs(OS.LINUX)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class PodSecretTest {
  private static final int HTTP_PORT = 8080;

  private final KubernetesManifest manifest = new KubernetesManifest();
  private final List<ForkedNode> pods = new ArrayList<>();
  private final List<String> jvmFlags = new ArrayList<>();
  private final String subnet = "127.77." + ThreadLocalRandom.current().nextInt(256) + "."; // beside other builds

  @TempDir
  private Path folder;
  private KubernetesSecret secret;
  private Path secrets; // the operator's
  private Path volume;

  @BeforeEach
  void start() throws IOException {
    secret = new KubernetesSecret(folder.resolve("cluster"));
    secrets = folder.resolve("my secrets");
    volume = folder.resolve("volume");
    List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
    for (int i = 0; i < 4; i++) {
      hosts.add(address(i) + " " + manifest.host(i));
    }
    jvmFlags.addAll(manifest.jvmFlags(folder));
    jvmFlags.addAll(List.of("-Xmx256m", "-Djdk.net.hosts.file=" + Files.write(folder.resolve("hosts"), hosts),
        "-Dvertx.disableDnsResolver=true")); // Netty's resolver does not read that file
  }

  @AfterEach
  void stop() {
    pods.forEach(ForkedNode::close);
  }

  @Test
  void podsServeOnlyHoldersOfCredentialsAndOutliveARenewalAndScaling() throws Exception {
    secret.install(secrets);
    secret.mount(manifest, volume);
    List.of(launch(0), launch(1), launch(2)).forEach(ForkedNode::awaitReady);

    probesPassAndOtherCallersNeedCredentials();
    Awaitility.await().atMost(90, TimeUnit.SECONDS).untilAsserted(() -> exec("status"));
    aRenewalReachesRunningPods();

    String added = launch(3).awaitReady().nodeId();
    assertThat(exec("nodes")).contains(added);
    exec("leave", added);
    assertThat(pods.getFirst().errors()).doesNotContainPattern("WARN.*(busPort|BOROUGH_)");
  }

  private void probesPassAndOtherCallersNeedCredentials() throws Exception {
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      JsonObject get = manifest.container().getJsonObject(probe).getJsonObject("httpGet");
      assertThat(get.getString("scheme")).isEqualTo("HTTPS");
      awaitStatus("GET " + get.getString("path"), null, 200);
    }
    String write = "PUT /partitions/cart/entries/key";
    for (String request : List.of("GET /status", "GET /metrics", "GET /partitions/cart/entries/key", write)) {
      assertThat(status(request, null)).as(request).isEqualTo(401);
    }
    assertThat(status(write, "borough_unknown")).isEqualTo(401);
    assertThat(status(write, token("monitor"))).isEqualTo(403);
    awaitStatus("GET /metrics?status=true", token("monitor"), 200);
    awaitStatus(write, token("admin"), 204);

    assertThat(pods.getFirst().listeningPorts()).containsExactlyInAnyOrder(7001, 7003, HTTP_PORT);
    for (int port : List.of(7001, 7003)) {
      assertThatThrownBy(() -> {
        try (SSLSocket socket = connect(port)) {
          socket.getInputStream().read(); // with TLS 1.3 the refusal follows the client's handshake
        }
      }).as("port %d without a certificate", port).isInstanceOf(IOException.class)
          .hasMessageMatching(".*(certificate_required|bad_certificate|reset|Broken pipe).*");
    }
  }

  private void aRenewalReachesRunningPods() throws Exception {
    Certificate before = shownCertificate();
    Run shop = Run.of("token", "new", "--file", secrets.resolve("tokens").toString(), "--name", "shop",
        "--role", "writer,caller", "--prefix", "cart/");
    secret.install(secrets);
    secret.mount(manifest, volume);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> !shownCertificate().equals(before));
    awaitStatus("GET /access", shop.out().strip(), 200);
    assertThat(status("GET /access", token("admin"))).isEqualTo(200);
  }

  @Test
  void aNodeWithoutTheSecretsFilesDoesNotStart() throws IOException {
    ForkedNode pod = launch(0);
    assertThat(pod.await()).isEqualTo(1);
    assertThat(pod.errors()).contains(volume.toString());
  }

  @Test
  void theScriptKeepsTheAuthorityAndTheTokensOfACluster() throws IOException {
    secret.install(secrets);
    JsonObject first = secret.data();
    assertThat(first.fieldNames()).containsExactly("ca.pem", "cert.pem", "key.pem", "tokens");
    secret.mount(manifest, volume);
    assertThat(volume.resolve("key.pem")).content()
        .isNotEqualTo(Files.readString(secrets.resolve("authority/ca-key.pem")));
    assertThat(volume.resolve("tokens")).content().doesNotContain(token("admin"), token("monitor"));
    assertThat(Files.getPosixFilePermissions(secrets.resolve("admin.token")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    Path copy = folder.resolve("copy");
    for (String file : List.of("authority/ca.pem", "authority/ca-key.pem", "tokens", "installed")) {
      Files.createDirectories(copy.resolve(file).getParent());
      Files.copy(secrets.resolve(file), copy.resolve(file));
    }
    Files.write(secrets.resolve("tokens"), Files.readAllLines(secrets.resolve("tokens")).subList(1, 2)); // revokes
    secret.install(secrets);
    JsonObject second = secret.data();
    assertThat(second.getString("ca.pem")).isEqualTo(first.getString("ca.pem"));
    assertThat(second.getString("tokens")).isNotEqualTo(first.getString("tokens"));

    Path mistyped = folder.resolve("mistyped");
    assertRefused("name the folder that last wrote it", copy.toString(), "-n", "shop");
    assertRefused("name the folder that made it", mistyped.toString(), "-n", "shop");
    assertRefused("kubectl refuses", mistyped.toString(), "-n", "forbidden");
    assertRefused("usage", "-n", "shop");
    assertThat(mistyped).doesNotExist();
    assertThat(secret.data()).isEqualTo(second);
  }

  private void assertRefused(String message, String... arguments) throws IOException {
    Run run = secret.script(arguments);
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.err()).contains(message);
  }

  private String address(int ordinal) {
    return subnet + (ordinal + 1);
  }

  private String token(String name) throws IOException {
    return Files.readString(secrets.resolve(name + ".token")).strip();
  }

  private Map<String, String> environment(int ordinal) {
    Map<String, String> environment = manifest.environment(ordinal, address(ordinal), volume);
    environment.put("BOROUGH_CONFIG", folder.resolve("borough.json").toString());
    return environment;
  }

  private ForkedNode launch(int ordinal) throws IOException {
    Path own = Files.createDirectory(folder.resolve("pod-" + ordinal));
    pods.add(new ForkedNode(own, jvmFlags, manifest.flags()).given(environment(ordinal)));
    return pods.getLast().launch();
  }

  /** Runs {@code kubectl exec borough-0 -- borough ...}, which must succeed, and returns its output. */
  private String exec(String... arguments) throws IOException {
    Map<String, String> environment = environment(0);
    environment.put("JAVA_OPTS", String.join(" ", jvmFlags));
    Run run = secret.borough(environment, arguments);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  /** Connects to the first pod without a certificate, and checks that the pod's is for the service's name. */
  private SSLSocket connect(int port) throws IOException, GeneralSecurityException {
    PemFile authority = PemFile.read("ca", secrets.resolve("authority/ca.pem").toString());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {MemoryKeyStore.ofTrusted(authority).trustManager()}, null);
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(new Socket(address(0), port), "borough", port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(30_000);
    return socket;
  }

  private Certificate shownCertificate() throws IOException, GeneralSecurityException {
    try (SSLSocket socket = connect(HTTP_PORT)) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  private void awaitStatus(String request, String token, int expected) {
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> status(request, token), last -> last == expected);
  }

  /** Returns the status of a request, such as {@code GET /status}, with a token or with null. */
  private int status(String request, String token) throws IOException, GeneralSecurityException {
    try (SSLSocket socket = connect(HTTP_PORT)) {
      socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: " + address(0) + "\r\nContent-Length: 0\r\n"
          + (token == null ? "" : "Authorization: Bearer " + token + "\r\n") + "\r\n")
          .getBytes(StandardCharsets.US_ASCII));
      String start = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      return Integer.parseInt(start.substring("HTTP/1.1 ".length()));
    }
  }
}
