package io.borough.examples.media;

import io.borough.examples.media.Launchers.Launcher;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs the service on three nodes, kills one within a stream, and checks all that was acknowledged. */
public final class MediaExample {
  private static final int MIB = 1 << 20;
  private static final int LINES = 200;
  private static final int KILL_AT = 100;
  private static final long PATIENCE_SECONDS = 120;
  private static final long PAUSE_MS = 250;
  private static final String STORED = "stored ";

  private final Launchers launchers;
  private final List<Launcher> nodes;
  private final List<MediaClient> clients;
  private final Consumer<String> out;

  private MediaExample(Vertx vertx, Launchers launchers, Consumer<String> out) throws IOException {
    this.launchers = launchers;
    this.nodes = launchers.startNodes();
    this.clients = launchers.httpPorts().stream().map(port -> new MediaClient(vertx, port)).toList();
    this.out = out;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("borough-media");
    System.out.println("The data and the logs are in " + folder + ", which stays after a failure.");
    Vertx vertx = Vertx.vertx();
    try {
      run(vertx, folder, System.out::println);
      vertx.fileSystem().deleteRecursive(folder.toString()).await();
    } finally {
      vertx.close().await();
    }
  }

  /** Runs the example in an empty folder, and throws when a check fails. */
  static void run(Vertx vertx, Path folder, Consumer<String> out) throws IOException, InterruptedException {
    try (Launchers launchers = new Launchers(folder)) {
      new MediaExample(vertx, launchers, out).run();
    }
  }

  private void run() throws IOException, InterruptedException {
    List<String> ids = new ArrayList<>();
    for (MediaClient each : clients) {
      ids.add(retry(() -> each.get("/node").expecting(MediaExample::hasAllCopies)).getString("id"));
    }
    out.accept("Three launchers have formed a cluster.");
    Launcher loneSensor = launchers.startLoneSensor();

    byte[] bytes = new byte[8 * MIB];
    new Random().nextBytes(bytes);
    Buffer recording = Buffer.buffer(bytes);
    String path = retry(() -> clients.get(0).upload("door", recording));
    Buffer range = retry(() -> clients.get(1).download(path, 5 * MIB, 6 * MIB));
    check(range.equals(recording.slice(5 * MIB, 6 * MIB)), "One node took 8 MiB, and another serves a range of them.");
    check(confirmsMore(loneSensor), "A fourth launcher has no node, and its sensor writes by the event bus.");

    int leader = retry(() -> clients.get(0).get("/logs/door/info").map(info -> ids.indexOf(info.getString("leader")))
        .expecting(index -> index >= 0));
    MediaClient client = clients.get((leader + 1) % Launchers.COUNT);
    streamAndKill(client, nodes.get(leader));

    List<Line> sent = LongStream.rangeClosed(1, LINES).mapToObj(MediaClient::line).toList();
    check(retry(() -> client.read("door")).equals(sent), "The log has all " + LINES + " lines.");
    check(retry(() -> client.download(path, 0, bytes.length)).equals(recording), "The recording is whole.");
    check(confirmsMore(loneSensor), "The sensor without a node goes on writing.");
    boolean hasAll = true;
    for (Launcher each : Stream.concat(nodes.stream(), Stream.of(loneSensor)).toList()) {
      List<Line> confirmed = confirmedBy(each);
      hasAll &= !confirmed.isEmpty() && retry(() -> client.read(each.name())).containsAll(confirmed);
    }
    check(hasAll, "Every confirmed message of the four sensors is stored.");

    Launcher stopped = nodes.get((leader + 2) % Launchers.COUNT);
    stopped.process().destroy();
    check(stopped.process().waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)
            && confirmedBy(stopped).stream().anyMatch(line -> line.text().equals("off")),
        "At SIGTERM a node stores its sensor's last message, and stops.");
  }

  private static boolean hasAllCopies(JsonObject node) {
    return node.getInteger("nodes") == Launchers.COUNT && node.getBoolean("settled");
  }

  /** One WebSocket carries all lines, and the client sends each of them once. */
  private void streamAndKill(MediaClient client, Launcher leader) {
    List<Long> acknowledged = new ArrayList<>();
    Future<Void> appended = client.append("door", LINES, number -> {
      acknowledged.add(number);
      if (number == KILL_AT) {
        leader.process().destroyForcibly();
        out.accept("The log's leader is killed after " + KILL_AT + " acknowledgements on a WebSocket.");
      }
    });
    awaitEnd(appended);
    if (appended.failed()) {
      throw new IllegalStateException("The WebSocket has failed", appended.cause());
    }
    check(acknowledged.equals(LongStream.rangeClosed(1, LINES).boxed().toList()),
        "The socket stays open, and each line is acknowledged once and in order.");
  }

  /** Waits until a sensor has had as many further lines confirmed as there are nodes, which its bus calls in turn. */
  private static boolean confirmsMore(Launcher sensor) throws IOException, InterruptedException {
    int wanted = confirmedBy(sensor).size() + Launchers.COUNT;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (confirmedBy(sensor).size() < wanted && sensor.process().isAlive() && System.nanoTime() - end < 0) {
      Thread.sleep(PAUSE_MS);
    }
    return confirmedBy(sensor).size() >= wanted;
  }

  private static List<Line> confirmedBy(Launcher node) throws IOException {
    return Files.readAllLines(node.output()).stream().filter(line -> line.startsWith(STORED) && line.endsWith("}"))
        .map(line -> Json.decodeValue(line.substring(STORED.length()), Line.class)).toList();
  }

  private void check(boolean holds, String fact) {
    if (!holds) {
      throw new IllegalStateException("This is not true: " + fact);
    }
    out.accept(fact);
  }

  /** Repeats a call while nodes start or elect a leader. */
  private static <T> T retry(Supplier<Future<T>> call) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (true) {
      Future<T> attempt = call.get();
      awaitEnd(attempt);
      if (attempt.succeeded()) {
        return attempt.result();
      } else if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("A call has failed for " + PATIENCE_SECONDS + " s", attempt.cause());
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  private static void awaitEnd(Future<?> call) {
    try {
      call.otherwiseEmpty().await(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IllegalStateException("A call has neither succeeded nor failed", e);
    }
  }
}
