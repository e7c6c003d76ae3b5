package io.borough.examples.media;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.codec.Codec;
import io.borough.error.UnavailableException;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.json.Json;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * WebSockets of a client's web server write to the guide's handler, while the data nodes' processes die, join and
 * restart. Prints each phase's longest pause between a line and its acknowledgement. {@code -Dborough.onBus=true}
 * connects the nodes by the event bus instead of sockets.
 */
@ProcessTest
@LongTest
@ExtendWith(VertxExtension.class)
class SocketsUnderFaultsTest {
  private static final int SOCKETS = 200;
  private static final int SHARDS = 3;
  private static final long TICK_MS = 25;
  private static final int LINES_PER_TICK = 10; // so each socket sends two lines a second

  @TempDir
  private Path folder;

  private final List<String> report = new ArrayList<>();

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void noSocketClosesAndEachLineIsAcknowledgedOnceInOrderAndStored(Vertx vertx) {
    try (ForkedCluster cluster =
        new ForkedCluster(folder, "--shards", Integer.toString(SHARDS), "--handler", Logbook.class.getName())) {
      if (!Boolean.getBoolean("borough.onBus")) {
        cluster.onSockets();
      }
      Borough client = cluster.start(3)
          .client(new BoroughOptions().setRequestTimeoutMs(Futures.PATIENCE.toMillis()));
      Router router = Router.router(vertx);
      router.get("/logs/:camera/socket").handler(BoroughWeb.exchangeHandler(client, "log/:camera"));
      Cameras cameras =
          new Cameras(await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort());
      await(vertx.deployVerticle(cameras));

      phase("warming up", cameras, () -> cameras.awaitFurtherLines(20));
      phase("no fault", cameras, () -> cameras.awaitFurtherLines(20));
      ForkedNode leader = cluster.leaderOf(1);
      phase("kill -9 of a leader", cameras, leader::kill);
      phase("its restart", cameras, cluster::restore);
      phase("a fourth node joins", cameras, () -> {
        cluster.launch(cluster.make()).awaitReady();
        cluster.awaitSettled();
      });
      phase("a shard splits", cameras, () -> {
        // A ring is also settled between two moves, and the next move refuses a split.
        Awaitility.await().atMost(2, TimeUnit.MINUTES).ignoreExceptionsInstanceOf(UnavailableException.class)
            .until(() -> await(client.admin().split(1)) > SHARDS);
        cluster.awaitSettled();
      });
      for (ForkedNode node : cluster.nodes()) {
        String name = "deployment: node " + cluster.nodes().indexOf(node);
        phase(name + " stops", cameras, node::stop);
        phase(name + " starts", cameras, cluster::restore);
      }

      List<Long> sent = cameras.finish();
      for (int camera = 0; camera < SOCKETS; camera++) {
        assertThat(await(client.partition("log/" + camera).scan(new ScanOptions())
            .map(entry -> Codec.of(Line.class).decode(entry.value())).collect(Collectors.toList())))
            .as("log/%d", camera)
            .isEqualTo(LongStream.rangeClosed(1, sent.get(camera)).mapToObj(MediaClient::line).toList());
      }
      cameras.assertNoFault();
      report.add(sent.stream().mapToLong(Long::longValue).sum() + " lines are acknowledged and stored");
    } finally {
      report.forEach(System.out::println);
    }
  }

  /** A phase lasts until each socket has acknowledgements of later lines, so that its pauses count for no other. */
  private void phase(String name, Cameras cameras, Runnable event) {
    System.out.println(Instant.now() + ": " + name);
    event.run();
    cameras.awaitFurtherLines(2);
    report.add("%-28s longest pause %,6d ms".formatted(name, cameras.takeLongestPauseMs()));
  }

  /** The sockets, which send in turn without waiting. Thread: the test's, which reads the state on the event loop. */
  private static final class Cameras extends VerticleBase {
    private final int port;
    private final List<Camera> all = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private WebSocketClient browser;
    private long timer = -1;
    private int turn;
    private long longestPauseNanos;

    Cameras(int port) {
      this.port = port;
    }

    @Override
    public Future<?> start() {
      browser = vertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(SOCKETS));
      return Future.all(IntStream.range(0, SOCKETS).mapToObj(this::open).toList())
          .onSuccess(open -> timer = vertx.setPeriodic(TICK_MS, tick -> {
            for (int i = 0; i < LINES_PER_TICK; i++) {
              all.get(turn++ % SOCKETS).send();
            }
          }));
    }

    private Future<WebSocket> open(int number) {
      Camera camera = new Camera(number);
      all.add(camera);
      return browser.connect(port, "127.0.0.1", "/logs/" + number + "/socket").onSuccess(camera::use);
    }

    /** Waits until each socket has sent so many further lines, and has their acknowledgements. */
    void awaitFurtherLines(int count) {
      awaitAcknowledged(onLoop(() -> all.stream().map(camera -> camera.sent + count).toList()));
    }

    /** Stops sending, waits for all acknowledgements, and returns how many lines each socket has sent. */
    List<Long> finish() {
      List<Long> sent = onLoop(() -> {
        vertx.cancelTimer(timer);
        return all.stream().map(camera -> camera.sent).toList();
      });
      awaitAcknowledged(sent);
      return sent;
    }

    private void awaitAcknowledged(List<Long> numbers) {
      Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> onLoop(() -> !faults.isEmpty()
          || all.stream().allMatch(camera -> camera.acknowledged >= numbers.get(camera.number))));
      assertNoFault();
    }

    void assertNoFault() {
      assertThat(onLoop(() -> List.copyOf(faults))).isEmpty();
    }

    long takeLongestPauseMs() {
      return onLoop(() -> {
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(longestPauseNanos);
        longestPauseNanos = 0;
        return pauseMs;
      });
    }

    private <T> T onLoop(Supplier<T> read) {
      return await(Future.<T>future(result -> context.runOnContext(now -> result.complete(read.get()))));
    }

    /** One socket, with a partition of its own. */
    private final class Camera {
      private final int number;
      private final Queue<Long> sentAtNanos = new ArrayDeque<>(); // of the lines that are not acknowledged
      private WebSocket socket;
      private long sent;
      private long acknowledged;

      Camera(int number) {
        this.number = number;
      }

      void use(WebSocket open) {
        socket = open;
        socket.textMessageHandler(text -> acknowledge(Json.decodeValue(text, Ack.class)));
        socket.exceptionHandler(cause -> fault("has failed: " + cause));
        socket.closeHandler(closed -> fault("is closed: " + socket.closeStatusCode() + " " + socket.closeReason()));
      }

      void send() {
        sentAtNanos.add(System.nanoTime());
        socket.writeTextMessage(Json.encode(MediaClient.line(++sent)));
      }

      private void acknowledge(Ack ack) {
        if (ack.number() != acknowledged + 1 || sentAtNanos.isEmpty()) {
          fault("got " + ack);
          return;
        }
        acknowledged++;
        longestPauseNanos = Math.max(longestPauseNanos, System.nanoTime() - sentAtNanos.remove());
      }

      private void fault(String what) {
        faults.add("socket " + number + ", with " + acknowledged + " of " + sent + " lines acknowledged, " + what);
      }
    }
  }
}
