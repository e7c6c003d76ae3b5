package io.borough.verticles.placement;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MembershipMessages.PatternVersion;
import io.borough.impl.message.PlacementMessages.PrepareReplica;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.CloseGroup;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.GroupsReply;
import io.borough.impl.message.RaftMessages.GroupsRequest;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.message.RaftRole;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.MoveCompleted;
import io.borough.impl.message.RingMessages.ReadRing;
import io.borough.impl.message.RingMessages.ReplicaDeleted;
import io.borough.impl.message.RingMessages.RingChanged;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeState;
import io.borough.options.PlacementOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.borough.verticles.FakeBus;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Placement verticles of two nodes over groups that exist in name only: one configuration and one leader for each. */
@UnitTest
@ExtendWith(VertxExtension.class)
class PlacementVerticleTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final RingNode A = node("a");
  private static final RingNode B = node("b");

  private final Groups groups = new Groups();
  private final Map<String, List<PatternVersion>> versions = new ConcurrentHashMap<>(); // by node
  private Vertx vertx;
  private FakeBus bus;
  private Node a;
  private Node b;

  private static RingNode node(String id) {
    return new RingNode(nodeId(id), "i", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP);
  }

  @BeforeEach
  void begin(Vertx vertx) throws Exception {
    this.vertx = vertx;
    bus = new FakeBus(vertx, RunningTime.TICKER);
    a = new Node("a");
    b = new Node("b");
  }

  private static Ring ring(long epoch, RingShard... rows) {
    List<RingShard> shards = new ArrayList<>(List.of(rows));
    if (shards.stream().noneMatch(row -> row.shard().isSystem())) {
      shards.add(new RingShard(ShardId.SYSTEM, 0, new UUID(0, 0), 1, nodeId("z"), nodeIds("z"), null));
    }
    return new Ring("borough", "c", epoch, List.of(A, B), shards, List.of());
  }

  private static RingShard row(ShardId shard, long epoch, ShardMove move, String... replicas) {
    long arc = Math.max(0, shard.number() - 1);
    return new RingShard(shard, arc, new UUID(7, shard.number()), epoch, nodeId("a"), nodeIds(replicas), move);
  }

  private void tell(Ring ring) {
    b.routes.setRing(ring); // before the leader, which asks it at once
    a.routes.setRing(ring);
  }

  /** What the groups are, guarded by itself. */
  private static final class Groups {
    private final Map<ShardId, List<NodeId>> peers = new HashMap<>();
    private final Map<ShardId, NodeId> leaders = new HashMap<>();
    private final Map<ShardId, List<NodeId>> open = new HashMap<>();
    private volatile long followersApplied = 5_000;
    private final Set<ShardId> deposed = new HashSet<>(); // whose leaders have not noticed
    private boolean transfersFail;
    private volatile Executor describing = Runnable::run;
    private volatile Executor changing = Runnable::run;
    private volatile Executor sendingLists = Runnable::run;
    private NodeId starting; // the node that has not opened its replicas yet, or null
    private NodeId full; // the node whose disk is full, or null

    MessageDispatcher dispatcher(NodeId own) {
      return new MessageDispatcher(Service.RAFT)
          .on(OpenGroup.class, inbound -> open(own, inbound))
          .on(GroupsRequest.class, inbound -> list(own, inbound))
          .on(ReadRequest.class, inbound -> read(own, inbound))
          .on(CloseGroup.class, inbound -> close(own, inbound))
          .on(ReplicaRequest.class, inbound -> describing.execute(() -> describe(own, inbound)))
          .on(ChangeGroup.class, inbound -> changing.execute(() -> change(own, inbound)))
          .on(TransferLeader.class, this::transfer);
    }

    private synchronized void open(NodeId own, Inbound<OpenGroup> inbound) {
      OpenGroup request = inbound.message();
      if (own.equals(full)) {
        inbound.fail(ErrorCode.STORAGE_FAILED.failure("No space left on device"));
        return;
      }
      List<NodeId> holders = open.computeIfAbsent(request.shard(), shard -> new ArrayList<>());
      if (!holders.contains(own)) {
        holders.add(own);
        if (!request.initialPeers().isEmpty()) {
          peers.put(request.shard(), request.initialPeers().stream().map(RingNode::nodeId).toList());
          leaders.put(request.shard(), own);
        }
      }
      inbound.reply(new Ack());
    }

    private synchronized void list(NodeId own, Inbound<GroupsRequest> inbound) {
      GroupsReply reply = new GroupsReply(open.entrySet().stream().filter(group -> group.getValue().contains(own))
          .map(group -> state(group.getKey(), own)).toList());
      sendingLists.execute(() -> inbound.reply(reply));
    }

    private synchronized void describe(NodeId own, Inbound<ReplicaRequest> inbound) {
      if (own.equals(starting)) {
        inbound.fail(ErrorCode.STALE_EPOCH.failure("no replica yet"));
      } else {
        inbound.reply(state(inbound.message().shard(), own));
      }
    }

    private synchronized void read(NodeId own, Inbound<ReadRequest> inbound) {
      ShardId shard = inbound.message().shard();
      if (own.equals(leaders.get(shard)) && !deposed.contains(shard)) {
        inbound.reply(new ReadReply(List.of(new ReadResult(null, 0))));
      } else {
        inbound.fail(ErrorCode.NOT_LEADER.failure("another leads"));
      }
    }

    private synchronized void close(NodeId own, Inbound<CloseGroup> inbound) {
      open.forEach((shard, holders) -> {
        if (new UUID(7, shard.number()).equals(inbound.message().groupId())) {
          holders.remove(own);
        }
      });
      inbound.reply(new Ack());
    }

    private synchronized void change(NodeId own, Inbound<ChangeGroup> inbound) {
      ChangeGroup change = inbound.message();
      if (change.expected().equals(peers.get(change.shard())) && own.equals(leaders.get(change.shard()))) {
        peers.put(change.shard(), change.next().stream().map(RingNode::nodeId).toList());
        inbound.reply(new Ack());
      } else {
        inbound.fail(ErrorCode.STALE_EPOCH.failure("the configuration is " + peers.get(change.shard())));
      }
    }

    private synchronized void transfer(Inbound<TransferLeader> inbound) {
      if (transfersFail) {
        inbound.fail(ErrorCode.UNAVAILABLE.failure("not now"));
      } else {
        leaders.put(inbound.message().shard(), inbound.message().nodeId());
        inbound.reply(new Ack());
      }
    }

    private synchronized GroupState state(ShardId shard, NodeId own) {
      boolean leads = own.equals(leaders.get(shard));
      RaftRole role = leads ? RaftRole.LEADER : RaftRole.FOLLOWER;
      return new GroupState(shard, new UUID(7, shard.number()), role, leads, 1, leaders.get(shard),
          peers.getOrDefault(shard, List.of()), true, leads ? 5_000 : followersApplied, 5_000);
    }

    synchronized void set(ShardId shard, String leader, String... conf) {
      open.put(shard, new ArrayList<>(nodeIds(conf)));
      leaders.put(shard, nodeId(leader));
      peers.put(shard, nodeIds(conf));
    }

    synchronized void leaveBehind(ShardId shard, NodeId holder) {
      open.get(shard).add(holder);
    }

    synchronized List<NodeId> open(ShardId shard) {
      return List.copyOf(open.getOrDefault(shard, List.of()));
    }

    synchronized NodeId leader(ShardId shard) {
      return leaders.get(shard);
    }
  }

  /** A node: the verticle, and fakes of its Raft and ring. */
  private final class Node {
    private final RoutingTable routes = new RoutingTable(busId("bus-a"), Ticker.SYSTEM);
    private final Messenger messenger;
    private volatile boolean reportsFail;
    private volatile Ring truth; // where it is not what this node knows

    Node(String id) throws Exception {
      messenger = bus.node(busId("bus-" + id));
      await(messenger.handle(groups.dispatcher(nodeId(id))));
      await(messenger.handle(ring()));
      await(vertx.deployVerticle(new PlacementVerticle(nodeId(id),
          new PlacementOptions().setTickMs(20).setReplaceAfterMs(300), messenger, routes,
          other -> new NodeAnnouncement(busId("bus-" + other), true, node(other.text()), "c", List.of(), false)
              .withVersions(versions.getOrDefault(other.text(), List.of())),
          new OpenFailures(300, RunningTime.TICKER))));
    }

    private MessageDispatcher ring() {
      return new MessageDispatcher(Service.RING)
          .on(GetNewerRing.class, inbound -> {
            Ring ring = routes.ring();
            long known = inbound.message().epoch();
            inbound.reply(new RingReply(ring != null && ring.epoch() > known ? ring : null));
          })
          .on(RingChanged.class, inbound -> routes.setRing(inbound.message().ring()))
          .on(ReadRing.class, inbound -> inbound.reply(new RingReply(truth == null ? routes.ring() : truth)))
          .on(MoveCompleted.class, this::moveReported)
          .on(ReplicaDeleted.class, this::replicaDeleted);
    }

    private void moveReported(Inbound<MoveCompleted> inbound) {
      if (reportsFail) {
        inbound.fail(ErrorCode.NOT_LEADER.failure("nobody leads"));
        return;
      }
      Ring ring = routes.ring();
      MoveCompleted report = inbound.message();
      tell(ring.withShard(ring.shard(report.shard()).withReplicas(report.replicas())));
      inbound.reply(new Ack());
    }

    private void replicaDeleted(Inbound<ReplicaDeleted> inbound) {
      Ring ring = routes.ring();
      tell(ring.withTombstones(
          ring.tombstones().stream().filter(each -> !each.equals(inbound.message().tombstone())).toList()));
      inbound.reply(new Ack());
    }
  }

  @Test
  void theFounderOpensItsGroups() {
    tell(ring(1, row(SHARD, 1, null, "a"), row(ShardId.of(2), 1, null, "a")));
    await().until(() -> groups.open(SHARD).equals(nodeIds("a")) && groups.open(ShardId.of(2)).equals(nodeIds("a")));
    assertThat(bus.sent(OpenGroup.class)).allMatch(open -> open.initialPeers().equals(List.of(A)));
  }

  @Test
  void aMoveIsCarriedOutAndReported() {
    groups.set(SHARD, "a", "a");
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a")));
    await().until(() -> a.routes.ring().shard(SHARD).replicas().equals(nodeIds("a", "b")));
    assertThat(groups.open(SHARD)).containsExactlyInAnyOrder(nodeId("a"), nodeId("b"));
    assertThat(bus.sent(ChangeGroup.class)).singleElement().satisfies(change -> {
      assertThat(change.expected()).containsExactly(nodeId("a"));
      assertThat(change.next()).containsExactly(A, B);
    });
    assertThat(bus.sent(MoveCompleted.class)).contains(new MoveCompleted(SHARD, 2, nodeIds("a", "b"), false));
  }

  @Test
  void aListOfGroupsFromDuringAStepDoesNotRepeatThatStep() {
    List<Runnable> changes = new CopyOnWriteArrayList<>();
    List<Runnable> lists = new CopyOnWriteArrayList<>();
    groups.set(SHARD, "a", "a");
    groups.changing = changes::add;
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a")));
    await().until(() -> changes.size() == 1);
    groups.sendingLists = lists::add;
    await().until(() -> lists.size() >= 2); // a node asks for one list at a time

    groups.changing = Runnable::run;
    groups.sendingLists = Runnable::run;
    changes.get(0).run();
    lists.forEach(Runnable::run);

    await().until(() -> a.routes.ring().shard(SHARD).move() == null);
    assertThat(bus.sent(ChangeGroup.class)).hasSize(1);
  }

  /** The node is UP and answers, and its disk is full: without a report the ring would wait for it for ever. */
  @Test
  void aMoveToANodeThatCannotOpenTheGroupIsGivenUp() {
    groups.set(SHARD, "a", "a");
    groups.full = nodeId("b");
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a")));
    await().until(() -> a.routes.ring().shard(SHARD).move() == null);
    assertThat(bus.sent(MoveCompleted.class)).containsOnly(new MoveCompleted(SHARD, 2, nodeIds("a"), true));
    assertThat(bus.sent(ChangeGroup.class)).isEmpty();
    assertThat(a.routes.ring().shard(SHARD).replicas()).containsExactly(nodeId("a"));
  }

  /** The new replica failed after it was added: the whole one must not be given up for it. */
  @Test
  void aNewReplicaThatDoesNotFollowIsRemovedAgain() {
    groups.set(SHARD, "a", "a", "b");
    groups.followersApplied = 0;
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), nodeId("a")), "a")));
    await().until(() -> a.routes.ring().shard(SHARD).move() == null);
    assertThat(bus.sent(ChangeGroup.class)).containsOnly(
        new ChangeGroup(SHARD, nodeIds("a", "b"), List.of(A)));
    assertThat(a.routes.ring().shard(SHARD).replicas()).containsExactly(nodeId("a"));
  }

  /** A leader whose group has changed under another, of which it has not heard, would turn the row back. */
  @Test
  void aLeaderThatWasDeposedWithoutNoticingReportsNothing() {
    groups.set(SHARD, "a", "a", "b");
    groups.deposed.add(SHARD);
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a")));
    await().until(() -> bus.sent(ReadRequest.class).size() > 2);
    assertThat(bus.sent(MoveCompleted.class)).isEmpty();
  }

  @Test
  void aReplicaThatWasTakenOutIsDeletedOnceAndSaysSo() {
    groups.set(SHARD, "a", "a");
    groups.leaveBehind(SHARD, nodeId("b"));
    Tombstone tombstone = new Tombstone(SHARD, new UUID(7, 1), nodeId("b"), 3);
    tell(ring(3, row(SHARD, 3, null, "a")).withTombstones(List.of(tombstone)));
    await().until(() -> b.routes.ring().tombstones().isEmpty());
    assertThat(groups.open(SHARD)).containsExactly(nodeId("a"));
    assertThat(bus.sent(CloseGroup.class)).containsExactly(new CloseGroup(tombstone.groupId(), 1, 5_000));
  }

  /** The move was given up, and its change of the configuration was committed all the same. */
  @Test
  void aVoterIsNotDeletedForItsTombstone() {
    groups.set(SHARD, "a", "a", "b");
    a.reportsFail = true;
    tell(ring(3, row(SHARD, 3, null, "a"))
        .withTombstones(List.of(new Tombstone(SHARD, new UUID(7, 1), nodeId("b"), 3))));
    await().until(() -> bus.sent(ReadRing.class).size() > 2 || !bus.sent(CloseGroup.class).isEmpty());
    assertThat(bus.sent(CloseGroup.class)).isEmpty();
  }

  /** Its node has restarted. The group cannot elect the leader that would report it without its vote. */
  @Test
  void aVoterWithATombstoneIsOpened() {
    groups.set(SHARD, "a", "a");
    groups.peers.put(SHARD, nodeIds("a", "b"));
    groups.deposed.add(SHARD);
    tell(ring(3, row(SHARD, 3, null, "a"))
        .withTombstones(List.of(new Tombstone(SHARD, new UUID(7, 1), nodeId("b"), 3))));
    await().until(() -> bus.sent(ReadRing.class).size() > 2);
    assertThat(bus.sent(OpenGroup.class)).contains(new OpenGroup(SHARD, new UUID(7, 1), List.of()));
  }

  /** The replica was made anew since: an old copy of the ring, after a restart, must not be the end of it. */
  @Test
  void whatIsBuriedOnlyInAnOldCopyOfTheRingIsNotDeleted() {
    groups.set(SHARD, "a", "a");
    groups.leaveBehind(SHARD, nodeId("b"));
    Ring old = ring(3, row(SHARD, 3, null, "a"))
        .withTombstones(List.of(new Tombstone(SHARD, new UUID(7, 1), nodeId("b"), 3)));
    b.truth = ring(9, row(SHARD, 5, null, "a", "b"));
    tell(old);
    await().until(() -> b.routes.ring().epoch() == 9);
    assertThat(bus.sent(CloseGroup.class)).isEmpty();
  }

  /** Configuration first, row second: a leader that finds the first done without the second does the second. */
  @Test
  void aReportThatFailsIsMadeAgainAndTheChangeIsNot() {
    groups.set(SHARD, "a", "a");
    a.reportsFail = true;
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a")));
    await().until(() -> bus.sent(MoveCompleted.class).size() > 2);
    assertThat(a.routes.ring().shard(SHARD).move()).isNotNull();
    a.reportsFail = false;
    await().until(() -> a.routes.ring().shard(SHARD).move() == null);
    assertThat(bus.sent(ChangeGroup.class)).hasSize(1);
  }

  private static MessageDispatcher ringIs(Ring ring) {
    return new MessageDispatcher(Service.RING).on(GetNewerRing.class, each -> each.reply(new RingReply(ring)));
  }

  /** The node to be added has not heard of the row: it asks for the ring before it believes the leader. */
  @Test
  void aReplicaIsPreparedOnlyForARowOfTheRing() throws Exception {
    Ring older = ring(1, row(SHARD, 1, null, "a"));
    Ring newer = ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a"));
    b.routes.setRing(older);
    RingShard row = newer.shard(SHARD);
    Messenger stale = bus.node(busId("stale"));
    await(stale.handle(ringIs(null)));
    assertStale(stale, new PrepareReplica(SHARD, row.groupId(), 2));
    assertStale(stale, new PrepareReplica(ShardId.of(9), row.groupId(), 1));
    assertThat(groups.open(SHARD)).isEmpty();

    Messenger leader = bus.node(busId("leader"));
    await(leader.handle(ringIs(newer)));
    await(leader.<Ack>request(busId("bus-b"), new PrepareReplica(SHARD, row.groupId(), 2), 5_000));
    assertThat(b.routes.ring()).isEqualTo(newer);
    assertThat(groups.open(SHARD)).containsExactly(nodeId("b"));
    assertThat(bus.sent(OpenGroup.class)).allMatch(open -> open.initialPeers().isEmpty());
    assertStale(leader, new PrepareReplica(SHARD, row.groupId(), 1)); // a leader that was deposed long ago
    assertStale(leader, new PrepareReplica(SHARD, new UUID(8, 8), 2));
  }

  private static void assertStale(Messenger asker, PrepareReplica request) {
    assertThatThrownBy(() -> await(asker.request(busId("bus-b"), request, 5_000)))
        .isInstanceOfSatisfying(BoroughException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.STALE_EPOCH));
  }

  @Test
  void theLeadershipGoesToThePreferred() {
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")));
    await().until(() -> nodeId("b").equals(groups.leader(SHARD)));
  }

  /** It would refuse the partitions that the leader has migrated. */
  @Test
  void aNodeWithOlderActorsIsNotMadeLeader() {
    versions.put("a", List.of(new PatternVersion("cart/*", 2)));
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")).withFeatureLevel(FeatureLevel.NEWEST, List.of(A, B)));
    await().until(() -> bus.sent(GroupsRequest.class).size() >= 20);
    assertThat(bus.sent(ReplicaRequest.class)).isEmpty();

    versions.put("b", versions.get("a"));

    await().until(() -> nodeId("b").equals(groups.leader(SHARD)));
  }

  /** It would have to catch up before it served anything: writes would wait for that. */
  @Test
  void aReplicaThatLagsIsNotMadeLeader() {
    groups.followersApplied = 100;
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")));
    await().until(() -> bus.sent(ReplicaRequest.class).size() >= 2); // asked, put off, asked again
    assertThat(bus.sent(TransferLeader.class)).isEmpty();
  }

  /** Its node has just started, and is slow: the shard would be paused for as long as it takes to catch up. */
  @Test
  void aReplicaThatIsFewEntriesButMuchTimeBehindIsMadeLeaderWhenItHasCaughtUp() {
    groups.followersApplied = 4_900;
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")));
    await().until(() -> bus.sent(ReplicaRequest.class).size() >= 13 || !bus.sent(TransferLeader.class).isEmpty());
    assertThat(bus.sent(TransferLeader.class)).isEmpty();

    groups.followersApplied = 4_999; // an idle follower learns of the last commit only by a heartbeat
    await().until(() -> nodeId("b").equals(groups.leader(SHARD)));
  }

  /** A node that needs so long to answer has applied an old index by then, however slow it is. */
  @Test
  void aReplicaThatSaysLateThatItHasCaughtUpIsNotMadeLeader() {
    groups.describing = answer -> vertx.setTimer(600, late -> answer.run());
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")));
    await().until(() -> bus.sent(ReplicaRequest.class).size() >= 2 || !bus.sent(TransferLeader.class).isEmpty());
    assertThat(bus.sent(TransferLeader.class)).isEmpty();
  }

  /** Its node has just started. Counted as failed transfers, such answers put the next one off for up to a minute. */
  @Test
  void aReplicaThatIsNotOpenYetIsAskedAgainSoon() {
    groups.starting = nodeId("b");
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")));
    await().until(() -> bus.sent(ReplicaRequest.class).size() >= 3);
    assertThat(bus.sent(TransferLeader.class)).isEmpty();
  }

  /** Each attempt may cost the shard an election. */
  @Test
  void aHandOverThatFailsIsNotTriedAtTheNextTick() {
    groups.transfersFail = true;
    groups.set(SHARD, "a", "b", "a");
    tell(ring(3, row(SHARD, 3, null, "b", "a")));
    await().until(() -> bus.sent(TransferLeader.class).size() == 1);
    int looks = bus.sent(GroupsRequest.class).size();
    await().until(() -> bus.sent(GroupsRequest.class).size() > looks + 20);
    assertThat(bus.sent(TransferLeader.class)).hasSize(1);
  }

  /** Steps of one shard follow each other; those of others do not wait for it. */
  @Test
  void aStepThatHangsHoldsUpItsOwnShardOnly() {
    groups.set(SHARD, "a", "a");
    groups.set(ShardId.of(2), "a", "a");
    bus.lose((from, to, message) -> message instanceof ChangeGroup change && change.shard().number() == 1);
    tell(ring(2, row(SHARD, 2, new ShardMove(nodeId("b"), null), "a"),
        row(ShardId.of(2), 2, new ShardMove(nodeId("b"), null), "a")));
    await().until(() -> a.routes.ring().shard(ShardId.of(2)).move() == null);
    int looks = bus.sent(GroupsRequest.class).size();
    await().until(() -> bus.sent(GroupsRequest.class).size() > looks + 10);
    assertThat(bus.sent(PrepareReplica.class).stream().filter(prepare -> prepare.shard().number() == 1)).hasSize(1);
    assertThat(a.routes.ring().shard(SHARD).move()).isNotNull();
  }
}
