package io.borough.verticles.status;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.transport.peer.Messengers;
import io.borough.info.NodeState;
import io.borough.options.BackupOptions;
import io.borough.options.StreamOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.node.figures.StatusVerticle;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The status of a node whose measurement waits, as it does when the application keeps all workers busy. */
@UnitTest
@ExtendWith(VertxExtension.class)
class SlowMeasurementTest {
  private static final RingNode SELF =
      new RingNode(new NodeId("n1"), "i", "h", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST, new Life(1, 7));
  private static final StatusReply FIGURES = new StatusReply(0, 1, null, null, null, null, List.of(), List.of(), null,
      List.of(), null, null, null, null, null, null, null);

  private final CompletableFuture<StatusReply> measured = new CompletableFuture<>();
  private FrameMessenger messenger;
  private Membership membership;

  @BeforeEach
  void start(Vertx vertx) {
    messenger = await(Messengers.open(vertx, "borough", "c", new StreamOptions()));
    membership = await(Membership.open(vertx, messenger));
    membership.setSelf(new NodeAnnouncement(messenger.busId(), true, SELF, "c", List.of(), false));
    Awaitility.await().until(() -> membership.byNodeId(SELF.nodeId()) != null);
    await(vertx.deployVerticle(new StatusVerticle(messenger, membership, measured::join, (other, ports) -> { })));
  }

  @AfterEach
  void stop() {
    measured.complete(FIGURES);
    await(membership.close());
    await(messenger.close());
  }

  /** Returns the code with which a request for the figures fails, or null. */
  private ErrorCode refusal() {
    return await(messenger.request(messenger.busId(), new StatusRequest(), 10_000)
        .transform(reply -> Future.succeededFuture(reply.failed() ? Failures.of(reply.cause()).code() : null)));
  }

  @Test
  void aGatheringThatStopsWaitingEndsOnTheContextOfItsCaller(Vertx vertx) {
    RoutingTable routes = new RoutingTable(messenger.busId(), messenger.ticker());
    routes.setRing(Ring.founded("borough", "c", SELF, UUID.randomUUID(), 1, UUID::randomUUID));
    ClusterSurvey survey =
        new ClusterSurvey(SELF.nodeId(), messenger, membership, routes, new BackupOptions(), NodeClock.SYSTEM,
            wanted -> Future.succeededFuture(List.of()), () -> Future.succeededFuture(TaskSettings.NONE));
    Context gateway = vertx.getOrCreateContext();
    Promise<Context> endedOn = Promise.promise();

    gateway.runOnContext(now -> survey.gather().map(status -> Vertx.currentContext()).onComplete(endedOn));

    assertThat(await(endedOn.future())).isSameAs(gateway);
  }

  @Test
  void theNodeAnswersThatItIsOverloadedUntilTheMeasurementEnds() {
    assertThat(List.of(refusal(), refusal())).containsOnly(ErrorCode.OVERLOADED);

    measured.complete(FIGURES);

    Awaitility.await().until(() -> refusal() == null);
  }
}
