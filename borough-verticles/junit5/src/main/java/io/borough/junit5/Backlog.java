package io.borough.junit5;

import io.borough.Borough;
import io.borough.OutboxMessage;
import io.borough.OutboxSummary;
import io.borough.impl.message.task.TaskMessages;
import io.borough.impl.message.task.TaskMessages.DueTasks;
import io.borough.impl.message.task.TaskMessages.DueTasksRequest;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.junit5.Leaders.Leader;
import io.borough.verticles.raft.RaftControl.Led;
import io.borough.verticles.shard.task.TaskLoad;
import io.borough.verticles.shard.task.TaskLoad.Restraint;
import io.borough.verticles.statemachine.ShardStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One wait for the work that a cluster does by itself: expiry, timers, messages and tasks. */
final class Backlog {
  private static final long MARGIN_MS = 50; // the leaders know each other's clocks only to within a round trip
  private static final int QUIET_POLLS = 10;
  private static final int MAX_EXTENSIONS = 20; // an actor may set its timer again and again
  private static final int MAX_LISTED = 1_000;
  private static final int MAX_NAMED = 10;

  private final Leaders leaders;
  private final Borough client;
  private final BoundedWait waiter;
  private final TestClock clock;
  private final long tasksFromMs;
  private final boolean awaitsRetries;
  private final Map<ShardId, Long> expiryHorizonsMs = new HashMap<>(); // by the clock of each shard's log
  private final Set<Restrained> restrained = new HashSet<>(); // are not awaited, although they may earn further tokens
  private Map<ShardId, Long> quietIndexes = Map.of(); // the applied indexes at the last poll that found nothing
  private int quietPolls;
  private long horizonMs; // timers, delayed messages and retries of messages that are due later are not awaited
  private int extensions; // of the horizon

  /** A name of which a node begins no attempt for now. */
  private record Restrained(TestNode node, String name) {}

  /**
   * Prepares a wait.
   *
   * @param tasksFromMs attempts of tasks that were due before this time are not awaited
   * @param awaitsRetries whether failed work is awaited although its next attempt is not due, and so are shards
   *     without a majority, and tasks that a pause, a rate or a {@code RetryLater} keeps from beginning
   */
  Backlog(Leaders leaders, Borough client, BoundedWait waiter, TestClock clock, long tasksFromMs,
      boolean awaitsRetries) {
    this.leaders = leaders;
    this.client = client;
    this.waiter = waiter;
    this.clock = clock;
    this.horizonMs = presentMs();
    this.tasksFromMs = tasksFromMs;
    this.awaitsRetries = awaitsRetries;
  }

  private long presentMs() {
    return clock.now().toEpochMilli() + MARGIN_MS;
  }

  /**
   * Describes what is left. The shards are asked one after the other, so a message may pass from one that is asked
   * later to one that was asked already. Therefore nothing is left only when a second poll finds the same logs; under
   * continuous writes, when several polls in a row find nothing.
   */
  List<String> poll() {
    Map<ShardId, Leader> found = leaders.find();
    Map<ShardId, Long> indexes = new HashMap<>();
    found.forEach((shard, leader) -> indexes.put(shard, leader.shard().appliedIndex()));
    List<String> left = describe(found);
    quietPolls = left.isEmpty() ? quietPolls + 1 : 0;
    boolean unchanged = quietPolls > 1 && indexes.equals(quietIndexes);
    quietIndexes = indexes;
    return !left.isEmpty() ? left.stream().limit(MAX_NAMED).toList()
        : unchanged || quietPolls >= QUIET_POLLS ? List.of() : List.of("the shards are still being written to");
  }

  private List<String> describe(Map<ShardId, Leader> found) {
    List<String> left = new ArrayList<>();
    boolean allServe = true;
    boolean hasMessages = false;
    for (RingShard row : leaders.ring().shards()) {
      Leader leader = leaders.hasMajority(row) ? found.get(row.shard()) : null;
      allServe &= leader != null;
      if (leader == null && (awaitsRetries || leaders.hasMajority(row))) {
        left.add(leaders.leaderless(row.shard()));
      } else if (leader != null && !row.shard().isSystem()) {
        describeDue(leader, left);
        describeTasks(leader, left);
        hasMessages |= leader.shard().store().outboxTotals().queued() > 0;
      }
    }
    if (hasMessages && allServe) {
      describeMessages(left);
    }
    if (allServe) {
      left.addAll(leaders.undeclaredSchedules());
    }
    return left;
  }

  private void describeDue(Leader leader, List<String> left) {
    Led led = leader.shard();
    ShardStore store = led.store();
    if (led.clockMs() == 0 || led.timersMs() < horizonMs - 2 * MARGIN_MS) {
      left.add("the clock of shard " + led.shard() + " is behind");
      return;
    }
    long expiryMs = expiryHorizonsMs.computeIfAbsent(led.shard(), shard -> led.clockMs() + MARGIN_MS);
    if (store.nextExpiryMs() <= expiryMs) {
      left.add("shard " + led.shard() + " has expired entries");
    }
    extendHorizon(Math.min(store.nextMessageMs(), store.nextTimerMs()));
    if (store.nextMessageMs() <= horizonMs) {
      left.add("shard " + led.shard() + " has delayed messages that are due");
    }
    if (store.nextTimerMs() <= horizonMs) {
      DueTimers due = ask(leader, new DueTimersRequest(led.shard(), DueTimer.firstAt(0), horizonMs, MAX_NAMED, false));
      due.timers().forEach(timer -> left.add("the timer " + timer.id() + " of " + timer.partition() + " has not run"));
    }
  }

  /** Includes what has become due during this wait, such as a timer that the awaited work has set without a delay. */
  private void extendHorizon(long dueMs) {
    if (dueMs > horizonMs && dueMs <= presentMs() && extensions < MAX_EXTENSIONS) {
      extensions++;
      horizonMs = presentMs();
    }
  }

  private void describeTasks(Leader leader, List<String> left) {
    if (!awaitsRetries && leader.shard().store().arc() == null) { // until then, a jump earns its node no tokens
      left.add("shard " + leader.shard().shard() + " does not know its part of the ring");
    }
    Map<String, TaskLoad> loads =
        waiter.result("asking " + leader.node() + " for its tasks",
            leader.node().controlled().raft().features().taskLoads());
    for (String queue : leader.shard().store().taskTotals().keySet()) {
      TaskLoad load = loads.getOrDefault(queue, TaskLoad.NONE);
      if (!awaitsRetries && isRestrained(new Restrained(leader.node(), queue), load)) {
        continue;
      }
      TaskPosition from = new TaskPosition(queue.equals(TaskMessages.OUTCOMES) ? 0 : tasksFromMs, 0);
      DueTasks due = ask(leader, new DueTasksRequest(leader.shard().shard(), queue, from,
          awaitsRetries ? ShardStore.NEVER - 1 : presentMs(), MAX_NAMED));
      due.tasks().forEach(each -> left.add(describe(each.task()) + causeOf(load)));
    }
  }

  /** Running attempts are awaited first, unless some may have begun before the time from which tasks are awaited. */
  private boolean isRestrained(Restrained name, TaskLoad load) {
    if (load.restraint() != Restraint.NONE && load.restraint() != Restraint.UNKNOWN_SETTING
        && (load.running() == 0 || tasksFromMs > 0)) {
      restrained.add(name);
    }
    return restrained.contains(name);
  }

  private static String causeOf(TaskLoad load) {
    return switch (load.restraint()) {
      case NONE -> "";
      case UNKNOWN_SETTING -> "; its node has not read the operators' settings for tasks";
      case PAUSED -> "; its name is paused";
      case HELD -> "; a RetryLater holds its name back, so advance the clock";
      case RATE -> "; its name waits for the cluster's rate, so advance the clock in steps";
    };
  }

  private static String describe(StoredTask task) {
    return "the " + (task.ended() ? "result of the " : "") + "task " + task.key() + " (" + task.name() + ") of "
        + task.partition()
        + (task.failures() == 0 ? " is running or waiting" : failed(task.failures(), task.lastFailure()));
  }

  private static String failed(int failures, String lastFailure) {
    return " has failed " + (failures == 1 ? "once" : failures + " times") + ", last with: " + lastFailure;
  }

  private <R extends WireMessage> R ask(Leader leader, WireMessage request) {
    Messenger messenger = leader.node().messenger();
    return waiter.result("a question to " + leader.node(),
        messenger.<R>request(messenger.busId(), request, waiter.timeout().toMillis()));
  }

  private void describeMessages(List<String> left) {
    List<OutboxSummary> page;
    String after = null;
    do {
      page = waiter.result("listing outboxes", client.outboxes("", after, MAX_LISTED));
      for (int i = 0; i < page.size() && left.size() < MAX_NAMED; i++) {
        after = page.get(i).partition();
        describeOutbox(after, left);
      }
    } while (page.size() == MAX_LISTED && left.size() < MAX_NAMED);
  }

  /** Describes the first message for each receiver: the later ones wait for it. */
  private void describeOutbox(String sender, List<String> left) {
    Set<String> receivers = new HashSet<>();
    List<OutboxMessage> page;
    String after = null;
    do {
      page = waiter.result("listing messages", client.partition(sender).outbox(after, MAX_LISTED));
      for (OutboxMessage message : page) {
        after = message.cursor();
        if (message.due() == null && receivers.add(message.receiver()) && isAwaited(message.next())) {
          left.add("a message from " + sender + " to " + message.receiver() + (message.failures() == 0
              ? " has not arrived; is its receiver deployed?" : failed(message.failures(), message.lastFailure())));
        }
      }
    } while (!page.isEmpty() && left.isEmpty());
  }

  private boolean isAwaited(Instant nextAttempt) {
    return awaitsRetries || nextAttempt == null || nextAttempt.toEpochMilli() <= horizonMs;
  }
}
