package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers, messages and tasks whose code is missing have no caller to tell, so the log and the status show them. */
@NodeTest
class MissingCodeTest {
  private static CapturedLog log;
  private static LocalCluster cluster;
  private static Borough node;
  private static HttpApi http;

  /** A service that has no method {@code lapse}. */
  public interface Hold {
    Future<Void> start(String task);
  }

  /** Overrides neither {@code timer} nor {@code taskEnded}. */
  public static final class HoldActor extends ServiceActor implements Hold {
    @Override
    public Future<Void> start(String task) {
      turn().startTask("payment", task, Payload.of("x"));
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    log = new CapturedLog();
    cluster = new LocalCluster(folder).withShards(1);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    node.task("charge", new TaskOptions(), task -> Future.succeededFuture(Payload.of("done")));
    node.task("endless", new TaskOptions(), task -> Promise.<Payload>promise().future());
    node.turns("sender", turn -> {
      if (turn.undelivered() == null) {
        turn.send((String) turn.payload().rawBody(), call("lapse"));
      }
      return Future.succeededFuture();
    });
    node.turns("unlinked", turn -> Future.failedFuture(new NoClassDefFoundError("com/example/Gone")));
    await(node.deployActor("hold/*", HoldActor::new, new ActorOptions()));
    http = new HttpApi("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort());
  }

  @AfterAll
  static void stop() {
    log.close();
    cluster.close();
  }

  private static Payload call(String method, Object... arguments) {
    Payload call = Payload.of(JsonArray.of(arguments));
    call.headers().add(ServiceActor.METHOD, method).add(Timer.CALLS_METHOD, "true");
    return call;
  }

  /** Waits for less time than the pauses between ten failures take. */
  private static void awaitAttention(String kind, String... partitions) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
        new JsonObject(http.send("GET", "/status", null).body()).getJsonArray("attention").stream()
            .map(JsonObject.class::cast).filter(each -> each.getString("kind").equals(kind))
            .map(each -> each.getString("partition")).filter(Objects::nonNull)).containsExactly(partitions));
  }

  @Test
  void aTimerWithoutItsMethodIsShownUntilItSucceeds() {
    await(node.partition("hold/1").setTimer("end", Instant.EPOCH, call("lapse")));

    log.awaitLine("WARN", "timer end of partition hold/1", "failure 1", "has no method lapse");
    awaitAttention("STUCK_TIMER", "hold/1");

    await(node.partition("hold/1").setTimer("end", Instant.EPOCH, call("start", "endless")));
    awaitAttention("STUCK_TIMER");
  }

  @Test
  void aTaskWhoseResultNobodyTakesIsShown() {
    await(node.service(Hold.class, "hold/2").start("charge"));

    log.awaitLine("WARN", "task payment of partition hold/2", "does not override taskEnded()");
    awaitAttention("STUCK_TASK", "hold/2");
  }

  @Test
  void aTaskWithoutItsFunctionIsLogged(@TempDir Path folder) {
    try (LocalCluster other = new LocalCluster(folder).withShards(1)) {
      BoroughOptions options = other.options(0);
      Borough previous = other.add(options);
      previous.task("renamed", new TaskOptions(), task -> Future.failedFuture("not yet"));
      await(previous.deployActor("hold/*", HoldActor::new, new ActorOptions()));
      await(previous.service(Hold.class, "hold/3").start("renamed"));
      await(previous.stop());

      other.add(options);

      log.awaitLine("WARN", "no function", "renamed");
    }
  }

  @Test
  void aMessageWithoutItsMethodIsLoggedAlthoughItsSenderTakesItBack() {
    await(node.request("sender", Payload.of("hold/4")));

    log.awaitLine("WARN", "message to hold/4 of partition sender", "has no method lapse");
  }

  @Test
  void aMessageWhoseReceiverLacksAClassIsShownAtItsSender() {
    await(node.request("sender", Payload.of("unlinked")));

    log.awaitLine("WARN", "message to unlinked of partition sender", "com/example/Gone");
    awaitAttention("STUCK_MESSAGE", "sender");
  }
}
