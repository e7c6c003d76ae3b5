package io.borough.impl.transport.bus;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.OneHandler;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** In whose name the holder of a client's certificate may send messages over the event bus. */
@UnitTest
@ExtendWith(VertxExtension.class)
class BusSendersTest {
  private static final String ONE = "borough://test/client/one";
  private static final String OTHER = "borough://test/client/other";
  private static final BusId NODE = busId("node.0000000000000001");
  private static final BusId CLIENT = busId("client.0000000000000001");

  private final List<String> read = new CopyOnWriteArrayList<>();
  private final List<String> announced = new CopyOnWriteArrayList<>();
  private Vertx vertx;
  private FrameMessenger messenger;
  private long links = 1;

  @BeforeEach
  void open(Vertx vertx) {
    this.vertx = vertx;
    messenger = await(Messengers.open(vertx, "test", "c1", new StreamOptions()));
    await(messenger.handle(OneHandler.of(Service.STORAGE, inbound -> {
      read.add(((PropertyRequest) inbound.message()).property());
      inbound.reply(new Ack());
    })));
    messenger.context().runOnContext(now -> messenger.carrier().announcements()
        .open((bytes, sender) -> announced.add(sender == null ? "a node" : sender.holder())));
  }

  @AfterEach
  void close() {
    await(messenger.close());
  }

  private static DeliveryOptions by(String client) {
    return client == null ? new DeliveryOptions() : new DeliveryOptions().addHeader(BusCarrier.CLIENT_HEADER, client);
  }

  private void send(String client, BusId name, String what) {
    FrameWriter frame = new FrameWriter(name, links++, 0, 0);
    frame.call(1, 20_000, new PropertyRequest(ShardId.of(1), what));
    vertx.eventBus().send(((BusCarrier) messenger.carrier()).addressOf(messenger.busId()),
        frame.toFrame(ClusterIdentity.keyOf("c1")), by(client).setCodecName(Frame.Codec.NAME));
  }

  private void announce(String client, BusId name) {
    NodeAnnouncement sample = (NodeAnnouncement) MessageSamples.of(MessageType.NODE_ANNOUNCEMENT);
    vertx.eventBus().publish("borough.test.hello." + NodeAnnouncement.VERSION,
        new NodeAnnouncement(name, client == null, sample.node(), "c1", List.of(), false, 1).toPublishedBytes(),
        by(client));
  }

  /** Every member of the bus learns the bus ids of the others. */
  @Test
  void aClientSpeaksOnlyForItself() {
    await().until(() -> {
      announce(null, NODE);
      return announced.contains("a node");
    });
    send(ONE, CLIENT, "its own");
    send(OTHER, CLIENT, "another client's");
    send(ONE, NODE, "a node's");
    send(ONE, messenger.busId(), "the receiver's");
    announce(ONE, NODE);
    announce(ONE, CLIENT);
    await().until(() -> announced.contains(ONE));

    assertThat(read).containsExactly("its own");
    assertThat(announced).containsOnlyOnce(ONE);
    assertThat(messenger.refusals().count()).isEqualTo(4);
  }

  /** A client that was faster must not keep a node out, nor have the node's first frames taken for late ones. */
  @Test
  void aNodeReplacesAClientThatUsedItsName() {
    links = 1L << 40;
    send(ONE, NODE, "the client's");
    await().until(() -> read.contains("the client's"));
    announce(null, NODE);
    await().until(() -> announced.contains("a node"));
    links = 1;
    send(null, NODE, "the node's");
    await().until(() -> read.contains("the node's"));
    send(ONE, NODE, "the client's again");
    await().until(() -> messenger.refusals().count() == 1);
    assertThat(read).containsExactly("the client's", "the node's");
  }
}
