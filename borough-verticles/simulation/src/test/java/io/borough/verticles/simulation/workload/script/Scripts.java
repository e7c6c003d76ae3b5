package io.borough.verticles.simulation.workload.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Page;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.script.Logins.Session;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Random workflows have the effects and the ends of a plain interpreter. They have loops, repeated names, several
 * signals, steps side by side, catches, commits and undos. Meanwhile their actors are reloaded, some are cancelled, and
 * the hash order and a fee change between replays. A restored cluster ends its runs without a second effect outside.
 * Half of the runs are named. A restore also changes their tokens, approvers and fees, and some of them are cancelled
 * under a release that blocks them.
 */
public final class Scripts implements Workload {
  private static final int MAX_SCRIPTS = 30; // the calm phase may be long
  private static final Set<String> REFUSALS = Set.of("NO_RUN", "RUN_ENDED", "RUN_COMMITTED", "NOT_RETRYABLE");

  private final List<Script> scripts = new ArrayList<>(); // by their numbers
  private final Set<Script> cancelled = new HashSet<>(); // perhaps
  private final Set<Script> withdrawn = new HashSet<>(); // a release has lacked their steps
  private final Set<Script> mended = new HashSet<>(); // a later one has them again
  private final Set<Script> retried = new HashSet<>(); // an undo has waited for code that reaches its step
  private final Map<Script, Long> startedMs = new HashMap<>(); // of the first acknowledgement
  private final BitSet descending = new BitSet(); // by the scripts' numbers
  private boolean changesOrders = true;
  private Users users;
  private OutsideBooks outside;
  private long ticks;

  @Override
  public void prepare(Users own) {
    users = own;
    outside = new OutsideBooks(own, () -> ++ticks);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    int idleMs = users.cluster().world().choices().oneOf("idle scripts", List.of(100, 100, 60_000));
    WorkflowDeclaration<Script, Integer> code = FlowSteps.declare(this::releaseFor);
    node.tasks(Logins.class, task -> () -> Future.succeededFuture(Session.random(users.random())), new TaskOptions());
    node.tasks(Books.class, outside::attempt, new TaskOptions().setFirstPauseMs(20));
    return Future.all(
        node.deployService(LedgerActor.PREFIX + "*", Ledger.class, () -> new LedgerActor(users, () -> ++ticks),
            new ActorOptions()),
        node.deployService(Script.PREFIX + "*", ScriptRun.class, () -> new ScriptActor(code),
            new ActorOptions().setIdleMs(idleMs)),
        node.deployService(Script.NAMED_PREFIX + "*", ScriptRun.class, () -> new ScriptActor(code),
            new ActorOptions().setIdleMs(idleMs)));
  }

  private Release releaseFor(Script script) {
    if (changesOrders && hasUnstableOrder(script) && users.random().nextInt(4) == 0) {
      descending.flip(script.number());
    }
    return new Release(users.random().nextInt(1, 1_000), descending.get(script.number()),
        withdrawn.contains(script) && !mended.contains(script));
  }

  private static boolean hasUnstableOrder(Script script) {
    return script.number() % 2 == 1;
  }

  @Override
  public void start(Users own) {
    Random random = users.random();
    scripts.add(Script.random(0, random));
    users.repeat("script", 700, (node, id) -> {
      Script script = scripts.get(scripts.size() - 1);
      if (scripts.size() < MAX_SCRIPTS) {
        scripts.add(Script.random(scripts.size(), random));
      }
      return begin(runOf(node, script), script).compose(started -> random.nextInt(4) > 0 ? Future.succeededFuture()
          : Vertx.currentContext().owner().timer(1L << random.nextInt(10)).compose(passed -> cancel(node, script)));
    });
    users.repeat("script's signal", 200, (node, id) -> {
      Script script = users.recent(scripts);
      return signal(runOf(node, script), script, random.nextInt(2));
    });
  }

  private ScriptRun runOf(Borough node, Script script) {
    return node.service(ScriptRun.class, script.partition(), users.deadline());
  }

  private Future<Void> begin(ScriptRun run, Script script) {
    return run.start(script).andThen(started -> {
      if (started.succeeded()) {
        startedMs.putIfAbsent(script, users.nowMs());
      }
    });
  }

  private Future<Void> cancel(Borough node, Script script) {
    cancelled.add(script);
    ScriptRun run = runOf(node, script);
    if (!script.runsNamed() || users.random().nextBoolean()) {
      return orNull(run.cancel());
    }
    withdrawn.add(script);
    return orNull(run.replay()).compose(blocked -> orNull(run.cancel()));
  }

  private Future<Void> signal(ScriptRun run, Script script, int variant) {
    int approver = script.runsNamed() ? users.random().nextInt(1_000) : 0;
    return orNull(run.signal(variant, new PlainRun(script).signals(variant), approver));
  }

  /** Gives null for the refusal of a call that comes too early or too late. */
  private static <T> Future<T> orNull(Future<T> call) {
    return call.recover(cause -> cause instanceof HandlerException refusal && REFUSALS.contains(refusal.reason())
        ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  /** Repeats every start, so that none arrives after the check. */
  @Override
  public String verify(Users own) {
    changesOrders = false;
    scripts.forEach(script -> users.await(node -> begin(node.service(ScriptRun.class, script.partition()), script)));
    Map<Script, WorkflowStatus<Integer>> ends = awaitEnds(users);
    assertThat(ends).as("the runs").hasSameSizeAs(scripts);
    List<Line> journal = journal(users);
    ends.forEach((script, last) -> {
      assertThat(last.state() != WorkflowState.CANCELLED || cancelled.contains(script)).as("%s", last).isTrue();
      checkUnheededSignals(script);
      PlainRun model = new PlainRun(script);
      model.checkEffects(last, linesOf(script, journal, false));
      if (!retried.contains(script)) { // the other undos have not waited for the retried one
        model.checkOrder(linesOf(script, journal, false));
      }
      model.checkFee(last, linesOf(script, journal, true), linesOf(script, journal, false));
    });
    return journal.size() + " effects of runs with the ends " + ends.values().stream()
        .collect(Collectors.groupingBy(WorkflowStatus::state, TreeMap::new, Collectors.counting()))
        + ", of which " + withdrawn.size() + " lost their steps and " + retried.size() + " needed a retry";
  }

  /** No script reads these signals, so an ended run must count exactly those that it has stored. */
  private void checkUnheededSignals(Script script) {
    String name = FlowSteps.UNHEEDED.name();
    long unread = users.await(node -> Workflows.unreadSignals(node, script.partition())).getOrDefault(name, 0L);
    for (long number = Math.max(1, unread); number <= unread + 1; number++) {
      Buffer key = Buffer.buffer(":signal." + name + "/" + StepRow.keyOf((int) number));
      Buffer stored = users.await(node -> node.partition(script.partition()).get(key));
      assertThat(stored != null).as("whether %s with %d unread signals has %s", script, unread, key)
          .isEqualTo(number == unread);
    }
  }

  /** The outside is not restored, and keeps the reversals of a run whose cancellation the restore takes back. */
  @Override
  public void verifyResumed(Restored restored) {
    scripts.stream().filter(Scripts::hasUnstableOrder).forEach(script -> descending.flip(script.number()));
    Map<Script, WorkflowStatus<Integer>> ends = awaitEnds(restored.users());
    List<Line> journal = journal(restored.users());
    assertThat(scripts).as("scripts whose start is lost")
        .noneMatch(script -> startedMs.get(script) < restored.fromMs() && !ends.containsKey(script));
    scripts.stream().filter(Script::runsNamed).forEach(script -> {
      new PlainRun(script).checkNothingTwice(linesOf(script, journal, false));
      assertThat(linesOf(script, journal, true)).as("the fees of %s", script).extracting(Line::reverses)
          .doesNotHaveDuplicates();
    });
    ends.keySet().removeIf(cancelled::contains);
    ends.forEach((script, last) -> {
      PlainRun model = new PlainRun(script);
      model.checkEffects(last, linesOf(script, journal, false));
      model.checkFee(last, linesOf(script, journal, true), linesOf(script, journal, false));
    });
  }

  /** Sends the missing signals until every run has ended, and returns the last statuses of the runs that exist. */
  private Map<Script, WorkflowStatus<Integer>> awaitEnds(Users at) {
    Map<Script, WorkflowStatus<Integer>> ends = new LinkedHashMap<>();
    scripts.stream().filter(Script::beginsLate)
        .forEach(script -> at.await(node -> orNull(node.service(ScriptRun.class, script.partition()).go())));
    for (Script script : scripts) {
      at.eventually(() -> {
        WorkflowStatus<Integer> status = at.await(node -> {
          ScriptRun run = node.service(ScriptRun.class, script.partition());
          return signal(run, script, 0).compose(sent -> signal(run, script, 1)).compose(sent -> orNull(run.status()));
        });
        if (status != null) {
          unblock(at, script, status);
          assertThat(status.state().hasEnded()).as("%s is the end of %s", status, script).isTrue();
          ends.put(script, status);
        }
      });
    }
    return ends;
  }

  /**
   * Only another order of a half-finished loop or a release without the steps may block a run, and the former code must
   * let it go on. A named run that is being undone needs that code only for an undo whose result came without it.
   */
  private void unblock(Users at, Script script, WorkflowStatus<Integer> status) {
    WorkflowFailure cause = status.blockedBy();
    if (cause == null) {
      return;
    }
    boolean undoesAlone = script.runsNamed() && status.failure() != null;
    boolean hasOtherCode = withdrawn.contains(script) || hasUnstableOrder(script) && script.awaitsMembersInTurn();
    if (!hasOtherCode || !(undoesAlone ? lacksResultsUndo(script, cause) : cause.reason().equals("CHANGED_CODE"))) {
      throw new IllegalStateException(cause + " blocks " + script);
    }
    mended.add(script);
    if (hasUnstableOrder(script)) {
      descending.flip(script.number());
    }
    if (undoesAlone) {
      retried.add(script);
    }
    at.await(node -> orNull(undoesAlone ? Workflows.retry(node, script.partition())
        : node.service(ScriptRun.class, script.partition()).replay()));
  }

  private static boolean lacksResultsUndo(Script script, WorkflowFailure cause) {
    return cause.reason().equals("UNDO_REFUSED") && cause.message().contains("NO_UNDO")
        && script.undoneByResult().anyMatch(action -> FlowSteps.mayBeOf(cause.step(), action));
  }

  private List<Line> journal(Users at) {
    List<Line> lines = new ArrayList<>(outside.journal());
    for (String ledger : LedgerActor.ALL) {
      Page<Long, Line> page = new Page<>(List.of(), true, null);
      while (page.more()) {
        String cursor = page.cursor();
        page = at.await(node -> node.service(Ledger.class, ledger).journal(cursor));
        page.rows().forEach(row -> lines.add(row.value()));
      }
    }
    lines.sort(Comparator.comparingLong(Line::tick));
    return lines;
  }

  private static List<Line> linesOf(Script script, List<Line> journal, boolean fees) {
    return journal.stream().filter(line -> line.booking().script() == script.number()
        && (line.booking().action() == Booking.FEE) == fees).toList();
  }
}
