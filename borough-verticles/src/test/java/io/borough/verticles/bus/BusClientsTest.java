package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.Service;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.OneHandler;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.StreamOptions;
import io.borough.testing.Certificates;
import io.borough.testing.NodeTest;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the holder of a client's certificate can do on the clustered event bus: what clients do, and no more. */
@NodeTest
class BusClientsTest {
  private static final String CLUSTER = "clients";

  @TempDir
  private static Path folder;

  private static OwnVertx ofNode;
  private static OwnVertx ofClient;
  private static Vertx nodeVertx;
  private static FrameMessenger node;
  private static FrameMessenger client;

  @BeforeAll
  static void open() throws IOException {
    Certificates authority = new Certificates(folder);
    ofNode = new OwnVertx(options(authority.issue("n", "borough://clients/node/n")));
    nodeVertx = await(ofNode.open());
    ofClient = new OwnVertx(options(authority.issue("c", "borough://clients/client/c")));
    Vertx clientVertx = await(ofClient.open(0, 0, List.of("127.0.0.1:" + ofNode.port())));
    node = await(Messengers.open(nodeVertx, CLUSTER, "c1", new StreamOptions()));
    client = await(Messengers.open(clientVertx, CLUSTER, "c1", new StreamOptions()));
  }

  private static BoroughOptions options(SecurityOptions security) {
    return new BoroughOptions().setClusterName(CLUSTER).setRole(Role.CLIENT).setSecurity(security);
  }

  @AfterAll
  static void close() {
    await(client.close());
    await(node.close());
    await(ofClient.close());
    await(ofNode.close());
  }

  /** A client's certificate is in many hands: with it nobody may change the ring or replicas, or be sent requests. */
  @Test
  void aClientNeitherSaysWhatNodesSayNorAnnouncesItselfAsOne() {
    Membership members = await(Membership.open(nodeVertx, node));
    List<String> audited = new CopyOnWriteArrayList<>();
    node.refusals().onRefusal((sender, why) -> audited.add(why));
    Set<MessageType> read = ConcurrentHashMap.newKeySet();
    Set<MessageType> allowed = EnumSet.noneOf(MessageType.class);
    for (Service service : Service.values()) {
      if (service != Service.MEMBERSHIP) {
        await(node.handle(OneHandler.of(service, inbound -> {
          read.add(inbound.type());
          inbound.reply(new Ack());
        })));
      }
    }
    for (MessageType type : MessageType.values()) {
      if (type.service() != null && type.service() != Service.MEMBERSHIP) {
        if (type.sender().mayBeClient()) {
          allowed.add(type);
          if (type.mayBeOneWay()) {
            client.send(node.busId(), MessageSamples.of(type));
            Awaitility.await().until(() -> read.contains(type));
            continue;
          }
        }
        ErrorCode refusal = await(client.request(node.busId(), MessageSamples.of(type), 20_000)
            .map((ErrorCode) null)
            .otherwise(failure -> ((BoroughException) failure).code()));
        assertThat(refusal).as("%s", type).isIn(type.sender().mayBeClient() ? new ErrorCode[] {null}
            : new ErrorCode[] {ErrorCode.FORBIDDEN, ErrorCode.UNSUPPORTED});
        if (refusal == ErrorCode.FORBIDDEN) {
          assertThat(audited).anyMatch(why -> why.startsWith(type + " "));
        }
      }
    }
    assertThat(read).isEqualTo(allowed).doesNotContain(MessageType.JOIN_REQUEST, MessageType.RING_CHANGED,
        MessageType.DELIVER);

    NodeAnnouncement sample = (NodeAnnouncement) MessageSamples.of(MessageType.NODE_ANNOUNCEMENT);
    client.carrier().announcements().publish(announcement(sample, true, 10).toPublishedBytes());
    client.carrier().announcements().publish(announcement(sample, false, 1).toPublishedBytes());
    Awaitility.await().until(() -> members.byBusId(client.busId()) != null);
    assertThat(members.byBusId(client.busId()).data()).isFalse();
    await(members.close());
  }

  private static NodeAnnouncement announcement(NodeAnnouncement sample, boolean data, long serial) {
    return new NodeAnnouncement(client.busId(), data, sample.node(), "c1", List.of(), false, serial);
  }
}
