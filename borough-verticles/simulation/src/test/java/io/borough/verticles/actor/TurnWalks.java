package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Invocation.Kind;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.OpenTurn;
import io.borough.impl.topology.ShardId;
import io.borough.testing.Ids;
import io.borough.testing.ManualTicker;
import io.borough.verticles.actor.data.CacheWalk;
import io.borough.verticles.actor.queue.QueueWalks;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.version.VersionWalks;
import io.borough.verticles.metrics.MetricValues;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Takes random steps with the parts of turns that need no cluster, and compares each with a model. A cluster rarely
 * fills their limits, waits for their times, or shows their state.
 */
public final class TurnWalks {
  private static final List<Kind> KINDS = List.of(Kind.TIMER, Kind.MESSAGE, Kind.TASK_RESULT);

  private TurnWalks() {}

  public static void run(Random random) {
    QueueWalks.run(random);
    CacheWalk.run(random);
    VersionWalks.run(random);
    triggerFailures(random);
    failedActivations(random);
    openTurns(random);
    try (World world = new World(random.nextLong())) {
      world.setSteady(true);
      Context context = CallerContext.ofNode(world.start("walk").vertx());
      IntStream.range(0, 5).forEach(round -> commitOrder(random, world, context));
    }
  }

  /** The status has a trigger whose last failure needs other code, until it is stuck, has ended or is overdue. */
  private static void triggerFailures(Random random) {
    ManualTicker ticker = new ManualTicker(random.nextLong());
    TriggerFailures failures = new TriggerFailures(ticker);
    List<BoroughException> causes = List.of(new HandlerException(501, "UNKNOWN_METHOD", "a walk"),
        new HandlerException(400, "UNREADABLE_ARGUMENTS", "a walk"),
        ErrorCode.TURN_FAILED.failure("a walk", new LinkageError()),
        ErrorCode.TURN_FAILED.failure("a walk", ErrorCode.NO_HANDLER.failure("")),
        ErrorCode.TURN_FAILED.failure("a walk", ErrorCode.TIMEOUT.failure("")), // lasts unless the actor was called
        new HandlerException(409, "NO", "a walk"), ErrorCode.ACTIVATION_FAILED.failure("a walk"));
    Set<TriggerFailures.Id> lasting = new HashSet<>();
    for (int step = 0; step < 100; step++) {
      Kind kind = KINDS.get(random.nextInt(KINDS.size()));
      TriggerFailures.Id id = new TriggerFailures.Id(kind, "p" + random.nextInt(2), "n");
      int cause = random.nextInt(causes.size() + 1);
      int count = random.nextInt(Timer.STUCK_FAILURES - 3, Timer.STUCK_FAILURES + 1);
      boolean called = random.nextBoolean();
      lasting.remove(id);
      if (cause == causes.size()) {
        failures.ended(() -> id);
      } else {
        failures.failed(id, count, causes.get(cause), called);
        if (count < Timer.STUCK_FAILURES && cause < (called ? 4 : 5)) {
          lasting.add(id);
        }
      }
      ticker.advanceMs(250);
      long added = lasting.stream().filter(each -> each.kind() == kind)
          .filter(each -> kind != Kind.MESSAGE || !each.partition().equals("p0")).count();
      assertThat(failures.addedTo(new Affected(3, List.of("p0")), kind).count()).as("stuck work").isEqualTo(3 + added);
    }
    ticker.advance(Duration.ofHours(1));
    assertThat(KINDS).as("overdue work").allMatch(kind -> failures.addedTo(Affected.NONE, kind).count() == 0);
  }

  /** A failed activation holds for a second, in its term and until a direct write. */
  private static void failedActivations(Random random) {
    ManualTicker ticker = new ManualTicker();
    FailedActivations failed = new FailedActivations(ticker);
    Map<String, List<Long>> last = new HashMap<>(); // the term, the direct write and the time
    for (int step = 0; step < 200; step++) {
      String partition = "p" + random.nextInt(3);
      LeaderHint leader = new LeaderHint(ShardId.of(1), Ids.nodeId("n1"), 1 + random.nextInt(5) / 4);
      long write = random.nextInt(5) / 4;
      List<Long> known = last.get(partition);
      assertThat(failed.of(partition, leader, write) != null).as("whether a failed activation holds").isEqualTo(
          known != null && known.get(0) == leader.term() && known.get(1) == write
              && ticker.nanos() - known.get(2) < 1_000_000_000);
      if (random.nextInt(3) == 0) {
        failed.add(partition, leader, write, "");
        last.put(partition, List.of(leader.term(), write, ticker.nanos()));
      }
      ticker.advanceMs(100L * random.nextInt(3));
    }
  }

  private static void openTurns(Random random) {
    ManualTicker ticker = new ManualTicker(random.nextLong());
    TurnMetrics metrics = new TurnMetrics(ticker);
    List<OpenTurn> open = new ArrayList<>(); // the oldest first
    for (int seconds = 8; seconds > 0; seconds--) {
      TurnMetrics.Open turn = metrics.begun("p" + seconds, new RequestQueue(change -> { }));
      ticker.advanceMs(1_000);
      if (random.nextInt(3) == 0) {
        metrics.ended(turn);
      } else {
        open.add(new OpenTurn("p" + seconds, 1_000L * seconds, 0));
      }
    }
    int limit = random.nextInt(1, 8);
    assertThat(metrics.oldest(3_000, limit)).as("the oldest turns")
        .isEqualTo(open.stream().filter(turn -> turn.ageMs() >= 3_000).limit(limit).toList());
    assertThat(MetricValues.valueOf(metrics, "borough.turns.oldest.seconds")).as("the age of the oldest turn")
        .isEqualTo(open.isEmpty() ? 0 : open.get(0).ageMs() / 1_000);
  }

  private enum Fate { OPEN, UNKNOWN, APPLIED, FAILED }

  /** Applied writes are reported in their order, as soon as all before them are decided or have had their time. */
  private static void commitOrder(Random random, World world, Context context) {
    AtomicInteger wakeUps = new AtomicInteger();
    CommitOrder order = new CommitOrder(context, wakeUps::incrementAndGet);
    List<Fate> fates = new ArrayList<>(Collections.nCopies(6, Fate.OPEN));
    List<Promise<WriteReply>> writes = fates.stream().map(each -> Promise.<WriteReply>promise()).toList();
    List<Promise<Runnable>> outcomes = fates.stream().map(each -> Promise.<Runnable>promise()).toList();
    List<Integer> reported = new ArrayList<>();
    context.runOnContext(now -> IntStream.range(0, fates.size()).forEach(at ->
        order.add(writes.get(at).future(), outcomes.get(at)::future).onSuccess(applied -> reported.add(at))));
    while (fates.contains(Fate.OPEN)) {
      int at = random.nextInt(fates.size());
      Fate before = fates.get(at);
      Fate fate = Fate.values()[random.nextInt(before == Fate.OPEN ? 1 : 2, Fate.values().length)];
      int wakeUpsBefore = wakeUps.get();
      if (before == Fate.OPEN || before == Fate.UNKNOWN) {
        fates.set(at, fate);
        Throwable cause = fate == Fate.APPLIED ? null
            : (fate == Fate.UNKNOWN ? ErrorCode.TIMEOUT : ErrorCode.UNAVAILABLE).failure("a walk");
        context.runOnContext(before == Fate.OPEN ? now -> writes.get(at).complete(new WriteReply(at), cause)
            : now -> outcomes.get(at).complete(() -> reported.add(at), cause));
      }
      world.runFor(Duration.ofMillis(5));
      assertThat(wakeUps.get() - wakeUpsBefore).as("the wake-ups").isEqualTo(before == Fate.UNKNOWN ? 1 : 0);
      assertThat(reported).as("the reports of %s", fates).isEqualTo(IntStream.range(0, fates.size()).boxed()
          .takeWhile(each -> fates.get(each).compareTo(Fate.UNKNOWN) > 0)
          .filter(each -> fates.get(each) == Fate.APPLIED).toList());
    }
    int wakeUpsBefore = wakeUps.get();
    context.runOnContext(now -> order.formerWrites().onSuccess(all -> reported.add(fates.size())));
    world.runFor(Duration.ofSeconds(2));
    assertThat(reported.contains(fates.size())).as("a turn after %s", fates).isEqualTo(!fates.contains(Fate.UNKNOWN));
    world.runFor(Duration.ofSeconds(30));
    assertThat(wakeUps.get() > wakeUpsBefore).as("a wake-up after %s", fates).isEqualTo(fates.contains(Fate.UNKNOWN));
    context.runOnContext(now -> outcomes.forEach(tooLate -> tooLate.tryComplete(() -> reported.add(-1))));
    world.runFor(Duration.ofSeconds(1));
    assertThat(reported).as("the reports of %s in the end", fates).isEqualTo(IntStream.rangeClosed(0, fates.size())
        .filter(each -> each == fates.size() || fates.get(each) == Fate.APPLIED).boxed().toList());
    assertThat(order.isEmpty()).as("whether no write is awaited").isTrue();
  }
}
