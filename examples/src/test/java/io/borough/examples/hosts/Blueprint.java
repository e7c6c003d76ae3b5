package io.borough.examples.hosts;

import io.borough.examples.media.MediaLauncher;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.testing.Certificates;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.Network;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Says what runs on each host: three data nodes, a client and, on the application's Vert.x, a member without a node.
 * All options but addresses and ports are the defaults.
 */
final class Blueprint {
  static final int DATA_HOSTS = 3;
  static final int HAZELCAST_PORT = 5_701;
  static final int BUS_PORT = 5_702;
  static final int SOCKETS_PORT = 7_001;
  static final int RAFT_PORT = 5_703;
  static final int HTTP_PORT = 8_001;

  private static final List<String> NAMES = List.of("node-1", "node-2", "node-3", "client", "plain");

  private final SetUp setUp;
  private final Map<Integer, String> releases = new HashMap<>(); // the class path of each host that runs one
  private final List<String> jvmFlags = new ArrayList<>();
  private boolean hasTls;
  private boolean hasFirewalls = true;
  private int rareCount;
  private BiConsumer<Integer, JsonObject> change = (index, options) -> { };

  Blueprint(SetUp setUp) {
    this.setUp = setUp;
  }

  /** Gives all hosts certificates, which they use on every port but Hazelcast's. */
  Blueprint withTls(boolean wanted) {
    hasTls = wanted;
    return this;
  }

  /** Says whether firewalls forget idle connections, as they do by default. Without them a new kernel sends resets. */
  Blueprint withFirewalls(boolean wanted) {
    hasFirewalls = wanted;
    return this;
  }

  /** Gives each node and the client so many further plain consumers, each of which is rarely called. */
  Blueprint withRareAddresses(int count) {
    rareCount = count;
    return this;
  }

  boolean hasRareAddresses() {
    return rareCount > 0;
  }

  /** Gives each process a further flag of its JVM. */
  Blueprint withJvmFlag(String flag) {
    jvmFlags.add(flag);
    return this;
  }

  /** Has a host run the jars of a release. */
  Blueprint withRelease(int index, String classPath) {
    releases.put(index, classPath);
    return this;
  }

  /** Changes the JSON of the options of each host's node. */
  Blueprint withOptions(BiConsumer<Integer, JsonObject> ofHost) {
    change = ofHost;
    return this;
  }

  SetUp setUp() {
    return setUp;
  }

  boolean hasFirewalls() {
    return hasFirewalls;
  }

  int size() {
    return setUp.usesLauncher() ? NAMES.size() : NAMES.size() - 1;
  }

  /** Returns the ports on which the data nodes talk to each other. */
  List<Integer> ports() {
    return setUp.transport() == Transport.SOCKETS ? List.of(SOCKETS_PORT, RAFT_PORT)
        : List.of(HAZELCAST_PORT, BUS_PORT, RAFT_PORT);
  }

  List<Host> build(Network network, Path folder) throws IOException {
    Certificates authority = hasTls ? new Certificates(Files.createDirectories(folder.resolve("authority"))) : null;
    Files.write(folder.resolve("hosts"),
        IntStream.range(0, size()).mapToObj(index -> network.address(index) + " " + NAMES.get(index)).toList());
    List<Host> hosts = new ArrayList<>();
    for (int index = 0; index < size(); index++) {
      String name = NAMES.get(index);
      Path own = Files.createDirectories(folder.resolve(name));
      boolean holdsData = index < DATA_HOSTS;
      JsonObject config = JsonObject.of("name", name, "holdsData", holdsData, "rare", rareCount,
          "members", setUp.isClustered() ? String.join(",", NAMES.subList(0, size())) : name,
          "exposing", setUp.isClustered() ? String.join(",", NAMES.subList(0, DATA_HOSTS + 1)) : name);
      JsonObject security = JsonObject.of("insecure", true);
      if (hasTls) {
        String uri = "borough://borough/" + (holdsData ? "node/" : "client/") + name;
        security = issue(authority, name, uri, network.address(index), own).toJson();
        config.put("tls", true);
      }
      if (setUp.usesLauncher()) {
        config.put("bus", JsonObject.of("host", network.address(index), "port", HAZELCAST_PORT, "busPort", BUS_PORT,
            "base", new JsonArray(addresses(network, HAZELCAST_PORT)), "security", security));
      }
      if (index <= DATA_HOSTS) {
        config.put("borough", options(network, index, own).put("security", security));
        change.accept(index, config.getJsonObject("borough"));
      }
      hosts.add(new Host(index, own, config, command(network, index, own)));
    }
    return hosts;
  }

  /** Puts a host's certificate where the guide has it. */
  private static SecurityOptions issue(Certificates authority, String name, String uri, String address, Path folder)
      throws IOException {
    SecurityOptions files = authority.issue(name, uri, address);
    Path node = Files.createDirectory(folder.resolve("node"));
    Files.copy(Path.of(files.getCertPath()), node.resolve("cert.pem"));
    Files.copy(Path.of(files.getKeyPath()), node.resolve("key.pem"));
    Files.copy(Path.of(files.getTrustPath()), node.resolve("ca.pem"));
    return files;
  }

  private JsonObject options(Network network, int index, Path folder) {
    boolean onSockets = setUp.transport() == Transport.SOCKETS;
    JsonObject options = JsonObject.of("transport", setUp.transport().name(), "host", network.address(index),
        "base", new JsonArray(addresses(network, onSockets ? SOCKETS_PORT : HAZELCAST_PORT)));
    if (setUp == SetUp.OWN_HAZELCAST) {
      options.put("port", HAZELCAST_PORT).put("busPort", BUS_PORT);
    }
    if (index >= DATA_HOSTS) {
      return options.put("role", "CLIENT");
    } else if (onSockets) {
      options.put("port", SOCKETS_PORT);
    }
    if (!hasTls) {
      options.put("httpPort", HTTP_PORT);
    }
    return options.put("dataDir", folder.resolve("data").toString()).put("raftPort", RAFT_PORT)
        .put("shards", Hosts.SHARDS);
  }

  private static List<String> addresses(Network network, int port) {
    return IntStream.range(0, DATA_HOSTS).mapToObj(index -> network.address(index) + ":" + port).toList();
  }

  private List<String> command(Network network, int index, Path folder) {
    List<String> command = new ArrayList<>(List.of(network.command(index)));
    command.addAll(ForkedNode.java(classPath(index)));
    command.addAll(List.of("-Xmx256m", "-Djava.io.tmpdir=" + folder,
        "-Dorg.slf4j.simpleLogger.log.com.hazelcast.internal.cluster=info"));
    command.addAll(jvmFlags);
    String configuration = Host.configurationIn(folder).toString();
    if (setUp == SetUp.APPLICATION && hasTls && index < DATA_HOSTS) {
      command.addAll(List.of("-Djdk.net.hosts.file=" + folder.resolveSibling("hosts"),
          GuideApplication.class.getName(), configuration, network.address(index)));
    } else if (setUp.usesLauncher()) {
      command.addAll(List.of(MediaLauncher.class.getName(), LaunchedApplication.class.getName(),
          "--conf", configuration, "--cluster"));
    } else {
      command.addAll(List.of(MainApplication.class.getName(), configuration));
    }
    return command;
  }

  /** Returns null for the class path of the tests. */
  private String classPath(int index) {
    if (!releases.containsKey(index)) {
      return null;
    }
    Stream<String> withoutBorough = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(part -> !part.matches(".*/borough-(vertx|verticles)/.*"));
    return Stream.concat(Stream.of(releases.get(index)), withoutBorough)
        .collect(Collectors.joining(File.pathSeparator));
  }

  @Override
  public String toString() {
    return setUp + (hasTls ? ", TLS" : "") + (hasFirewalls ? ", firewalls" : "")
        + (hasRareAddresses() ? ", " + rareCount + " addresses each" : "")
        + (releases.isEmpty() ? "" : ", a release on the hosts " + releases.keySet());
  }
}
