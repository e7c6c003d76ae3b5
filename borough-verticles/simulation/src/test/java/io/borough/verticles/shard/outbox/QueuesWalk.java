package io.borough.verticles.shard.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.outbox.OutboxMessages.Batch;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueCursor;
import io.borough.impl.message.outbox.OutboxMessages.QueuePage;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.verticles.shard.outbox.ActiveQueues.Receiver;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Uses {@link ActiveQueues} as an outbox does, with random messages, reads and outcomes. Each delivery continues its
 * queues without a gap and with their stored failures. No message is left behind, and all memory is returned.
 */
public final class QueuesWalk {
  private static final int TAIL_BYTES = 1_000;
  private static final Ring RING = Ring.founded("borough", "c1",
      new RingNode(new NodeId("n1"), "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST),
      new UUID(0, 0), 1, () -> new UUID(0, 1));

  private final Random random;
  private final ActiveQueues active = new ActiveQueues(() -> RING, TAIL_BYTES);
  private final Map<String, Stored> store = new TreeMap<>(); // by sender, each of which has one receiver
  private final Queue<NewMessage> unreported = new ArrayDeque<>();
  private final Queue<Runnable> open = new ArrayDeque<>(); // the ends of reads, deliveries and pauses
  private final Set<ActiveQueues.Queue> changed = new LinkedHashSet<>();
  private long numbers;

  private static final class Stored {
    private final TreeMap<Long, QueuedMessage> messages = new TreeMap<>();
    private long arrived;
    private DeliveryFailure failure; // the last one, which the store may not have yet
  }

  private QueuesWalk(Random random) {
    this.random = random;
  }

  /** Runs one walk. */
  public static void run(Random random) {
    QueuesWalk walk = new QueuesWalk(random);
    for (int round = 0; round < 15; round++) {
      for (int step = 0; step < 30; step++) {
        walk.step(random.nextInt(6));
      }
      for (int step = 0; step < 5_000 && !walk.isIdle(); step++) {
        walk.step(random.nextInt(2, 6));
      }
      assertThat(walk.isIdle()).as("all messages have arrived, and are removed").isTrue();
    }
    walk.active.takeReady(9).forEach(walk::read); // a message may have been reported after a read had found it
    int bytes = TAIL_BYTES + random.nextInt(2);
    Buffer body = Buffer.buffer(new byte[bytes - new QueuedMessage("s", 1, Buffer.buffer(), null).bytes()]);
    walk.active.add(new NewMessage("new", new QueuedMessage("s", 1, body, null), 0));
    assertThat(walk.active.takeReady(9)).as("the receivers whose tail has a message of %d bytes", bytes)
        .filteredOn(each -> walk.active.readTails(each, 1, bytes) != null).hasSize(bytes > TAIL_BYTES ? 0 : 1);
  }

  private boolean isIdle() {
    return open.isEmpty() && store.values().stream().allMatch(each -> each.messages.isEmpty());
  }

  private void step(int kind) {
    switch (kind) {
      case 0, 1 -> send(random.nextInt(5));
      case 2 -> report();
      case 3 -> active.takeReady(2).forEach(this::read);
      case 4 -> Stream.ofNullable(open.poll()).forEach(Runnable::run);
      default -> storeOutcomes();
    }
  }

  private void send(int sender) {
    TreeMap<Long, QueuedMessage> queue = store.computeIfAbsent("s" + sender, first -> new Stored()).messages;
    Buffer body = Buffer.buffer(new byte[random.nextInt(4) == 0 ? random.nextInt(TAIL_BYTES) : 1]);
    QueuedMessage message = new QueuedMessage("s" + sender, ++numbers, body, null);
    unreported.add(new NewMessage("r" + sender % 2, message, queue.isEmpty() ? 0 : queue.lastKey()));
    queue.put(message.number(), message);
  }

  private void report() {
    unreported.forEach(message -> assertThat(active.add(message)).as("a queue finds capacity").isTrue());
    unreported.clear();
  }

  private void read(Receiver receiver) {
    int most = random.nextInt(1, 6);
    List<QueuedMessage> tails = active.readTails(receiver, most, TAIL_BYTES / 2);
    if (tails != null) {
      assertThat(tails).as("a delivery from memory").hasSizeLessThanOrEqualTo(most)
          .matches(all -> all.stream().mapToInt(QueuedMessage::bytes).sum() <= TAIL_BYTES / 2);
      deliver(receiver, tails);
      return;
    }
    List<QueueCursor> cursors = active.beginRead(receiver, most).queues();
    assertThat(cursors).as("the queues of a read").hasSizeBetween(1, most);
    List<QueuePage> pages = cursors.stream().limit(random.nextInt(4)).map(cursor -> {
      List<QueuedMessage> all = List.copyOf(store.get(cursor.sender()).messages.tailMap(cursor.after() + 1).values());
      return new QueuePage(all.subList(0, Math.min(most, all.size())), all.size() > most, 0);
    }).toList();
    open.add(() -> {
      receiver.endRead(new Batch(pages));
      deliver(receiver, pages.stream().flatMap(page -> page.messages().stream()).toList());
    });
  }

  private void deliver(Receiver receiver, List<QueuedMessage> messages) {
    List<Boolean> arrived = new ArrayList<>();
    List<DeliveryFailure> failures = new ArrayList<>();
    Map<String, Long> former = new HashMap<>();
    for (QueuedMessage message : messages) {
      Stored queue = store.get(message.sender());
      long after = former.getOrDefault(message.sender(), queue.arrived);
      assertThat(message.number()).as("the next message of a queue").isEqualTo(queue.messages.higherKey(after));
      assertThat(message.failure()).as("the failure of a message")
          .isEqualTo(queue.failure != null && queue.failure.number() == message.number() ? queue.failure : null);
      former.put(message.sender(), message.number());
      boolean arrives = after == queue.arrived && random.nextInt(4) > 0;
      if (after == queue.arrived && !arrives && random.nextBoolean()) {
        queue.failure = new DeliveryFailure(message.number(), random.nextInt(1, 1_000), "failed", null);
        failures.add(queue.failure);
      }
      arrived.add(arrives);
      queue.arrived = arrives ? message.number() : queue.arrived;
    }
    open.add(() -> {
      boolean any = receiver.endDelivery(messages, new Delivered(arrived, failures), changed::add);
      assertThat(any).as("a delivery has outcomes").isEqualTo(arrived.contains(true) || !failures.isEmpty());
      if (any || messages.isEmpty()) {
        active.release(receiver);
      } else {
        active.pause(receiver);
        open.add(() -> active.resume(receiver));
      }
    });
  }

  private void storeOutcomes() {
    report(); // the store reports a message before it answers a later write
    for (ActiveQueues.Queue queue : changed) {
      TreeMap<Long, QueuedMessage> messages = store.get(queue.name().sender()).messages;
      messages.headMap(queue.arrived(), true).clear();
      if (queue.failure() != null) {
        messages.compute(queue.failure().number(),
            (number, next) -> new QueuedMessage(next.sender(), number, next.message(), queue.failure()));
      }
      active.stored(queue, queue.arrived(), queue.failure());
    }
    changed.clear();
  }
}
