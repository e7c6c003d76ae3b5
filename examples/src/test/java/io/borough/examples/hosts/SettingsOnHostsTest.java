package io.borough.examples.hosts;

import static io.borough.examples.hosts.StatusOnHostsTest.eventually;
import static io.borough.examples.hosts.StatusOnHostsTest.items;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.NeedsHosts;
import io.borough.verticles.kit.Network;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What nodes say with a Hazelcast of the application's own, which lacks the settings for a second machine. */
@ProcessTest
@NeedsHosts
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class SettingsOnHostsTest {
  private static final String SILENCE = "hazelcast.max.no.heartbeat.seconds";

  private final List<Host> hosts = new ArrayList<>();
  private Network network;
  private HttpApi firstGateway;

  @TempDir
  private Path folder;

  @BeforeEach
  void connect() {
    network = Network.of(2).orElseThrow();
    firstGateway = new HttpApi("http://" + network.address(0) + ":" + Blueprint.HTTP_PORT);
  }

  @AfterEach
  void stop() {
    hosts.forEach(Host::kill);
    hosts.forEach(Host::keepLog);
    network.close();
  }

  @Test
  void aNodeWithoutAHostAndAVertxWithItsDefaultsAreNamedWithTheirSettings() throws IOException {
    Host first = launchFirst();
    assertThat(items(firstGateway, "advice")).as("while it is alone").isEmpty();

    Host second = launch(1, node(1), network.address(1), "-D" + SILENCE + "=40");

    eventually(() -> assertThat(items(firstGateway, "attention")).anyMatch(item -> item.startsWith("ADDRESS")
        && item.contains("announces 127.0.0.1, which the node on the machine " + network.address(0))
        && item.contains("option host")).noneMatch(item -> item.contains("makes the others")));
    eventually(() -> assertThat(items(firstGateway, "advice")).hasSize(4)
        .anyMatch(item -> item.contains("takes 60 s") && item.contains(SILENCE))
        .anyMatch(item -> item.contains("takes 40 s"))
        .anyMatch(item -> item.contains("clusterPingInterval") && item.contains("connectTimeout")));
    assertThat(second.log()).containsOnlyOnce("Set Borough's option host");
    eventually(() -> assertThat(first.log()).containsOnlyOnce("Set " + SILENCE).doesNotContain("option host"));
  }

  @LongTest
  @Test
  void aStartThatFailsWithoutAHostNamesTheOption() throws IOException {
    launchFirst();

    Host second = launch(1, node(1).put("startTimeoutMs", 20_000).put("base",
        JsonArray.of(network.address(1) + ":" + Blueprint.HAZELCAST_PORT)), network.address(1));

    eventually(() -> assertThat(second.log().lines())
        .anyMatch(line -> line.contains("was not UP within startTimeoutMs") && line.contains("option host")));
  }

  @LongTest
  @Test
  void aClientWhoseBusIsOnLoopbackNamesThatAndItsSlowVertx() throws IOException {
    launchFirst();

    Host client = launch(1, JsonObject.of("role", "CLIENT", "startTimeoutMs", 15_000), "127.0.0.1");

    eventually(() -> assertThat(client.log().lines())
        .anyMatch(line -> line.contains("The Hazelcast of this client takes 60 s"))
        .anyMatch(line -> line.contains("no data node of cluster") && line.contains("--cluster-host")));
  }

  private Host launchFirst() throws IOException {
    Host first = launch(0, node(0).put("host", network.address(0)).put("httpPort", Blueprint.HTTP_PORT),
        network.address(0));
    eventually(() -> assertThat(firstGateway.send("GET", "/health/ready", null).status()).isEqualTo(200));
    return first;
  }

  private JsonObject node(int index) {
    return JsonObject.of("dataDir", folder.resolve("data-" + index).toString(), "shards", Hosts.SHARDS);
  }

  private Host launch(int index, JsonObject options, String busHost, String... flags) throws IOException {
    Path own = Files.createDirectories(folder.resolve("host-" + index));
    String name = "host-" + index;
    List<String> command = new ArrayList<>(List.of(network.command(index)));
    command.addAll(ForkedNode.java(null));
    command.addAll(List.of(flags));
    command.addAll(List.of("-Xmx256m", "-Djava.io.tmpdir=" + own,
        "-D" + OwnManagerApplication.HOST + "=" + network.address(index),
        "-D" + OwnManagerApplication.FIRST + "=" + network.address(0),
        OwnManagerApplication.class.getName(), LaunchedApplication.class.getName(), "--conf",
        Host.configurationIn(own).toString(), "--cluster", "--cluster-host", busHost));
    Host host = new Host(index, own, JsonObject.of("name", name, "holdsData", options.containsKey("dataDir"),
        "members", name, "exposing", name, "borough", options.put("security", JsonObject.of("insecure", true))),
        command);
    hosts.add(host);
    host.launch();
    return host;
  }
}
