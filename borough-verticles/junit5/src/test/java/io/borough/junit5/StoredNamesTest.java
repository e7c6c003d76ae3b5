package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.AddedParameter;
import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.Internal;
import io.borough.MethodName;
import io.borough.OutboxMessage;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Work that one version of an application has stored meets the other. Neither has a version number. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60)
class StoredNamesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static volatile boolean bankIsDown;

  enum OldSize { SMALL }

  enum NewSize { SMALL, LARGE }

  record Count(int value) {
    Count {
      if (value < 0) {
        throw new IllegalArgumentException("a negative count");
      }
    }
  }

  interface Desk {
    Future<Void> begin();

    Future<Void> forward(String method, JsonArray arguments);

    Future<Void> refuse();

    Future<String> log();
  }

  interface Old extends Desk {
    Future<Void> reserve(OldSize size, Count count);
  }

  interface New extends Desk {
    @MethodName("reserve")
    Future<Void> hold(NewSize size, Count count, @AddedParameter String note);

    @Internal
    Future<Void> remind(String text);

    Future<Void> useWhatIsNew();
  }

  abstract static class DeskActor extends ServiceActor {
    private final Value<String> log = declareValue("log", String.class, "");

    Future<Void> note(String text) {
      log.set(log.get() + text + ";");
      return Future.succeededFuture();
    }

    public Future<String> log() {
      return Future.succeededFuture(log.get());
    }

    public Future<Void> forward(String method, JsonArray arguments) {
      Payload message = Payload.of(arguments);
      message.headers().set(METHOD, method);
      turn().send("desk/other", message);
      return Future.succeededFuture();
    }

    public Future<Void> refuse() {
      throw new HandlerException(409, "NO", "no");
    }

    @Override
    protected Future<Void> undelivered(DeadLetter letter) {
      return note("refused");
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return note(result.name() + " " + result.payload().body());
    }
  }

  static final class OldActor extends DeskActor implements Old {
    @Override
    public Future<Void> begin() {
      turn().setTimer("t", HOUR, Old.class, desk -> desk.reserve(OldSize.SMALL, new Count(1)));
      turn().sendAfter(HOUR, Old.class, turn().partition(), desk -> desk.reserve(OldSize.SMALL, new Count(2)));
      turn().startTask("k", "charge", null);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> reserve(OldSize size, Count count) {
      return note("old " + count.value());
    }
  }

  static final class NewActor extends DeskActor implements New {
    @Override
    public Future<Void> begin() {
      turn().setTimer("t", HOUR, New.class, desk -> desk.hold(NewSize.SMALL, new Count(3), null));
      turn().startTask("k", "collect", null);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> useWhatIsNew() {
      turn().setTimer("t", HOUR, New.class, desk -> desk.remind("timer"));
      turn().sendAfter(HOUR, New.class, "desk/method", desk -> desk.remind("message"));
      turn().sendAfter(HOUR, New.class, "desk/parameter", desk -> desk.hold(NewSize.SMALL, new Count(1), "aisle"));
      turn().sendAfter(HOUR, New.class, "desk/constant", desk -> desk.hold(NewSize.LARGE, new Count(1), null));
      turn().sendAfter(HOUR, New.class, "desk/refusing", New::refuse).onRefusal(New.class, desk -> desk.remind("undo"));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> hold(NewSize size, Count count, String note) {
      return note(size + " " + count.value() + " " + note);
    }

    @Override
    public Future<Void> remind(String text) {
      return note(text);
    }
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1).setHttpPort(0);
  }

  /** Deploys without the interface, so that a sender does not check the methods of its messages. */
  @Deploy
  static Future<?> deployOld(Borough node) {
    node.task("charge", new TaskOptions(), task -> bank(task.name()));
    return node.deployActor("desk/*", OldActor::new, new ActorOptions().setMaxMessageAttempts(1));
  }

  private static Future<?> deployNew(Borough node) {
    node.task("collect", new TaskOptions().setStoredName("charge"), task -> bank(task.name()));
    return node.deployService("desk/*", New.class, NewActor::new, new ActorOptions());
  }

  private static Future<Payload> bank(String answer) {
    return bankIsDown ? Future.failedFuture("the bank is down") : Future.succeededFuture(Payload.of(answer));
  }

  private static List<String> log(Borough borough, String partition) {
    return List.of(borough.service(Desk.class, partition).log().await().split(";"));
  }

  private static String get(BoroughCluster cluster, String path) throws IOException {
    try (InputStream body = URI.create("http://127.0.0.1:" + cluster.node(0).httpPort() + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void pendingWorkSurvivesARenamingAndTheWayBack(Borough borough, BoroughCluster cluster) throws IOException {
    BoroughSchema.of(StoredNamesTest::deployNew).assertCompatibleWith(BoroughSchema.of(StoredNamesTest::deployOld));
    bankIsDown = true;
    borough.service(Old.class, "desk/a").begin().await();
    cluster.roll(StoredNamesTest::deployNew);
    bankIsDown = false;
    cluster.clock().advance(HOUR.multipliedBy(2), HOUR);
    assertThat(log(borough, "desk/a")).containsExactlyInAnyOrder("SMALL 1 null", "SMALL 2 null", "collect collect");
    assertThat(get(cluster, "/partitions/desk%2Fa/service")).containsOnlyOnce("\"reserve\"").doesNotContain("hold");
    assertThatThrownBy(() -> cluster.node(0).borough().task("charge", new TaskOptions(), task -> bank("")))
        .hasMessageContaining("both stored as");
    assertThatThrownBy(() -> new TaskOptions().setStoredName("a b")).hasMessageContaining("storedName");

    bankIsDown = true;
    borough.service(New.class, "desk/b").begin().await();
    assertThat(borough.partition("desk/b").tasks(null, 9).await()).extracting(TaskInfo::name).containsExactly("charge");
    cluster.roll(StoredNamesTest::deployOld);
    bankIsDown = false;
    cluster.clock().advance(HOUR.multipliedBy(2), HOUR);
    assertThat(log(borough, "desk/b")).containsExactlyInAnyOrder("old 3", "charge charge");
  }

  @Test
  void workThatOnlyOtherCodeTakesWaitsWhileThatCodeIsDown(Borough borough, BoroughCluster cluster) throws IOException {
    cluster.roll(StoredNamesTest::deployNew);
    borough.service(New.class, "desk/a").useWhatIsNew().await();
    cluster.roll(StoredNamesTest::deployOld);
    Old careless = borough.service(Old.class, "desk/careless");
    careless.forward("fly", JsonArray.of()).await();
    careless.forward("reserve", JsonArray.of("HUGE", JsonObject.of("value", 1))).await();
    careless.forward("reserve", JsonArray.of("SMALL", JsonObject.of("value", -1))).await();
    cluster.clock().advance(HOUR.multipliedBy(3), HOUR);

    assertThat(log(borough, "desk/careless")).as("no code has these").containsExactly("refused", "refused", "refused");
    assertThat(log(borough, "desk/a")).containsExactly("");
    assertThat(borough.partition("desk/a").outbox(null, 9).await()).extracting(OutboxMessage::lastFailure).hasSize(3)
        .allMatch(failure -> failure.contains("waits for another version"));
    assertThat(get(cluster, "/status")).contains("4 queues of messages are stuck", "1 timer keeps failing");

    cluster.roll(StoredNamesTest::deployNew);
    cluster.clock().advance(HOUR);
    assertThat(log(borough, "desk/a")).containsExactlyInAnyOrder("timer", "undo");
    assertThat(log(borough, "desk/method")).containsExactly("message");
    assertThat(log(borough, "desk/parameter")).containsExactly("SMALL 1 aisle");
    assertThat(log(borough, "desk/constant")).containsExactly("LARGE 1 null");
  }
}
