package io.borough.examples.peers.cluster;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.cluster.BoroughClusterManager;
import io.borough.cluster.BoroughSharedData;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures both cluster managers in alternating rounds, and prints the medians. */
public final class Managers {
  private static final int WARM_UP_ROUNDS = 5;
  private static final int ROUNDS = 7;
  private static final int SINGLETON_ROUNDS = 3;

  private Managers() {}

  private interface Figure {
    double measure() throws Exception;
  }

  /** Runs for some five minutes. It takes no arguments. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createTempDirectory("borough-managers");
    int status = 0;
    try {
      run(folder);
    } catch (Exception e) {
      e.printStackTrace();
      status = 1;
    }
    ProcessHandle.current().children().forEach(child -> {
      child.destroyForcibly();
      child.onExit().join();
    });
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    }
    Runtime.getRuntime().halt(status); // the members would wait for their data nodes
  }

  private static void run(Path folder) throws Exception {
    List<Integer> ports = freePorts(5);
    String base = startNodes(ports.subList(0, 3), folder);
    Borough client = Processes.client(base);
    Members borough = Members.of(new BoroughClusterManager(client, "bench"),
        new BoroughClusterManager(Processes.client(base), "bench"));
    List<Integer> others = ports.subList(3, 5);
    Members hazelcast = Members.of(Members.hazelcast(others.get(0), others), Members.hazelcast(others.get(1), others));

    compare("sends a second", borough::sendsPerSecond, "Hazelcast", hazelcast::sendsPerSecond);
    compare("ms for 10,000 addresses", borough::registrationMs, "Hazelcast", hazelcast::registrationMs);
    compare("ms until a lock passes", borough::handOverMs, "Hazelcast", hazelcast::handOverMs);
    compare("ms until a lock passes", borough::handOverMs, "a lone put", () -> lonePutMs(client.partition("bench")));
    System.out.println("ms until a singleton moves after SIGTERM: " + moves(base, client, ProcessHandle::destroy));
    System.out.println("after SIGKILL: " + moves(base, client, ProcessHandle::destroyForcibly));
  }

  private static String startNodes(List<Integer> ports, Path folder) throws IOException {
    String base = ports.stream().map(port -> Members.HOST + ":" + port).collect(Collectors.joining(","));
    List<Process> nodes = new ArrayList<>();
    for (int port : ports) {
      nodes.add(Processes.start(base, "" + port, folder.resolve("node-" + port).toString()));
    }
    for (Process node : nodes) {
      Processes.awaitReady(node);
    }
    return base;
  }

  private static void compare(String unit, Figure borough, String name, Figure other) throws Exception {
    double[][] figures = new double[3][ROUNDS];
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      int kept = Math.max(round, 0);
      for (int side : round % 2 == 0 ? List.of(0, 1) : List.of(1, 0)) {
        figures[side][kept] = (side == 0 ? borough : other).measure();
      }
      figures[2][kept] = figures[0][kept] / figures[1][kept];
    }
    Arrays.sort(figures[2]);
    System.out.printf("%s: Borough %,.1f; %s %,.1f; ratio %.2f, from %.2f to %.2f%n", unit, median(figures[0]), name,
        median(figures[1]), median(figures[2]), figures[2][0], figures[2][ROUNDS - 1]);
  }

  /** The puts have the pace of the locks, so that they too find idle nodes. */
  private static double lonePutMs(Partition partition) throws InterruptedException {
    double[] times = new double[31];
    for (int i = 0; i < times.length; i++) {
      TimeUnit.MILLISECONDS.sleep(50);
      long began = System.nanoTime();
      partition.put(Buffer.buffer("key"), Buffer.buffer("value")).await();
      times[i] = Members.millisSince(began);
    }
    return median(times);
  }

  /** Returns the times from the signal to a singleton's process until the singleton has started in this one. */
  private static List<Long> moves(String base, Borough client, Consumer<ProcessHandle> signal) throws Exception {
    List<Long> times = new ArrayList<>();
    Vertx vertx = Vertx.vertx();
    for (int round = 0; round < SINGLETON_ROUNDS; round++) {
      Process holder = Processes.awaitReady(Processes.start(base));
      BoroughSharedData shared = BoroughSharedData.create(vertx, client);
      Future<Void> started = Processes.runSingleton(shared);
      TimeUnit.MILLISECONDS.sleep(1_000 + 1_100 * round); // at different points between two renewals
      long began = System.nanoTime();
      signal.accept(holder.toHandle());
      started.await(1, TimeUnit.MINUTES);
      times.add(Math.round(Members.millisSince(began)));
      shared.close().await();
    }
    return times;
  }

  static double median(double[] values) {
    return Arrays.stream(values).sorted().skip(values.length / 2).findFirst().orElseThrow();
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sockets.add(new ServerSocket(0, 1, InetAddress.getByName(Members.HOST)));
    }
    List<Integer> ports = sockets.stream().map(ServerSocket::getLocalPort).toList();
    for (ServerSocket socket : sockets) {
      socket.close();
    }
    return ports;
  }
}
