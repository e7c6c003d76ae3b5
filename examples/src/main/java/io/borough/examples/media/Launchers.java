package io.borough.examples.media;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.launcher.application.VertxApplication;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Three processes of Vert.x's launcher that run a {@link MediaNode} each, clustered by Hazelcast on 127.0.0.1. */
final class Launchers implements AutoCloseable {
  static final int COUNT = 3;

  private final List<Launcher> all = new CopyOnWriteArrayList<>();
  private final Thread atExit = new Thread(this::killAll);

  /** A process, whose sensor's log has its name. */
  record Launcher(String name, Process process, int httpPort, Path output) {}

  /** Starts the processes, with their files in a folder, and does not wait for them. */
  List<Launcher> start(Path folder) throws IOException {
    Runtime.getRuntime().addShutdownHook(atExit);
    Path clusterFile = folder.resolve("cluster.xml"); // without it, Hazelcast would search the network by multicast
    try (InputStream xml = Launchers.class.getResourceAsStream("/media-cluster.xml")) {
      Files.copy(Objects.requireNonNull(xml, "media-cluster.xml"), clusterFile);
    }
    List<Integer> ports = freePorts(2 * COUNT);
    List<String> members = ports.stream().limit(COUNT).map(port -> "127.0.0.1:" + port).toList();
    for (int i = 0; i < COUNT; i++) {
      String name = "node-" + (i + 1);
      int httpPort = ports.get(COUNT + i);
      JsonObject options = JsonObject.of("dataDir", folder.resolve(name).toString(), "base", new JsonArray(members),
          "stream", JsonObject.of("refuseSpentSources", true), // so that no retry sends only the rest of a stream
          "shards", 2, "placement", JsonObject.of("tickMs", 100)); // so that the copies are made soon
      Path config = Files.writeString(folder.resolve(name + ".json"),
          JsonObject.of("borough", options, "http.port", httpPort, "sensor", name).encodePrettily());
      List<String> command = java(folder);
      command.addAll(List.of("-Dvertx.hazelcast.config=" + clusterFile, "-Dmedia.port=" + ports.get(i),
          "-Dmedia.first=" + members.get(0), VertxApplication.class.getName(), MediaNode.class.getName(),
          "--conf", config.toString(), "--cluster", "--cluster-host", "127.0.0.1"));
      Path output = folder.resolve(name + ".log");
      all.add(new Launcher(name, new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile())
          .start(), httpPort, output));
    }
    return List.copyOf(all);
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
