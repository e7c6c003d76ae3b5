package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.gateway.StatusHttpTest.concern;
import static io.borough.verticles.gateway.StatusHttpTest.eventually;
import static io.borough.verticles.gateway.StatusHttpTest.items;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ViewFunction;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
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
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node falls behind. The test advances its clock to age the work, and its ticker to make that last. */
@NodeTest
class FallingBehindHttpTest {
  private static final String TOKEN = "a-token-that-opens-everything";
  private static final String ALL = "Authorization: Bearer " + TOKEN;
  private static final Payload BODY = Payload.of("body");
  private static final Buffer KEY = Buffer.buffer("key");

  private final AtomicLong clockMs = new AtomicLong();
  private final AtomicLong tickerMs = new AtomicLong();
  private final Promise<Payload> released = Promise.promise();
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final Vertx vertx = Vertx.vertx();
  @TempDir
  private Path folder;
  private Borough node;
  private int port;
  private String monitor;

  private void start(Consumer<BoroughOptions> change) throws IOException {
    String token = Tokens.create();
    Tokens.append(folder.resolve("tokens"),
        Tokens.line(token, new Grant("a client", Set.of(AccessRole.MONITOR), List.of())));
    monitor = "Authorization: Bearer " + token;
    BoroughOptions options = new BoroughOptions().setHost("127.0.0.1").setTransport(Transport.SOCKETS).setShards(1)
        .setPort(0).setHttpPort(0).setDataDir(folder.resolve("node").toString()).setRequestTimeoutMs(60_000)
        .setSecurity(new SecurityOptions().setHttpToken(TOKEN).setTokensPath(folder.resolve("tokens").toString()));
    options.getRaft().setFsync(false).setPollMs(50);
    change.accept(options);
    Ticker ticker = () -> System.nanoTime() + tickerMs.get() * 1_000_000;
    node = NodeProvider.dataNode(vertx, options, ticker, new NodeClock() {
      @Override
      public long wallMs() {
        return System.currentTimeMillis() + clockMs.get();
      }

      @Override
      public long nanos() {
        return System.nanoTime() + clockMs.get() * 1_000_000;
      }
    });
    await(node.start());
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterEach
  void stop() {
    released.tryComplete();
    unblocked.complete(null);
    try {
      await(node.stop());
    } finally {
      await(vertx.close());
    }
  }

  private JsonObject status(String token) {
    return new JsonObject(RawHttp.ask(port, "GET", "/status", token).text());
  }

  private List<String> messages(String... kinds) {
    return items(eventually(() -> status(monitor), now -> items(now, "nodes").get(0).containsKey("time")), "attention")
        .stream().filter(item -> List.of(kinds).contains(item.getString("kind")))
        .map(item -> item.getString("kind") + ": " + item.getString("message")).toList();
  }

  private double metric(String series) {
    return RawHttp.ask(port, "GET", "/metrics?status=true", monitor).text().lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findFirst().orElseThrow();
  }

  private static String backlog(String work) {
    return "borough_backlog_seconds{work=\"" + work + "\"}";
  }

  @Test
  void lateTimersMessagesTasksAndResultsAreSeenUntilTheyAreDoneButNoTasksThatAnOperatorHolds() throws IOException {
    start(options -> { });
    assertThat(Stream.of("messages", "delayed", "tasks", "results", "expiry")).allMatch(w -> metric(backlog(w)) == 0);
    assertThat(metric("borough_clock_offset_seconds")).isZero();
    TaskOptions single = new TaskOptions().setMaxRunning(1);
    Stream.of("slow", "paused", "limited").forEach(name -> node.task(name, single, task -> released.future()));
    node.task("quick", new TaskOptions(), task -> Future.succeededFuture());
    Awaitility.await().atMost(Futures.PATIENCE).ignoreExceptions()
        .untilAsserted(() -> await(node.admin().pauseTasks("paused")));
    await(node.admin().limitRunningTasks("limited", 1));
    node.turns("receiver", turn -> released.future());
    node.turns("secret/*", turn -> {
      String work = turn.partition().substring("secret/".length());
      if (turn.timer() != null || turn.taskResult() != null) {
        return released.future();
      }
      for (int i = 0; i < 40; i++) {
        switch (work) {
          case "timers" -> turn.setTimer("t" + i, Duration.ZERO, BODY);
          case "messages" -> turn.send("receiver", BODY);
          default -> turn.startTask("t" + i, work, BODY);
        }
      }
      return Future.succeededFuture();
    });
    Stream.of("paused", "limited", "quick").forEach(work -> await(node.request("secret/" + work, BODY)));
    eventually(() -> {
      clockMs.addAndGet(60_000); // a result is due from when it is stored, and the held tasks become the oldest
      return metric(backlog("results"));
    }, seconds -> seconds >= 60);
    Stream.of("timers", "messages", "slow").forEach(work -> await(node.request("secret/" + work, BODY)));
    clockMs.addAndGet(120_000);
    Stream.of("borough_timers_late_seconds", backlog("messages"), backlog("tasks"))
        .forEach(series -> eventually(() -> metric(series), seconds -> seconds >= 60));
    tickerMs.addAndGet(30_000);

    String on = " on " + node.nodeId() + " has waited for ";
    assertThat(eventually(() -> messages("LATE_TIMER", "BACKLOG"), all -> all.size() == 4)).zipSatisfy(
        List.of("LATE_TIMER: The oldest timer", "BACKLOG: The oldest message", "BACKLOG: The oldest task slow",
            "BACKLOG: The oldest result of a task"), (text, start) -> assertThat(text).startsWith(start + on));
    assertThat(status(monitor).encode()).doesNotContain("secret");
    assertThat(metric("borough_attention{kind=\"BACKLOG\",severity=\"warning\"}")).isPositive();

    released.complete();
    eventually(() -> messages("LATE_TIMER", "BACKLOG"), List::isEmpty);
    eventually(() -> metric(backlog("tasks")), seconds -> seconds == 0);
  }

  @Test
  void aViewThatIsBehindIsNamedToThoseWhoMayInspectItUntilItHasCaughtUp() throws IOException {
    start(options -> { });
    assertThat(metric("borough_views_lagging")).isZero();
    ViewFunction slow = (partition, entry) -> {
      unblocked.join();
      return List.of();
    };
    await(node.view("secret", 1, "order/*", slow).awaitCurrent(Duration.ofMinutes(1)));
    await(node.partition("order/1").put(KEY, KEY));
    clockMs.addAndGet(120_000);
    eventually(() -> metric("borough_views_lag_seconds"), seconds -> seconds >= 120);
    tickerMs.addAndGet(30_000);

    JsonObject item = eventually(() -> concern(status(ALL), "LAGGING_VIEW"), found -> !found.isEmpty());

    assertThat(item.getMap()).containsEntry("partition", ".view/secret").containsEntry("node", node.nodeId());
    assertThat(item.getString("message")).contains("minutes behind");
    assertThat(status(monitor).encode()).doesNotContain("secret");
    assertThat(metric("borough_views_lagging")).isOne();
    unblocked.complete(null);
    eventually(() -> messages("LAGGING_VIEW"), List::isEmpty);
  }

  @Test
  void refusalsAreCountedOnceAndSeenUntilTheyHaveEnded() throws IOException {
    start(options -> options.setMaxRequestsInFlight(1));
    assertThat(metric("borough_overload_refusals_total")).isZero();
    Promise<Void> begun = Promise.promise();
    node.turns("busy", turn -> {
      begun.tryComplete();
      return released.future();
    });
    node.request("busy", BODY, new RequestOptions().setTimeoutMs(60_000));
    await(begun.future());

    for (int i = 0; i < 3; i++) {
      assertThat(Failures.of(Futures.failure(node.request("busy", BODY))).code()).isEqualTo(ErrorCode.OVERLOADED);
      tickerMs.addAndGet(1_000);
      assertThat(RawHttp.ask(port, "POST", "/partitions/busy/requests", ALL).status()).isEqualTo(429);
      tickerMs.addAndGet(1_000);
    }

    assertThat(metric("borough_overload_refusals_total")).isEqualTo(6);
    assertThat(eventually(() -> messages("OVERLOAD"), all -> !all.isEmpty())).singleElement().asString()
        .contains(node.nodeId(), "refused 6 calls");
    released.complete();
    tickerMs.addAndGet(60_000);
    eventually(() -> messages("OVERLOAD"), List::isEmpty);
  }

  @Test
  void theGatewaysOwnRefusalsCountToo() throws IOException {
    start(options -> { });
    List<RawHttp> streams = Stream.generate(() -> new RawHttp(port).request("GET", "/events", null, ALL)).limit(65)
        .toList();
    try {
      assertThat(eventually(() -> metric("borough_overload_refusals_total"), count -> count > 0)).isOne();
    } finally {
      streams.forEach(RawHttp::close);
    }
  }
}
