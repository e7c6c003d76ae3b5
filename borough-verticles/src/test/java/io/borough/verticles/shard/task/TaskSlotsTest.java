package io.borough.verticles.shard.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.NodeClock;
import io.borough.impl.message.task.TaskMessages.SlotExchange;
import io.borough.impl.message.task.TaskMessages.SlotReport;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.options.TaskOptions;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.shard.time.DueAlarm;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The slots of several nodes, whose messages, reads and attempts end in any order. */
@UnitTest
class TaskSlotsTest {
  private final Map<BusId, Node> nodes = new TreeMap<>();
  private final List<Runnable> events = new ArrayList<>();
  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private int messages;
  private int running;
  private int mostRunning;

  private final class Node implements TaskPeers, TaskSlots.Taker {
    private final BusId self = new BusId("n" + nodes.size());
    private final TaskSlots slots;
    private int due;
    private boolean knowsMembers = true;

    Node(int limit) {
      slots = new TaskSlots("mail", new TaskOptions().setClusterRunning(limit), () -> TaskSetting.NONE,
          NodeClock.SYSTEM, new DueAlarm<>((ms, task) -> { }, 1), new TaskMetrics(), this, null);
    }

    void add(int tasks) {
      due += tasks;
      slots.await(this);
    }

    @Override
    public boolean take(int count) {
      return due > 0 && events.add(() -> {
        for (int i = 0; i < count && due > 0 && slots.begin(); i++) {
          due--;
          mostRunning = Math.max(mostRunning, ++running);
          events.add(() -> {
            running--;
            slots.release();
          });
        }
        slots.giveBack(count);
        slots.await(this);
      });
    }

    @Override
    public BusId self() {
      return self;
    }

    @Override
    public Map<BusId, NodeId> live() {
      Map<BusId, NodeId> live = new TreeMap<>();
      nodes.keySet().forEach(each -> live.put(each, new NodeId(each.text())));
      live.remove(self);
      return knowsMembers ? live : Map.of();
    }

    @Override
    public Future<SlotReport> exchange(BusId peer, SlotExchange request, long timeoutMs) {
      messages++;
      return Future.future(reply -> events.add(() -> {
        SlotReport report = nodes.get(peer).slots.exchange(self, request.report());
        events.add(() -> reply.complete(report));
      }));
    }

    @Override
    public long nanos() {
      return 0;
    }
  }

  @Test
  void noOrderExceedsALimitOrLeavesATaskAndThenTheNodesFallSilent() {
    for (int count = 1; count <= 6; count++) {
      for (int limit = 1; limit <= 7; limit++) {
        start(count, limit);
        runTasks();
        assertThat(mostRunning).as("on %d nodes, with the seed %d", count, seed).isBetween(1, limit);
      }
    }
  }

  @Test
  void aLimitWithRoomForAllTakesNoMoreRoundTripsOnMoreNodes() {
    assertThat(roundsOfABacklog(9)).isLessThanOrEqualTo(roundsOfABacklog(2));
  }

  /** Each message, read and attempt takes one round. */
  private int roundsOfABacklog(int count) {
    start(count, 10_000);
    nodes.values().forEach(node -> node.add(500));
    int rounds = 0;
    for (; nodes.values().stream().anyMatch(node -> node.due > 0); rounds++) {
      runRound();
    }
    return rounds;
  }

  private void runRound() {
    List<Runnable> round = List.copyOf(events);
    assertThat(round).as("what is under way").isNotEmpty();
    events.clear();
    round.forEach(Runnable::run);
  }

  /** The first node must not leave the slot to a later claim, whose node waits for it. */
  @Test
  void nodesTakeTurnsWhileOneMissesTheOtherAmongTheMembers() {
    start(2, 1);
    nodes.values().forEach(node -> node.add(1));
    runRound();
    nodes.get(new BusId("n0")).knowsMembers = false;
    while (nodes.values().stream().anyMatch(node -> node.due > 0)) {
      runRound();
    }
    assertThat(mostRunning).isOne();
  }

  private void start(int count, int limit) {
    nodes.clear();
    events.clear();
    running = 0;
    mostRunning = 0;
    while (nodes.size() < count) {
      Node node = new Node(limit);
      nodes.put(node.self, node);
    }
  }

  private void runTasks() {
    nodes.values().forEach(node -> events.add(() -> node.add(20)));
    for (int step = 0; step < 100_000 && !events.isEmpty(); step++) {
      events.remove(random.nextInt(events.size())).run();
    }
    assertThat(events).as("with the seed %d", seed).isEmpty();
    assertThat(nodes.values()).as("with the seed %d", seed).allMatch(node -> node.due == 0);
  }
}
