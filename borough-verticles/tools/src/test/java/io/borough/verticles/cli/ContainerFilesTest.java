package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import io.borough.verticles.cli.node.NodeCommand;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.EnvironmentDefaults;
import io.borough.verticles.kit.KubernetesManifest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The files of {@code deploy} fit each other and the command's flags. */
@UnitTest
class ContainerFilesTest {
  private final KubernetesManifest manifest = new KubernetesManifest();

  @TempDir
  private Path folder;

  /** Returns the options of the node in a pod. */
  private BoroughOptions optionsOf(int ordinal, String ip) throws IOException {
    return optionsOf(ordinal, ip, folder.resolve("secret"));
  }

  private BoroughOptions optionsOf(int ordinal, String ip, Path secret) throws IOException {
    Run.Builder run = Run.with();
    manifest.environment(ordinal, ip, secret).forEach(run::variable);
    run.variable("BOROUGH_CONFIG", Files.writeString(folder.resolve("borough.json"), manifest.options()).toString());
    Console console = run.console(new ByteArrayOutputStream(), new ByteArrayOutputStream());
    AtomicReference<BoroughOptions> options = new AtomicReference<>();
    BoroughCommand.execute(console, new CommandLine(new NodeCommand(console, given -> {
      options.set(given.validate());
      throw new IllegalStateException("only the options are wanted");
    })), manifest.flags().toArray(String[]::new));
    return options.get();
  }

  @Test
  void podsFindEachOtherByNamesThatOutliveTheirAddresses() throws IOException {
    BoroughOptions options = optionsOf(1, "10.1.2.3");
    assertThat(options.getHost()).isEqualTo("10.1.2.3");
    assertThat(options.getAdvertisedHost()).isEqualTo(manifest.host(1));
    assertThat(options.getZone()).isEqualTo("zone-1");
    assertThat(options.getHttpHosts()).contains("borough", "borough.default.svc");
    assertThat(manifest.set().getInteger("replicas")).isEqualTo(3);
    assertThat(options.getBase()).containsExactly(
        manifest.host(0) + ":7001", manifest.host(1) + ":7001", manifest.host(2) + ":7001");
    JsonObject names = manifest.object("Service", manifest.set().getString("serviceName")).getJsonObject("spec");
    assertThat(names.getString("clusterIP")).isEqualTo("None");
    assertThat(names.getBoolean("publishNotReadyAddresses")).isTrue();
    assertThat(manifest.set().getString("podManagementPolicy")).isEqualTo("Parallel");
  }

  @Test
  void portsAreTheSameEverywhere() throws IOException {
    BoroughOptions options = optionsOf(0, "10.1.2.3");
    Map<String, Integer> ports =
        Map.of("cluster", options.getPort(), "raft", options.getRaftPort(), "http", options.getHttpPort());
    assertThat(ports(manifest.container().getJsonArray("ports"), "containerPort")).isEqualTo(ports);
    assertThat(ports(manifest.object("Service", "borough-nodes").getJsonObject("spec").getJsonArray("ports"), "port"))
        .isEqualTo(ports);
    assertThat(dockerfile()).contains("EXPOSE 7001 7002 7003 8080").contains("BOROUGH_HTTP_PORT=8080");
    assertThat(ports.values()).containsExactlyInAnyOrder(7001, 7003, 8080);
  }

  private static Map<String, Integer> ports(JsonArray ports, String field) {
    return ports.stream().map(JsonObject.class::cast)
        .collect(Collectors.toMap(port -> port.getString("name"), port -> port.getInteger(field)));
  }

  /** A label that one object writes otherwise selects nothing, and Kubernetes does not say so. */
  @Test
  void everyObjectSelectsThePods() {
    JsonObject labels =
        manifest.set().getJsonObject("template").getJsonObject("metadata").getJsonObject("labels");
    assertThat(manifest.set().getJsonObject("selector").getJsonObject("matchLabels")).isEqualTo(labels);
    for (String service : List.of("borough", "borough-nodes")) {
      assertThat(manifest.object("Service", service).getJsonObject("spec").getJsonObject("selector")).isEqualTo(labels);
    }
    JsonObject budget = manifest.object("PodDisruptionBudget", "borough").getJsonObject("spec");
    assertThat(budget.getJsonObject("selector").getJsonObject("matchLabels")).isEqualTo(labels);
    assertThat(budget.getInteger("maxUnavailable")).isEqualTo(1);
    assertThat(manifest.object("NetworkPolicy", "borough").getJsonObject("spec").getJsonObject("podSelector")
        .getJsonObject("matchLabels")).isEqualTo(labels);
  }

  /** Kubernetes starts no container while a Secret that is not optional, or a listed item of it, is missing. */
  @Test
  void aPodNeedsItsSecretWhichItsGroupMayRead() throws IOException {
    JsonObject volume = manifest.secretVolume();
    assertThat(volume.getBoolean("optional", false)).isFalse();
    assertThat(volume.getJsonArray("items")).hasSize(4);
    assertThat(Integer.toOctalString(volume.getInteger("defaultMode"))).isEqualTo("440");
    assertThat(optionsOf(0, "10.1.2.3").getSecurity().isInsecure()).isFalse();
  }

  @Test
  void onlyPodsWithALabelReachANode() {
    JsonArray rules = manifest.object("NetworkPolicy", "borough").getJsonObject("spec").getJsonArray("ingress");
    assertThat(rules).isEqualTo(new JsonArray("""
        [{"from": [{"podSelector": {"matchLabels": {"app.kubernetes.io/name": "borough"}}}]},
         {"from": [{"podSelector": {"matchLabels": {"borough-client": "true"}}}], "ports": [{"port": 8080}]}]
        """));
  }

  /** A pod's certificate does not name its address, and an IPv6 address would need brackets. */
  @Test
  void commandsInAPodCallItsGatewayByTheAdvertisedName() throws IOException {
    BoroughOptions options = optionsOf(1, "fd00::1");
    assertThat(manifest.environment(1, "fd00::1"))
        .containsEntry("BOROUGH_URL", "https://" + options.getAdvertisedHost() + ":" + options.getHttpPort());
  }

  @Test
  void aPodHasTimeToStartAndToStopAndItsUserMayWriteTheVolume() throws IOException {
    JsonObject container = manifest.container();
    assertThat(path(container, "startupProbe")).isEqualTo(path(container, "livenessProbe")).isEqualTo("/health/live");
    assertThat(path(container, "readinessProbe")).isEqualTo("/health/ready");
    JsonObject start = container.getJsonObject("startupProbe");
    assertThat(start.getInteger("periodSeconds") * start.getInteger("failureThreshold") * 1_000L)
        .isGreaterThanOrEqualTo(optionsOf(0, "10.1.2.3").getStartTimeoutMs());
    assertThat(manifest.pod().getInteger("terminationGracePeriodSeconds")).isGreaterThanOrEqualTo(30);
    JsonObject security = manifest.pod().getJsonObject("securityContext");
    assertThat(dockerfile())
        .contains("USER " + security.getInteger("runAsUser") + ":" + security.getInteger("fsGroup"));
    String mount = container.getJsonArray("volumeMounts").getJsonObject(0).getString("mountPath");
    assertThat(optionsOf(0, "10.1.2.3").getDataDir()).startsWith(mount + "/");
    assertThat(dockerfile()).contains("VOLUME " + mount, "BOROUGH_DATA=" + mount + "/");
  }

  /** Kubernetes signals a pod while it takes the pod out of the service, and a stopped gateway refuses connections. */
  @Test
  void aPodServesUntilItIsOutOfTheService() {
    JsonArray command = manifest.container().getJsonObject("lifecycle", new JsonObject())
        .getJsonObject("preStop", new JsonObject()).getJsonObject("exec", new JsonObject()).getJsonArray("command");
    assertThat(command).hasSize(2).startsWith("sleep");
    int sleepSeconds = Integer.parseInt(command.getString(1));
    assertThat(sleepSeconds).isGreaterThanOrEqualTo(5);
    assertThat(manifest.pod().getInteger("terminationGracePeriodSeconds") - sleepSeconds).isGreaterThanOrEqualTo(30);
  }

  /** An image without a tag is pulled at every start, so that a restarted pod may run any version. */
  @Test
  void theImageHasTheTagOfThisVersionEverywhere() throws IOException {
    Matcher version = Pattern.compile("<version>(.*)</version>").matcher(Files.readString(Path.of("../../pom.xml")));
    assertThat(version.find()).isTrue();
    String image = "borough:" + version.group(1);
    assertThat(manifest.container().getString("image")).isEqualTo(image);
    assertThat(dockerfile()).contains("docker build -t " + image + " ");
    assertThat(dockerCommands("build")).isNotEmpty().allMatch(command -> command.contains(" -t " + image + " "));
    assertThat(dockerCommands("run")).isNotEmpty().allMatch(command -> command.contains(" " + image + " "));
  }

  /** Docker publishes a port on every address of the machine, and kills a container ten seconds after SIGTERM. */
  @Test
  void dockerRunsANodeWithCertificatesOnLoopbackAndLetsItStop() throws IOException {
    assertThat(dockerCommands("run -d")).anyMatch(command -> command.contains(" -p "))
        .allSatisfy(command -> assertThat(command).doesNotContainPattern(" -p (?!127\\.0\\.0\\.1:)")
            .contains("--stop-timeout 30", "--certificates", "--tokens"));
  }

  private static List<String> dockerCommands(String verb) throws IOException {
    return Files.readString(Path.of("../../docs/operating/kubernetes.md")).replace("\\\n", "").lines()
        .filter(line -> line.startsWith("docker " + verb + " ")).toList();
  }

  /** The system properties of sun.net lose against the values in the JDK's file java.security. */
  @Test
  void javaForgetsAddressesSoonBySecurityProperties() throws IOException {
    Path file = folder.resolve("java.security");
    assertThat(manifest.jvmFlags(folder)).contains("-Djava.security.properties=" + file);
    assertThat(Files.readAllLines(file))
        .containsExactly("networkaddress.cache.ttl=5", "networkaddress.cache.negative.ttl=1");
  }

  @Test
  void theVolumeOfATlsSecretIsAFolderOfCertificates() throws IOException {
    Path volume = folder.resolve("certs");
    SecurityOptions mounted = Certificates.mountAsSecret(volume, new Certificates(folder.resolve("ca")).issue("pod"));
    SecurityOptions used = optionsOf(0, "10.1.2.3", volume).getSecurity();
    assertThat(List.of(used.getCertPath(), used.getKeyPath(), used.getTrustPath()))
        .as("the links, which outlive a renewal")
        .containsExactly(mounted.getCertPath(), mounted.getKeyPath(), mounted.getTrustPath());
  }

  private static String path(JsonObject container, String probe) {
    return container.getJsonObject(probe).getJsonObject("httpGet").getString("path");
  }

  /** A variable with a typing error would end the start. */
  @Test
  void everyVariableBelongsToAFlag() throws IOException {
    Set<String> known = new TreeSet<>();
    CommandLine node = new CommandLine(new NodeCommand(null, null));
    node.getCommandSpec().options()
        .forEach(option -> known.add(EnvironmentDefaults.variableOf(option.longestName())));
    known.addAll(List.of("BOROUGH_URL", "BOROUGH_CA", "BOROUGH_CERT", "BOROUGH_KEY")); // of commands that ask a node
    Matcher inImage = Pattern.compile("(BOROUGH_[A-Z_]+)=").matcher(dockerfile());
    assertThat(inImage.results().map(found -> found.group(1))).isNotEmpty().allMatch(known::contains);
    assertThat(manifest.environment(0, "::1").keySet()).filteredOn(name -> name.startsWith("BOROUGH_"))
        .isNotEmpty().allMatch(known::contains);
    assertThat(manifest.pod().getBoolean("enableServiceLinks")).isFalse();
  }

  private static String dockerfile() throws IOException {
    return Files.readString(KubernetesManifest.FOLDER.resolve("Dockerfile"));
  }
}
