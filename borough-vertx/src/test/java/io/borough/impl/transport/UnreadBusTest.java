package io.borough.impl.transport;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StreamMessages.StreamData;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireMessage;
import io.borough.info.NodeState;
import io.borough.options.StreamOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A process on a clustered event bus that sends and does not read, at a node with the budget of a heap of 64 MiB. */
@NodeTest
class UnreadBusTest {
  private static final int MIB = 1 << 20;
  private static final long TIMEOUT_MS = 60_000;
  private static final PropertyRequest ASK = new PropertyRequest(ShardId.of(1), "what");
  private static final PropertyReply ANSWER = new PropertyReply("x".repeat(900));
  private static final WriteRequest LARGE = new WriteRequest(ShardId.of(1), null, new byte[MIB]);
  private static final StreamData CHUNK = new StreamData(1, 0, Buffer.buffer(new byte[MIB]));
  private static final StreamOptions PATIENT = new StreamOptions().setIdleTimeoutMs(120_000).setPingMs(30_000);
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static VertxCluster cluster = new VertxCluster();

  private static StalledPort port;
  private static Vertx here;
  private static Vertx deaf;

  private final String name = "unread" + NAMES.incrementAndGet();
  private final ByteBudget budget = new ByteBudget(16 * MIB);
  private final List<FrameMessenger> messengers = new ArrayList<>();
  private final List<Membership> memberships = new ArrayList<>();
  private final AtomicInteger marks = new AtomicInteger();
  private FrameMessenger node;
  private Membership members;
  private FrameMessenger healthy; // a client in another process than the one that does not read
  private FrameMessenger paused; // a client in the process that does not read
  private long lastLinkId;

  @BeforeAll
  static void startCluster() throws IOException {
    port = new StalledPort();
    here = cluster.start(new EventBusOptions().setPort(0).setClusterPingInterval(3_600_000) // no pong comes back
        .setSendBufferSize(64 << 10)); // a buffer that the kernel sizes may take what a test leaves unread
    deaf = cluster.start(port.options());
  }

  @AfterAll
  static void closePort() throws IOException {
    port.close();
  }

  @BeforeEach
  void open() {
    node = messenger(here, budget);
    members = announce(here, node);
    await(node.handle(OneHandler.of(Service.STORAGE, inbound -> {
      if (inbound.message() instanceof ScanClose) {
        marks.incrementAndGet();
      } else {
        inbound.reply(ANSWER);
      }
    })));
    await(node.handle(OneHandler.of(Service.RAFT, inbound -> inbound.reply(ANSWER))));
    healthy = messenger(here, ByteBudget.ofHeap());
    paused = messenger(deaf, ByteBudget.ofHeap());
    await(ask(paused, ASK));
    port.stall();
  }

  @AfterEach
  void close() {
    port.resume();
    until(() -> budget.reserved() == 0);
    memberships.forEach(membership -> await(membership.close()));
    messengers.forEach(messenger -> await(messenger.close()));
  }

  private FrameMessenger messenger(Vertx vertx, ByteBudget bytes) {
    messengers.add(
        await(FrameMessenger.open(vertx, new BusCarrier((VertxInternal) vertx, name), "c1", PATIENT, bytes,
        Ticker.SYSTEM)));
    return messengers.get(messengers.size() - 1);
  }

  private Membership announce(Vertx vertx, FrameMessenger dataNode) {
    Membership membership = await(Membership.open(vertx, dataNode));
    memberships.add(membership);
    membership.setSelf(announcement(dataNode.busId(), true, "c1"));
    return membership;
  }

  private FrameMessenger dataNode(Vertx vertx) {
    FrameMessenger other = messenger(vertx, ByteBudget.ofHeap());
    announce(vertx, other);
    until(() -> members.byBusId(other.busId()) != null);
    return other;
  }

  private static NodeAnnouncement announcement(BusId id, boolean data, String clusterId) {
    RingNode place = new RingNode(nodeId("n" + NAMES.incrementAndGet()), "i", "h", 1, 2, 3, -1, "", 1, NodeState.UP,
        FeatureLevel.NEWEST);
    return new NodeAnnouncement(id, data, place, clusterId, List.of(), true);
  }

  private Future<WireMessage> ask(FrameMessenger from, WireMessage message) {
    return from.request(node.busId(), message, TIMEOUT_MS);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(1)).atMost(Duration.ofMillis(TIMEOUT_MS / 2)).until(condition);
  }

  private BusId deafId(int number) {
    return new BusId(paused.busId().instance() + "." + number);
  }

  /** Has the frames for a bus id sent to the process that does not read. */
  private BusId listen(BusId id) {
    await(deaf.eventBus().consumer(((BusCarrier) node.carrier()).addressOf(id), frame -> { }).completion());
    return id;
  }

  private void send(BusId from, Consumer<FrameWriter> contents) {
    FrameWriter frame = new FrameWriter(from, ++lastLinkId, 0, 0);
    contents.accept(frame);
    deaf.eventBus().send(((BusCarrier) node.carrier()).addressOf(node.busId()),
        frame.toFrame(ClusterIdentity.keyOf("c1")), new DeliveryOptions().setCodecName(Frame.Codec.NAME));
  }

  /** Waits until the node has read and answered all that the process has sent. */
  private void settle() {
    int before = marks.get();
    paused.send(node.busId(), new ScanClose(1));
    until(() -> marks.get() > before);
    await(ask(healthy, ASK));
  }

  /** Asks for twice the budget in small replies, with 450 KB for each of 72 bus ids. */
  private void flood(IntFunction<BusId> ids, Consumer<BusId> afterEach) {
    for (int round = 0; round < 72; round++) {
      BusId id = ids.apply(round);
      send(id, frame -> {
        for (int call = 0; call < 500; call++) {
          frame.call(call, TIMEOUT_MS, ASK);
        }
      });
      settle();
      afterEach.accept(id);
      assertThat(budget.reserved()).isLessThanOrEqualTo(budget.maxBytes() / 2 + MIB);
    }
    assertThat(budget.reserved()).as("the process has not read").isGreaterThan(budget.maxBytes() / 4);
  }

  @Test
  void theIdsOfAProcessShareOneBoundAndLeaveRoomForNodesAndOtherClients() {
    FrameMessenger other = dataNode(here);
    flood(round -> listen(deafId(round)), id -> { });
    await(ask(other, LARGE));
    await(ask(healthy, LARGE));
  }

  @Test
  void aClientThatIsGivenUpAndComesBackKeepsItsBound() {
    BusId id = listen(deafId(0));
    flood(round -> id, same -> send(same, FrameWriter::bye));
  }

  /** Nothing ties the process in a bus id to the process that listens at the id's address. */
  @Test
  void idsOfInventedProcessesShareOneBound() {
    flood(round -> listen(new BusId("invented" + round + ".1")), id -> { });
  }

  @Test
  void aClientThatIsBehindIsRefusedBeforeItLosesAnything() {
    for (int i = 0; budget.reserved() < 6 * MIB + MIB / 2; i++) {
      node.send(listen(deafId(i)), new StreamData(1, 0, Buffer.buffer(new byte[MIB / 2])));
      settle();
    }
    Future<WireMessage> call = ask(paused, ASK);
    settle();
    port.resume();
    until(call::isComplete);
    assertThat(call.cause()).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.OVERLOADED));
  }

  @Test
  void largeRepliesWithoutRoomCostAClientOnlyTheirOwnCalls() {
    List<Inbound<?>> open = new CopyOnWriteArrayList<>();
    await(node.handle(OneHandler.of(Service.HANDLER, open::add)));
    Future<WireMessage> last = ask(paused, MessageSamples.of(MessageType.HANDLER_REQUEST));
    for (int i = 0; i < 20; i++) {
      ask(paused, MessageSamples.of(MessageType.HANDLER_REQUEST));
    }
    settle();
    until(() -> open.size() == 21);
    PayloadParts large =
        new PayloadParts(BodyCodec.KIND_BUFFER, "", Buffer.buffer(new byte[MIB]), List.of(), List.of());
    open.subList(1, 21).forEach(call -> call.reply(new HandlerReply(large)));
    open.get(0).reply(new Ack());
    settle();
    port.resume();
    await(last);
  }

  /** The second client has not received a frame yet, so that it cannot tell a gap from a beginning. */
  @Test
  void clientsHearOfTheirLossWhenTheyReadAgain() {
    List<BusId> broken = new CopyOnWriteArrayList<>();
    paused.onLinkBroken(broken::add);
    FrameMessenger late = messenger(deaf, ByteBudget.ofHeap());
    for (int i = 0; i < 24; i++) {
      node.send(paused.busId(), CHUNK);
      settle();
    }
    for (int i = 0; i < 2; i++) {
      node.send(late.busId(), CHUNK);
    }
    settle();
    assertThat(budget.reserved()).isLessThanOrEqualTo(budget.maxBytes() / 2 + MIB);
    List<Future<WireMessage>> calls = List.of(ask(paused, ASK), ask(late, ASK));
    late.send(node.busId(), new ScanClose(1));
    until(() -> marks.get() == 26);
    settle();

    port.resume();
    until(() -> calls.stream().allMatch(Future::isComplete) && broken.contains(node.busId()));
    assertThat(calls).map(call -> ((BoroughException) call.cause()).code()).containsOnly(ErrorCode.CONNECTION_LOST);
    until(() -> ask(paused, ASK).map(true).otherwise(false).await());
  }

  /** It is sent more than all clients may leave unread, also after it was given up and is no member. */
  @Test
  void aDataNodeThatPausesLosesNothing() {
    FrameMessenger other = dataNode(deaf);
    AtomicInteger received = new AtomicInteger();
    await(other.handle(OneHandler.of(Service.STREAM, inbound -> received.incrementAndGet())));
    await(memberships.remove(1).close());
    node.disconnect(other.busId(), "it was silent");
    for (int i = 0; i < 20; i++) {
      node.send(other.busId(), CHUNK);
    }
    until(() -> budget.reserved() > 13 * MIB);
    port.resume();
    until(() -> received.get() == 20);
  }

  /** A node's bus id is free for any client once the node's process has left. */
  @Test
  void theBusIdOfANodeThatHasLeftHasTheBoundOfAClient() {
    BusId former = listen(new BusId("left.1"));
    node.addDataNode(former);
    await(ask(healthy, ASK));
    Set<String> before = node.nodes();
    until(() -> node.nodes() != before); // the processes were listed again
    flood(round -> former, same -> send(same, FrameWriter::bye));
  }

  /** The node answers each announcement, for which it makes a connection. */
  @Test
  void theAnnouncementsOfOneProcessLeaveRoomForOtherClients() {
    BusId first = listen(deafId(0));
    for (int i = 1; i <= 300; i++) {
      BusId id = listen(deafId(i));
      send(first, frame -> frame.oneWay(announcement(id, false, "c1")));
    }
    send(first, frame -> frame.oneWay(announcement(healthy.busId(), false, "c1")));
    until(() -> members.byBusId(healthy.busId()) != null);
    settle();
    assertThat(members.all()).hasSize(256 + 2);

    long refused = node.refusals().count();
    send(deafId(300), FrameWriter::ping);
    settle();
    assertThat(node.refusals().count()).as("no connection was made for the last id").isEqualTo(refused + 1);
    await(ask(messenger(here, ByteBudget.ofHeap()), ASK));
  }

  /** What is published waits for each process that does not read, and is in no budget. */
  @Test
  void clientsOfOtherClustersDoNotMakeTheNodePublishAgainAndAgain() {
    AtomicInteger published = new AtomicInteger();
    await(here.eventBus().consumer("borough." + name + ".hello." + NodeAnnouncement.VERSION,
        message -> published.incrementAndGet()).completion());
    send(listen(deafId(0)), frame -> {
      for (int i = 1; i <= 1_000; i++) {
        frame.oneWay(announcement(deafId(i), false, "c2"));
      }
      frame.oneWay(announcement(healthy.busId(), false, "c1"));
    });
    until(() -> members.byBusId(healthy.busId()) != null);
    settle();
    assertThat(published).hasValueLessThan(100);
  }

  /** A bus id is kept in several tables, and is in the address of each frame that waits. */
  @Test
  void aVeryLongBusIdIsRefused() {
    send(new BusId(deafId(0) + "0".repeat(10_000)), FrameWriter::ping);
    settle();
    assertThat(node.refusals().count()).isEqualTo(1);
  }
}
