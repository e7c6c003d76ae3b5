package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static io.borough.verticles.metrics.MetricValues.valueOf;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.DeadlockMessages.HeldWriteReply;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.ReadTurnRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.wire.WireMessage;
import io.borough.info.NodeState;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.AdjustableTicker;
import io.borough.testing.RunningTime;
import io.borough.verticles.TestInbound;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.handler.Deployment;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.HandlerPool;
import io.borough.verticles.handler.RequestDispatcherVerticle;
import io.borough.verticles.handler.actor.ActorVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** A node that leads its only shard and has actors, and whose Raft group answers when the test wants it to. */
final class ActorNode implements AutoCloseable {
  static final String PATTERN = "actor-*";
  static final long NOW_MS = 1_000_000;

  final AdjustableTicker ticker = new AdjustableTicker();
  final ClientRuntime client = new ClientRuntime(new BoroughOptions(), ticker, NodeClock.SYSTEM);
  final Queue<Inbound<WriteRequest>> writes = new ConcurrentLinkedQueue<>();
  final Queue<Inbound<ConfirmReads>> questions = new ConcurrentLinkedQueue<>();
  final Queue<Inbound<ScanOpen>> scans = new ConcurrentLinkedQueue<>();
  final AtomicInteger pipelines = new AtomicInteger(); // of turns, for which the gate was asked
  final AtomicInteger closedGates = new AtomicInteger(); // these, less those ended by EndTurn
  final AtomicInteger storeReads = new AtomicInteger(); // by actors
  volatile long directWrite; // the number of the last one
  volatile boolean holdsDirectWrite; // at the gate
  volatile boolean answersReads = true; // also those by which a turn without writes confirms the leadership
  volatile String stored; // the value of every key
  final DeploymentRegistry turns;
  final HandlerPool handlers = new HandlerPool(RunningTime.TICKER);
  final TurnMetrics metrics;
  final AtomicLong revision = new AtomicLong(1);
  final Deployment.Actors kind;
  private final Vertx vertx;
  private final String deployment;

  ActorNode(Vertx vertx, Supplier<? extends PartitionActor> actors) {
    this(vertx, actors, new DeploymentOptions());
  }

  ActorNode(Vertx vertx, Supplier<? extends PartitionActor> actors, DeploymentOptions options) {
    this(vertx, actors, options, 100);
  }

  ActorNode(Vertx vertx, Supplier<? extends PartitionActor> actors, DeploymentOptions options, int maxOpen) {
    this(vertx, actors, options, maxOpen, RunningTime.TICKER);
  }

  /** Starts a node whose actors have the heap of a ticker's environment. */
  ActorNode(Vertx vertx, Supplier<? extends PartitionActor> actors, DeploymentOptions options, int maxOpen,
      Ticker ofActors) {
    this.vertx = vertx;
    this.turns = new DeploymentRegistry(ofActors);
    await(client.open(vertx, "c1"));
    RingNode self = new RingNode(nodeId("n1"), "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP,
        FeatureLevel.NEWEST);
    client.membership().setSelf(new NodeAnnouncement(client.messenger().busId(), true, self, "c1", List.of(), false));
    client.routes().setRing(Ring.founded("borough", "c1", self, UUID.randomUUID(), 1, UUID::randomUUID));
    lead(7);
    metrics = turns.metrics();
    turns.onChange(client.membership()::setPatterns);
    await(vertx.deployVerticle(new RequestDispatcherVerticle(client.handlerHost(), client.membership(),
        client.routes(), shard -> null, nodeId("n1"), handlers, turns, new RequestLimit(100, 0),
        vertx::getOrCreateContext)));
    kind = turns.addActors(PATTERN, actors, 1);
    deployment = await(vertx.deployVerticle(new ActorVerticle(client.handlerHost(), turns, kind,
        new ActorOptions(options), new RequestLimit(maxOpen, 0)), options));
    await(client.messenger().handle(new MessageDispatcher(Service.RAFT)
        .on(BeginTurn.class, begin -> {
          closedGates.incrementAndGet();
          pipelines.incrementAndGet();
          begin.reply(new TurnBegun(1, directWrite, NOW_MS, NOW_MS, revision.get()));
        })
        .on(EndTurn.class, end -> {
          closedGates.decrementAndGet();
          end.reply(new Ack());
        })
        .on(HeldWriteRequest.class, asked -> asked.reply(new HeldWriteReply(holdsDirectWrite)))
        .on(ScanOpen.class, scans::add)
        .on(ReadRequest.class, this::answer)
        .on(WriteRequest.class, this::queue)
        .on(ConfirmReads.class, questions::add)));
    Awaitility.await().until(() -> client.membership().turnsOf("actor-a") != null);
  }

  /** Leaves a write to the test. Its answer can only raise the revision, as in a real shard. */
  private void queue(Inbound<WriteRequest> write) {
    Promise<WireMessage> answer = Promise.promise();
    answer.future().map(WriteReply.class::cast).onComplete(
        applied -> write.reply(new WriteReply(revision.accumulateAndGet(applied.revision(), Math::max))),
        cause -> write.fail(Failures.of(cause)));
    writes.add(new TestInbound<>(write.message(), write.from(), write.deadlineNanos(), answer, write.ticker()));
  }

  private void answer(Inbound<ReadRequest> read) {
    if (!answersReads) {
      return;
    }
    List<Buffer> keys = read.message().keys();
    storeReads.addAndGet(keys.isEmpty() || keys.equals(List.of(StoredVersion.KEY)) ? 0 : 1);
    read.reply(new ReadReply(
        keys.stream().map(key -> new ReadResult(stored == null ? null : Buffer.buffer(stored), 1)).toList()));
  }

  /** Stops the node's ticker, so that a stall of the test ends no pipeline of turns. */
  void freezeTime() {
    ticker.freeze();
  }

  void lead(long term) {
    client.routes().setLeader(new LeaderHint(ShardId.of(1), nodeId("n1"), term));
  }

  void loseLeadership() {
    client.routes().removeLeader(ShardId.of(1), nodeId("n1"), 7);
  }

  void undeploy() {
    await(vertx.undeploy(deployment));
  }

  Future<Payload> turn(String body) {
    return client.request("actor-a", Payload.of(body), new RequestOptions());
  }

  Future<Payload> read(String body) {
    return client.request("actor-a", Payload.of(body), new RequestOptions().setRead(true));
  }

  /** Sends a request without a body that is not sent again, whatever its failure. */
  Future<?> sendOnce(String partition, boolean read, long timeoutMs) {
    PayloadParts nothing = new PayloadParts(BodyCodec.KIND_NULL, "", Buffer.buffer(), List.of(), List.of());
    HandlerRequest request = new HandlerRequest(ShardId.of(1), partition, nothing,
        Buffer.buffer(UUID.randomUUID().toString()), false, true, List.of(), 7);
    return client.messenger().request(client.messenger().busId(), read ? new ReadTurnRequest(request) : request,
        timeoutMs);
  }

  /** Waits for a request to fail. */
  static ErrorCode failureOf(Future<?> request) {
    Awaitility.await().until(request::failed);
    return Failures.of(request.cause()).code();
  }

  /** Sends a request whose caller soon waits no longer, until the actor has taken it. */
  Future<Payload> impatient(String body, boolean read, Queue<?> taken) {
    if (read) {
      ticker.countStalls(); // after a stall the read's timer would otherwise fire before its deadline
    }
    while (true) {
      Future<Payload> request = client.request("actor-a", Payload.of(body),
          new RequestOptions().setRead(read).setTimeoutMs(200));
      Awaitility.await().until(() -> !taken.isEmpty() || request.isComplete());
      if (!taken.isEmpty()) {
        return request;
      }
    }
  }

  static <T> T take(Queue<T> queue) {
    Awaitility.await().until(() -> !queue.isEmpty());
    return queue.remove();
  }

  /** Applies writes and answers the questions whether reads are current, until a request has its reply. */
  Payload answered(Future<Payload> request) {
    answerUntil(request::isComplete);
    return await(request);
  }

  void answerUntil(BooleanSupplier condition) {
    Awaitility.await().until(() -> {
      for (Inbound<WriteRequest> write = writes.poll(); write != null; write = writes.poll()) {
        write.reply(new WriteReply(2));
      }
      for (Inbound<ConfirmReads> asked = questions.poll(); asked != null; asked = questions.poll()) {
        asked.reply(new ReadsConfirmed(Collections.nCopies(asked.message().partitions().size(), directWrite)));
      }
      return condition.getAsBoolean();
    });
  }

  @Override
  public void close() {
    await(client.close());
  }

  /** Returns the value of a metric of the actors, whose name is given without "borough.". */
  long metric(String name) {
    return valueOf(metrics, "borough." + name);
  }
}
