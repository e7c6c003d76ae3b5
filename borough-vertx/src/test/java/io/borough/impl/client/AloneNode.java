package io.borough.impl.client;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;

import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.WriteId;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.OneHandler;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.testing.RunningTime;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;

/** A node's asking side that leads its only shard, with a test in the place of the parts that answer. */
public final class AloneNode implements AutoCloseable {
  public static final NodeId NODE_ID = new NodeId("n1");

  public final Vertx vertx;
  public final ClientRuntime client;

  private final boolean ownsVertx;

  public AloneNode(BoroughOptions options) {
    this(options, RunningTime.TICKER);
  }

  /** A node whose time the test decides. */
  public AloneNode(BoroughOptions options, Ticker ticker) {
    this(options, ticker, Vertx.vertx(), NODE_ID, true);
  }

  /** Another node on the Vert.x of one, which closes it. */
  public AloneNode(BoroughOptions options, Vertx vertx, NodeId nodeId) {
    this(options, RunningTime.TICKER, vertx, nodeId, false);
  }

  private AloneNode(BoroughOptions options, Ticker ticker, Vertx vertx, NodeId nodeId, boolean ownsVertx) {
    this.vertx = vertx;
    this.ownsVertx = ownsVertx;
    client = new ClientRuntime(options, ticker, NodeClock.SYSTEM);
    await(client.open(vertx, "c1"));
    RingNode self = new RingNode(nodeId, "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST);
    client.membership().setSelf(new NodeAnnouncement(client.messenger().busId(), true,
        self, "c1", List.of(), false));
    Awaitility.await().pollInterval(Duration.ofMillis(1))
        .until(() -> client.membership().byNodeId(nodeId) != null); // or requests are sent again
    client.routes().setRing(Ring.founded("borough", "c1", self, UUID.randomUUID(), 1, UUID::randomUUID));
    client.routes().setLeader(new LeaderHint(ShardId.of(1), nodeId, 7));
  }

  /** Answers what is sent to a part of the node, on a context of its own; sessions are known at once. */
  public AloneNode serve(Service service, Handler<Inbound<?>> handler) {
    return serveAll(service, inbound -> {
      if (id(inbound) != null && id(inbound).registers()) {
        inbound.reply(new WriteReply(0));
      } else {
        handler.handle(inbound);
      }
    });
  }

  /** As {@link #serve}, introductions of sessions included. */
  public AloneNode serveAll(Service service, Handler<Inbound<?>> handler) {
    await(
        client.messenger().handle(OneHandler.of(service, handler)));
    return this;
  }

  /** Returns the id of a write, or null when it has none or the message is no write. */
  public static WriteId id(Inbound<?> inbound) {
    return inbound.message() instanceof WriteRequest write ? write.id() : null;
  }

  /** The partition that a write is for. */
  public static String partition(Inbound<?> inbound) {
    EncodedCommand command = EncodedCommand.checked(((WriteRequest) inbound.message()).command());
    return new String(command.bytes(), command.nameAt(), command.nameLength(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    await(client.close());
    if (ownsVertx) {
      await(vertx.close());
    }
  }
}
