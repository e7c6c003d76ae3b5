package io.borough.impl.client.routing;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.impl.client.AloneNode;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.Service;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which shard gets which attempt of a write whose partition a split moves. */
@UnitTest
class MovedCallsTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final ShardId PARENT = ShardId.of(1);
  private static final ShardId CHILD = ShardId.of(2);

  private final AloneNode node = new AloneNode(new BoroughOptions());
  private final Partition partition = node.client.partition("orders");
  private final List<WriteRequest> asked = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    node.close();
  }

  /** Answers each attempt by its number, from 1. */
  private void serve(ObjIntConsumer<Inbound<?>> answer) {
    node.serve(Service.RING, inbound -> inbound.reply(new RingReply(null)));
    node.serve(Service.RAFT, inbound -> {
      asked.add((WriteRequest) inbound.message());
      answer.accept(inbound, asked.size());
    });
  }

  private void commitSplit() {
    RoutingTable routes = node.client.routes();
    Ring ring = routes.ring().withFeatureLevel(FeatureLevel.NEWEST, routes.ring().nodes());
    routes.setLeader(new LeaderHint(CHILD, AloneNode.NODE_ID, 7));
    routes.setRing(ring.withSplit(new RingSplit(ring.epoch(), PARENT, PartitionHash.of("orders"), CHILD,
        UUID.randomUUID(), RingSplit.State.COMMITTED, "")));
  }

  @Test
  void aWriteWhoseReplyWasLostBeforeASplitGetsItsResultFromTheParent() {
    serve((inbound, attempt) -> {
      if (attempt == 1) {
        commitSplit();
        inbound.fail(ErrorCode.CONNECTION_LOST.failure("test"));
      } else {
        inbound.reply(new WriteReply(11));
      }
    });
    assertThat(await(partition.put(KEY, KEY))).isEqualTo(11);
    assertThat(asked).map(WriteRequest::shard).containsExactly(PARENT, PARENT);
    assertThat(asked.get(1).id()).isEqualTo(asked.get(0).id());
  }

  @Test
  void aWriteOfUnknownOutcomeGoesToTheChildWithAnotherIdWhenTheParentHasRefusedIt() {
    serve((inbound, attempt) -> {
      switch (attempt) {
        case 1 -> {
          commitSplit();
          inbound.fail(ErrorCode.LEADERSHIP_LOST.failure("test"));
        }
        case 2 -> inbound.fail(ErrorCode.NOT_LEADER.failure("test"));
        case 3 -> inbound.fail(ErrorCode.PARTITION_MOVED.failure("test"));
        default -> inbound.fail(ErrorCode.DISK_FULL.failure("test"));
      }
    });
    // The refusal has settled the first attempt, so the child's failure is certain.
    assertThat(failure(partition.put(KEY, KEY)).code()).isEqualTo(ErrorCode.DISK_FULL);
    assertThat(asked).map(WriteRequest::shard).containsExactly(PARENT, PARENT, PARENT, CHILD);
    assertThat(asked.get(3).id().session()).isNotEqualTo(asked.get(0).id().session());
  }

  /** The parent answers the old id with its refusal for ever, also when it has its whole arc again. */
  @Test
  void aWriteThatAnOpenSplitRefusesGetsANewNumberForEachAttempt() {
    serve((inbound, attempt) -> {
      if (attempt < 3) {
        inbound.fail(ErrorCode.PARTITION_MOVED.failure("test"));
      } else {
        inbound.reply(new WriteReply(11));
      }
    });
    assertThat(await(partition.put(KEY, KEY))).isEqualTo(11);
    assertThat(asked).map(write -> write.id().sequence()).containsExactly(1L, 2L, 3L);
    assertThat(asked.get(2).id().firstOpen()).isEqualTo(3);
  }

  /** The child may have a term of the same number, in which the handler has not begun. */
  @Test
  void aHandlersWriteIsNotSentToAChildWhoseTermDoesNotContinueItsOwn() {
    serve((inbound, attempt) -> inbound.fail(ErrorCode.PARTITION_MOVED.failure("test")));
    Partition fenced =
        node.client.cluster().partitionOfRequest("orders", node.client.routes().leaderOf(PARENT), null, null);
    commitSplit();
    assertThat(failure(fenced.put(KEY, KEY)).code()).isEqualTo(ErrorCode.NOT_LEADER);
    assertThat(asked).isEmpty();
  }
}
