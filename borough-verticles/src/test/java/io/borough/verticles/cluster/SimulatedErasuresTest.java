package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.EntryStream;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.WriteId;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.FailedCall;
import io.borough.impl.message.erasure.ErasureMessages.ErasureList;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.ErasureInfo;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.metrics.LastFailures;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.SeedFolder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Erasures before, during and after splits of the only shard. Its stores and histories are real files. */
@NodeTest
class SimulatedErasuresTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration LONGER_THAN_A_PURGE = Duration.ofSeconds(40);
  private static final ShardId FIRST = ShardId.of(1);
  private static final Buffer KEY = Buffer.buffer("k");
  private static final String LOWER = inQuarter("customer/", 0);
  private static final String UPPER = inQuarter("customer/", 3);

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final RandomMarkers markers = new RandomMarkers();
  private SimulatedCluster cluster;
  private Borough borough;

  /** Replies with the request, which it does not store. */
  private static final class Echo extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer("asked"), Buffer.buffer());
      return Future.succeededFuture(turn.payload());
    }
  }

  private static String inQuarter(String prefix, int quarter) {
    return Stream.iterate(0, i -> i + 1).map(i -> prefix + i).filter(name -> PartitionHash.of(name) >>> 62 == quarter)
        .findFirst().orElseThrow();
  }

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> {
      options.setShards(1).getFeed().setHistoryBytes(64 << 20);
      options.getRaft().setReclaimMs(500);
    }).onStart(node -> node.borough().deployActor("customer/*", Echo::new, new ActorOptions())).start(3);
    borough = scenario.borough(cluster.addClient());
  }

  @AfterEach
  void drain() {
    new CalmPhase(cluster).verify();
  }

  /** The reply stays in its session for some seconds, which the purges of both halves must await. */
  private void fill(String name) {
    Partition partition = borough.partition(name);
    scenario.await(partition.put(KEY, Buffer.buffer(markers.of(name + " value"))));
    scenario.await(partition.put(Buffer.buffer(markers.of(name + " expiring key")), KEY, Duration.ofDays(1)));
    scenario.await(borough.request(name, Payload.of(markers.of(name + " reply"))));
  }

  private List<String> left(String name) {
    return markers.in(cluster.folder()).keySet().stream().filter(each -> each.startsWith(name + " ")).toList();
  }

  private void split(ShardId shard) {
    assertThat(scenario.await(cluster.split(shard)).state()).isEqualTo(RingSplit.State.COMMITTED);
  }

  private void awaitErased(String name, Future<ErasureInfo> erasure) {
    scenario.until(LIMIT, erasure::isComplete);
    assertThat(scenario.await(erasure).isComplete()).isTrue();
    assertThat(left(name)).isEmpty();
  }

  /** Returns a scan that holds up the later purges of its shard until it is closed. */
  private EntryStream scan(String name) {
    Partition partition = borough.partition(name);
    for (int i = 0; i < 20; i++) {
      scenario.await(partition.put(Buffer.buffer("page " + i), KEY));
    }
    EntryStream scan = partition.scan(new ScanOptions().setPageSize(1));
    boolean[] begun = {false};
    scan.handler(entry -> {
      scan.pause();
      begun[0] = true;
    });
    scenario.until(LIMIT, () -> begun[0]);
    return scan;
  }

  @Test
  void anErasureWaitsForEveryShardThatStemsFromOneWithItsPartition() {
    String second = inQuarter("customer/", 1);
    fill(UPPER);
    split(FIRST);
    scenario.until(LIMIT, () -> cluster.nodes().stream().allMatch(node -> !node.stores().erasures(FIRST).isEmpty()));
    split(FIRST);
    EntryStream scan = scan(second);

    Future<ErasureInfo> erasure = borough.admin().erase(UPPER);
    cluster.runFor(LONGER_THAN_A_PURGE);

    assertThat(left(UPPER)).isNotEmpty();
    assertThat(scenario.await(borough.admin().erasures(UPPER)).get(0).remaining()).singleElement().asString()
        .contains("after the split of shard " + cluster.shardOf(second), "older scan");
    AtomicInteger walks = new AtomicInteger();
    cluster.nodes().forEach(node -> node.messenger().loseReplies(reply -> {
      walks.addAndGet(reply instanceof ErasureList list && list.shard().equals(FIRST) ? 1 : 0);
      return false;
    }));
    cluster.runFor(Duration.ofSeconds(10));
    assertThat(walks).hasValueBetween(1, 6 + 2 * 7); // of the erasure, and of two shards with a wide search arc
    scan.close();
    awaitErased(UPPER, erasure);
  }

  @Test
  void eachHalfPurgesTheOtherWithoutAnErasureAndKeepsItsOwn() {
    fill(LOWER);
    fill(UPPER);
    split(FIRST);
    new CalmPhase(cluster).verify();

    for (String name : List.of(LOWER, UPPER)) {
      String group = cluster.ring().shard(cluster.shardOf(name)).groupId().toString();
      assertThat(Stream.of(" value", " expiring key").flatMap(kind -> markers.in(cluster.folder()).get(name + kind)
          .stream())).allMatch(file -> file.toString().contains(group));
    }
    awaitErased(LOWER, borough.admin().erase(LOWER));
    assertThat(scenario.await(borough.partition(UPPER).get(KEY))).hasToString(markers.of(UPPER + " value"));
    awaitErased(UPPER, borough.admin().erase(UPPER));
  }

  @Test
  void erasuresFromBeforeASplitAreListedOnceThroughoutAndEndInTheirHalves() {
    List<String> earlier = List.of(inQuarter("order/", 1), inQuarter("order/", 2));
    scenario.await(Future.all(earlier.stream().map(borough.admin()::erase).toList()));
    fill(LOWER);
    fill(UPPER);
    Future<ErasureInfo> lower = borough.admin().erase(LOWER);
    Future<ErasureInfo> upper = borough.admin().erase(UPPER);
    cluster.runFor(Duration.ofSeconds(1));
    List<Long> revisions = listed();
    assertThat(revisions).hasSize(4).doesNotHaveDuplicates();

    Future<RingSplit> split = cluster.split(FIRST);
    for (int after = 0; after < 100; after += split.isComplete() ? 1 : 0) {
      assertThat(listed()).isEqualTo(revisions);
      cluster.runFor(Duration.ofMillis(3));
    }

    assertThat(split.result().state()).isEqualTo(RingSplit.State.COMMITTED);
    assertThat(upper.isComplete()).isFalse();
    awaitErased(UPPER, upper);
    awaitErased(LOWER, lower);
    assertThat(listed()).isEqualTo(revisions);
    assertThat(scenario.await(borough.admin().erasures(earlier.get(1)))).hasSize(1).allMatch(ErasureInfo::isComplete);
  }

  private List<Long> listed() {
    return scenario.await(borough.admin().erasures()).stream().map(ErasureInfo::revision).sorted().toList();
  }

  /** The follower crashes with its seed. The split may end either way. */
  @Test
  void erasuresThatBeginDuringASplitWaitForANodeThatIsDown() {
    fill(LOWER);
    fill(UPPER);
    SimulatedNode follower =
        cluster.nodes().stream().filter(node -> node != cluster.leaderOf(FIRST)).findFirst().orElseThrow();
    cluster.split(FIRST);
    cluster.runUntil("a seed", () -> markers.in(follower.folder()).values().stream().flatMap(Set::stream)
        .anyMatch(file -> file.toString().contains(".seed-")));
    follower.crash();

    Future<ErasureInfo> lower = borough.admin().erase(LOWER);
    Future<ErasureInfo> upper = borough.admin().erase(UPPER);
    cluster.runFor(LONGER_THAN_A_PURGE);
    assertThat(List.of(lower, upper)).noneMatch(Future::isComplete);

    scenario.await(follower.start());
    awaitErased(UPPER, upper);
    awaitErased(LOWER, lower);
  }

  /** The two nodes that join take some of the six replicas of the two halves from the first three. */
  @Test
  void aNodeForgetsAPartitionsFailuresWithItsReplicaOrAtItsErasure() {
    split(FIRST);
    new CalmPhase(cluster).verify();
    List<LastFailures> kept = cluster.nodes().stream().map(SimulatedErasuresTest::failInBothHalves).toList();
    Stream.of(cluster.join(), cluster.join()).forEach(node -> scenario.await(node.started()));

    scenario.until(LIMIT, () -> failed(kept).size() < 6);
    assertThat(failed(kept)).contains(LOWER, UPPER);

    scenario.await(borough.admin().erase(UPPER));
    scenario.until(LIMIT, () -> !failed(kept).contains(UPPER));
    assertThat(failed(kept)).contains(LOWER);
  }

  private static LastFailures failInBothHalves(SimulatedNode node) {
    LastFailures failures = new LastFailures(node.messenger().ticker());
    node.shards().features().alsoPurge(failures);
    Stream.of(LOWER, UPPER).forEach(name -> failures.add(new CalledMethod("customer/*", "pay", "request"), name,
        new IllegalStateException(), node.messenger().ticker().nanos(), 0));
    return failures;
  }

  private static List<String> failed(List<LastFailures> kept) {
    return kept.stream().flatMap(each -> each.all().stream()).map(FailedCall::partition).toList();
  }

  /** The seed's number is ahead of the ring, so that no node deletes it. */
  @Test
  void aSeedHoldsUpAnErasure() throws IOException {
    Path seed = Files.createDirectory(
        new SeedFolder(cluster.node(1).folder().resolve("shards"), 1L << 40, new UUID(1, 2)).path());
    Future<ErasureInfo> erasure = borough.admin().erase(LOWER);
    cluster.runFor(LONGER_THAN_A_PURGE);
    assertThat(scenario.await(borough.admin().erasures(LOWER)).get(0).remaining()).singleElement().asString()
        .contains(seed.getFileName().toString());

    Files.delete(seed);

    assertThat(scenario.await(erasure).isComplete()).isTrue();
  }

  @Test
  void aLateWriteToTheParentLeavesNoByteInItsLog() throws IOException {
    split(FIRST);
    new CalmPhase(cluster).verify();
    SimulatedNode leader = cluster.leaderOf(FIRST);
    Replica parent = leader.shards().replicas().of(cluster.ring().shard(FIRST).groupId());
    long before = parent.appliedIndex();
    byte[] put = Command.of(UPPER, new Mutation.Put(KEY, Buffer.buffer(markers.of(UPPER + " value")))).toBytes();

    Throwable refusal = scenario.await(leader.call(node -> leader.messenger()
        .request(leader.messenger().busId(), new WriteRequest(FIRST, null, put), LIMIT.toMillis())
        .transform(reply -> Future.succeededFuture(reply.cause()))));

    assertThat(Failures.of(refusal).code()).isEqualTo(ErrorCode.PARTITION_MOVED);
    assertThat(parent.appliedIndex()).isGreaterThan(before);
    assertThat(parent.log().linkEntries(before + 1, parent.appliedIndex(), cluster.folder().resolve("log"))).isTrue();
    assertThat(left(UPPER)).isEmpty();
  }

  @Test
  void aLateCopyOfAnErasedWriteGetsItsFirstResultAndLeavesNoByteInTheLog() throws IOException {
    UUID session = new UUID(1, 2);
    byte[] put = Command.of(UPPER, new Mutation.Put(KEY, Buffer.buffer(markers.of(UPPER + " value")))).toBytes();
    write(WriteId.registering(session), Command.of(UPPER, new Mutation.Delete(KEY)).toBytes());
    WriteReply first = write(new WriteId(session, 1, 1), put);
    awaitErased(UPPER, borough.admin().erase(UPPER));
    Replica replica = cluster.leaderOf(FIRST).shards().replicas().of(cluster.ring().shard(FIRST).groupId());
    long before = replica.appliedIndex();

    assertThat(write(new WriteId(session, 1, 1), put)).isEqualTo(first);
    assertThat(replica.log().linkEntries(before + 1, replica.appliedIndex(), cluster.folder().resolve("log"))).isTrue();
    assertThat(left(UPPER)).isEmpty();
  }

  private WriteReply write(WriteId id, byte[] command) {
    SimulatedNode leader = cluster.leaderOf(FIRST);
    return scenario.await(leader.call(node -> leader.messenger()
        .<WriteReply>request(leader.messenger().busId(), new WriteRequest(FIRST, id, command), LIMIT.toMillis())));
  }

  @Test
  void theRowsOfAViewGoFromTheHalfThatHasLostTheView() {
    String name = inQuarter(".view/names", 3).substring(".view/".length());
    ViewRow row = ViewRow.of(markers.of(LOWER + " row's key"), markers.of(LOWER + " row's value"));
    cluster.nodes().forEach(node -> scenario.borough(node)
        .view(name, 1, "customer/*", (partition, entry) -> entry.key().equals(KEY) ? List.of(row) : List.of()));
    View view = scenario.borough(cluster.node(0)).view(name);
    fill(LOWER);
    scenario.await(view.awaitCurrent(Duration.ofMinutes(1)));
    split(FIRST);
    assertThat(left(LOWER)).contains(LOWER + " row's value");

    awaitErased(LOWER, borough.admin().erase(LOWER));
  }
}
