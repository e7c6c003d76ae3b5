package io.borough.verticles.kit;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * An S3Proxy in a process of its own on 127.0.0.1, for one test class with its nested classes. Before each test the
 * SDK's system properties are set to the server's credentials, and to no files of settings; instance metadata is off.
 */
public final class S3Server implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
  public static final String KEY_ID = "test-key-id";
  public static final String SECRET = "test-secret-6f1d0c";
  /** The parameters of a URI, but for the endpoint's value. */
  public static final String PARAMETERS = "?region=us-east-1&pathStyle=true&endpoint=";

  private static final Path JAR = Path.of("../s3/target/s3proxy/s3proxy.jar"); // from borough-s3 and borough-tools
  private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");
  private static final String STORE_PASSWORD = "password";
  private static final Pattern LISTENING = Pattern.compile("Started .*\\{127\\.0\\.0\\.1:(\\d+)}");

  private final boolean withTls;
  private final Map<String, String> formerProperties = new HashMap<>();
  private SSLSocketFactory formerSockets;
  private ExtensionContext owner;
  private Path folder;
  private Process process;
  private List<Integer> ports;

  /** Creates a server; with TLS it has a second port, whose certificate this JVM trusts meanwhile. */
  public S3Server(boolean withTls) {
    this.withTls = withTls;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    if (owner != null) {
      return;
    }
    // Variables cannot be unset, and these would give the SDK other settings, or an address to ask for credentials.
    assumeTrue(System.getenv().keySet().stream().noneMatch(name -> name.matches(
        "AWS_(CONTAINER_.*|WEB_IDENTITY_.*|ACCESS_KEY_ID|SESSION_TOKEN|REGION|ENDPOINT_URL.*|IGNORE_.*|USE_.*)")),
        "the environment has settings of AWS");
    System.setProperty("aws.disableEc2Metadata", "true"); // for good: a thread may outlive its test
    owner = context;
    folder = Files.createTempDirectory("borough-s3");
    resetProperties();
    start();
  }

  private void start() throws Exception {
    assertThat(JAR).as("copied by Maven, in borough-s3").exists();
    Properties settings = new Properties();
    settings.putAll(Map.of("s3proxy.endpoint", "http://127.0.0.1:0", "s3proxy.authorization", "aws-v4",
        "s3proxy.identity", KEY_ID, "s3proxy.credential", SECRET, "s3proxy.metrics.enabled", "false",
        "jclouds.provider", "filesystem-nio2",
        "jclouds.filesystem.basedir", Files.createDirectory(folder.resolve("buckets")).toString()));
    if (withTls) {
      settings.putAll(Map.of("s3proxy.secure-endpoint", "https://127.0.0.1:0",
          "s3proxy.keystore-path", trustedKeys().toString(), "s3proxy.keystore-password", STORE_PASSWORD));
    }
    Path file = folder.resolve("s3proxy.properties");
    try (OutputStream out = Files.newOutputStream(file)) {
      settings.store(out, null);
    }
    Path log = folder.resolve("s3proxy.log");
    process = new ProcessBuilder(BIN.resolve("java").toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
        "-Xmx256m", "-Daws.disableEc2Metadata=true", "-jar", JAR.toString(), "--properties", file.toString())
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    Awaitility.await().atMost(2, MINUTES).until(() -> {
      ports = LISTENING.matcher(Files.readString(log)).results().map(port -> Integer.valueOf(port.group(1))).toList();
      return ports.size() == (withTls ? 2 : 1) || !process.isAlive();
    });
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
  }

  private Path trustedKeys() throws IOException, InterruptedException, GeneralSecurityException {
    Path keys = folder.resolve("keys.p12");
    assertThat(new ProcessBuilder(BIN.resolve("keytool").toString(), "-J-XX:TieredStopAtLevel=1", "-genkeypair",
        "-keyalg", "EC", "-dname", "CN=s3", "-ext", "san=ip:127.0.0.1", "-keystore", keys.toString(), "-storepass",
        STORE_PASSWORD).redirectErrorStream(true).redirectOutput(folder.resolve("keytool.log").toFile()).start()
        .waitFor()).isZero();
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(KeyStore.getInstance(keys.toFile(), STORE_PASSWORD.toCharArray()));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    formerSockets = HttpsURLConnection.getDefaultSSLSocketFactory();
    HttpsURLConnection.setDefaultSSLSocketFactory(tls.getSocketFactory());
    return keys;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    resetProperties();
  }

  private void resetProperties() {
    formerProperties.keySet().forEach(System::clearProperty);
    set("aws.configFile", folder.resolve("no-config").toString());
    set("aws.sharedCredentialsFile", folder.resolve("no-credentials").toString());
    set("aws.accessKeyId", KEY_ID);
    set("aws.secretAccessKey", SECRET);
  }

  /** Sets a system property until the next test; null clears it. */
  public void set(String name, String value) {
    if (!formerProperties.containsKey(name)) {
      formerProperties.put(name, System.getProperty(name));
    }
    apply(name, value);
  }

  private static void apply(String name, String value) {
    if (value == null) {
      System.clearProperty(name);
    } else {
      System.setProperty(name, value);
    }
  }

  /** Returns the folder that is a bucket while it exists, and has a file for each object. */
  public Path bucket(String name) {
    return folder.resolve("buckets").resolve(name);
  }

  /** Returns the URI of a bucket with a prefix. */
  public String uri(String bucketAndPrefix) {
    return "s3://" + bucketAndPrefix + PARAMETERS + "http://127.0.0.1:" + port("http");
  }

  /** Returns the port for {@code http} or {@code https}. */
  public int port(String scheme) {
    return ports.get(scheme.equals("https") ? 1 : 0);
  }

  /** Returns the sockets that do not trust the server. */
  public SSLSocketFactory formerSockets() {
    return formerSockets;
  }

  @Override
  public void afterAll(ExtensionContext context) throws InterruptedException {
    if (context != owner) {
      return;
    }
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
    if (formerSockets != null) {
      HttpsURLConnection.setDefaultSSLSocketFactory(formerSockets);
    }
    formerProperties.forEach(S3Server::apply);
    LocalCluster.delete(folder);
  }
}
