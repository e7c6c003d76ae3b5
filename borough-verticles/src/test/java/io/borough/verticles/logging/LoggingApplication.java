package io.borough.verticles.logging;

import static java.util.function.Predicate.not;

import io.borough.Borough;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.PlacementOptions;
import io.borough.options.Transport;
import io.borough.verticles.logging.LibraryLogs.DivisionLogger;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An application that embeds nodes, for a JVM of its own. Its arguments are a folder, a transport and the steps
 * to take. It prints {@link #STEP} and the step's name before each step.
 */
final class LoggingApplication {
  static final String STEP = "== ";
  static final String RATIS = "org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker";
  static final String GRPC = "org.apache.ratis.thirdparty.io.grpc.internal.ServerImpl";
  static final String HAZELCAST = "com.hazelcast.instance.impl.Node";
  static final String OWN = "com.example.Shop";

  private final Path folder;
  private final Transport transport;
  private final List<Borough> nodes = new CopyOnWriteArrayList<>();
  private final List<BoroughOptions> options = new CopyOnWriteArrayList<>();
  private final AtomicLong written = new AtomicLong();
  private final Set<String> properties = System.getProperties().stringPropertyNames();
  private volatile boolean loaded;

  private LoggingApplication(Path folder, Transport transport) {
    this.folder = folder;
    this.transport = transport;
  }

  public static void main(String[] args) {
    int status = 1;
    try {
      LoggingApplication application = new LoggingApplication(Path.of(args[0]), Transport.valueOf(args[1]));
      for (String step : List.of(args).subList(2, args.length)) {
        System.out.println(STEP + step);
        application.take(step);
      }
      System.out.println(STEP + "end");
      status = 0;
    } catch (Throwable e) {
      e.printStackTrace();
    } finally {
      Runtime.getRuntime().halt(status);
    }
  }

  private void take(String step) throws Exception {
    switch (step) {
      case "start", "join", "third" -> add();
      case "restarts" -> restartUnderLoad();
      case "stop" -> await(nodes.get(nodes.size() - 1).stop());
      case "quiet" -> List.of(LibraryLogs.values()).forEach(LibraryLogs::quiet);
      case "probe" -> probe();
      case "properties" -> System.getProperties().stringPropertyNames().stream().filter(not(properties::contains))
          .filter(name -> !name.startsWith("user.")).forEach(System.out::println); // Java itself adds the time zone
      default -> throw new IllegalArgumentException(step);
    }
  }

  /** Starts a node, and waits until it has its replicas. */
  private void add() throws Exception {
    BoroughOptions next = new BoroughOptions().setDataDir(folder.resolve("node-" + nodes.size()).toString())
        .setHost("127.0.0.1").setTransport(transport).setShards(2)
        .setPlacement(new PlacementOptions().setTickMs(100));
    if (nodes.isEmpty()) {
      next.setPort(freePort());
    } else {
      next.setBase(List.of("127.0.0.1:" + options.get(0).getPort()));
    }
    Borough node = Borough.create(next);
    await(node.start());
    options.add(next);
    nodes.add(node);
    until(() -> isSettled(node));
  }

  private boolean isSettled(Borough node) {
    RingInfo ring = await(node.ring());
    return ring.nodes().size() == nodes.size() && ring.isSettled();
  }

  private void restartUnderLoad() throws Exception {
    loaded = true;
    for (int writer = 0; writer < 4; writer++) {
      int first = writer;
      new Thread(() -> write(first)).start();
    }
    for (int index = 0; index < nodes.size(); index++) {
      await(nodes.get(index).stop());
      Borough again = Borough.create(options.get(index));
      await(again.start());
      nodes.set(index, again);
      long before = written.get();
      until(() -> written.get() > before + 20 && isSettled(again));
    }
    loaded = false;
  }

  private void write(int first) {
    for (int count = first; loaded; count++) {
      try {
        await(nodes.get(count % nodes.size()).partition("p" + count % 16).put(Buffer.buffer("k"), Buffer.buffer("v")));
        written.incrementAndGet();
      } catch (IllegalStateException e) {
        continue; // this node is stopped, and the next one is asked
      }
    }
  }

  /** Logs at each level through a logger of each library, and through one of the application. */
  private static void probe() {
    for (String name : List.of(RATIS, GRPC, HAZELCAST, OWN)) {
      Logger logger = LoggerFactory.getLogger(name);
      logger.info("info of {}", name);
      logger.warn("warning of {}", name);
      logger.error("error of {}", name);
    }
    RaftServer.Division.LOG.warn(DivisionLogger.OLDER_TERM, "a", "b", "APPEND_ENTRIES", 1, 2);
    RaftServer.Division.LOG.warn("{}: Lost leadership on term: {}. Election timeout: {}ms", "a", 1, 1_500);
    java.util.logging.Logger grpc =
        java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler");
    grpc.warning("a stream was closed");
    grpc.severe("gRPC has failed");
  }

  private static void until(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) { // the test ends a process that takes too long
      Thread.sleep(20);
    }
  }

  private static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().get(2, TimeUnit.MINUTES);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
