package io.borough.verticles.shard.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How the receivers of messages share the places of their shards, and which messages need no read. */
@UnitTest
class ActiveQueuesTest {
  private static final int TAIL_BYTES = 10_000;

  private Ring ring = Ring.founded("borough", "c1",
      new RingNode(new NodeId("n1"), "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST),
      UUID.randomUUID(), 1, UUID::randomUUID);
  private final ActiveQueues queues = new ActiveQueues(() -> ring, TAIL_BYTES);
  private final List<ActiveQueues.Queue> changed = new ArrayList<>();
  private ActiveQueues.Receiver receiver;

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

  private static QueuedMessage message(long number, int bytes) {
    return new QueuedMessage("s", number, Buffer.buffer(new byte[bytes]), null);
  }

  private void report(long predecessor, long number, int bytes) {
    queues.add(new NewMessage("r", message(number, bytes), predecessor));
  }

  /** Opens the receiver, and returns the numbers that its tails have; null when it has begun to read the store. */
  private List<Long> read(int maxMessages, long maxBytes) {
    receiver = queues.takeReady(1).get(0);
    List<QueuedMessage> messages = queues.readTails(receiver, maxMessages, maxBytes);
    if (messages == null) {
      queues.beginRead(receiver, maxMessages);
      return null;
    }
    return messages.stream().map(QueuedMessage::number).toList();
  }

  private List<Long> read() {
    return read(9, TAIL_BYTES);
  }

  private void end(long number, boolean arrived, DeliveryFailure... failures) {
    receiver.endDelivery(List.of(message(number, 1)), new Delivered(List.of(arrived), List.of(failures)), changed::add);
    queues.release(receiver);
  }

  @Test
  void newMessagesComeFromMemoryAndFreeTheirBytes() {
    for (long number = 1; number < 20; number += 2) {
      report(number - 1, number, TAIL_BYTES / 3);
      report(number, number + 1, TAIL_BYTES / 3);
      assertThat(read()).containsExactly(number, number + 1);
      end(number + 1, true);
    }
  }

  @Test
  void aNewMessageDoesNotPassOneThatOnlyTheStoreHas() {
    report(1, 2, 1);
    assertThat(read()).isNull();
    end(2, true);
    report(2, 3, 1);
    assertThat(read()).containsExactly(3L);
  }

  @Test
  void aNewMessageDoesNotPassOneWithoutAnOutcome() {
    report(0, 1, 1);
    assertThat(read()).containsExactly(1L);
    report(1, 2, 1);
    end(1, false);
    assertThat(read()).isNull();
  }

  @Test
  void aMessageThatFindsNoMemoryLeavesNoGap() {
    report(0, 1, 1);
    report(1, 2, TAIL_BYTES);
    report(2, 3, 1);
    assertThat(read()).isNull();
  }

  @Test
  void tailsThatExceedADeliveryAreReadFromTheStore() {
    report(0, 1, 1);
    report(1, 2, 1);
    assertThat(read(1, TAIL_BYTES)).isNull();
    end(2, true);
    report(2, 3, 2_000);
    assertThat(read(9, 2_000)).isNull();
  }

  @Test
  void aMessageThatIsReportedAfterItHasArrivedIsNotDeliveredAgain() {
    queues.add(new QueueName("s", "r"));
    assertThat(read()).isNull();
    end(1, true);
    report(0, 1, 1);
    report(1, 2, 1);
    assertThat(read()).containsExactly(2L);
  }

  /** From memory it would come without its pause, and its failures would be counted anew. */
  @Test
  void aMessageThatIsReportedAfterItHasFailedIsReadFromTheStore() {
    DeliveryFailure failure = new DeliveryFailure(1, 1, "x", null);
    queues.add(new QueueName("s", "r"));
    assertThat(read()).isNull();
    end(1, false, failure);
    report(0, 1, 1);
    queues.stored(changed.get(0), 0, failure);
    assertThat(read()).isNull();
  }
}
