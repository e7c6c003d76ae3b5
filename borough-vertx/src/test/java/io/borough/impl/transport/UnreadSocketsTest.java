package io.borough.impl.transport;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.frame.Announcements;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.socket.RawPeer;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Peers whose sockets stay open and are not read, at a node with the budget of a heap of 64 MiB. */
@UnitTest
class UnreadSocketsTest {
  private static final int MIB = 1 << 20;
  private static final PropertyRequest ASK = new PropertyRequest(ShardId.of(1), "what");
  private static final WriteRequest LARGE = new WriteRequest(ShardId.of(1), null, new byte[MIB]);

  private final SocketNetwork network = new SocketNetwork();
  private final ByteBudget budget = new ByteBudget(16 * MIB);
  private final List<BusId> gone = new CopyOnWriteArrayList<>();
  private final AtomicInteger served = new AtomicInteger();
  private FrameMessenger node;

  @AfterEach
  void stop() {
    await(node.close());
    network.close();
  }

  private void open(StreamOptions options, Consumer<Inbound<?>> answer) {
    Vertx vertx = network.start();
    node =
        await(FrameMessenger.open(vertx, network.carrier((VertxInternal) vertx), "c1", options, budget, Ticker.SYSTEM));
    node.onPeerLost(gone::add);
    await(node.handle(OneHandler.of(Service.STORAGE, inbound -> {
      answer.accept(inbound);
      served.incrementAndGet();
    })));
  }

  private RawPeer connect(String name) throws IOException {
    RawPeer peer = new RawPeer(node, name);
    assertThat(peer.connectAll()).isTrue();
    until(peer, () -> node.nodes().contains(peer.id().instance()));
    return peer;
  }

  /** Waits while the peer sends signs of life. */
  private static void until(RawPeer peer, Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(2)).until(() -> {
      peer.alive();
      return condition.call();
    });
  }

  private static void call(RawPeer peer, int count) {
    FrameWriter frame = peer.frame();
    for (int i = 0; i < count; i++) {
      frame.call(i, 20_000, ASK);
    }
    peer.send(0, frame);
  }

  @Test
  void aPeerThatReadsNoSmallRepliesIsDisconnectedBeforeItHasTheBudget() throws IOException {
    open(new StreamOptions(), inbound -> inbound.reply(new PropertyReply("x".repeat(900))));
    askWithoutReading();
  }

  @Test
  void aPeerThatReadsNoFailuresIsDisconnectedBeforeItHasTheBudget() throws IOException {
    open(new StreamOptions(), inbound -> inbound.fail(ErrorCode.INTERNAL.failure("x".repeat(900))));
    askWithoutReading();
  }

  private void askWithoutReading() throws IOException {
    try (RawPeer peer = connect("deaf")) {
      until(peer, () -> {
        assertThat(budget.reserved()).isLessThan(budget.maxBytes());
        call(peer, 500);
        return gone.contains(peer.id());
      });
      assertThat(node.refusals().count()).isPositive();
      Awaitility.await().until(() -> budget.reserved() == 0);
    }
  }

  /** Each of these stays below the bound of one peer. */
  @Test
  void manyPeersThatDoNotReadShareOneBound() throws IOException {
    open(new StreamOptions().setIdleTimeoutMs(60_000), inbound -> inbound.reply(new PropertyReply("x".repeat(900))));
    try (RawPeer a = connect("a"); RawPeer b = connect("b"); RawPeer c = connect("c"); RawPeer d = connect("d")) {
      List<RawPeer> peers = List.of(a, b, c, d);
      AtomicInteger sent = new AtomicInteger();
      until(a, () -> {
        peers.forEach(RawPeer::alive);
        if (sent.getAndAdd(250) < 12_000) {
          peers.forEach(peer -> call(peer, 250));
        }
        return !gone.isEmpty();
      });
    }
  }

  /** The answers to these calls are more than the budget, and refusals are small. */
  @Test
  void aPeerThatIsBehindWithItsRepliesIsRefusedAndStaysConnected() throws IOException {
    open(new StreamOptions(), inbound -> inbound.reply(new PropertyReply("x".repeat(900))));
    try (RawPeer peer = connect("deaf")) {
      long share = budget.maxBytes() / 4;
      int sent = 0;
      while (served.get() == sent && sent < 20_000) {
        call(peer, 500);
        sent += 500;
        int all = sent;
        until(peer, () -> served.get() == all || budget.reserved() > share - MIB / 8);
      }
      for (; sent < 20_000; sent += 500) {
        long before = budget.reserved();
        call(peer, 500);
        until(peer, () -> budget.reserved() != before);
      }
      readAll(peer);
      assertThat(served.get()).isLessThan(sent);
    }
  }

  /** What this node sends of its own accord has bounds of its own, and says nothing against the peer. */
  @Test
  void aPeerThatPausesUnderLargeMessagesStaysConnected() throws IOException {
    open(new StreamOptions(), inbound -> inbound.reply(new PropertyReply("x")));
    try (RawPeer peer = connect("deaf")) {
      for (int i = 0; i < 20; i++) {
        node.send(peer.id(), LARGE);
      }
      until(peer, () -> budget.reserved() > 12 * MIB);
      call(peer, 100);
      until(peer, () -> served.get() == 100);
      while (budget.reserved() > MIB) {
        assertThat(peer.read(Lane.DATA.ordinal())).isPositive();
      }
      assertThat(gone).isEmpty();
    }
  }

  /** A failure in place of a small reply would save no memory, and leave the caller with an unknown outcome. */
  @Test
  void smallRepliesAreSentBehindMoreThanALaneTakesOfOtherMessages() throws IOException {
    ReadReply small = new ReadReply(List.of(new ReadResult(Buffer.buffer(new byte[500]), 1)));
    open(new StreamOptions(), inbound -> inbound.reply(small));
    try (RawPeer peer = connect("deaf")) {
      WriteRequest huge = new WriteRequest(ShardId.of(1), null, new byte[14 * MIB]); // more than a socket holds
      node.send(peer.id(), huge);
      node.send(peer.id(), huge);
      until(peer, () -> budget.reserved() > 28 * MIB);
      call(peer, 500);
      until(peer, () -> budget.reserved() > 28 * MIB + 500 * 500);
    }
  }

  private void readAll(RawPeer peer) throws IOException {
    while (budget.reserved() > 0) {
      peer.alive();
      assertThat(peer.read(0)).isPositive();
    }
    assertThat(gone).isEmpty();
  }

  /** Otherwise a few peers that each stay below the bound would have the whole budget for good. */
  @Test
  void aPeerThatTakesNothingForLongLosesItsBytesWhenTheyAreNeeded() throws IOException {
    open(new StreamOptions().setPingMs(100).setIdleTimeoutMs(500), inbound -> { });
    try (RawPeer peer = connect("deaf")) {
      for (int i = 0; i < 14; i++) {
        node.send(peer.id(), LARGE);
      }
      until(peer, () -> gone.contains(peer.id()));
      Awaitility.await().until(() -> budget.reserved() == 0);
    }
  }

  /** After a BYE the node forgets the peer, whose next frame would begin with an empty account, again and again. */
  @Test
  void aPeerThatSaysByeLeavesNoFramesBehind() throws IOException {
    open(new StreamOptions(), inbound -> { });
    try (RawPeer peer = connect("deaf")) {
      for (int i = 0; i < 14; i++) {
        node.send(peer.id(), LARGE);
      }
      until(peer, () -> budget.reserved() > 6 * MIB);
      for (Lane lane : Lane.values()) {
        FrameWriter frame = peer.frame();
        frame.bye();
        peer.send(lane.ordinal(), frame);
      }
      until(peer, () -> gone.contains(peer.id()) && budget.reserved() == 0);
    }
  }

  /** Each process that connects makes the node announce itself to all, and no budget counts these packets. */
  @Test
  void aConnectionThatTakesNoAnnouncementsIsClosed() throws IOException {
    open(new StreamOptions(), inbound -> { });
    try (RawPeer peer = connect("deaf")) {
      Announcements announcements = node.carrier().announcements();
      await(Future.future(done -> node.context().runOnContext(now -> {
        for (int i = 0; i < 1_000; i++) {
          announcements.publish(new byte[16 << 10]);
        }
        done.complete();
      })));
      int read = 0;
      while (read < 1_000 && peer.read(0) > 0) {
        read++;
      }
      assertThat(read).isLessThan(1_000);
    }
  }

  /** Such a hello is answered before its sender is identified, so that a node recognizes its own address. */
  @Test
  void aHelloWithTheNodesOwnBusIdIsAnsweredOnce() throws IOException {
    open(new StreamOptions(), inbound -> { });
    try (RawPeer peer = new RawPeer(node, node.busId())) {
      assertThat(peer.connect(0, false)).isTrue();
      peer.hello(0, false);
      assertThat(peer.read(0)).isEqualTo(-1);
    }
  }
}
