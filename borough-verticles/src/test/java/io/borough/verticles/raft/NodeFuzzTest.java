package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.MessageType.Sender;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.borough.testing.WatchedVertx;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** As {@link MessageFuzzTest}, for the ring, the placement and the actors of a whole node, and in frames. */
@NodeTest
@LongTest
class NodeFuzzTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final int BATCH = 100;
  private static final List<MessageType> TYPES = Stream.of(MessageType.values())
      .filter(type -> type.sender() != Sender.SELF && !type.mayBeOneWay())
      .filter(type -> EnumSet.of(Service.RING, Service.PLACEMENT, Service.HANDLER, Service.BACKUP)
          .contains(type.service())).toList();

  /** {@code -Dborough.messages=} says how many. */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void aNodeServesOnWhateverItIsAsked(@TempDir Path folder) {
    List<Throwable> escaped = new CopyOnWriteArrayList<>();
    Vertx vertx = new WatchedVertx().get().exceptionHandler(escaped::add);
    BoroughOptions options = new BoroughOptions().setDataDir(folder.toString()).setShards(1)
        .setTransport(Transport.BUS);
    Borough node = Borough.create(vertx, options).turns("*", turn -> {
      turn.put(KEY, KEY);
      return Future.succeededFuture();
    }, read -> read.get(KEY).map(Payload::of));
    try {
      await(node.start());
      String clusterId = await(node.ring()).clusterId();
      FrameMessenger peer = await(Messengers.open(vertx, options.getClusterName(), clusterId, options.getStream()));
      Membership members = await(Membership.open(vertx, peer));
      members.setSelf(new NodeAnnouncement(peer.busId(), false,
          new RingNode(new NodeId("peer"), "", "h", 0, 0, 0, -1, "", 1, NodeState.UP,
              FeatureLevel.NEWEST), clusterId, List.of(), true));
      BusId target = await().until(() -> members.byNodeId(new NodeId(node.nodeId())), Objects::nonNull).busId();
      Trials.run(Integer.getInteger("borough.messages", 100_000) / BATCH, values -> {
        await(Future.join(Stream.generate(() -> MessageFuzzTest.message(TYPES, values)).filter(Objects::nonNull)
            .limit(BATCH).map(message -> peer.request(target, message, 10_000)).toList()).otherwiseEmpty());
        assertThat(escaped).isEmpty();
        await(node.request("served", Payload.of(null)));
      });
    } finally {
      await(node.stop());
      await(vertx.close());
    }
  }
}
