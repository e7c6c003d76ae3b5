package io.borough.verticles.simulation.workload.work;

import static io.borough.verticles.simulation.workload.work.TurnLog.CLOCK_ERROR_MS;
import static io.borough.verticles.simulation.workload.work.WorkDrills.SLACK_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Answer;
import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.OutboxMessage;
import io.borough.OutboxSummary;
import io.borough.OutgoingMessage;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.RingSplit;
import io.borough.options.ActorOptions;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.work.Scripts.Scripted;
import io.borough.verticles.simulation.workload.work.TurnLog.Run;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Partitions with small outboxes send messages, which are delayed, answered, refused, unreadable, or fail for a while
 * or for good. An operator retries and drops dead letters. Each message is taken or undone once, unless the operator
 * drops it. It is never early, keeps its sender's order, and has one id, its sender and its principal. Messages wait
 * for actors that are deployed late. Without faults they are prompt, and an outbox holds exactly {@code maxOutbox}.
 * Some messages are questions, typed or not. Each that is taken gets its own result once, and no other gets one.
 * In some runs one receiver fails all messages for a while.
 */
public final class Messages implements Workload {

  private static final List<String> PARTITIONS = IntStream.range(0, 5).mapToObj(number -> "post/" + number).toList();
  private static final String LATE = "late-post/0";
  private static final int MAX_OUTBOX = 10;
  private static final int ALWAYS = Integer.MAX_VALUE;

  private final Scripts scripts = new Scripts();
  private final Outcomes orders = new Outcomes();
  private final Map<Plan, Long> acknowledgedMs = new HashMap<>();
  private final Map<Plan, List<Long>> turnsMs = new HashMap<>(); // of the receiver
  private final Set<Integer> mended = new HashSet<>(); // the scripts of retried letters, which their receivers take
  private final Set<Integer> dropped = new HashSet<>();
  private Users users;
  private TurnLog<Step> log;
  private int maxAttempts;
  private boolean isVerified;
  private long outageUntilMs; // until which the first partition fails all messages

  private enum Fate { TAKEN, REFUSED, UNREADABLE }

  /** What the sender does with a refusal. The last two leave a dead letter. */
  private enum Undo { ON_REFUSAL, UNDELIVERED, REFUSE, FAIL }

  /** A message, with how often its turn fails first, and the messages that its turn sends. */
  private record Plan(int script, String to, long delayMs, int failures, Fate fate, Undo undo, List<Plan> next) {
    boolean asks() {
      return undo == Undo.ON_REFUSAL && delayMs == 0 && script % 5 > 0;
    }
  }

  /** The turn of an order, of a message, or of a message's refusal or result. */
  private record Step(long order, Plan message, DeadLetter refusal, String partition, String sender, String id,
      Instant now, List<Plan> sent, Plan answered, Answer answer) {}

  @Override
  public void prepare(Users own) {
    users = own;
    log = new TurnLog<>(own);
    maxAttempts = own.cluster().world().choices().oneOf("the attempts of a message", List.of(2, 2, 3));
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    ActorOptions options = new ActorOptions().setMaxOutbox(MAX_OUTBOX).setMaxMessageAttempts(maxAttempts);
    scripts.deployLate(users, node, vertx, LATE);
    return scripts.deploy(node, "post/*", options);
  }

  @Override
  public void start(Users own) {
    Random random = users.random();
    users.await(node -> order(node, PARTITIONS.get(4), 0, List.of(plain(LATE, 0), plain(LATE, 0))));
    if (users.cluster().world().choices().isOn("a receiver fails for a while", 0.5)) {
      outageUntilMs = users.nowMs() + random.nextInt(3_000, 10_000);
    }
    users.repeat("messages", 250, (node, id) -> {
      String from = randomPartition();
      String to = randomPartition();
      List<Plan> plans = Stream.generate(() -> randomPlan(random.nextInt(5) == 0 ? randomPartition() : to, from))
          .limit(1 + random.nextInt(4)).toList();
      return orders.note(id, order(node, from, id, plans)).map(from + " " + plans);
    });
    users.repeat("dead letters", 600, (node, id) -> endDeadLetters(node.partition(randomPartition())),
        ErrorCode.NOT_FOUND);
    watchSplits(users.cluster().ring().split());
  }

  private void watchSplits(RingSplit former) {
    RingSplit split = users.cluster().ring().split();
    if (!split.equals(former) && acknowledgedMs.keySet().stream()
        .anyMatch(plan -> !turnsMs.containsKey(plan) && plan.fate != Fate.UNREADABLE && !plan.to.equals(LATE))) {
      Probes.reached("a split is committed with messages under way", split.state() == RingSplit.State.COMMITTED);
      Probes.reached("a split is abandoned with messages under way", split.state() == RingSplit.State.ABANDONED);
    }
    if (!isVerified) {
      users.cluster().world().after(Duration.ofMillis(20).toNanos(), () -> watchSplits(split));
    }
  }

  private String randomPartition() {
    return PARTITIONS.get(users.random().nextInt(users.random().nextBoolean() ? 2 : PARTITIONS.size()));
  }

  /** Returns a message, which may be answered unless its sender is null. */
  private Plan randomPlan(String to, String from) {
    Random random = users.random();
    long delayMs = random.nextInt(4) == 0 ? List.of(1, 20, 300, 1_500).get(random.nextInt(4)) : 0;
    int failures = random.nextInt(10) > 0 ? 0 : random.nextInt(4) > 0 ? 1 : ALWAYS;
    Fate fate = random.nextInt(6) > 0 ? Fate.TAKEN : random.nextInt(5) > 0 ? Fate.REFUSED : Fate.UNREADABLE;
    Undo undo = Undo.values()[random.nextInt(fate == Fate.UNREADABLE ? 2 : random.nextInt(3, 5))];
    return plan(to, delayMs, failures, fate, undo,
        from != null && random.nextInt(5) == 0 ? List.of(randomPlan(from, null)) : List.of());
  }

  private Plan plain(String to, long delayMs, Plan... next) {
    return plan(to, delayMs, 0, Fate.TAKEN, Undo.UNDELIVERED, List.of(next));
  }

  private Plan plan(String to, long delayMs, int failures, Fate fate, Undo undo, List<Plan> next) {
    return scripts.add(script -> new Plan(script, to, delayMs, failures, fate, undo, next),
        plan -> turn -> turn.undelivered() != null ? undo(turn, plan) : turn.answer() == null ? receive(turn, plan)
            : log.note(turn, new Step(0, null, null, turn.partition(), turn.sender(), turn.id(), turn.now(), List.of(),
                plan, turn.answer())));
  }

  private Future<Void> order(Borough node, String from, long id, List<Plan> plans) {
    return scripts.request(node, from, users.deadline().setPrincipal(Principal.of("user " + id)),
        turn -> send(turn, id, null, plans))
        .onSuccess(done -> plans.forEach(plan -> acknowledgedMs.put(plan, users.nowMs())));
  }

  private Future<Void> send(Turn turn, long order, Plan received, List<Plan> plans) {
    for (Plan plan : plans) {
      Duration delay = Duration.ofMillis(plan.delayMs);
      Payload unreadable = call("run", JsonArray.of("no number " + plan.script));
      if (plan.asks()) {
        ask(turn, plan, unreadable);
        continue;
      }
      OutgoingMessage message = plan.fate == Fate.UNREADABLE ? turn.sendAfter(delay, plan.to, unreadable)
          : turn.sendAfter(delay, Scripted.class, plan.to, other -> other.run(plan.script));
      if (plan.undo == Undo.ON_REFUSAL) {
        message.onRefusal(Scripted.class, self -> self.refused(plan.script));
      }
    }
    return log.note(turn, new Step(order, received, turn.undelivered(), turn.partition(), turn.sender(), turn.id(),
        turn.now(), plans, null, turn.answer()));
  }

  private static void ask(Turn turn, Plan plan, Payload unreadable) {
    if (plan.fate == Fate.UNREADABLE || plan.script % 2 == 0) {
      turn.ask(plan.to, plan.fate == Fate.UNREADABLE ? unreadable : call("echo", JsonArray.of(plan.script)),
          call("refused", JsonArray.of(plan.script)));
    } else {
      turn.ask(Scripted.class, plan.to, other -> other.echo(plan.script))
          .onSuccess(Scripted.class, (self, result) -> self.succeeded(result, plan.script))
          .onFailure(Scripted.class, (Scripted self) -> self.refused(plan.script));
    }
  }

  private static Payload call(String method, JsonArray arguments) {
    Payload call = Payload.of(arguments);
    call.headers().set(ServiceActor.METHOD, method);
    return call;
  }

  private static boolean isResult(Payload message) {
    String method = message.headers().get(ServiceActor.METHOD);
    return method == null || method.equals("succeeded");
  }

  private Future<Void> receive(Turn turn, Plan plan) {
    List<Long> ownMs = turnsMs.computeIfAbsent(plan, first -> new ArrayList<>());
    ownMs.add(users.nowMs());
    if (plan.to.equals(PARTITIONS.get(0)) && users.nowMs() < outageUntilMs) {
      return log.fail(turn, "of a receiver", false);
    }
    boolean fails = ownMs.size() <= plan.failures;
    if (mended.contains(plan.script) || !fails && plan.fate == Fate.TAKEN) {
      return send(turn, 0, plan, plan.next);
    } else if (!fails || plan.failures == ALWAYS || plan.script % 3 == 0) {
      return log.fail(turn, "of a message", !fails);
    }
    // Only the log finds this failure. The turn is so slow that the sender's next message begins a new pipeline.
    Scripts.flood(turn, 2 * MAX_OUTBOX + 1);
    return log.note(turn, null).compose(done -> Vertx.currentContext().owner().timer(260));
  }

  private Future<Void> undo(Turn turn, Plan plan) {
    return plan.undo == Undo.REFUSE || plan.undo == Undo.FAIL ? log.fail(turn, "of an undo", plan.undo == Undo.REFUSE)
        : send(turn, 0, plan, List.of());
  }

  /** Retries or drops each dead letter, twice, which has the effect of once. */
  private Future<?> endDeadLetters(Partition sender) {
    return sender.deadLetters(0, 2).compose(letters -> Future.all(letters.stream().map(letter -> {
      assertThat(letter.refusal().reason()).as("the reason of %s", letter).isNotEqualTo(DeadLetter.UNKNOWN_ARRIVAL);
      if (isResult(letter.message())) {
        return sender.retryDeadLetter(letter.number());
      }
      int script = Scripts.numberIn(letter.message());
      boolean retries = script % 3 > 0;
      Probes.reached("a dead letter is retried", retries);
      (retries ? mended : dropped).add(script);
      return retries ? Future.any(sender.retryDeadLetter(letter.number()), sender.retryDeadLetter(letter.number()))
          : sender.dropDeadLetter(letter.number());
    }).toList())).map(all -> all.size() + " letters");
  }

  /** Checks that each message which was sent has had one effect or still waits, and returns the turns of all. */
  private List<Run<Step>> audit(Users at) {
    List<Run<Step>> runs = Stream.concat(PARTITIONS.stream(), Stream.of(LATE))
        .flatMap(partition -> log.committed(at, partition).stream()).toList();
    Map<Plan, Run<Step>> sent = new LinkedHashMap<>();
    for (Run<Step> run : runs) {
      run.event().sent.forEach(plan -> assertThat(sent.put(plan, run)).as("a former turn of %s", run).isNull());
    }
    List<Plan> order = List.copyOf(sent.keySet());
    Map<Plan, Run<Step>> effects = new LinkedHashMap<>();
    for (Run<Step> run : runs.stream().filter(each -> each.event().message != null).toList()) {
      Plan plan = run.event().message;
      assertThat(sent.get(plan)).as("what has sent the message of %s", run).isNotNull();
      check(sent.get(plan), run);
      effects.forEach((former, its) -> {
        if (isQueuedWith(its.event(), run.event()) && isBefore(plan, former, sent, order)) {
          throw new AssertionError(its + " has overtaken " + run);
        }
      });
      assertThat(effects.put(plan, run)).as("a former effect of %s", run).isNull();
    }
    Set<Integer> elsewhere = new HashSet<>(dropped);
    Set<Integer> returning = new HashSet<>();
    for (String partition : PARTITIONS) {
      Stream.concat(outbox(at, partition).stream().map(OutboxMessage::message),
              deadLetters(at, partition).stream().map(DeadLetter::message))
          .forEach(message -> (isResult(message) ? returning : elsewhere).add(Scripts.numberIn(message)));
    }
    checkResults(runs, sent, returning);
    assertThat(order).as("the messages that were sent")
        .allMatch(plan -> effects.containsKey(plan) || elsewhere.contains(plan.script));
    return runs;
  }

  /** Checks that each question which was taken has had one result, unless that is still on its way. */
  private void checkResults(List<Run<Step>> runs, Map<Plan, Run<Step>> sent, Set<Integer> returning) {
    Set<Plan> open = runs.stream().map(Run::event).filter(step -> step.message != null && step.refusal == null)
        .map(Step::message).filter(Plan::asks).collect(Collectors.toCollection(HashSet::new));
    for (Run<Step> run : runs.stream().filter(each -> each.event().answered != null).toList()) {
      Plan plan = run.event().answered;
      Answer answer = run.event().answer;
      assertThat(open.remove(plan)).as("whether %s is the first result of a question that was taken", run).isTrue();
      assertThat(run.event().partition).as("the partition of %s", run).isEqualTo(sent.get(plan).event().partition);
      assertThat(run.principal()).as("the principal of %s", run).isEqualTo(sent.get(plan).principal());
      assertThat(answer.partition()).as("who has answered in %s", run).isEqualTo(plan.to);
      assertThat(Scripts.numberIn(answer.reply() != null ? answer.reply() : Payload.of(answer.json())))
          .as("the result in %s", run).isEqualTo(plan.script);
    }
    assertThat(open).as("the questions without a result").allMatch(plan -> returning.contains(plan.script));
  }

  private void check(Run<Step> sending, Run<Step> run) {
    Step step = run.event();
    Plan plan = step.message;
    assertThat(run.atMs()).as("the time of %s", run).isGreaterThan(sending.atMs() + plan.delayMs - CLOCK_ERROR_MS);
    assertThat(run.principal()).as("the principal of %s", run).isEqualTo(sending.principal());
    assertThat(step.sender).as("the sender of %s", run).isEqualTo(sending.event().partition);
    assertThat(step.partition).as("the partition of %s", run).isEqualTo(step.refusal == null ? plan.to : step.sender);
    if (step.refusal != null) {
      assertThat(step.answer != null).as("whether %s has an answer", run).isEqualTo(plan.asks());
      assertThat(step.refusal.receiver()).as("the receiver of %s", run).isEqualTo(plan.to);
      assertThat(step.refusal.refusal().reason()).as("the reason of %s", run).isIn(DeadLetter.TOO_MANY_FAILURES,
          plan.fate == Fate.TAKEN ? "" : plan.fate == Fate.REFUSED ? "PLANNED" : "UNREADABLE_ARGUMENTS");
    }
  }

  private boolean isQueuedWith(Step one, Step other) {
    return one.sender.equals(other.sender) && one.message.to.equals(other.message.to)
        && (one.refusal == null) == (other.refusal == null)
        && !mended.contains(one.message.script) && !mended.contains(other.message.script);
  }

  /** Returns whether a message has certainly joined its queue before another one. */
  private boolean isBefore(Plan one, Plan other, Map<Plan, Run<Step>> sent, List<Plan> order) {
    Run<Step> later = sent.get(other);
    if (one.delayMs == 0 || sent.get(one) == later && one.delayMs == other.delayMs) {
      return order.indexOf(one) < order.indexOf(other);
    }
    long laterMs = Math.min(later.atMs(), Duration.between(Life.EPOCH, later.event().now).toMillis());
    return acknowledgedMs.containsKey(one) && acknowledgedMs.get(one) + one.delayMs + 2 * CLOCK_ERROR_MS < laterMs;
  }

  private static List<OutboxMessage> outbox(Users at, String partition) {
    List<OutboxMessage> first = at.await(node -> node.partition(partition).outbox(null, 3));
    return first.size() < 3 ? first : Stream.concat(first.stream(),
        at.await(node -> node.partition(partition).outbox(first.get(2).cursor(), 99)).stream()).toList();
  }

  private static List<DeadLetter> deadLetters(Users at, String partition) {
    return at.await(node -> node.partition(partition).deadLetters(0, 99));
  }

  private void drain(Users at) {
    at.eventually(() -> {
      List<OutboxSummary> left = at.await(node -> node.outboxes("post/", null, 99));
      left.stream().filter(outbox -> outbox.deadLetters() > 0)
          .forEach(outbox -> at.await(node -> endDeadLetters(node.partition(outbox.partition())).otherwiseEmpty()));
      assertThat(left).as("the outboxes").isEmpty();
      left = at.await(node -> node.outboxes("post/", null, 99)); // one list may miss a refusal on its way back
      assertThat(left).as("the outboxes").isEmpty();
    });
  }

  /** Fills an outbox with delayed messages but for one place, which a message takes as soon as they are due. */
  private void drillDelays(WorkDrills drills, String from, String to) {
    drain(users);
    List<Plan> delayed = Stream.generate(() -> plain(to, 400)).limit(MAX_OUTBOX - 1).toList();
    users.await(node -> order(node, from, 0, delayed));
    long expectedMs = users.nowMs() + 400;
    long lateMs = SLACK_MS + drills.driftMs(from);
    scripts.assertRefused(users, from, ErrorCode.OVERLOADED, turn -> Scripts.flood(turn, 2));
    List<OutboxMessage> listed = outbox(users, from);
    assertThat(listed).hasSize(delayed.size()).allMatch(message -> message.due() != null);
    drills.awaitMetric("borough.messages.delayed", delayed.size());
    Replica leader = drills.leaderOf(from);
    users.cluster().runUntil("the delay", () -> leader.timersMs() >= listed.get(0).due().toEpochMilli());
    long dueMs = users.nowMs();
    assertThat(dueMs).as("the end of the delay").isBetween(expectedMs - SLACK_MS, expectedMs + lateMs);
    Plan last = plain(from, 0);
    Plan behind = plain(to, 0, plain(from, 0, plain(to, 0, last)));
    int first = log.size();
    users.await(node -> order(node, from, 0, List.of(behind)));
    drills.await("the last answer arrives", () -> turnsMs.containsKey(last));
    assertThat(turnsMs).as("the turns before the last answer").containsKey(delayed.get(0));
    assertThat(turnsMs.get(delayed.get(0)).get(0)).as("the first turn").isBetween(dueMs - 5, dueMs + SLACK_MS);
    assertThat(log.since(first).stream().map(run -> run.event().message).dropWhile(plan -> plan != behind))
        .as("what follows a message that was sent after they were due").doesNotContainAnyElementsOf(delayed);
    assertThat(turnsMs.get(last).get(0) - turnsMs.get(behind).get(0)).as("three answers").isLessThan(3 * SLACK_MS);
    drain(users);
    for (int each = 0; each < 2; each++) { // without a turn that releases it
      Plan alone = plain(to, 330);
      users.await(node -> order(node, from, 0, List.of(alone)));
      drills.await("a delayed message arrives", () -> turnsMs.containsKey(alone));
      assertThat(turnsMs.get(alone).get(0) - acknowledgedMs.get(alone)).isBetween(330 - SLACK_MS, 330 + lateMs);
    }
  }

  /** Follows a message that fails until it is refused, and becomes a dead letter. */
  private void drillFailures(WorkDrills drills, String from, String to) {
    drain(users);
    long failures = drills.metric("borough.messages.failures.total");
    long lateMs = 250 + 2 * SLACK_MS + drills.driftMs(from); // a poll ends the pause
    Plan failing = plan(to, 0, ALWAYS, Fate.TAKEN, Undo.REFUSE, List.of());
    Plan behind = plain(to, 0);
    users.await(node -> order(node, from, 0, List.of(failing, behind)));
    drills.await("the message fails twice", () -> turnsMs.getOrDefault(failing, List.of()).size() > 1);
    drills.assertPause(turnsMs.get(failing).get(1) - turnsMs.get(failing).get(0), 0, lateMs);
    drills.awaitNamed(from, true, ShardFeatures::deadLetters);
    drills.await("the next message arrives", () -> turnsMs.containsKey(behind));
    assertThat(turnsMs.get(failing)).hasSize(maxAttempts).allMatch(ms -> ms <= turnsMs.get(behind).get(0));
    assertThat(deadLetters(users, from)).last()
        .extracting(DeadLetter::receiver, letter -> letter.refusal().reason(), DeadLetter::undoFailure)
        .containsExactly(to, DeadLetter.TOO_MANY_FAILURES, TurnLog.PLANNED + "of an undo");
    drills.awaitMetric("borough.messages.dead", 1);
    drills.awaitMetric("borough.messages.failures.total", failures + maxAttempts);
    if (drills.hasShortPauses()) {
      Plan stuck = plan(LATE, 0, ALWAYS, Fate.TAKEN, Undo.REFUSE, List.of());
      users.await(node -> order(node, to, 0, List.of(stuck)));
      try {
        drills.awaitNamed(to, true, ShardFeatures::stuckQueues);
      } finally {
        mended.add(stuck.script);
      }
    }
    drain(users);
    drills.awaitNamed(from, false, ShardFeatures::deadLetters);
    drills.awaitNamed(to, false, ShardFeatures::stuckQueues);
  }

  @Override
  public String verify(Users own) {
    isVerified = true;
    WorkDrills drills = new WorkDrills(users);
    String from = PARTITIONS.get(0);
    drills.run(() -> drillDelays(drills, from, PARTITIONS.get(1)));
    drills.run(() -> drillFailures(drills, PARTITIONS.get(1), PARTITIONS.get(2)));
    scripts.assertRefused(users, from, ErrorCode.BATCH_TOO_LARGE, turn -> Scripts.flood(turn, 1_025));
    scripts.assertRefused(users, from, ErrorCode.NAME_INVALID, turn -> turn.send("", Payload.of(null)));
    scripts.assertRefused(users, from, ErrorCode.HANDLER_REFUSED, turn -> turn.send(from, Payload.of("no method")));
    scripts.assertRefused(users, from, ErrorCode.INVALID_ARGUMENT,
        turn -> turn.sendAfter(Duration.ofMillis(-1), Scripted.class, from, self -> self.run(-1)));
    scripts.assertRefused(users, from, ErrorCode.INVALID_ARGUMENT, turn -> {
      OutgoingMessage message = turn.send(Scripted.class, from, self -> self.run(-1));
      IntStream.range(0, 2).forEach(each -> message.onRefusal(Scripted.class, self -> self.refused(-1)));
    });
    List<Step> steps = audit(users).stream().map(Run::event).toList();
    orders.check("orders of messages", steps.stream().map(Step::order).filter(order -> order != 0).toList());
    assertThat(steps).as("the effects of dropped letters")
        .noneMatch(step -> step.message != null && dropped.contains(step.message.script));
    checkIds(Set.of());
    return steps.size() + " turns";
  }

  /** Each message has one id, and no other message has it, unless it is a retried letter or has several causes. */
  private void checkIds(Set<Plan> ofSeveralCauses) {
    Map<String, Plan> byId = new HashMap<>();
    Map<Plan, String> ids = new HashMap<>();
    log.since(0).stream().map(Run::event)
        .filter(step -> step.message != null && step.refusal == null && !mended.contains(step.message.script))
        .filter(step -> !ofSeveralCauses.contains(step.message))
        .forEach(step -> assertThat(List.of(byId.computeIfAbsent(step.id, first -> step.message),
            ids.computeIfAbsent(step.message, first -> step.id))).as("the id").containsExactly(step.message, step.id));
  }

  @Override
  public void verifyResting(Restored restored) {
    int runs = log.size();
    audit(restored.users());
    assertThat(log.since(runs)).as("the turns of a cluster that rests").isEmpty();
  }

  @Override
  public void verifyResumed(Restored restored) {
    drain(restored.users());
    audit(restored.users());
    // A letter that needed a retry in the former cluster is taken at once here, so its answers have another cause.
    checkIds(turnsMs.keySet().stream().filter(plan -> mended.contains(plan.script))
        .flatMap(plan -> plan.next.stream()).collect(Collectors.toSet()));
  }
}
