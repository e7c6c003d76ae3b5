package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static io.borough.verticles.metrics.MetricValues.valueOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.info.NodeState;
import io.borough.options.RaftOptions;
import io.borough.options.StorageOptions;
import io.borough.verticles.FakeBus;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.access.HandshakeGuard;
import io.borough.verticles.access.MessageRefusals;
import io.borough.verticles.raft.peer.PeerAddressRegistry;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.task.TaskFunctions;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import io.borough.verticles.statemachine.task.TaskAttempt;
import io.borough.verticles.storage.RocksStores;
import io.borough.verticles.storage.StorageVerticle;
import io.borough.verticles.storage.rocks.ReadBounds;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.awaitility.Awaitility;

/**
 * A node's Raft and storage parts, and the calls that tests make. No timeout deposes it while it runs, unless it is
 * {@link #deposable}: see {@link ElectionTimers}.
 */
public final class TestNode implements PeerDirectory {
  static final ShardId SHARD = ShardId.of(1);
  static final String PARTITION = "orders";
  static final long CALL_MS = 60_000; // only ends a test that hangs
  private static final long RESEND_MS = 20;

  private final Vertx vertx;
  private final FakeBus bus;
  private final NodeId nodeId;
  private final BusId busId; // the same text
  private final Path folder;
  private final Set<String> outdated = ConcurrentHashMap.newKeySet();
  private final RaftOptions options;
  private final ElectionTimers timers;
  private final List<LeaderHint> claims = new CopyOnWriteArrayList<>();
  private volatile ShardId shard = SHARD;
  private Messenger messenger;
  private RoutingTable routes;
  private RocksStores stores;
  private NodeCertificates certificates;
  private UnaryOperator<ShardStore> wrapping = UnaryOperator.identity();
  private Runnable verifying = () -> { };
  private volatile Consumer<Inbound<FireTimer>> dueTimers = fire -> fire.fail(ErrorCode.NO_HANDLER.failure("none"));
  private volatile Consumer<Inbound<PauseRequests>> pauses = pause -> pause.reply(new Ack()); // nothing open
  private NodeClock clock = NodeClock.SYSTEM;
  private long minFreeBytes;
  private long snapshotBytesPerSecond;
  private boolean impatient;
  private final List<String> audited = new CopyOnWriteArrayList<>();
  private final HandshakeGuard handshakes =
      new HandshakeGuard("raftPort", 64, new AuditLog(audited::add, Ticker.SYSTEM), Ticker.SYSTEM);
  private final MessageRefusals refusals = new MessageRefusals(new AuditLog(audited::add, Ticker.SYSTEM));
  private RaftVerticle raft;
  private String storageId;
  private String raftId;

  static {
    LogWorkers.closeSoon();
  }

  public TestNode(Vertx vertx, FakeBus bus, String name, Path folder, RaftOptions options) {
    this.vertx = vertx;
    this.bus = bus;
    nodeId = new NodeId(name);
    busId = busId(name);
    this.folder = folder;
    this.options = options;
    timers = new ElectionTimers(bus);
  }

  /** Returns the lines of its audit log about refused connections. */
  public List<String> audited() {
    return audited;
  }

  /** Has it want so much room on its disk. */
  TestNode wanting(long bytes) {
    this.minFreeBytes = bytes;
    return this;
  }

  /** Has it take its machine's time from these clocks. */
  TestNode by(NodeClock clock) {
    this.clock = clock;
    return this;
  }

  /** Has the test take the timers that are due. */
  void onTimer(Consumer<Inbound<FireTimer>> taker) {
    dueTimers = taker;
  }

  /** Has the test answer the pauses of requests. */
  void onPause(Consumer<Inbound<PauseRequests>> taker) {
    pauses = taker;
  }

  /** Has it send snapshots no faster than that. */
  TestNode sending(long bytesPerSecond) {
    this.snapshotBytesPerSecond = bytesPerSecond;
    return this;
  }

  /** Has it notice within a second that a snapshot has broken off: Ratis waits until a chunk times out. */
  TestNode impatient() {
    this.impatient = true;
    return this;
  }

  /** Sets whether it loses its leaderships when it is cut off from the other voters, or the machine stalls. */
  void deposable(boolean deposable) {
    timers.setDeposable(deposable);
  }

  /** Has it never stand for election after a timeout, so that it leads only by an election that Borough starts. */
  TestNode withoutElectionTimer() {
    timers.stop();
    return this;
  }

  /** Has the Raft side see each store through something else. */
  TestNode around(UnaryOperator<ShardStore> wrapping) {
    this.wrapping = wrapping;
    return this;
  }

  /** Has it do something before it verifies a snapshot that it sends. */
  TestNode beforeSending(Runnable verifying) {
    this.verifying = verifying;
    return this;
  }

  private ShardStores wrapped() {
    return new FaultyStores(stores, store -> wrapping.apply(store), () -> verifying.run());
  }

  /** Has it use certificates, which the caller closes. */
  TestNode securedBy(NodeCertificates certificates) {
    this.certificates = certificates;
    return this;
  }

  public static RaftOptions options() {
    return new RaftOptions().setElectionTimeoutMs(400).setMaxEntryBytes(256 * 1024).setFsync(false);
  }

  public TestNode start() {
    return start(0);
  }

  TestNode start(int port) {
    messenger = bus.node(busId);
    messenger.handle(new MessageDispatcher(Service.HANDLER)
        .on(FireTimer.class, fire -> dueTimers.accept(fire))
        .on(PauseRequests.class, pause -> pauses.accept(pause)));
    stores = new RocksStores(new StorageOptions());
    routes = new RoutingTable(busId, Ticker.SYSTEM);
    routes.onLeader(claims::add);
    raft = new RaftVerticle(
        new RaftConfig(nodeId, peerId(nodeId), "127.0.0.1", port, folder, options, minFreeBytes, 0,
            snapshotBytesPerSecond, certificates, () -> FeatureLevel.NEWEST, messenger.ticker(), clock, handshakes,
            refusals),
        messenger, wrapped(), this, routes, new ShardFeatures.Setup(new IdleCourier(),
            new TaskFunctions(name -> null, name -> false,
                (task, leads) -> TaskAttempt.of(Future.failedFuture("no tasks run here")), () -> false,
                List::of, () -> Future.succeededFuture(TaskSettings.NONE), () -> null)));
    try {
      storageId = await(vertx.deployVerticle(new StorageVerticle(messenger, stores, new StorageOptions(),
          new ReadBounds(1 << 22, 24))));
      raftId = await(vertx.deployVerticle(raft));
      timers.begin(raft.server().elections().server());
      if (impatient) { // Ratis reads this when it begins to send to a follower
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(
            raft.server().elections().server().getProperties(), TimeDuration.valueOf(400, TimeUnit.MILLISECONDS));
      }
      PeerAddressRegistry.put(peerId(nodeId), "127.0.0.1", raft.raftPort());
    } catch (BoroughException e) {
      stop();
      throw e;
    }
    return this;
  }

  /** Directs its calls to another shard from now on. */
  void use(ShardId next) {
    shard = next;
  }

  /** Returns the shard to which its calls go. */
  ShardId shard() {
    return shard;
  }

  /** Has it know a ring. */
  void learn(Ring ring) {
    routes.setRing(ring);
  }

  /** Prepares it for its stop. */
  Future<Void> retire() {
    return raft.shards().retire(20_000);
  }

  public void stop() {
    stopAll(List.of(this));
  }

  /** Stops nodes at the same time: each waits for threads of Ratis. */
  static void stopAll(List<TestNode> nodes) {
    nodes.forEach(node -> node.timers.end());
    await(Future.join(nodes.stream().filter(node -> node.raftId != null)
        .map(node -> node.vertx.undeploy(node.raftId)).toList()));
    await(Future.join(nodes.stream().filter(node -> node.storageId != null)
        .map(node -> node.vertx.undeploy(node.storageId)).toList()));
    nodes.forEach(TestNode::leave);
  }

  private void leave() {
    raftId = null;
    if (storageId != null) {
      storageId = null;
      stores.close();
    }
    bus.kill(busId);
  }

  public static String peerId(NodeId nodeId) {
    return nodeId + "-i";
  }

  @Override
  public BusId busIdOf(String peerId) {
    BusId node = peerId.matches("[\\w-]+-.") ? new BusId(peerId.substring(0, peerId.length() - 2)) : null;
    return node != null && bus.has(node) ? node : null;
  }

  @Override
  public boolean isOutdated(String peerId) {
    return outdated.contains(peerId);
  }

  /** Returns the peers whose data folders this node takes for outdated, for the test to change. */
  public Set<String> outdated() {
    return outdated;
  }

  public long refusedMessages() {
    return refusals.count();
  }

  long differing() {
    return valueOf(raft, "borough.replicas.differing");
  }

  long damagedTables() {
    return valueOf(stores, "borough.storage.damaged.total");
  }

  /** Makes RocksDB refuse every write, or take writes again. */
  public void refuseStoreWrites(boolean refuses) {
    stores.settings().writes().setSync(refuses); // which RocksDB refuses without its log
  }

  public long failedReplicas() {
    return valueOf(raft, "borough.replicas.failed.total");
  }

  /** Returns one of the counts of its shared streams: requests, entries or fallbacks. */
  long shared(String count) {
    return valueOf(raft, "borough.raft.shared." + count + ".total");
  }

  /** Has Ratis's own senders send all its entries. */
  void closeSharedStreams() {
    raft.server().streams().close();
  }

  void redial(String peerId) {
    raft.server().redial(peerId);
  }

  long snapshotBytesSent() {
    return valueOf(raft, "borough.snapshots.sent.bytes");
  }

  long snapshotBytesSpared() {
    return valueOf(raft, "borough.snapshots.spared.bytes");
  }

  public NodeId nodeId() {
    return nodeId;
  }

  public RingNode row() {
    return new RingNode(nodeId, "i", "127.0.0.1", 1, 1, raft.raftPort(), -1, "", 1, NodeState.UP);
  }

  /** Every claim to the shard's leadership that this node has noted, in its order. */
  List<LeaderHint> claims() {
    return claims.stream().filter(claim -> claim.shard().equals(shard)).toList();
  }

  /** The id of the node that leads as far as this node knows, or null. */
  NodeId knownLeader() {
    LeaderHint leader = routes.leaderOf(shard);
    return leader == null ? null : leader.nodeId();
  }

  public void open(UUID group, TestNode... founders) {
    call(new OpenGroup(shard, group, List.of(founders).stream().map(TestNode::row).toList()));
  }

  void change(List<TestNode> expected, List<TestNode> next) {
    await(messenger.request(busId, new ChangeGroup(shard, expected.stream().map(TestNode::nodeId).toList(),
        next.stream().map(TestNode::row).toList()), CALL_MS));
  }

  /** Makes the others voters, one after the other, of a group that this node alone holds and leads. */
  void grow(UUID group, TestNode... others) {
    List<TestNode> voters = List.of(this);
    for (TestNode other : others) {
      List<TestNode> next = Stream.concat(voters.stream(), Stream.of(other)).toList();
      other.open(group);
      change(voters, next);
      voters = next;
    }
  }

  /** Has whichever of the others leads hand the shard over, until this node leads: a hand-over has a time limit. */
  void takeOverFrom(TestNode... others) {
    Awaitility.await().atMost(Duration.ofMillis(CALL_MS)).ignoreExceptionsInstanceOf(BoroughException.class)
        .until(() -> {
          Stream.of(others).filter(other -> other != this && other.leads())
              .forEach(leader -> leader.call(new TransferLeader(shard, nodeId)));
          return leads();
        });
  }

  public GroupState state() {
    return (GroupState) call(new ReplicaRequest(shard));
  }

  /** Returns Ratis's replica of the only open group. */
  RaftServer.Division division() {
    return raft.server().divisions().get(0);
  }

  public boolean leads() {
    return state().ready();
  }

  public Future<WriteReply> put(String key, String value) {
    return write(Command.of(PARTITION, new Mutation.Put(Buffer.buffer(key), Buffer.buffer(value))), CALL_MS);
  }

  Future<WriteReply> putIf(String key, String value, long revision) {
    return write(new Command(PARTITION, 0, List.of(new Condition(Buffer.buffer(key), revision)),
        List.of(new Mutation.Put(Buffer.buffer(key), Buffer.buffer(value)))), CALL_MS);
  }

  Future<WriteReply> write(Command command, long timeoutMs) {
    return write(new WriteRequest(shard, null, command.toBytes()), timeoutMs);
  }

  /** After a stall a leader refuses writes until it has heard its followers. Such a write is sent again. */
  private Future<WriteReply> write(WriteRequest request, long timeoutMs) {
    return messenger.<WriteReply>request(busId, request, timeoutMs).recover(failure ->
        !timers.isDeposable() && timeoutMs > RESEND_MS && failure.toString().contains("cannot reach a majority")
            ? vertx.timer(RESEND_MS).compose(later -> write(request, timeoutMs - RESEND_MS))
            : Future.failedFuture(failure));
  }

  Future<ReadReply> read(String key, boolean local, long timeoutMs) {
    return messenger.request(busId, new ReadRequest(shard, local, PARTITION, List.of(Buffer.buffer(key))), timeoutMs);
  }

  public String get(String key) {
    return text(await(read(key, false, CALL_MS)));
  }

  String getLocal(String key) {
    return text(await(read(key, true, CALL_MS)));
  }

  /** Returns the values that this node's replica has of some keys, by one read; null for an absent key. */
  List<Buffer> getLocal(List<String> keys) {
    ReadRequest read = new ReadRequest(shard, true, PARTITION, keys.stream().map(Buffer::buffer).toList());
    return await(messenger.<ReadReply>request(busId, read, CALL_MS)).found().stream().map(each -> each.value())
        .toList();
  }

  static String text(ReadReply reply) {
    Buffer value = reply.found().get(0).value();
    return value == null ? null : value.toString();
  }

  public WireMessage call(WireMessage message) {
    return await(answer(message));
  }

  Future<WireMessage> answer(WireMessage message) {
    return answer(message, CALL_MS);
  }

  Future<WireMessage> answer(WireMessage message, long timeoutMs) {
    return messenger.request(busId, message, timeoutMs);
  }

  /** Sends a message to another node, and waits for its reply. */
  void tell(TestNode other, WireMessage message) {
    await(messenger.request(other.busId, message, CALL_MS));
  }

  /** Returns the setting of a timer without a payload. */
  public static Mutation timer(String id, long atMs) {
    PayloadParts nothing = new PayloadParts(BodyCodec.KIND_NULL, "", Buffer.buffer(), List.of(), List.of());
    return new Mutation.SetTimer(Buffer.buffer(id), new StoredTimer(0, 0, 0, null, nothing).toBuffer(), atMs);
  }
}
