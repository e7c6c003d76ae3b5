package io.borough.examples.media;

import io.vertx.core.Deployable;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Processes of the {@link MediaLauncher}, clustered on 127.0.0.1. Three of them run a {@link MediaNode} each. The
 * nodes connect by sockets, which carry recordings faster than the event bus does.
 */
final class Launchers implements AutoCloseable {
  static final int COUNT = 3;

  private static final String HOST = "127.0.0.1";

  private final Path folder;
  private final List<Integer> nodePorts;
  private final List<Integer> httpPorts;
  private final List<Integer> hazelcastPorts; // the last is that of the lone sensor
  private final List<Launcher> all = new CopyOnWriteArrayList<>();
  private final Thread atExit = new Thread(this::killAll);

  /** A process, whose sensor's log has its name. */
  record Launcher(String name, Process process, Path output) {}

  /** Prepares processes that have their files in a folder. */
  Launchers(Path folder) {
    this.folder = folder;
    List<Integer> ports = freePorts(3 * COUNT + 1);
    nodePorts = ports.subList(0, COUNT);
    httpPorts = ports.subList(COUNT, 2 * COUNT);
    hazelcastPorts = ports.subList(2 * COUNT, ports.size());
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /** Returns the ports of the nodes' routes, in the order of the nodes. */
  List<Integer> httpPorts() {
    return httpPorts;
  }

  /** Starts the nodes, and does not wait for them. */
  List<Launcher> startNodes() throws IOException {
    JsonArray base = new JsonArray(addresses(nodePorts));
    List<Launcher> nodes = new ArrayList<>();
    for (int i = 0; i < COUNT; i++) {
      String name = "node-" + (i + 1);
      JsonObject options = JsonObject.of("dataDir", folder.resolve(name).toString(),
          "transport", "SOCKETS", "port", nodePorts.get(i), "base", base, // Borough's own ports, not Hazelcast's
          "shards", 2, "placement", JsonObject.of("tickMs", 100)); // so that the copies are made soon
      nodes.add(start(name, MediaNode.class, JsonObject.of("borough", options, "http.port", httpPorts.get(i)),
          hazelcastPorts.get(i)));
    }
    return nodes;
  }

  /** Starts a process that has a {@link Sensor} and no node. The nodes must be serving. */
  Launcher startLoneSensor() throws IOException {
    return start("garden", Sensor.class, new JsonObject(), hazelcastPorts.get(COUNT));
  }

  private Launcher start(String name, Class<? extends Deployable> main, JsonObject config, int hazelcastPort)
      throws IOException {
    config.put("sensor", name)
        .put("bus", JsonObject.of("port", hazelcastPort, "base", new JsonArray(addresses(hazelcastPorts))));
    Path file = Files.writeString(folder.resolve(name + ".json"), config.encodePrettily());
    List<String> command = java(folder);
    command.addAll(List.of(MediaLauncher.class.getName(), main.getName(), "--conf", file.toString(), "--cluster"));
    Path output = folder.resolve(name + ".log");
    Launcher launcher = new Launcher(name,
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start(), output);
    all.add(launcher);
    return launcher;
  }

  /** Returns the three nodes' addresses. */
  private static List<String> addresses(List<Integer> ports) {
    return ports.stream().limit(COUNT).map(port -> HOST + ":" + port).toList();
  }

  /** Returns the command of a small JVM with this one's class path, and its flags for Hazelcast and Ratis. */
  private static List<String> java(Path folder) {
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djava.io.tmpdir=" + folder,
        "-Dvertx.disableDnsResolver=true", // it would bind a UDP port on all interfaces
        "-cp", System.getProperty("java.class.path")));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> flag.matches("(--|-Djava.util.concurrent|-Dio.netty.jfr).*")).forEach(command::add);
    return command;
  }

  /** The ports stay unbound while the JVMs start, so they lie between Borough's own and those of connections. */
  private static List<Integer> freePorts(int count) {
    return new Random().ints(1_000, 30_000, 32_768).distinct().filter(Launchers::isFree).limit(count).boxed().toList();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private void killAll() {
    all.forEach(each -> each.process().destroyForcibly().onExit().join());
  }

  @Override
  public void close() {
    killAll();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
