package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.info.ExportInfo;
import io.borough.options.RequestOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After an outage no median of the clocks comes for long, so that the log's clock goes on without the outage. */
@NodeTest
class SimulatedDelayWithoutMedianTest {
  private static final Duration DELAY = Duration.ofSeconds(40);
  private static final Duration OUTAGE = Duration.ofMinutes(10);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private final List<Instant> rung = new ArrayList<>();
  private SimulatedCluster cluster;
  private boolean losesClocks;
  private long turnMs = 1;

  /** Rings after the delay, by a timer or by a message. It hands an order with a prefix to a later turn. */
  private final class Alarm extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      obey(turn, turn.payload().body().toString());
      return Vertx.currentContext().owner().timer(turnMs).map(Payload.of(turn.now().toString()));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      obey(turn, timer.payload().body().toString());
      return Future.succeededFuture();
    }

    private void obey(Turn turn, String order) {
      String[] words = order.split(" ");
      switch (words[0]) {
        case "timer" -> turn.setTimer("alarm", DELAY, Payload.of("ring"));
        case "sleep" -> turn.setTimer("alarm", turn.now().plus(DELAY), Payload.of("ring")); // as a workflow does
        case "fail" -> throw new IllegalStateException("the bell is broken");
        case "message" -> turn.sendAfter(DELAY, "a", Payload.of("ring"));
        case "send" -> turn.send("a", Payload.of(words[1]));
        case "soon" -> turn.setTimer("soon", Duration.ZERO, Payload.of(words[1]));
        default -> turn.onCommit(done -> rung.add(scenario.now()));
      }
    }
  }

  @Test
  void theCallerGetsTheRefusalWhereverItsDeadlineFallsBetweenTwoAttempts() {
    restartTwoOf(3, OUTAGE.negated());
    checkRefused(request("timer"));
    for (int timeoutMs = 1_000; timeoutMs < 1_200; timeoutMs += 2) {
      RequestOptions options = new RequestOptions().setTimeoutMs(timeoutMs);
      checkRefused(cluster.node(1).call(node -> node.request("a", Payload.of("timer"), options)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"timer", "message", "sleep"})
  void aDelayIsRefusedUntilTheThirdClockIsKnown(String order) {
    restartTwoOf(3, OUTAGE.negated());
    checkRefused(request(order));

    Instant known = scenario.now();
    cluster.await(cluster.node(2).start());
    cluster.awaitSettled();
    cluster.await(request(order));
    checkRingsOnceAfterTheDelay(known);
  }

  @ParameterizedTest
  @ValueSource(strings = {"send timer", "soon message", "send sleep"})
  void aTurnWithoutACallerBeginsItsDelayWhenTheClockIsCorrected(String order) {
    restartTwoOf(3, Duration.ofDays(1));
    cluster.await(request(order));
    cluster.runFor(Duration.ofSeconds(20));

    cluster.node(0).skew(0);
    checkRingsOnceAfterTheDelay(scenario.now());
  }

  @Test
  void aDelayIsRefusedByALeaderThatKnowsOnlyItsOwnStoppedClock() {
    losesClocks = true;
    restartTwoOf(3, OUTAGE.negated());
    cluster.running().forEach(node -> node.skew(-2 * OUTAGE.toMillis()));
    checkRefused(request("timer"));
  }

  @Test
  void aFailingTimerKeepsItsPauses() {
    restartTwoOf(3, Duration.ofDays(1));
    cluster.await(request("soon fail"));
    cluster.runFor(DELAY);
    assertThat(cluster.await(cluster.node(1).call(node -> node.partition("a").timers(null, 1))).get(0).failures())
        .isBetween(3, Timer.STUCK_FAILURES);
  }

  @Test
  void aTurnThatHasSeenAWrongClockRunsAgainWhenTheMedianComes() {
    SimulatedNode leader = restartWithSkews(OUTAGE.negated(), Duration.ZERO);
    turnMs = 1_500;
    Instant sent = scenario.now();
    Future<Payload> set = request("sleep");
    cluster.runFor(Duration.ofMillis(100));
    leader.skew(0);
    cluster.await(set);
    checkRingsOnceAfterTheDelay(sent);
  }

  @ParameterizedTest
  @CsvSource({"timer, -5, true", "sleep, -5, true", "message, 5, true", "sleep, 5, false", "timer, -5, false"})
  void clocksThatAreSecondsApartOnlyLengthenADelayByAsMuch(String order, int skewSeconds, boolean thirdStarts) {
    restartTwoOf(3, Duration.ofSeconds(skewSeconds));
    Instant sent = scenario.now();
    cluster.await(request(order));
    Instant set = scenario.now();
    if (thirdStarts) {
      cluster.await(cluster.node(2).start());
    }
    checkRingsOnceAfterTheDelay(sent);
    assertThat(rung.get(1)).isBefore(set.plus(DELAY).plusSeconds(Math.abs(skewSeconds) + 2));
  }

  @Test
  void theLaterOfTwoCloseClocksRunsNoTimerEarly() {
    restartTwoOf(3, Duration.ofSeconds(20));
    Instant sent = scenario.now();
    Instant due = sent.plus(DELAY);
    cluster.await(cluster.node(1).call(node -> node.partition("a").setTimer("alarm", due, Payload.of("ring"))));
    checkRingsOnceAfterTheDelay(sent);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 0"})
  void aTurnSeesNeitherAFastClockNorTheTimeBeforeTheOutage(int leaderHours, int followerHours) {
    restartWithSkews(Duration.ofHours(leaderHours), Duration.ofHours(followerHours));
    Instant sent = scenario.now();
    Instant seen = Instant.parse(cluster.await(request("ring")).body().toString());
    assertThat(seen).isBetween(sent.minusSeconds(1), scenario.now().plusSeconds(1));
  }

  @Test
  void aClusterOfTwoWhoseClocksDisagreeKeepsDelaysByTheLogsClock() {
    restartTwoOf(2, Duration.ofDays(1));
    Instant sent = scenario.now();
    cluster.await(request("timer"));
    checkRingsOnceAfterTheDelay(sent);
  }

  @ParameterizedTest
  @CsvSource({"timer, 5", "sleep, -5"})
  void aClusterOfTwoKeepsADelayWhenItsCloseClocksComeToAgree(String order, int skewSeconds) {
    restartTwoOf(2, Duration.ofSeconds(skewSeconds));
    Instant sent = scenario.now();
    cluster.await(request(order));
    cluster.node(0).skew(0);
    checkRingsOnceAfterTheDelay(sent);
  }

  @ParameterizedTest
  @CsvSource({"3, 50", "3, -20", "2, 20"})
  void closeClocksOnlyLengthenTheLifeOfAnImportedEntry(int nodes, int skewSeconds) {
    restartTwoOf(nodes, Duration.ofSeconds(skewSeconds));
    checkImportBefore(() -> cluster.node(0).skew(0), Duration.ofSeconds(Math.max(0, -skewSeconds)));
  }

  @ParameterizedTest
  @CsvSource({"2, 70", "3, -70"})
  void distantClocksDoNotLengthenTheLifeOfAnImportedEntryByTheOutage(int nodes, int skewSeconds) {
    restartTwoOf(nodes, Duration.ofSeconds(skewSeconds));
    checkImportBefore(() -> cluster.node(0).skew(0), Duration.ofSeconds(Math.max(0, -skewSeconds)));
  }

  @ParameterizedTest
  @CsvSource({"-600, 0", "0, -600", "120, 0", "0, 120"})
  void anExportedExpiryIsNeverEarlyAndOnlyAsLateAsTheFastestClock(int leaderSeconds, int followerSeconds) {
    SimulatedNode leader = restartWithSkews(Duration.ofSeconds(leaderSeconds), Duration.ofSeconds(followerSeconds));
    cluster.runFor(Duration.ofSeconds(1));
    Instant expires = scenario.now().plus(DELAY);
    cluster.await(leader.call(node -> node.partition("a").put(Buffer.buffer("key"), Buffer.buffer("value"), DELAY)));
    BufferSink export = new BufferSink();
    cluster.await(leader.call(node -> node.partition("a").exportTo(export)));

    JsonObject entry = new JsonObject(export.text().lines().toList().get(1));
    assertThat(entry.getInstant("expires"))
        .isBetween(expires.minusSeconds(1), expires.plusSeconds(Math.max(leaderSeconds, followerSeconds) + 2));
  }

  @Test
  void anImportWaitsForTheClockOfARestartedLeaderWhoseLogHasALag() {
    restartTwoOf(3, Duration.ofDays(1));
    cluster.node(0).skew(0);
    cluster.runFor(Duration.ofSeconds(20)); // the leader records the outage as its lag
    cluster.running().forEach(SimulatedNode::crash);
    startTwo(Duration.ofDays(1));
    checkImportBefore(cluster.node(2)::start, Duration.ofSeconds(1));
  }

  private void checkImportBefore(Runnable bringMedian, Duration mostLate) {
    Instant expires = scenario.now().plus(DELAY).truncatedTo(ChronoUnit.SECONDS);
    Buffer export = Buffer.buffer("""
        {"type":"header","format":"borough-export","version":1,"partition":"a","omittedMessages":0,"omittedTasks":0}
        {"type":"entry","key":"key","value":"value","expires":"%s"}
        {"type":"end","count":1}
        """.formatted(expires));
    SimulatedNode caller = cluster.node(0);
    Future<ExportInfo> imported =
        caller.call(node -> node.partition("a").importFrom(new ListStream<>(List.of(export), null)));
    cluster.runFor(Duration.ofSeconds(1));
    bringMedian.run();
    cluster.await(imported);

    cluster.runFor(Duration.between(scenario.now(), expires.minusSeconds(1)));
    assertThat(cluster.<Buffer>await(caller.call(node -> node.partition("a").get(Buffer.buffer("key"))))).isNotNull();
    cluster.runFor(mostLate.plusSeconds(2));
    assertThat(cluster.<Buffer>await(caller.call(node -> node.partition("a").get(Buffer.buffer("key"))))).isNull();
  }

  private void restartTwoOf(int nodes, Duration skewOfFirst) {
    cluster = scenario.cluster().onStart(node -> {
      node.messenger().loseReplies(reply -> losesClocks && !rung.isEmpty()
          && reply instanceof TermsConfirmed clock && clock.confirmed().isEmpty());
      return node.borough().deployActor("a", Alarm::new, new DeploymentOptions());
    }).start(nodes);
    cluster.await(request("send ring"));
    scenario.until(LIMIT, () -> rung.size() == 1);
    cluster.runFor(Duration.ofSeconds(2));
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.runFor(OUTAGE);
    startTwo(skewOfFirst);
    cluster.runFor(Duration.ofSeconds(30));
  }

  private void startTwo(Duration skewOfFirst) {
    cluster.node(0).skew(skewOfFirst.toMillis());
    cluster.await(Future.all(cluster.node(0).start(), cluster.node(1).start()));
    scenario.until(LIMIT, () -> cluster.leaderOf("a") != null);
  }

  /** Returns the leader, which has never seen the two clocks agree. */
  private SimulatedNode restartWithSkews(Duration ofLeader, Duration ofFollower) {
    restartTwoOf(3, Duration.ofDays(1));
    SimulatedNode leader = cluster.leaderOf("a");
    cluster.running().forEach(node -> node.skew((node == leader ? Duration.ofDays(2) : ofFollower).toMillis()));
    cluster.runFor(Duration.ofSeconds(15)); // the leader asks for the follower's clock again
    leader.skew(ofLeader.toMillis());
    return leader;
  }

  private Future<Payload> request(String order) {
    return cluster.node(1).call(node -> node.request("a", Payload.of(order)));
  }

  private void checkRefused(Future<Payload> refused) {
    scenario.until(LIMIT, refused::isComplete);
    assertThat(refused.cause()).hasMessageContaining("start the shard's other nodes or correct the clocks")
        .isInstanceOfSatisfying(BoroughException.class, why -> assertThat(why.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }

  private void checkRingsOnceAfterTheDelay(Instant begin) {
    scenario.until(LIMIT, () -> rung.size() > 1);
    cluster.runFor(DELAY);
    assertThat(rung).as("one before the outage, and one after it").hasSize(2);
    assertThat(rung.get(1)).isAfter(begin.plus(DELAY).minusSeconds(1));
  }
}
