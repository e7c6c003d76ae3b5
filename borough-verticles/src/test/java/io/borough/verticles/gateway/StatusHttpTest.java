package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ExposedAddress;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.error.HandlerException;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.SecurityOptions;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.kit.ShortPauses;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status and the events of one real node, whose clock the test advances. */
@NodeTest
class StatusHttpTest {
  private static final String ALL = "Authorization: Bearer a-token-that-opens-everything";
  private static final AtomicLong SKIPPED_MS = new AtomicLong();
  private static final Payload BODY = Payload.of("body");

  @TempDir
  private static Path folder;
  private static Vertx vertx;
  private static Borough node;
  private static int port;
  private static String monitor;
  private static String operator;
  private static String readerOfOthers;
  private static String readerOfInbox;
  private static String withdrawn;

  @BeforeAll
  static void start() throws IOException {
    monitor = token(AccessRole.MONITOR);
    operator = token(AccessRole.OPERATOR);
    readerOfOthers = token(AccessRole.READER, "other/");
    readerOfInbox = token(AccessRole.READER, "inbox");
    withdrawn = token(AccessRole.READER); // the file's last line
    vertx = Vertx.vertx();
    ShortPauses.on(vertx, ShortPauses.QUEUE_SURVEYS);
    BoroughOptions options = new BoroughOptions().setHost("127.0.0.1").setTransport(Transport.SOCKETS).setShards(1)
        .setPort(0).setHttpPort(0).setDataDir(folder.resolve("node").toString())
        .setSecurity(new SecurityOptions().setHttpToken(ALL.substring(ALL.lastIndexOf(' ') + 1))
            .setTokensPath(folder.resolve("tokens").toString()));
    options.getRaft().setFsync(false).setPollMs(50);
    node = NodeProvider.dataNode(vertx, options, Ticker.SYSTEM, new NodeClock() {
      @Override
      public long wallMs() {
        return System.currentTimeMillis() + SKIPPED_MS.get();
      }

      @Override
      public long nanos() {
        return System.nanoTime() + SKIPPED_MS.get() * 1_000_000;
      }
    });
    await(node.start());
    eventually(() -> await(node.ring()).shards(), // the ring of a stream then stays as it is
        shards -> shards.size() == 2 && shards.stream().allMatch(shard -> shard.leader() != null));
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    try {
      await(node.stop());
    } finally {
      await(vertx.close());
    }
  }

  private static String token(AccessRole role, String... prefixes) throws IOException {
    String token = Tokens.create();
    Tokens.append(folder.resolve("tokens"), Tokens.line(token, new Grant("a client", Set.of(role), List.of(prefixes))));
    return "Authorization: Bearer " + token;
  }

  private static JsonObject status(String token) {
    return new JsonObject(RawHttp.ask(port, "GET", "/status", token).text());
  }

  static List<JsonObject> items(JsonObject status, String list) {
    return status.getJsonArray(list).stream().map(JsonObject.class::cast).toList();
  }

  /** Returns the first item of a kind, or an empty object. */
  static JsonObject concern(JsonObject status, String kind) {
    return items(status, "attention").stream().filter(item -> item.getString("kind").equals(kind)).findFirst()
        .orElse(new JsonObject());
  }

  static <T> T eventually(Callable<T> value, Predicate<T> condition) {
    return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(50))
        .until(value, condition);
  }

  private static long sum(JsonObject figures, String latency) {
    return figures.getJsonObject(latency).getJsonArray("counts").stream()
        .mapToLong(count -> ((Number) count).longValue()).sum();
  }

  @Test
  void theFiguresCountWhatTheNodeHasDoneAndTheMetricsHaveItsShards() {
    node.turns("counted", turn -> Future.succeededFuture(BODY));
    JsonObject before = items(status(monitor), "nodes").get(0);
    await(node.request("counted", BODY));
    for (int i = 0; i < 100; i++) {
      await(node.partition("bytes").put(Buffer.buffer("key" + i), Buffer.buffer(new byte[1_000])));
    }

    JsonObject status = eventually(() -> status(monitor), now -> items(now, "shards").size() == 2
        && items(now, "nodes").get(0).getLong("writes") >= before.getLong("writes") + 100);

    JsonObject after = items(status, "nodes").get(0);
    assertThat(after.getString("nodeId")).isEqualTo(node.nodeId()).isEqualTo(status.getString("node"));
    assertThat(List.of("uptimeMs", "turns", "httpRequests")).allMatch(n -> after.getLong(n) > before.getLong(n));
    assertThat(List.of("turnLatency", "httpLatency")).allMatch(name -> sum(after, name) > sum(before, name));
    assertThat(after.getLong("diskFreeBytes")).isBetween(1L, after.getLong("diskTotalBytes"));
    assertThat(after.getLong("heapUsedBytes")).isBetween(1L, after.getLong("heapMaxBytes"));
    assertThat(items(status, "shards").get(1).getLong("bytes")).isBetween(10_000L, 10_000_000L);
    assertThat(items(status, "shards").get(1).getJsonObject("lag")).isEqualTo(JsonObject.of(node.nodeId(), 0));
    assertThat(status.getJsonObject("backup").encode())
        .isEqualTo("{\"configured\":false,\"ageSeconds\":null,\"failed\":false}");
    assertThat(RawHttp.ask(port, "GET", "/metrics", monitor).text()).contains("borough_disk_total_bytes ",
        "borough_shard_bytes{shard=\"1\"} ",
        "borough_shard_lag_entries{replica=\"" + node.nodeId() + "\",shard=\"1\"} 0");
  }

  @Test
  void aDeadLetterNamesItsPartitionOnlyToThoseWhoMayListItAndGoesWhenItIsDropped() {
    node.turns("refuser", turn -> Future.failedFuture(new HandlerException(409, "CLOSED", "it is closed")));
    node.turns("sender", turn -> {
      turn.send("refuser", BODY);
      return Future.succeededFuture();
    });
    await(node.request("sender", BODY));

    JsonObject item = eventually(() -> concern(status(operator), "DEAD_LETTER"), now -> now.containsKey("partition"));

    assertThat(item.getMap()).containsEntry("partition", "sender").containsEntry("node", node.nodeId())
        .containsEntry("severity", "warning");
    for (String token : List.of(monitor, readerOfOthers)) {
      JsonObject status = status(token);
      assertThat(concern(status, "DEAD_LETTER").getString("message")).startsWith("1 dead letter waits");
      assertThat(status.encode()).doesNotContain("sender");
    }
    String number = new JsonArray(RawHttp.ask(port, "GET", "/partitions/sender/dead-letters", ALL).text())
        .getJsonObject(0).getString("number");
    assertThat(RawHttp.ask(port, "DELETE", "/partitions/sender/dead-letters/" + number, operator).status())
        .isEqualTo(204);
    eventually(() -> concern(status(operator), "DEAD_LETTER"), JsonObject::isEmpty);
  }

  @Test
  void stuckTimersTasksAndMessagesNameTheirPartitions() {
    node.task("failing", new TaskOptions().setMaxAttempts(1_000), task -> Future.failedFuture("the task fails"));
    node.turns("broken", turn -> Future.failedFuture("the message fails"));
    node.turns("stuck", turn -> {
      if (turn.timer() != null) {
        return Future.failedFuture("the timer fails");
      }
      turn.setTimer("timer", Duration.ZERO, BODY).startTask("task", "failing", BODY).send("broken", BODY);
      return Future.succeededFuture();
    });
    await(node.request("stuck", BODY));

    List<String> kinds = List.of("STUCK_TIMER", "STUCK_TASK", "STUCK_MESSAGE");
    eventually(() -> {
      SKIPPED_MS.addAndGet(60_000);
      return status(ALL);
    }, status -> kinds.stream().allMatch(kind -> "stuck".equals(concern(status, kind).getString("partition"))));

    JsonObject status = status(operator); // who may list outboxes, but no timers or tasks
    assertThat(kinds).map(kind -> concern(status, kind).getString("partition")).containsExactly(null, null, "stuck");
    assertThat(concern(status, "STUCK_TIMER").getString("message")).startsWith("1 timer keeps failing");
  }

  @Test
  void anOpenTurnIsShownWithItsQueueToThoseWhoMayListItsPartition() {
    Promise<Payload> reply = Promise.promise();
    node.turns("slow", turn -> reply.future());
    RequestOptions patient = new RequestOptions().setTimeoutMs(60_000);
    List<Future<Payload>> calls = Stream.generate(() -> node.request("slow", BODY, patient)).limit(3).toList();
    try {
      JsonObject turn = eventually(() -> items(status(ALL), "openTurns"), turns -> !turns.isEmpty()).get(0);

      assertThat(turn.getMap()).containsEntry("partition", "slow").containsEntry("waiting", 2);
      assertThat(turn.getLong("ageMs")).isGreaterThanOrEqualTo(1_000);
      assertThat(items(status(readerOfOthers), "openTurns")).isEmpty();
    } finally {
      reply.complete(BODY);
    }
    await(Future.all(calls));
  }

  @Test
  void aRefusedWriteIsAConflictOfItsPartition() {
    Buffer key = Buffer.buffer("key");
    JsonObject load = eventually(() -> {
      await(node.partition("busy/refused").compareAndPut(key, key, 1).otherwiseEmpty());
      return load(items(hot(operator), "hot"), "busy/refused");
    }, now -> now.getDouble("refusedWritesPerSecond", 0.0) > 0);

    assertThat(load.getDouble("conflictsPerSecond")).isEqualTo(load.getDouble("refusedWritesPerSecond"));
    assertThat(items(status(monitor), "nodes").get(0).getLong("refusedWrites")).isPositive();
  }

  @Test
  void transactionsThatTakeTurnsShowAsConflicts() {
    Buffer key = Buffer.buffer("key");
    Partition partition = node.partition("busy/turns");
    Supplier<Future<?>> write = () -> partition.transact(each -> each.get(key).map(value -> each.put(key, key)));
    eventually(() -> {
      await(Future.all(Stream.generate(() -> write.get().compose(first -> write.get())).limit(5).toList()));
      return load(items(hot(operator), "hot"), partition.name());
    }, now -> now.getDouble("conflictsPerSecond", 0.0) > now.getDouble("refusedWritesPerSecond", 0.0));
  }

  @Test
  void theBusiestPartitionsAreNamedWithTheirWorkToThoseWhoMayInspectThem() {
    node.turns("busy/actor", turn -> Future.succeededFuture(BODY));
    List<String> rates = List.of("callsPerSecond", "readsPerSecond", "writesPerSecond");
    Buffer key = Buffer.buffer("key");

    List<JsonObject> hot = eventually(() -> {
      await(Future.all(node.request("busy/actor", BODY), node.partition("busy/read").get(key),
          node.partition("other/written").put(key, key)));
      return items(hot(operator), "hot");
    }, now -> load(now, "busy/actor").getDouble(rates.get(0), 0.0) > 0
        && load(now, "busy/read").getDouble(rates.get(1), 0.0) > 0
        && load(now, "other/written").getDouble(rates.get(2), 0.0) > 0);

    assertThat(load(hot, "busy/read").getMap()).containsEntry("shard", 1).containsEntry("node", node.nodeId())
        .containsEntry(rates.get(0), 0.0).containsEntry(rates.get(2), 0.0);
    assertThat(hot(operator).getJsonArray("missing")).isEmpty();
    assertThat(items(status(monitor), "hot")).isEmpty();
    assertThat(eventually(() -> {
      await(Future.all(node.partition("busy/read").get(key), node.partition("other/written").put(key, key)));
      return items(hot(readerOfOthers), "hot");
    }, now -> !now.isEmpty())).map(load -> load.getString("partition")).containsExactly("other/written");
  }

  @Test
  void callsAreCountedForAllAndTheirFailuresShownToReadersUntilTheErasure() {
    node.turns("other/card/*", turn -> Future.failedFuture(new IllegalStateException("card of " + turn.partition())));
    node.turns("secret", turn -> Future.failedFuture("a secret"));
    for (String partition : List.of("other/card/1", "other/card/22", "secret")) {
      Payload call = Payload.of("body");
      call.headers().add(ServiceActor.METHOD, "madeUp" + partition.length());
      Futures.failure(node.request(partition, call));
    }

    eventually(() -> failures(ALL, "message"), texts -> texts.contains("a secret"));
    assertThat(failures(readerOfOthers, "partition")).containsExactlyInAnyOrder("other/card/1", "other/card/22");
    assertThat(failures(readerOfOthers, "message")).noneMatch(text -> text.contains("card of"));
    JsonObject calls = new JsonObject(RawHttp.ask(port, "GET", "/calls", monitor).text());
    assertThat(calls.encode()).doesNotContain("card of", "madeUp");
    assertThat(items(calls, "methods")).filteredOn(row -> row.getString("pattern").equals("other/card/*"))
        .singleElement()
        .satisfies(row -> assertThat(row.getMap()).containsEntry("method", "(other)").containsEntry("calls", 2)
            .containsEntry("refusals", 0).containsEntry("failures", 2));

    await(node.admin().startErasure("other/card/1"));
    eventually(() -> failures(readerOfOthers, "partition"), List.of("other/card/22")::equals);
  }

  @Test
  void handlersAndAddressesAreShownOnlyWithinAClientsPrefixes() {
    List<String> deployed = Stream.of("other/rooms/*", "secret/*").map(pattern -> await(node.deploy(pattern,
        () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            return Future.succeededFuture();
          }
        }, new DeploymentOptions()))).toList();
    List<ExposedAddress> exposed =
        List.of(await(node.expose("x".repeat(10_000), "other/rooms/1")), await(node.expose("y", "secret/1")));
    try {
      eventually(() -> patterns(monitor, "addresses"), List.of("other/rooms/1", "secret/1")::equals);
      assertThat(patterns(monitor, "handlers")).containsExactly("other/rooms/*", "secret/*");
      assertThat(patterns(readerOfOthers, "handlers")).containsExactly("other/rooms/*");
      assertThat(patterns(readerOfOthers, "addresses")).containsExactly("other/rooms/1");
      assertThat(status(readerOfOthers).encode()).contains("\"" + "x".repeat(200) + "...\"").doesNotContain("secret/");
    } finally {
      exposed.forEach(each -> await(each.close()));
      deployed.forEach(id -> await(vertx.undeploy(id)));
    }
  }

  private static List<String> patterns(String token, String list) {
    return items(items(status(token), "nodes").get(0), list).stream().map(each -> each.getString("pattern")).toList();
  }

  @Test
  void aHistoryNamesTheSenderOfAMessageOnlyToItsReaders() {
    node.turns("inbox", turn -> {
      turn.put(Buffer.buffer("key"), Buffer.buffer("value"));
      return Future.succeededFuture();
    });
    node.turns("author", turn -> {
      turn.send("inbox", BODY);
      return Future.succeededFuture();
    });
    await(node.request("author", BODY));

    assertThat(eventually(() -> writesOfInbox(ALL), writes -> !writes.isEmpty()))
        .map(write -> write.getString("sender")).containsExactly("author");
    assertThat(writesOfInbox(readerOfInbox)).singleElement().asString().doesNotContain("author");
    assertThat(RawHttp.ask(port, "GET", "/partitions/inbox/history", readerOfOthers).status()).isEqualTo(403);
  }

  private static List<JsonObject> writesOfInbox(String token) {
    return items(new JsonObject(RawHttp.ask(port, "GET", "/partitions/inbox/history", token).text()), "writes");
  }

  private static List<String> failures(String token, String field) {
    return items(new JsonObject(RawHttp.ask(port, "GET", "/calls/failures", token).text()), "failures").stream()
        .map(failure -> failure.getString(field)).toList();
  }

  private static JsonObject hot(String token) {
    return new JsonObject(RawHttp.ask(port, "GET", "/hot", token).text());
  }

  private static JsonObject load(List<JsonObject> hot, String partition) {
    return hot.stream().filter(load -> load.getString("partition").equals(partition)).findFirst()
        .orElse(new JsonObject());
  }

  @Test
  void aStreamBeginsWithTheRingAndTheStatusAndEndsWithItsToken() throws IOException {
    try (FeedClient lines = new FeedClient(port, "/events", withdrawn);
        FeedClient events = new FeedClient(port, "/events", monitor, FeedClient.EVENTS)) {
      assertThat(lines.next()).isEqualTo(new JsonObject(JsonObject.of("type", "ring", "node", node.nodeId(),
          "ring", await(node.ring()).toJson(), "unreachable", new JsonArray()).encode()));
      assertThat(lines.next().fieldNames())
          .containsExactly("type", "node", "time", "attention", "nodes", "shards", "openTurns", "hot", "backup");
      assertThat(events.event().type()).isEqualTo("ring");
      FeedClient.Event first = events.event();
      assertThat(first.type()).isEqualTo("status");

      List<String> tokens = Files.readAllLines(folder.resolve("tokens"));
      Path next = Files.write(folder.resolve("next"), tokens.subList(0, tokens.size() - 1));
      Files.move(next, folder.resolve("tokens"), StandardCopyOption.ATOMIC_MOVE);

      JsonObject last = eventually(lines::next, line -> line.getString("type").equals("failure"));
      assertThat(last.getString("code")).isEqualTo("UNAUTHORIZED");
      assertThat(lines.line()).isNull();
      eventually(events::event, event -> event.type().equals("status") && !event.data().equals(first.data()));
    }
  }

  @Test
  void streamsAreBoundedAndAClosedOneMakesRoom() throws IOException {
    List<RawHttp> streams = new ArrayList<>();
    try {
      int status = 200;
      while (status == 200 && streams.size() <= 64) {
        streams.add(new RawHttp(port));
        status = streams.get(streams.size() - 1).request("GET", "/events", null, monitor).readHead().status();
      }
      assertThat(status).isEqualTo(429);
      assertThat(streams).hasSizeGreaterThan(60);
      eventually(() -> items(status(monitor), "nodes").get(0).getLong("httpErrors"), errors -> errors > 0);
    } finally {
      streams.forEach(RawHttp::close);
    }
    eventually(() -> {
      try (RawHttp http = new RawHttp(port)) {
        return http.request("GET", "/events", null, monitor).readHead().status();
      }
    }, status -> status == 200);
  }
}
