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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A machine's clock has stood still during an outage, and so agrees with a log's clock that has missed it too. */
@NodeTest
class SimulatedStoppedClockTest {
  private static final Duration DELAY = Duration.ofHours(1);

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private static final class Alarm extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.setTimer("alarm", DELAY, Payload.of("ring"));
      return Future.succeededFuture(Payload.of("set"));
    }
  }

  @Test
  void aLeaderThatKnowsALaterClockDoesNotShortenADelayByTheOutage() {
    SimulatedCluster cluster = scenario.cluster()
        .onStart(node -> node.borough().deployActor("a", Alarm::new, new DeploymentOptions())).start(3);
    SimulatedNode stopped = cluster.leaderOf("a");
    SimulatedNode other = cluster.nodes().stream().filter(node -> node != stopped).findFirst().orElseThrow();
    stopped.crash();
    scenario.until(Duration.ofSeconds(30), () -> cluster.leaderOf("a") != null);
    cluster.await(cluster.leaderOf("a").call(node -> node.partition("a").put(Buffer.buffer("k"), Buffer.buffer("v"))));
    Instant lastWrite = scenario.now();
    cluster.running().forEach(SimulatedNode::crash);
    cluster.runFor(Duration.ofMinutes(10));

    stopped.skew(Duration.between(scenario.now(), lastWrite).toMillis());
    cluster.await(Future.all(stopped.start(), other.start()));
    scenario.until(Duration.ofSeconds(30), () -> cluster.leaderOf("a") == other);
    cluster.runFor(Duration.ofSeconds(1)); // the missed write arrives, and the log's clock goes on from its time
    if (cluster.leaderOf("a") != stopped) {
      cluster.elect(cluster.shardOf("a"), stopped);
    }
    scenario.until(Duration.ofSeconds(30), () -> logClockMs(stopped) != 0);
    stopped.skew(logClockMs(stopped) - scenario.now().toEpochMilli());

    Instant sent = scenario.now();
    Future<Payload> set = stopped.call(node -> node.request("a", Payload.of("set")));
    cluster.runFor(Duration.ofMillis(500));
    stopped.skew(0);
    cluster.await(set);

    List<Timer> timers = cluster.await(other.call(node -> node.partition("a").timers(null, 1)));
    assertThat(timers.get(0).due()).isAfter(sent.plus(DELAY).minusSeconds(1));
  }

  /** Returns the clock of the partition's log, or 0 unless the node leads it. */
  private long logClockMs(SimulatedNode node) {
    return node.shards().replicas().all().stream()
        .filter(replica -> replica.shard().equals(scenario.cluster().shardOf("a")) && replica.mayPropose())
        .mapToLong(Replica::clockMs).findFirst().orElse(0);
  }
}
