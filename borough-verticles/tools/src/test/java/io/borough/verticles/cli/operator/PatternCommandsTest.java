package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.info.MigrationReport;
import io.borough.info.PendingWork;
import io.borough.info.PendingWork.Kind;
import io.borough.info.PendingWork.Row;
import io.borough.options.ActorOptions;
import io.borough.options.SecurityOptions;
import io.borough.options.SweepOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pending work and sweeps over three shards, by Java, by HTTP and by the commands. */
@NodeTest
class PatternCommandsTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Buffer KEY = Buffer.buffer("k");
  private static final String ADMIN = Tokens.create();
  private static final String OPERATOR = Tokens.create();
  private static final String WALLET_READER = Tokens.create();

  private static LocalCluster cluster;
  private static Borough node;
  private static String url;

  /** Appends to its value in each migration, and cannot migrate the value "secret". */
  private static final class Appender extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture();
    }

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      Turn turn = migration.turn();
      return turn.get(KEY).map(value -> {
        if (String.valueOf(value).equals("secret")) {
          throw new IllegalStateException("cannot read " + value);
        }
        turn.put(KEY, Buffer.buffer(value + "+"));
        return true;
      });
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    Path tokens = folder.resolve("tokens");
    Tokens.append(tokens, Tokens.line(ADMIN, Grant.ofEverything("admin")));
    Tokens.append(tokens, Tokens.line(OPERATOR, new Grant("operator", Set.of(AccessRole.OPERATOR), List.of())));
    Tokens.append(tokens, Tokens.line(WALLET_READER, new Grant("bank", Set.of(AccessRole.READER), List.of("wallet/"))));
    cluster = new LocalCluster(folder.resolve("cluster")).withShards(3);
    node = PatientCalls.of(cluster.add(
        cluster.options(0).setHttpPort(0).setSecurity(new SecurityOptions().setTokensPath(tokens.toString()))));
    cluster.awaitSettled();
    url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run borough(String... arguments) {
    return Run.with().variable("BOROUGH_TOKEN", ADMIN).variable("BOROUGH_URL", url).run(arguments);
  }

  private static Payload call(String method) {
    Payload call = Payload.of(null);
    call.headers().set(ServiceActor.METHOD, method).set(Timer.CALLS_METHOD, "true");
    return call;
  }

  /** Stores partitions of version 0, and then deploys version 2 for them. */
  private static void deployOver(String prefix, int partitions) {
    await(Future.all(IntStream.range(0, partitions).mapToObj(i -> node.partition(prefix + i).put(KEY, KEY)).toList()));
    await(node.deployActor(prefix + "*", Appender::new, new ActorOptions().setVersion(2)));
  }

  private static MigrationReport count(String pattern) {
    return await(node.admin().migrate(pattern, new SweepOptions().setCountOnly(true), report -> true));
  }

  @Test
  void everyKindOfWorkIsCountedForThePartitionThatItWillCall() {
    node.task("charge", new TaskOptions().setTimeoutMs(600_000), task -> Promise.<Payload>promise().future());
    node.task("mail", new TaskOptions(), task -> Future.succeededFuture());
    node.turns("wallet/*", turn -> Future.failedFuture(new HandlerException(409, "NO_FUNDS", "no funds")));
    node.turns("order/*", turn -> {
      if (turn.taskResult() != null || turn.undelivered() != null && turn.undelivered().receiver().endsWith("/3")) {
        return Future.failedFuture("this turn is tried again");
      } else if (turn.undelivered() != null) {
        return Future.failedFuture(new HandlerException(409, "KEPT", "this message becomes a dead letter"));
      }
      turn.setTimer("a", DAY, call("lapse")).setTimer("b", DAY, call("lapse")).setTimer("c", DAY, null);
      turn.startTask("a", "charge", null).startTask("b", "mail", null);
      turn.sendAfter(DAY, "wallet/1", call("debit")).onRefusal(call("cancel"));
      turn.send("wallet/2", call("credit"));
      turn.send("wallet/3", call("hold")).onRefusal(call("release"));
      return Future.succeededFuture();
    });
    await(node.request("order/1", Payload.of(null)));
    Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() ->
        assertThat(await(node.admin().pending("order/*")).rows()).containsExactly(
            new Row("order/*", Kind.TIMER, null, 1, "order/1"),
            new Row("order/*", Kind.TIMER, "lapse", 2, "order/1"),
            new Row("order/*", Kind.REFUSAL, "cancel", 1, "order/1"),
            new Row("order/*", Kind.REFUSAL, "release", 1, "wallet/3"),
            new Row("order/*", Kind.TASK, "charge", 1, "order/1"),
            new Row("order/*", Kind.TASK_RESULT, "mail", 1, "order/1")));
    Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() ->
        assertThat(borough("pending", "wall*").out()).isEqualTo("""
            PATTERN   KIND         NAME    COUNT  EXAMPLE
            wallet/*  MESSAGE      debit   1      order/1
            wallet/*  DEAD_LETTER  credit  1      order/1
            """));
    assertThat(await(node.admin().pending("wallet/1")).rows()).map(Row::name).containsExactly("debit");
    assertThat(new HttpApi(url, WALLET_READER).send("GET", "/patterns/wallet%2F*/pending?timeoutMs=14000", null).body())
        .contains("debit").doesNotContain("order/");
  }

  @Test
  void aCountOverManyPagesAndShardsHasEachItemOnce() {
    for (int partition = 0; partition < 12; partition++) {
      String name = "many/" + partition;
      await(Future.all(IntStream.range(0, 150).mapToObj(i -> node.partition(name)
          .setTimer("t" + i, Instant.now().plus(DAY), call(i < 50 ? "shared" : name + "-" + i))).toList()));
    }
    PendingWork pending = await(node.admin().pending("many/*"));
    assertThat(pending.rows()).hasSize(PendingWork.MAX_ROWS);
    assertThat(pending.count("shared")).isEqualTo(600);
    assertThat(pending.omitted()).isEqualTo(201);
    assertThat(borough("pending", "many/*").err()).contains("201 more items");
  }

  @Test
  void aSweepMigratesEachPartitionOnceAndLeavesOutThoseOfALongerPattern() {
    deployOver("cart/gift/", 3);
    deployOver("cart/", 60);
    assertThat(borough("migrate", "cart/*", "--count-only").out()).isEqualTo("VERSION  PARTITIONS\n0        60\n");
    assertThat(await(node.admin().migrate("cart/1")).versions()).isEqualTo(Map.of(2, 1L));
    assertThat(count("cart/*").versions()).isEqualTo(Map.of(0, 59L, 2, 1L));
    assertThat(count("cart/*").hasReached(2)).isFalse();

    Run sweep = borough("migrate", "cart/*", "--rate", "50"); // more than one step
    assertThat(sweep.out()).as(sweep.err()).isEqualTo("VERSION  PARTITIONS\n2        60\n");
    assertThat(sweep.exitCode()).isEqualTo(ExitCodes.DONE);
    assertThat(await(node.admin().migrate("cart/*")).hasReached(2)).isTrue();
    assertThat(IntStream.range(0, 60).mapToObj(i -> await(node.partition("cart/" + i).get(KEY)).toString()))
        .containsOnly("k++");
    assertThat(count("cart/gift/*").versions()).isEqualTo(Map.of(0, 3L));
  }

  @Test
  void aSweepThatVisitsNothingSaysSo() {
    deployOver("shelf/", 1);

    assertThat(borough("migrate", "shelf/").err()).contains("warning: no partition", "a prefix needs a star");
    assertThat(borough("migrate", "shelf/none*").err()).contains("warning: no partition").doesNotContain("star");
    assertThat(borough("migrate", "shelf/*").err()).doesNotContain("warning");
  }

  @Test
  void aPartitionWithOnlyATimerHasNothingToMigrate() {
    await(node.partition("alarm/only").setTimer("t", Instant.now().plus(DAY), null));
    deployOver("alarm/", 1);
    assertThat(await(node.admin().migrate("alarm/*")).versions()).isEqualTo(Map.of(2, 1L));
    assertThat(count("alarm/*").versions()).isEqualTo(Map.of(2, 1L));
  }

  @Test
  void aFailedMigrationIsNamedAndTheSweepGoesOn() {
    await(node.partition("seat/\u001bbad").put(KEY, Buffer.buffer("secret")));
    deployOver("seat/", 9);
    Run sweep = borough("migrate", "seat/*");
    assertThat(sweep.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(sweep.out()).containsPattern("2 +9\n").doesNotContain("\u001b")
        .containsPattern("seat/.*bad +ACTIVATION_FAILED .*cannot read secret");
    assertThat(sweep.err()).contains("1 of 10 partitions failed");
    assertThat(Run.with().variable("BOROUGH_TOKEN", OPERATOR).run("migrate", "seat/*", "--url", url).out())
        .contains("ACTIVATION_FAILED").doesNotContain("secret");
    assertThat(count("seat/*").versions()).isEqualTo(Map.of(0, 1L, 2, 9L));
  }

  @Test
  void theCallerSeesTheProgressAndEndsASweep() {
    deployOver("user/", 40);
    List<MigrationReport> seen = new ArrayList<>();
    MigrationReport last = await(node.admin().migrate("user/*", new SweepOptions().setRate(10),
        report -> seen.add(report) && report.visited() <= 10));
    assertThat(seen).hasSizeGreaterThan(1).endsWith(last).map(MigrationReport::progress).isSorted();
    assertThat(last.visited()).isBetween(11L, 20L);
    assertThat(last.hasReached(2)).isFalse();
    assertThat(count("user/*").versions()).containsEntry(2, last.visited());
    assertThat(failureCode(node.admin().migrate("user/*", new SweepOptions(), report -> {
      throw ErrorCode.FORBIDDEN.failure("by the caller");
    }))).isEqualTo(ErrorCode.FORBIDDEN);
  }

  @Test
  void aSweepEndsWithItsVerticle() {
    deployOver("slow/", 200);
    Vertx vertx = Vertx.vertx();
    try {
      Promise<MigrationReport> swept = Promise.promise();
      await(vertx.deployVerticle(context -> {
        node.admin().migrate("slow/*", new SweepOptions().setRate(1), report -> true).onComplete(swept);
        return Future.succeededFuture();
      }).compose(vertx::undeploy));
      assertThat(failureCode(swept.future())).isEqualTo(ErrorCode.STOPPED);
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void aMistakeIsRefusedAndIsNoEmptyResult() {
    Stream.of(null, "", "a*b", "**", "x".repeat(513) + "*").forEach(pattern -> {
      assertThat(failureCode(node.admin().pending(pattern))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
      assertThat(failureCode(node.admin().migrate(pattern))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    });
    assertThat(borough("migrate", "crat/*").err()).contains("NO_HANDLER", "crat/*");
    assertThat(Stream.of("%FF/pending", "a*/pending?rate=1", "a*/versions?rate=0", "a*/versions?cursor=x"))
        .map(path -> new HttpApi(url, ADMIN).send("GET", "/patterns/" + path, null).status()).containsOnly(400);
    assertThat(new HttpApi(url, ADMIN).send("GET", "/patterns/cart/*/pending", null).body()).contains("%2F");
  }
}
