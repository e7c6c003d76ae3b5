package io.borough.verticles.shard.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.OutboxMessages.QueueName;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the receivers of messages share the places of their shards. */
@UnitTest
class ActiveQueuesTest {
  private Ring ring = Ring.founded("borough", "c1",
      new RingNode(new NodeId("n1"), "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST),
      UUID.randomUUID(), 1, UUID::randomUUID);
  private final ActiveQueues queues = new ActiveQueues(() -> ring);

  private void addReceivers(int count, boolean inUpperHalf) {
    IntStream.iterate(0, i -> i + 1).mapToObj(i -> "r" + i).filter(name -> PartitionHash.of(name) < 0 == inUpperHalf)
        .limit(count).forEach(name -> queues.add(new QueueName("sender", name)));
  }

  @Test
  void aBusyReceiverThatASplitHasMovedDoesNotWaitForThePlacesOfTheParent() {
    addReceivers(1, true);
    ActiveQueues.Receiver moved = queues.takeReady(1).get(0);
    ring = ring.withSplit(new RingSplit(1, ShardId.of(1), Long.MIN_VALUE, ShardId.of(2), UUID.randomUUID(),
        RingSplit.State.COMMITTED, ""));
    addReceivers(ActiveQueues.ALL_OPEN, false);
    assertThat(queues.takeReady(ActiveQueues.ALL_OPEN)).hasSizeLessThan(ActiveQueues.ALL_OPEN);

    queues.release(moved);

    assertThat(queues.takeReady(ActiveQueues.ALL_OPEN)).contains(moved);
  }
}
