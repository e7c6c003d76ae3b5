package io.borough.verticles;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.info.NodeInfo;
import io.borough.info.RingInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.verticles.bus.HazelcastLibrary;
import io.borough.verticles.io.DurableFiles;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs two nodes for some seconds, on the loopback address and in a temporary folder, so that the JVM can archive the
 * classes that a node loads. It runs none of the application's code. Applications' builds name this class:
 *
 * <pre>java -XX:ArchiveClassesAtExit=app.jsa -cp app.jar io.borough.verticles.TrainingRun</pre>
 */
public final class TrainingRun {
  private static final Buffer KEY = Buffer.buffer("key");

  /** Five minutes: the launcher makes this run at a low priority, beside nodes that are starting. */
  private static final long START_TIMEOUT_MS = 300_000;

  private static final int SETTLE_POLLS = 600;
  private static final long SETTLE_PAUSE_MS = 100;

  /** A service, whose call loads the classes of turns and of JSON. */
  public interface Counter {
    /** Returns the new count. */
    Future<Count> add(long amount);
  }

  /** The state of a {@link Counter}. */
  public record Count(long value) {}

  private static final class CounterActor extends ServiceActor implements Counter {
    private final Value<Count> count = declareValue("count", Count.class, new Count(0));

    @Override
    public Future<Count> add(long amount) {
      count.set(new Count(count.get().value() + amount));
      return Future.succeededFuture(count.get());
    }
  }

  private static final class Echo extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(request.payload());
    }
  }

  private TrainingRun() {}

  /** Returns when the nodes have stopped, and their folder is deleted. Takes no arguments. */
  public static void main(String... arguments) throws IOException, InterruptedException {
    if (arguments.length > 0) {
      throw new IllegalArgumentException("a training run takes no arguments");
    }
    Path folder = Files.createTempDirectory("borough-archive-");
    try {
      Borough borough = Borough.create(options(folder.resolve("founder")).setHttpPort(0));
      try {
        borough.start(() -> Future.all(borough.deploy(Echo::new, new DeploymentOptions()),
                borough.deployService("counter/*", Counter.class, CounterActor::new, new ActorOptions())))
            .compose(started -> exercise(borough)).await();
        NodeInfo founder = borough.ring().await().nodes().get(0);
        putByHttp(founder);
        join(founder, folder.resolve("joiner"));
      } finally {
        borough.stop().await();
      }
    } finally {
      DurableFiles.delete(folder);
    }
  }

  private static BoroughOptions options(Path folder) {
    return new BoroughOptions().setDataDir(folder.toString()).setShards(1).setStartTimeoutMs(START_TIMEOUT_MS)
        .setTransport(HazelcastLibrary.isPresent() ? Transport.AUTO : Transport.SOCKETS);
  }

  private static void putByHttp(NodeInfo node) throws IOException {
    try (Socket socket = new Socket(node.host(), node.httpPort())) {
      socket.setSoTimeout((int) START_TIMEOUT_MS);
      socket.getOutputStream().write(("PUT /partitions/archive/entries/key HTTP/1.1\r\nHost: localhost\r\n"
          + "Content-Length: 1\r\nConnection: close\r\n\r\nv").getBytes(StandardCharsets.US_ASCII));
      socket.getInputStream().readAllBytes();
    }
  }

  /** Loads the classes of joining and of replication. An archive without the last of them is still of use. */
  private static void join(NodeInfo founder, Path folder) throws InterruptedException {
    Borough joiner = Borough.create(options(folder).setBase(List.of(founder.host() + ":" + founder.port())));
    try {
      joiner.start().await();
      for (int poll = 0; poll < SETTLE_POLLS && !joiner.ring().map(RingInfo::isSettled).otherwise(false).await();
          poll++) {
        Thread.sleep(SETTLE_PAUSE_MS);
      }
    } finally {
      joiner.stop().await();
    }
  }

  private static Future<Count> exercise(Borough borough) {
    Partition partition = borough.partition("archive");
    return partition.put(KEY, KEY)
        .compose(revision -> partition.get(KEY))
        .compose(value -> partition.delete(KEY))
        .compose(revision -> {
          Promise<Void> scanned = Promise.promise();
          partition.scan(new ScanOptions()).exceptionHandler(scanned::tryFail)
              .endHandler(ended -> scanned.tryComplete()).handler(entry -> { });
          return scanned.future();
        })
        .compose(scanned -> borough.request("archive", Payload.of(KEY)))
        .compose(echoed -> borough.service(Counter.class, "counter/archive").add(1));
  }
}
