package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.testing.NodeTest;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A machine's clock has stood still during an outage, and so agrees with a log's clock that has missed it too. */
@NodeTest
class SimulatedStoppedClockTest {
  private static final Duration DELAY = Duration.ofHours(1);
  private static final Duration OUTAGE = Duration.ofMinutes(10);

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;
  private SimulatedNode stopped;

  private static final class Alarm extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.setTimer("alarm", DELAY, Payload.of("ring"));
      return Future.succeededFuture(Payload.of("set"));
    }
  }

  @BeforeEach
  void leadWithAStoppedClockWhileOneNodeIsDown() {
    cluster = scenario.cluster()
        .onStart(node -> node.borough().deployActor("a", Alarm::new, new DeploymentOptions())).start(3);
    stopped = cluster.leaderOf("a");
    SimulatedNode other = cluster.nodes().stream().filter(node -> node != stopped).findFirst().orElseThrow();
    stopped.crash();
    scenario.until(Duration.ofSeconds(30), () -> cluster.leaderOf("a") != null);
    cluster.await(cluster.leaderOf("a").call(node -> node.partition("a").put(Buffer.buffer("k"), Buffer.buffer("v"))));
    Instant lastWrite = scenario.now();
    cluster.running().forEach(SimulatedNode::crash);
    cluster.runFor(OUTAGE);

    stopped.skew(Duration.between(scenario.now(), lastWrite).toMillis());
    cluster.await(Future.all(stopped.start(), other.start()));
    scenario.until(Duration.ofSeconds(30), () -> cluster.leaderOf("a") == other);
    cluster.runFor(Duration.ofSeconds(1)); // the missed write arrives, and the log's clock goes on from its time
    if (cluster.leaderOf("a") != stopped) {
      cluster.elect(cluster.shardOf("a"), stopped);
    }
    scenario.until(Duration.ofSeconds(30), () -> replica().mayPropose() && replica().clockMs() != 0);
  }

  @Test
  void aLeaderThatKnowsALaterClockDoesNotShortenADelayByTheOutage() {
    checkDelayUnderTheStoppedClock();
  }

  @Test
  void aLeaderThatLosesTheMedianBeforeItHasRecordedTheLagDoesNotShortenADelay() {
    stopped.skew(0);
    assertThat(replica().clockLagMs()).as("the lag that the leader sees for a moment")
        .isBetween(OUTAGE.toMillis(), OUTAGE.plusMinutes(1).toMillis());
    checkDelayUnderTheStoppedClock();
  }

  private void checkDelayUnderTheStoppedClock() {
    stopped.skew(replica().clockMs() - scenario.now().toEpochMilli());
    Instant sent = scenario.now();
    Future<Payload> set = stopped.call(node -> node.request("a", Payload.of("set")));
    cluster.runFor(Duration.ofMillis(500));
    stopped.skew(0);
    cluster.await(set);

    List<Timer> timers = cluster.await(stopped.call(node -> node.partition("a").timers(null, 1)));
    assertThat(timers.get(0).due()).isAfter(sent.plus(DELAY).minusSeconds(1));
  }

  private Replica replica() {
    return stopped.shards().replicas().all().stream().filter(replica -> replica.shard().equals(cluster.shardOf("a")))
        .findFirst().orElseThrow();
  }
}
