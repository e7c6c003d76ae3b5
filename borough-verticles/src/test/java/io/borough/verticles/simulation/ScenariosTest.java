package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.message.RingMessages.LeaveRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Messenger;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders of events that must stay tested, although the seeds that lead to them change with the code. */
@NodeTest
@SmokeTest
class ScenariosTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @Test
  void aReadOfAnActorWaitsWhileTheClientReachesNoNode() {
    Simulation.run(cluster -> {
      cluster.onStart(node -> node.borough().deployActor("a/*", Greeter::new, new ActorOptions())).start(1);
      SimulatedNode client = cluster.addClient();
      cluster.await(client.started());
      cluster.await(cluster.node(0).stop());
      cluster.runFor(Duration.ofSeconds(15));

      Future<Payload> read = client.call(node ->
          node.request("a/1", Payload.of(null), new RequestOptions().setRead(true).setTimeoutMs(30_000)));
      cluster.runFor(Duration.ofSeconds(1));
      cluster.node(0).start();
      assertThat(cluster.await(read).<String>body()).isEqualTo("hello");
    });
  }

  /** The replica takes an entry that it has missed for a new one, so its log's clock is behind by the outage. */
  @Test
  void aDelayIsNotShortenedByTheOutageOfALeaderThatHasJustReturned() {
    Simulation.run(cluster -> {
      List<Long> firedMs = new ArrayList<>();
      cluster.onStart(node -> Future.succeededFuture(node.borough().turns("a", turn -> {
        if (turn.timer() == null) {
          turn.setTimer("t", Duration.ofSeconds(20), Payload.of(null));
        } else {
          firedMs.add(cluster.world().nowMs());
        }
        return Future.succeededFuture(Payload.of(null));
      }))).start(3);
      SimulatedNode returning = cluster.leaderOf("a");
      cluster.await(returning.stop());
      cluster.await(cluster.running().get(0).call(node -> node.partition("a").delete(Buffer.buffer("missed"))));
      cluster.runFor(Duration.ofSeconds(8));
      cluster.await(returning.start());
      long heardMs = cluster.world().nowMs() + 2_000;
      returning.messenger().loseReplies(reply -> reply instanceof TermsConfirmed clock && clock.confirmed().isEmpty()
          && cluster.world().nowMs() < heardMs);
      for (int tries = 0; tries < 500 && cluster.leaderOf("a") != returning; tries++) {
        cluster.elect(cluster.shardOf("a"), returning); // it loses until it has the entry
        cluster.runFor(Duration.ofMillis(10));
      }

      long setMs = cluster.world().nowMs();
      cluster.await(returning.call(node -> node.request("a", Payload.of(null))));
      cluster.runUntil("the timer fires", () -> !firedMs.isEmpty());
      assertThat(firedMs.get(0) - setMs).isBetween(19_000L, 25_000L);
    });
  }

  @Test
  void aNodeLeavesAfterALeaderWithAnOldRingHasRemovedAnotherVoter() {
    Simulation.run(cluster -> {
      RingShard row = cluster.options(options -> options.setShards(1).setRedundancy(2)).start(3).ring().shardOf("a");
      changeVoters(cluster, row, row.replicas().subList(0, 2));

      cluster.await(cluster.node(row.replicas().get(1)).leave());
      cluster.awaitSettled();
      assertThat(cluster.leaderOf("a").shards().replicas().of(row.groupId()).state().peers())
          .containsExactlyInAnyOrder(row.replicas().get(0), row.replicas().get(2));
    });
  }

  @Test
  void aNodeWhoseLeaveCompletesWhileItsCodeIsCheckedSaysThatItHasLeft() {
    Simulation.run(cluster -> {
      SimulatedNode leaving = cluster.options(options -> options.setShards(1)).start(2).node(1);
      cluster.await(leaving.stop());
      cluster.onStart(node -> {
        node.messenger().loseReplies(reply -> reply instanceof ReadReply read // the check asks for a schema in vain
            && read.found().stream().anyMatch(found -> found.value() == null));
        return node.borough().deployActor("a/*", Greeter::new, new ActorOptions());
      });
      Future<Void> started = leaving.start();
      cluster.runFor(Duration.ofSeconds(4));

      Messenger other = cluster.node(0).messenger();
      cluster.await(cluster.node(0).call(node ->
          other.request(other.busId(), new LeaveRequest(leaving.nodeId()), 5_000)));
      cluster.runUntil("the start ends", started::isComplete);
      assertThat(Futures.failureCode(started)).isEqualTo(ErrorCode.NODE_LEFT);
    });
  }

  @Test
  void theRingLearnsOfALeaderThatItsRowDoesNotName() {
    Simulation.run(cluster -> {
      RingShard row = cluster.options(options -> options.setShards(1).setRedundancy(0)).start(2).ring().shardOf("a");
      SimulatedNode holder = cluster.leaderOf("a");
      SimulatedNode added = cluster.node(cluster.node(0) == holder ? 1 : 0);
      cluster.runFor(Duration.ofSeconds(5)); // the system shard may still move
      Future<?> changed = beginChange(cluster, row, List.of(holder.nodeId(), added.nodeId()));
      while (!changed.isComplete()) { // placement discards an empty replica that the ring does not name
        cluster.await(added.call(node -> added.messenger().request(added.messenger().busId(),
            new OpenGroup(row.shard(), row.groupId(), List.of()), 5_000)).otherwiseEmpty());
        cluster.runFor(Duration.ofMillis(10));
      }
      cluster.await(changed);
      cluster.elect(row.shard(), added);
      cluster.runUntil("the election", () -> cluster.leaderOf("a") == added);

      cluster.runUntil("the report", () -> cluster.ring().shardOf("a").replicas().contains(added.nodeId()));
      cluster.awaitSettled();
    });
  }

  /** The turn reads its node's replica, which follows the new leader by then. */
  @Test
  void theOpenTurnOfADeposedLeaderReadsNoValueOfANewerVersion() {
    Simulation.run(cluster -> {
      Buffer key = Buffer.buffer("key");
      Promise<Void> begun = Promise.promise();
      List<Future<?>> reads = new ArrayList<>();
      SimulatedNode older = cluster.options(options -> options.setShards(1)).start(2).leaderOf("a");
      SimulatedNode newer = cluster.node(cluster.node(0) == older ? 1 : 0);
      deploy(cluster, older, 1, turn -> {
        begun.tryComplete();
        return older.vertx().timer(3_000).compose(later -> {
          reads.addAll(List.of(turn.get(key), turn.list(new ScanOptions())));
          return Future.join(reads).map(Payload.of("older"));
        });
      });
      Future<Payload> reply = older.call(node -> node.request("a", Payload.of(null)));
      cluster.await(begun.future());
      deploy(cluster, newer, 2, turn -> Future.succeededFuture(turn.put(key, key)).map(Payload.of("newer")));
      cluster.elect(cluster.shardOf("a"), newer);
      cluster.runFor(Duration.ofMillis(500));
      cluster.await(newer.call(node -> node.request("a", Payload.of(null))));
      cluster.runFor(Duration.ofSeconds(3));

      assertThat(cluster.await(reply).<String>body()).isEqualTo("newer");
      assertThat(reads).hasSize(2).allMatch(Future::failed);
    });
  }

  private static void deploy(SimulatedCluster cluster, SimulatedNode on, int version,
      Function<Turn, Future<Payload>> turns) {
    cluster.await(on.call(node -> node.deployActor("a", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        return turns.apply(turn);
      }
    }, new ActorOptions().setVersion(version))));
  }

  /** The leader has applied an entry late, so its log's clock is behind, and the log may not say so yet. */
  @ParameterizedTest
  @ValueSource(longs = {200, 1_800})
  void aRestartDoesNotShortenATimeToLive(long lateMs) {
    Simulation.run(cluster -> {
      cluster.options(options -> options.setRequestTimeoutMs(10_000)); // each entry before the delete is late too
      SimulatedNode late = cluster.start(3).leaderOf("a");
      cluster.runFor(Duration.ofSeconds(1));
      cluster.logs().slowApply(late.nodeId(), Duration.ofMillis(lateMs));
      cluster.await(late.call(node -> node.partition("a").delete(KEY)));
      cluster.logs().slowApply(late.nodeId(), Duration.ZERO);
      cluster.elect(cluster.shardOf("a"), cluster.node(late == cluster.node(0) ? 1 : 0));
      cluster.runUntil("its term ends", () -> cluster.leaderOf("a") != late);
      cluster.runUntil("it gets the shard back", () -> cluster.leaderOf("a") == late);

      long putMs = cluster.world().nowMs();
      cluster.await(late.call(node -> node.partition("a").put(KEY, KEY, Duration.ofSeconds(8))));
      restartAll(cluster, Duration.ofSeconds(2));
      cluster.runUntil("the shard has a leader", () -> cluster.leaderOf("a") != null);
      long ledMs = cluster.world().nowMs();
      cluster.runUntil("the shard is handed back", () -> cluster.leaderOf("a") == late);
      long lostMs = cluster.world().nowMs() - ledMs; // it may have applied the first leader's entries that late
      assertThat(isPresent(cluster)).isTrue();
      while (isPresent(cluster) && cluster.world().nowMs() < putMs + 10_000 + lostMs) {
        cluster.runFor(Duration.ofMillis(25));
      }
      assertThat(cluster.world().nowMs() - putMs).isBetween(7_920L, 9_500L + lostMs);
    });
  }

  @Test
  void anEntryThatExpiredJustBeforeARestartIsNotServed() {
    Simulation.run(cluster -> {
      cluster.await(cluster.start(1).node(0).call(node -> node.partition("a").put(KEY, KEY, Duration.ofSeconds(3))));
      restartAll(cluster, Duration.ofSeconds(3));
      assertThat(isPresent(cluster)).isFalse();
    });
  }

  private static void restartAll(SimulatedCluster cluster, Duration outage) {
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.runFor(outage);
    cluster.await(Future.all(cluster.nodes().stream().map(SimulatedNode::start).toList()));
  }

  private static boolean isPresent(SimulatedCluster cluster) {
    return cluster.await(cluster.node(0).call(node -> node.partition("a").get(KEY))) != null;
  }

  private static void changeVoters(SimulatedCluster cluster, RingShard row, List<NodeId> voters) {
    cluster.await(beginChange(cluster, row, voters));
  }

  private static Future<?> beginChange(SimulatedCluster cluster, RingShard row, List<NodeId> voters) {
    SimulatedNode leader = cluster.leaderOf(row.shard());
    ChangeGroup step = new ChangeGroup(row.shard(), row.replicas(), voters.stream().map(cluster.ring()::node).toList());
    return leader.call(node -> leader.messenger().request(leader.messenger().busId(), step, 5_000));
  }

  private static final class Greeter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn turn) {
      return Future.succeededFuture(Payload.of("hello"));
    }
  }
}
