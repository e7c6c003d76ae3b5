package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.StatusMessages.LateWork;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.verticles.NodeTurns;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.shard.ShardService;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.log.StoreAudit;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.statemachine.SeedFolder;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.StoredRecords;
import io.borough.verticles.storage.format.KeySpace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** What must hold of every cluster once its faults have ended, whatever its workloads were. */
public final class CalmPhase {
  private static final long LIMIT_MS = 180_000;
  private static final long LEAK_MS = 30_000; // half the time after which a store closes an idle scan
  private static final long OUTCOME_MS = 65_000; // commit handlers wait a minute for a write of unknown outcome
  private static final Duration POLL = Duration.ofMillis(197); // out of step with the nodes' own periods
  private static final Set<String> WORK_GAUGES = Set.of("borough.timers.due", "borough.timers.late.seconds",
      "borough.tasks.running", "borough.tasks.waiting", "borough.tasks.late.seconds", "borough.tasks.stuck",
      "borough.tasks.unregistered", "borough.messages.queued", "borough.messages.delayed", "borough.messages.dead",
      "borough.messages.stuck", "borough.messages.oldest.seconds");

  private final SimulatedCluster cluster;
  private final long sinceMs;

  public CalmPhase(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.sinceMs = cluster.world().nowMs();
  }

  /** Runs until every node that has not left is up, has reopened its failed replicas, and knows of no full disk. */
  public void awaitNodes() {
    await(this::missingNodes);
  }

  /** Runs until all work has drained, and then compares and verifies the replicas. No caller may be active. */
  public void verify() {
    cluster.awaitSettled();
    await(() -> missingNodes().findAny().isPresent() ? missingNodes() : openWork());
    cluster.ring().shards().forEach(this::compareReplicas);
  }

  /** Runs until the shards have swept all marks, after {@link #verify}. */
  public void verifyNoMarks() {
    await(() -> cluster.nodes().stream().flatMap(node -> node.shards().replicas().all().stream()
        .filter(replica -> StoredRecords.count(node.stores(), replica.shard()).containsKey(KeySpace.MARK))
        .map(replica -> "shard " + replica.shard() + " on " + node + " has marks")));
  }

  /**
   * Requires that the nodes have no {@link Leaks}, after {@link #verify}. Periodic work holds something at any instant,
   * so only an excess that never ends counts.
   */
  public void verifyNoLeaks() {
    Map<String, Long> lasting = leaks();
    long startMs = cluster.world().nowMs();
    for (int polls = 1; !lasting.isEmpty() && cluster.world().nowMs() - startMs < patienceMs(lasting); polls++) {
      cluster.runFor(POLL.multipliedBy(polls)); // ever more rarely, since a walk of all objects takes long
      lasting.keySet().retainAll(leaks().keySet());
    }
    assertThat(lasting).as("the leaks, each with its excess").isEmpty();
  }

  private static long patienceMs(Map<String, Long> leaks) {
    return leaks.keySet().stream().anyMatch(name -> name.endsWith("CommitOrder.places")) ? OUTCOME_MS : LEAK_MS;
  }

  private Map<String, Long> leaks() {
    Map<String, Long> all = new LinkedHashMap<>();
    long calmMs = cluster.world().nowMs() - sinceMs;
    cluster.nodes().forEach(node -> all.putAll(Leaks.of(node, cluster.nodes().size(), calmMs)));
    return all;
  }

  private void await(Supplier<Stream<String>> missing) {
    long endMs = cluster.world().nowMs() + LIMIT_MS;
    while (missing.get().findAny().isPresent() && cluster.world().nowMs() < endMs) {
      cluster.runFor(POLL);
    }
    assertThat(missing.get()).as("what is left after %d s without faults", LIMIT_MS / 1_000).isEmpty();
  }

  private Stream<String> missingNodes() {
    return cluster.nodes().stream().filter(node -> !node.isUp() || isImpaired(node.shards()))
        .map(node -> node + (node.isUp() ? " has a failed replica, or knows of a full disk" : " is not up"));
  }

  private static boolean isImpaired(ShardService shards) {
    return shards.replicas().all().stream().anyMatch(replica -> replica.log().hasFailed()
        || shards.fullDisks().includesFull(replica.quorum())) || shards.space().isFull();
  }

  private Stream<String> openWork() {
    Ring ring = cluster.ring();
    List<String> open = new ArrayList<>();
    BiConsumer<Boolean, Supplier<String>> require = (holds, otherwise) -> open.add(holds ? null : otherwise.get());
    require.accept(cluster.logs().isSettled(), () -> "a log has no leader, or a voter lags");
    require.accept(!ring.split().isOpen(), () -> "the ring has " + ring.split());
    require.accept(ring.tombstones().isEmpty(), () -> "the ring has " + ring.tombstones());
    ring.shards().forEach(row ->
        require.accept(row.move() == null, () -> "shard " + row.shard() + " has " + row.move()));
    Stream.concat(cluster.nodes().stream(), cluster.clients().stream()).forEach(node -> {
      long bytes = node.messenger().budget().reserved();
      require.accept(bytes == 0, () -> node + " has reserved " + bytes + " bytes of its memory budget");
    });
    for (SimulatedNode node : cluster.nodes()) {
      NodeTurns.metricsOf(node.borough()).registerMetrics((name, description, value) -> require.accept(
          !name.equals("borough.turns.waiting") || value.getAsLong() == 0, () -> node + " has queued requests"));
      require.accept(NodeTurns.metricsOf(node.borough()).oldest(0, 1).isEmpty(), () -> node + " has an open turn");
      node.shards().registerMetrics((name, description, value) -> require.accept(
          !WORK_GAUGES.contains(name) || value.getAsLong() == 0, () -> node + " has a value for " + name));
      require.accept(node.shards().features().lateWork().equals(LateWork.NONE),
          () -> node + " has " + node.shards().features().lateWork());
      require.accept(ring.isUp(node.nodeId()), () -> node + " is not UP in the ring");
      ring.shards().forEach(row -> require.accept(
          row.replicas().contains(node.nodeId()) == (node.shards().replicas().of(row.groupId()) != null),
          () -> node + " and the ring differ on whether it holds shard " + row.shard()));
      require.accept(Stream.of(node.folder().resolve("shards").toFile().list())
          .noneMatch(name -> name.startsWith(SeedFolder.PREFIX)), () -> node + " has a seed");
      for (Replica replica : node.shards().replicas().all()) {
        String has = "shard " + replica.shard() + " on " + node + " has ";
        ShardStore store = replica.store();
        require.accept(replica.batcher().isIdle(), () -> has + "writes or turns");
        require.accept(store.outboxTotals().equals(OutboxTotals.NONE), () -> has + store.outboxTotals());
        require.accept(store.taskTotals().isEmpty(), () -> has + store.taskTotals());
        require.accept(!replica.isCutOff() && !replica.isRetiring(), () -> has + "a leader that takes no writes");
        // A drop leaves its timers in the index until they are due, so a workload sets such timers a day ahead.
        require.accept(store.nextTimerMs() > Life.EPOCH.plus(Duration.ofDays(1)).toEpochMilli(),
            () -> has + "a timer");
        require.accept(store.untrimmed() == null, () -> has + store.untrimmed());
        Arc arc = ring.arcOf(replica.shard());
        require.accept(store.arc() != null && store.arc().spans(arc.first(), arc.last()),
            () -> has + store.arc());
        require.accept(store.erasures().isEmpty(), () -> has + "an erasure");
        Arc search = node.stores().searchArc(replica.shard());
        require.accept(replica.shard().isSystem()
            || search != null && search.spans(arc.first(), arc.last()), () -> has + "the search arc " + search);
      }
    }
    return open.stream().filter(Objects::nonNull);
  }

  private void compareReplicas(RingShard row) {
    Map<String, String> first = null;
    for (NodeId id : row.replicas()) {
      SimulatedNode node = cluster.node(id);
      Path copy = cluster.folder().resolve("compared");
      node.shards().replicas().of(row.groupId()).store().checkpoint(copy);
      Map<String, String> content = contentOf(copy);
      if (first == null) {
        first = content;
        KeptReplies.verify(content);
        StoreAudit.verify("shard " + row.shard() + " on " + node, copy);
        StoredSessions.verify(content);
      } else if (!content.equals(first)) {
        throw new AssertionError("the replicas of shard " + row.shard() + " differ: only " + node + " has "
            + difference(content, first) + ", and only " + cluster.node(row.replicas().get(0)) + " has "
            + difference(first, content));
      }
      LocalCluster.delete(copy);
    }
    cluster.world().trace().add("run", row.replicas().size() + " replicas of shard " + row.shard() + " agree on "
        + first.size() + " keys");
  }

  private static List<Map.Entry<String, String>> difference(Map<String, String> one, Map<String, String> other) {
    return one.entrySet().stream().filter(entry -> !other.entrySet().contains(entry)).limit(5).toList();
  }

  /** Returns every key of a checkpoint with its value, in hexadecimal. */
  private static Map<String, String> contentOf(Path checkpoint) {
    Map<String, String> content = new LinkedHashMap<>();
    try (Options options = new Options().setMaxFileOpeningThreads(1);
        RocksDB db = RocksDB.openReadOnly(options, checkpoint.toString());
        RocksIterator each = db.newIterator()) {
      for (each.seekToFirst(); each.isValid(); each.next()) {
        content.put(HexFormat.of().formatHex(each.key()), HexFormat.of().formatHex(each.value()));
      }
      each.status();
    } catch (RocksDBException e) {
      throw new AssertionError(e);
    }
    return content;
  }
}
