package io.borough.verticles.simulation.workload.workflow;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Page;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.info.PendingWork;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.Workloads;
import io.borough.verticles.simulation.workload.erasure.Erasures;
import io.borough.verticles.simulation.workload.workflow.FamilyAudit.Ended;
import io.borough.verticles.simulation.workload.workflow.Member.Input;
import io.borough.verticles.simulation.workload.workflow.Member.Notes;
import io.borough.verticles.simulation.workload.workflow.Member.Round;
import io.borough.verticles.simulation.workload.workflow.Provider.Supplies;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random workflows give up, race, start children and continue. Users signal and cancel them, and an operator retries,
 * restarts, terminates and erases. Every run ends, each effect stands once or is undone, each task keeps its id, and no
 * signal is lost. All that holds in a restored cluster too.
 */
public final class Families implements Workload {
  private static final int MAX_ROOTS = 30; // the calm phase may be long
  private static final int MEDDLING_MS = 20_000; // later erasures and restarts would prolong it
  private static final String DONE = MemberActor.DONE;
  private static final String NO_RUN = "NO_RUN";
  private static final String RUN_ENDED = "RUN_ENDED";
  private static final String OTHER_RUN = "OTHER_RUN";

  private final Map<String, Round> seen = new LinkedHashMap<>(); // by partition, perhaps from a turn without effect
  private final Map<String, String> partitions = new HashMap<>(); // by round
  private final Map<String, String> idsOfChildren = new HashMap<>(); // by partition and round
  private final Set<String> roots = new HashSet<>();
  private final Set<String> erased = new HashSet<>(); // perhaps
  private final Set<String> terminated = new HashSet<>(); // perhaps
  private final Map<String, Integer> begunRestarts = new HashMap<>();
  private final Map<String, Integer> answeredRestarts = new HashMap<>();
  private final List<Assurance> assurances = new ArrayList<>();
  private final Map<String, Integer> answers = new TreeMap<>(); // for the trace
  private Users users;
  private Choices choices;
  private Provider provider;
  private long ticks;

  /** What a caller was told, and what follows from it for the ended run. */
  private record Assurance(String partition, long atMs, String told, Predicate<Member.Diary> holds) {}

  @Override
  public void prepare(Users own) {
    users = own;
    choices = own.cluster().world().choices();
    provider = new Provider(own.cluster().world());
  }

  @Override
  public boolean needsBackups() {
    return true;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    WorkflowDeclaration<Input, Notes> usual = MemberActor.declare(() -> users.random().nextBoolean());
    WorkflowDeclaration<Input, Notes> declaration =
        choices.isOn("families have a deadline", 0.4) ? usual.deadline(Duration.ofSeconds(3)) : usual;
    node.tasks(Supplies.class, task -> provider.attempt(vertx, task),
        new TaskOptions().setMaxAttempts(Provider.ATTEMPTS).setFirstPauseMs(20));
    return Future.all(
        node.deployService("family-stock/*", Stock.class, () -> new StockActor(users, () -> ++ticks),
            new ActorOptions()),
        node.deployService(Member.PREFIX + "*", Member.class, () -> new MemberActor(declaration, this::observe),
            new ActorOptions().setIdleMs(choices.oneOf("idle families", List.of(100, 60_000)))));
  }

  /** The provider knows work by its round's id, and would take that of a child with a second id for new work. */
  private void observe(String partition, Round round) {
    String place = partition + " with " + round.input().furtherRounds() + " further rounds";
    if (!roots.contains(partition) && !idsOfChildren.computeIfAbsent(place, first -> round.id()).equals(round.id())) {
      users.cluster().world().fail(new AssertionError(place + " has a second id, " + round.id()));
    }
    seen.put(partition, round);
    partitions.put(round.id(), partition);
  }

  @Override
  public void start(Users own) {
    long endMs = users.nowMs() + MEDDLING_MS;
    Predicate<Round> isOpen = round -> !round.state().hasEnded();
    users.repeat("family", 700, this::startRoot).surge(5, 200);
    users.repeat("family's signal", 150, (node, id) -> withAny(isOpen, partition -> {
      String signal = "signal " + id;
      return answer("signal", assure(partition, signal, member(node, partition).tell(signal),
          diary -> diary.signals().contains(signal)), NO_RUN, RUN_ENDED);
    }));
    users.repeat("family's cancellation", 2_000, (node, id) -> withAny(isOpen, partition ->
        answer("cancel", member(node, partition).cancel(), NO_RUN, RUN_ENDED, "RUN_COMMITTED")));
    users.repeat("family's retry", 200, (node, id) ->
        withAny(round -> round.state() == BLOCKED, partition -> pursue(node, partition).map("pursued")));
    users.repeat("family's needless retry", 2_000, (node, id) ->
        withAny(isOpen, partition -> retry(node, partition)));
    users.repeat("family's restart", 700, (node, id) -> withAny(round -> round.state() == FAILED
        && users.nowMs() < endMs, partition -> restart(node, partition)));
    users.repeat("family's termination", 4_000, (node, id) ->
        withAny(isOpen, partition -> terminate(node, partition)));
    // That workload counts the erasures which the shards remember.
    if (Workloads.choose(choices, Workloads.all()).stream().noneMatch(Erasures.class::isInstance)) {
      users.repeat("child's erasure", 4_000, (node, id) -> withAny(
          isOpen.and(round -> round.input().generations() == 0 && users.nowMs() < endMs), partition -> {
            erased.add(partition);
            return answer("erase", node.admin().startErasure(partition));
          }));
    }
  }

  private Future<String> withAny(Predicate<Round> suits, Function<String, Future<String>> call) {
    List<String> found = seen.keySet().stream().filter(each -> suits.test(seen.get(each))).toList();
    if (found.isEmpty()) {
      return Future.succeededFuture();
    }
    String partition = found.get(users.random().nextInt(found.size()));
    return call.apply(partition).recover(cause -> erased.contains(partition) // an erasure also removes stored replies
        && cause instanceof BoroughException failure && failure.code() == ErrorCode.ERASED
        ? Future.succeededFuture("erased") : Future.failedFuture(cause)).map(told -> partition + " " + told);
  }

  private Member member(Borough node, String partition) {
    return node.service(Member.class, partition, users.deadline());
  }

  private Future<Void> startRoot(Borough node, long id) {
    if (roots.stream().filter(seen::containsKey).count() >= MAX_ROOTS) {
      return Future.succeededFuture();
    }
    String partition = Member.PREFIX + id;
    roots.add(partition);
    Input input = new Input(users.random().nextInt(1, 3), users.random().nextInt(3), null, null);
    return assure(partition, "its start", member(node, partition).start(input),
        diary -> diary.rounds().get(0).input().equals(input));
  }

  /** Reads a status, which is null without a run, and retries the run if it is blocked. */
  private Future<WorkflowStatus<Notes>> pursue(Borough node, String partition) {
    Future<WorkflowStatus<Notes>> read = node.service(Member.class, partition).status();
    return answer("status", read, NO_RUN).compose(told -> {
      WorkflowStatus<Notes> status = read.result();
      if (status == null || status.state() != BLOCKED) {
        return Future.succeededFuture(status);
      }
      WorkflowFailure cause = status.blockedBy();
      assertThat(cause.reason()).as("%s of %s", cause, partition).isIn("UNCERTAIN_STEP", "UNDO_REFUSED");
      if (cause.message().contains("WORK_LOST")) {
        answers.merge("lost work", 1, Integer::sum);
        assertThat(erased).as("the erasures that explain %s of %s", cause, partition)
            .contains(Member.PREFIX + status.id() + "-" + cause.step().replace("#undo", ""));
      }
      return retry(node, partition).map(status);
    });
  }

  /** A restore drops the call that undoes an erased child, and no retry repeats a call. */
  private Future<String> retry(Borough node, String partition) {
    return answer("retry", Workflows.retry(node, partition), NO_RUN, RUN_ENDED, "NOT_RETRYABLE").compose(told -> {
      if (!told.equals("NOT_RETRYABLE")) {
        return Future.succeededFuture(told);
      }
      assertThat(erased).as("the erasures that keep %s from a retry", partition)
          .anyMatch(child -> child.startsWith(Member.PREFIX + seen.get(partition).id()));
      return terminate(node, partition);
    });
  }

  private Future<String> restart(Borough node, String partition) {
    begunRestarts.merge(partition, 1, Integer::sum);
    return answer("restart", assure(partition, "a restart", Workflows.restart(node, partition), Families::wasRestarted),
        NO_RUN, OTHER_RUN, "NOT_RESTARTABLE").onSuccess(told -> answeredRestarts.merge(partition, 1, Integer::sum));
  }

  private static boolean wasRestarted(Member.Diary diary) {
    return diary.rounds().stream().anyMatch(round -> round.state() == FAILED && !round.equals(diary.last()));
  }

  /** A restart clears the refusal of an order that has come too late, perhaps before its caller has read it. */
  private Future<String> terminate(Borough node, String partition) {
    terminated.add(partition);
    String round = seen.get(partition).id();
    int pastRestarts = answeredRestarts.getOrDefault(partition, 0);
    return answer("terminate", assure(partition, "a termination", Workflows.terminate(node, partition),
        diary -> "TERMINATED".equals(diary.last().reason())), NO_RUN, RUN_ENDED)
        .recover(cause -> cause instanceof HandlerException refusal && refusal.reason().equals("INVALID_SETTLEMENT")
            && begunRestarts.getOrDefault(partition, 0) > pastRestarts && !seen.get(partition).id().equals(round)
            ? Future.succeededFuture("restarted") : Future.failedFuture(cause));
  }

  private <T> Future<T> assure(String partition, String told, Future<T> call, Predicate<Member.Diary> holds) {
    return call.onSuccess(done -> assurances.add(new Assurance(partition, users.nowMs(), told, holds)));
  }

  /** Returns {@link #DONE}, or the reason of an expected refusal. */
  private Future<String> answer(String name, Future<?> call, String... refusals) {
    return call.map(DONE).recover(cause -> cause instanceof HandlerException refusal
        && List.of(refusals).contains(refusal.reason()) ? Future.succeededFuture(refusal.reason())
        : Future.failedFuture(cause)).onSuccess(told -> answers.merge(name + " " + told, 1, Integer::sum));
  }

  @Override
  public void finish(Users own) {
    close(users);
  }

  @Override
  public String verify(Users own) {
    return audit(users, Long.MAX_VALUE);
  }

  @Override
  public void verifyResting(Restored restored) {
    provider.changeCluster();
    answers.clear();
  }

  @Override
  public void verifyResumed(Restored restored) {
    users.cluster().world().trace().add("run", "Families holds again: " + audit(restored.users(), restored.fromMs()));
  }

  /** Retries blocked runs until all runs have ended, and returns their statuses. */
  private Map<String, WorkflowStatus<Notes>> close(Users at) {
    Map<String, WorkflowStatus<Notes>> statuses = new TreeMap<>();
    Map<String, Round> settled = new HashMap<>(); // as seen before a read that has found no open run
    long endMs = at.nowMs() + Duration.ofMinutes(3).toMillis();
    while (true) { // not by Users.eventually, which would swallow the assertions about a blocked run
      for (String partition : List.copyOf(seen.keySet())) {
        Round before = seen.get(partition);
        if (settled.get(partition) != before) {
          WorkflowStatus<Notes> status = at.await(node -> pursue(node, partition));
          statuses.compute(partition, (same, former) -> status);
          settled.put(partition, status == null || status.state().hasEnded() ? before : null);
        }
      }
      List<PendingWork.Row> pending = at.await(node -> node.admin().pending(Member.PREFIX + "*")).rows();
      List<String> open = seen.keySet().stream().filter(each -> settled.get(each) != seen.get(each))
          .map(each -> each + " " + statuses.get(each)).toList();
      if (open.isEmpty() && pending.stream().mapToLong(PendingWork.Row::count).sum() == statuses.size()) {
        at.awaitIdle("family-stock/*");
        return statuses;
      }
      assertThat(at.nowMs()).as("the time of the open runs %s, and of %s beside one timer for each of %d runs", open,
          pending, statuses.size()).isLessThan(endMs);
      at.cluster().runFor(Duration.ofMillis(500));
    }
  }

  /** Checks all runs, and what callers were told before a time. Returns how much has happened. */
  private String audit(Users at, long untilMs) {
    Map<String, Ended> runs = new TreeMap<>();
    close(at).forEach((partition, status) -> runs.put(partition, read(at, partition, status)));
    runs.keySet().removeAll(erased);
    List<Effect> journal = journal(at);
    new FamilyAudit(runs, journal, provider, erased).check();

    List<Round> rounds = runs.values().stream().flatMap(run -> run.diary().rounds().stream()).toList();
    Set<String> ids = rounds.stream().map(Round::id).collect(Collectors.toSet());
    assertThat(Stream.concat(journal.stream().map(Effect::run),
        provider.ofCluster().stream().map(work -> work.action().round()))).as("the rounds that have had effects")
        .allMatch(id -> ids.contains(id) || erased.contains(partitions.get(id)));
    runs.forEach((partition, run) -> {
      assertThat(run.diary().signals()).as("the signals of %s", partition).doesNotHaveDuplicates();
      assertThat(run.diary().last().wasTerminated() && !terminated.contains(partition))
          .as("%s is terminated without an order", partition).isFalse();
      assertThat(wasRestarted(run.diary()) && !roots.contains(partition)).as("%s is restarted", partition).isFalse();
    });
    for (Assurance each : assurances) {
      Ended run = runs.get(each.partition);
      assertThat(each.atMs >= untilMs || erased.contains(each.partition) || run != null && each.holds.test(run.diary()))
          .as("%s ends as %s after %s at %d ms", each.partition, run, each.told, each.atMs).isTrue();
    }
    return runs.size() + " runs with the rounds " + rounds.stream().collect(Collectors.groupingBy(
        round -> Objects.toString(round.reason(), DONE), TreeMap::new, Collectors.counting())) + ", after " + answers;
  }

  private static Ended read(Users at, String partition, WorkflowStatus<Notes> status) {
    List<Entry> entries = at.await(node -> node.partition(partition).list(new ScanOptions()));
    assertThat(status.open()).as("the open steps of the ended run %s", partition).isEmpty();
    return new Ended(at.await(node -> node.service(Member.class, partition).diary()), status.result(),
        valuesOf(entries, ":signal.").map(json -> json.toString().replace("\"", "")).toList(),
        valuesOf(entries, ":steps/").anyMatch(json -> json.toJsonObject().getString("kind").equals("COMMIT")));
  }

  private static Stream<Buffer> valuesOf(List<Entry> entries, String prefix) {
    return entries.stream().filter(entry -> entry.key().toString().startsWith(prefix)).map(Entry::value);
  }

  private static List<Effect> journal(Users at) {
    List<Effect> effects = new ArrayList<>();
    Page<Long, Effect> page = new Page<>(List.of(), true, null);
    while (page.more()) {
      String cursor = page.cursor();
      page = at.await(node -> node.service(Stock.class, MemberActor.STOCK).journal(cursor));
      page.rows().forEach(row -> effects.add(row.value()));
    }
    return effects;
  }
}
