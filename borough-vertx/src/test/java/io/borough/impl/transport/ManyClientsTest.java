package io.borough.impl.transport;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.Ack;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.frame.Announcements;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.impl.transport.socket.RawPeer;
import io.borough.impl.transport.socket.SocketCarrier;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.impl.wire.WireReader;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client chooses its bus id, so one program can be any number of clients. */
@UnitTest
class ManyClientsTest {
  private static final long HEAP_OF_FOUR_CLIENTS = 6 << 20;

  private final SocketNetwork network = new SocketNetwork();
  private final List<RawPeer> peers = new ArrayList<>();
  private final List<String> audited = new CopyOnWriteArrayList<>();
  private FrameMessenger node;

  @BeforeEach
  void start() {
    Vertx vertx = network.start();
    SocketConfig config =
        new SocketConfig("test", true, "127.0.0.1", 0, new HostAndPort("127.0.0.1", 0), List::of, null);
    node = await(Messengers.open(vertx,
        new SocketCarrier((VertxInternal) vertx, config, HEAP_OF_FOUR_CLIENTS, Ticker.SYSTEM),
        "c1", new StreamOptions()));
    node.refusals().onRefusal((sender, why) -> audited.add(why));
  }

  @AfterEach
  void stop() throws IOException {
    for (RawPeer peer : peers) {
      peer.close();
    }
    await(node.close());
    network.close();
  }

  private RawPeer peer() {
    RawPeer peer = new RawPeer(node, "peer" + peers.size());
    peers.add(peer);
    return peer;
  }

  @Test
  void clientsPastTheBoundAreRefusedAndAuditedAndANodeIsLetIn() throws IOException {
    for (int i = 0; i < 4; i++) {
      assertThat(peer().connect(0, false)).isTrue();
    }
    assertThat(peer().connect(0, false)).isFalse();
    assertThat(peers.get(0).connect(1, false)).as("the other lanes of a client that is in").isTrue();
    assertThat(peers.get(0).connect(2, false)).isTrue();
    assertThat(peers.get(0).connect(2, false)).as("a spare connection").isFalse();
    assertThat(peer().connect(0, true)).isTrue();
    assertThat(audited).hasSize(2).allMatch(why -> why.contains("connections of clients"));
    assertThat(node.refusals().count()).isEqualTo(2);
  }

  @Test
  void aFifthConnectionOfALaneIsRefusedAndAudited() throws IOException {
    RawPeer peer = peer();
    for (int i = 0; i < 4; i++) {
      assertThat(peer.connect(0, true)).isTrue();
    }
    assertThat(peer.connect(0, true)).isFalse();
    assertThat(audited).hasSize(1);
  }

  /** The messenger remembers a client for some seconds after its connections have ended. */
  @Test
  void framesOfManyClientsLeaveRoomForThoseOfANode() {
    Vertx vertx = network.vertx(0);
    List<Carrier.Receiver> receivers = new ArrayList<>();
    FrameMessenger messenger = await(Messengers.open(vertx, new Tapped(network.carrier((VertxInternal) vertx),
        receivers), "c1", new StreamOptions()));
    messenger.refusals().onRefusal((sender, why) -> audited.add(why));
    List<BusId> served = new CopyOnWriteArrayList<>();
    await(messenger.handle(OneHandler.of(Service.STORAGE, inbound -> {
      served.add(inbound.from());
      inbound.reply(new Ack());
    })));
    BusId restarted = busId("node.0000000000000001");
    messenger.context().runOnContext(now -> {
      for (int i = 0; i < 4_096; i++) {
        BusId client = busId("client" + i + ".0000000000000001");
        receivers.get(0).receive(bytes(new FrameWriter(client, 1, 0, 0)), 0, new PeerIdentity(client, false, "shop"));
      }
      FrameWriter frame = new FrameWriter(restarted, 1, 0, 0);
      frame.call(1, 20_000, new PropertyRequest(ShardId.of(1), "what"));
      receivers.get(0).receive(bytes(frame), 0, new PeerIdentity(restarted, true, "node"));
    });
    Awaitility.await().until(() -> served.contains(restarted));
    assertThat(audited).isNotEmpty();
    await(messenger.close());
  }

  private static WireReader bytes(FrameWriter frame) {
    return frame.toFrame(ClusterIdentity.keyOf("c1")).reader();
  }

  /** A carrier that tells the test who receives its frames. */
  private record Tapped(Carrier real, List<Receiver> receivers) implements Carrier {
    @Override
    public Future<Void> open(Context context, BusId own, Receiver receiver) {
      receivers.add(receiver);
      return real.open(context, own, receiver);
    }

    @Override
    public String instance() {
      return real.instance();
    }

    @Override
    public Set<String> instances() {
      return real.instances();
    }

    @Override
    public List<Output> outputs(BusId peer) {
      return real.outputs(peer);
    }

    @Override
    public boolean disconnect(BusId peer) {
      return real.disconnect(peer);
    }

    @Override
    public Announcements announcements() {
      return real.announcements();
    }

    @Override
    public Future<Void> close() {
      return real.close();
    }
  }
}
