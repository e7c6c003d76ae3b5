package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.options.RaftOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A split takes everything along, or changes nothing. {@code SplitCrashesTest} interrupts it. */
@NodeTest
class SimulatedSplitsTest {
  private static final ShardId FIRST = ShardId.of(1);
  private static final List<String> NAMES = IntStream.range(0, 12).mapToObj(number -> "tally/" + number).toList();

  private final Map<String, Integer> active = new TreeMap<>(); // actors, by partition
  private final List<String> taskCalls = new ArrayList<>();

  /** Counts its turns. A request also causes a timer, a task and a message, each of which is a turn. */
  private final class Tally extends PartitionActor {
    private final Value<Long> turns = declareValue("turns", Long.class, 0L);
    private String name;

    @Override
    public Future<Void> activate(ReadTurn state) {
      name = state.partition();
      active.merge(name, 1, Integer::sum);
      return Future.succeededFuture();
    }

    @Override
    public void deactivate(Deactivation why) {
      if (name != null) {
        active.merge(name, -1, Integer::sum);
      }
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      String id = turn.payload().body();
      if (id != null) {
        turn.setTimer(id, Duration.ofSeconds(2), Payload.of(null)).startTask(id, "work", Payload.of(null))
            .send(NAMES.get((NAMES.indexOf(name) + 1) % NAMES.size()), Payload.of(null));
      }
      return count().map(Payload.of(null));
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return Future.succeededFuture(Payload.of(turns.get().toString()));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return count();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return count();
    }

    private Future<Void> count() {
      turns.set(turns.get() + 1);
      return Future.succeededFuture();
    }
  }

  private SimulatedNode start(SimulatedCluster cluster, int nodes) {
    cluster.options(options -> options.setShards(1).setRedundancy(2)).onStart(node -> {
      node.borough().task("work", new TaskOptions(), task -> {
        taskCalls.add(task.id());
        return Future.succeededFuture(Payload.of(null));
      });
      return node.borough().deployActor("tally/*", Tally::new, new ActorOptions());
    }).start(nodes);
    SimulatedNode client = cluster.addClient();
    cluster.await(client.started());
    return client;
  }

  /** Asks every partition once a round, without waiting for the replies. */
  private static List<Future<Payload>> ask(SimulatedCluster cluster, SimulatedNode client, String id, int rounds) {
    List<Future<Payload>> calls = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      Payload request = Payload.of(id + round);
      NAMES.forEach(name -> calls.add(client.call(node -> node.request(name, request))));
      cluster.runFor(Duration.ofMillis(150));
    }
    return calls;
  }

  private static void assertEachTookEffectOnce(SimulatedCluster cluster, SimulatedNode client, int rounds) {
    new CalmPhase(cluster).verify();
    for (String name : NAMES) {
      Payload turns = cluster.await(client.call(node ->
          node.request(name, Payload.of(null), new RequestOptions().setRead(true))));
      assertThat(turns.<String>body()).as("the turns of %s", name).isEqualTo(Integer.toString(4 * rounds));
    }
  }

  /** Splits a shard, and then each half, under requests. */
  private void splitThrice(SimulatedCluster cluster, int nodes) {
    SimulatedNode client = start(cluster, nodes);
    List<Future<Payload>> calls = ask(cluster, client, "first", 2);
    int rounds = 2;
    for (int shard : List.of(1, 2, 1)) {
      Future<RingSplit> split = cluster.split(ShardId.of(shard));
      for (; !split.isComplete(); rounds++) {
        calls.addAll(ask(cluster, client, rounds + "-", 1));
      }
      assertThat(cluster.await(split).failure()).isEmpty();
    }
    cluster.await(Future.all(calls));

    assertEachTookEffectOnce(cluster, client, rounds);
    assertThat(active.values()).as("the actors of each partition").containsOnly(1);
    assertThat(taskCalls.stream().distinct()).as("the tasks that were called").hasSize(rounds * NAMES.size());
    assertThat(cluster.ring().shards()).filteredOn(row -> !row.shard().isSystem()).map(row -> row.arcStart() >>> 62)
        .containsExactly(0L, 2L, 3L, 1L);
  }

  private void splitIdleActors(SimulatedCluster cluster) {
    cluster.await(Future.all(ask(cluster, start(cluster, 3), "only", 1)));
    new CalmPhase(cluster).verify();
    assertThat(active.values()).hasSameSizeAs(NAMES).containsOnly(1);

    cluster.split(FIRST);
    cluster.runUntil("the commit", () -> cluster.ring().split().state() == RingSplit.State.COMMITTED);
    assertThat(active.values()).as("the parent's actors when the child may open").containsOnly(0);
  }

  @Test
  void noActorOutlivesTheCommitOfItsShardsSplit() {
    Simulation.run(this::splitIdleActors);
  }

  @Test
  void noCallFailsAndEveryTimerTaskAndMessageTakesEffectOnce() {
    Simulation.run(cluster -> splitThrice(cluster, 3));
  }

  @Test
  void theOnlyNodeOfAClusterSplitsItsShards() {
    Simulation.run(cluster -> splitThrice(cluster, 1));
  }

  @Test
  void aSplitWhoseFollowerEndsIsAbandonedAndLosesNothing() {
    Simulation.run(cluster -> {
      SimulatedNode client = start(cluster, 3);
      SimulatedNode leader = cluster.leaderOf(FIRST);
      SimulatedNode follower = cluster.nodes().stream()
          .filter(node -> node != leader && node != cluster.leaderOf(ShardId.SYSTEM)).findFirst().orElseThrow();
      List<Future<Payload>> calls = ask(cluster, client, "before", 2);
      Future<RingSplit> split = cluster.split(FIRST);
      cluster.runUntil("the narrowing", () -> leader.stores().arc(FIRST).last() != -1);
      follower.crash();
      calls.addAll(ask(cluster, client, "during", 3));

      assertThat(cluster.await(split).failure()).contains("node " + follower.nodeId());
      cluster.await(Future.all(calls));
      cluster.runUntil("the follower is DOWN", () -> !cluster.ring().isUp(follower.nodeId()));
      assertRefused(cluster, FIRST, ErrorCode.UNAVAILABLE, "its node " + follower.nodeId() + " is not up");
      cluster.await(follower.start());
      assertEachTookEffectOnce(cluster, client, 5);
      assertThat(cluster.ring().shards()).hasSize(2);
      assertThat(cluster.await(cluster.split(FIRST)).failure()).isEmpty();
      assertEachTookEffectOnce(cluster, client, 5);
    });
  }

  @Test
  void aSplitThatCannotBeMadeIsRefusedWithItsCauseAndLogsNothing() {
    Simulation.run(cluster -> {
      cluster.options(options -> options.setShards(1).setRedundancy(2).getPlacement().setMaxShards(2)).start(3);
      assertRefused(cluster, ShardId.of(7), ErrorCode.NOT_FOUND, "no shard 7");
      assertRefused(cluster, ShardId.SYSTEM, ErrorCode.INVALID_ARGUMENT, "system shard");

      SimulatedNode small = cluster.node(2);
      cluster.logs().setFreeBytes(small.nodeId(), 0);
      cluster.await(cluster.node(0).call(node -> node.partition("a").put(Buffer.buffer("k"), Buffer.buffer("v"))));
      assertDeclined(cluster, "node " + small.nodeId() + ": its disk has 0 bytes free");
      cluster.logs().setFreeBytes(small.nodeId(), Long.MAX_VALUE);
      restart(cluster, small, 3L * new RaftOptions().getMaxEntryBytes());
      assertDeclined(cluster, "node " + small.nodeId() + ": its direct memory has room for no more than its 2");

      restart(cluster, small, Long.MAX_VALUE);
      assertThat(cluster.await(cluster.split(FIRST)).failure()).isEmpty();
      assertRefused(cluster, FIRST, ErrorCode.INVALID_ARGUMENT, "placement.maxShards is 2");
    });
  }

  private static void restart(SimulatedCluster cluster, SimulatedNode node, long directBytes) {
    cluster.logs().setDirectBytes(node.nodeId(), directBytes);
    cluster.await(node.stop());
    cluster.await(node.start());
    new CalmPhase(cluster).verify();
  }

  private static void assertDeclined(SimulatedCluster cluster, String cause) {
    cluster.runFor(Duration.ofSeconds(2)); // a node reads its free space each second
    long arcEpoch = cluster.node(0).stores().arc(FIRST).epoch();
    assertThat(cluster.await(cluster.split(FIRST)).failure()).contains(cause);
    new CalmPhase(cluster).verify();
    assertThat(cluster.node(0).stores().arc(FIRST).epoch()).isEqualTo(arcEpoch);
  }

  private static void assertRefused(SimulatedCluster cluster, ShardId shard, ErrorCode code, String cause) {
    Ring before = cluster.ring();
    Throwable refusal = cluster.await(cluster.split(shard).transform(ended -> Future.succeededFuture(ended.cause())));
    assertThat(refusal).hasMessageContaining(cause);
    assertThat(Failures.of(refusal).code()).isEqualTo(code);
    assertThat(cluster.ring().split()).isEqualTo(before.split());
  }
}
