package io.borough.verticles.simulation.workload.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Principal;
import io.borough.TaskInfo;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.probe.Probes;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.verticles.cli.data.RewindCommand;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.kit.history.Tallies;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.history.Diaries.Step;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * An operator runs {@code borough rewind} on one new partition after another, each of which has a right and then a
 * wrong write. The plan counts exactly what differs and what cannot be undone. The partition goes back whole or not at
 * all, and not without {@code --force} past a message, a task or an overdue timer, nor ever past an erasure. No write
 * that comes meanwhile is lost unnoticed, and the undo file takes the rewind back. Both keep timers whole, and leave an
 * equal entry its revision. A task that began since ends together with the rewind, or keeps its id by
 * {@code --keep-tasks}. Without faults a rewind succeeds. A view's totals follow it.
 * Some runs also have the story of {@link ManyRewinds}.
 */
public final class Rewinds implements Workload {
  private static final String PREFIX = "rewind";
  private static final String OTHER = PREFIX + "/other";
  private static final String OWNER = "owner";
  private static final String EFFECT = "effect"; // the key that a message, a timer or a task's result puts
  private static final String PENDING = "pending work";
  private static final String TIMER = "timer ";
  private static final int CLOCK_ERROR_MS = 1_000;
  private static final int BESIDE_FAULTS = 3;

  private final List<String> partitions = new ArrayList<>();
  private Users users;
  private Operator operator;
  private int rewound;
  private boolean hasView;
  private String held; // the partition whose task stays open; null for none

  /** What happens to a partition besides its wrong write, with the lines that its plan then has under "cannot undo". */
  private enum Sequel {
    NOTHING, SENT_MESSAGE("send"), RECEIVED_MESSAGE("receive"), ENDED_TASK("start-task", "end-task"),
    OPEN_TASK("start-task", "open-tasks"), FIRED_TIMER("overdue-timer"), ERASURE,
    /** A write comes between the plan and the import. */
    LATE_WRITE,
    /** Such a write leaves the export as it was. */
    UNSEEN_WRITE,
    /** A write is sent at about the time of the import. */
    RACING_WRITE;

    private final List<String> notUndone;

    Sequel(String... notUndone) {
      this.notUndone = List.of(notUndone);
    }
  }

  @Override
  public void prepare(Users given) {
    users = given;
    hasView = users.cluster().world().choices().isOn("a view of rewound partitions", 0.3);
  }

  @Override
  public boolean needsBackups() {
    return true;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    if (hasView) {
      node.view(PREFIX, 1, PREFIX + "/*",
          Tallies.of((partition, entry) -> List.of(new ViewRow(entry.key(), entry.value()))));
    }
    return Diaries.deploy(node, vertx, PREFIX, users, partition -> partition.equals(held));
  }

  @Override
  public void start(Users same) {
    Diaries.backUpLog(users);
    operator = new Operator(users);
    boolean hasMany = users.cluster().world().choices().isOn("rewinds of many beside faults", 0.3);
    users.finishAfter(operator.begin(() -> {
      if (hasMany) {
        repairMany();
      }
      for (int count = 0; count < BESIDE_FAULTS; count++) {
        operator.sleep(users.random().nextInt(4_000));
        repair(Sequel.values()[users.random().nextInt(Sequel.values().length)]);
      }
    }));
  }

  private void repair(Sequel sequel) {
    tell(new Repair(sequel)::run);
  }

  private void repairMany() {
    tell(() -> new ManyRewinds(users, operator, PREFIX + "/many" + partitions.size() + "/", partitions).run(OTHER));
  }

  private void tell(Runnable story) {
    try {
      story.run();
    } catch (BoroughException e) {
      assertThat(isExplained(e)).as("a fault explains %s", e).isTrue();
    }
    held = null;
  }

  static boolean isExplained(BoroughException failure) {
    return failure instanceof UnavailableException || failure instanceof UnknownOutcomeException
        || failure.code() == ErrorCode.BACKUP_FAILED;
  }

  @Override
  public String verify(Users same) {
    users.cluster().await(operator.begin(() -> {
      // The last faults may leave a gap in the log's backup. Each rewind checks whether a split may be its cause.
      for (int attempt = 1; !new Repair(Sequel.NOTHING).keepsTimer(); attempt++) {
        assertThat(attempt).as("the rewinds that have failed without faults").isLessThan(10);
      }
      if (users.cluster().world().choices().isOn("calm rewinds with sequels", 0.3)) { // faults end most stories early
        repair(Sequel.LATE_WRITE);
        repair(Sequel.SENT_MESSAGE);
        repair(Sequel.OPEN_TASK);
      }
      if (users.cluster().world().choices().isOn("calm rewinds of many", 0.2)) {
        repairMany();
      }
    }));
    if (hasView) {
      users.await(node -> node.view(PREFIX).awaitCurrent(Duration.ofMinutes(2)));
      users.awaitTotals(PREFIX);
    }
    partitions.forEach(partition -> users.await(node -> node.partition(partition).drop()));
    users.awaitIdle(PREFIX + "/*");
    return rewound + " of " + partitions.size() + " partitions rewound";
  }

  /** Returns the entries and timers of an export. An expiry is rounded, since it moves with the log's clock. */
  private static Map<String, String> stateOf(String export) {
    Map<String, String> state = new TreeMap<>();
    export.lines().map(JsonObject::new).forEach(line -> {
      if (line.containsKey("key")) {
        state.put(line.getString("key"), line.getString("value") + (!line.containsKey("expires") ? ""
            : " until hour " + Duration.between(Life.EPOCH, line.getInstant("expires")).toHours()));
      } else if (line.containsKey("id")) {
        state.put(TIMER + line.getString("id"), line.getString("due") + " " + line.getString("storedBase64"));
      } else if (line.getLong("omittedMessages", 0L) + line.getLong("omittedTasks", 0L) > 0) {
        state.put(PENDING, "");
      }
    });
    return state;
  }

  private static long dueMs(Map<String, String> state, String timer) {
    return Instant.parse(state.get(TIMER + timer).split(" ")[0]).toEpochMilli();
  }

  /** Returns how many changes of each kind lead from one state to another. */
  private static Map<String, Integer> changes(Map<String, String> from, Map<String, String> to) {
    Map<String, Integer> counts = new TreeMap<>();
    to.keySet().stream().filter(key -> !to.get(key).equals(from.get(key)))
        .forEach(key -> counts.merge(key.startsWith(TIMER) ? "set-timer" : "put", 1, Integer::sum));
    from.keySet().stream().filter(key -> !to.containsKey(key))
        .forEach(key -> counts.merge(
            key.startsWith(TIMER) ? "cancel-timer" : key.equals(PENDING) ? "cancel-task" : "delete", 1, Integer::sum));
    return counts;
  }

  /** The story of one partition. Thread: the operator's. */
  private final class Repair {
    private final Sequel sequel;
    private final String partition = PREFIX + "/" + partitions.size();
    private final Path undo = users.cluster().folder().resolve("undo-" + partitions.size());
    private final SimulatedGateway gateway = new SimulatedGateway(users, operator, partition, this::interfere);
    private Map<String, String> past;
    private Map<String, String> present;
    private long keptRevision;
    private long wrongMs;
    private Future<?> late; // the write that has come after the plan; null for none
    private boolean keepsTasks;
    private int requests;

    Repair(Sequel sequel) {
      this.sequel = sequel;
      partitions.add(partition);
    }

    private Future<Long> send(Borough node, String to, Step... steps) {
      return Diaries.request(node, to, List.of(steps), new RequestOptions().setPrincipal(Principal.of(OWNER))
          .setRequestId(partition + "-" + requests++).setTimeoutMs(SimulatedGateway.TIMEOUT_MS));
    }

    private long write(String to, Step... steps) {
      return operator.call(node -> send(node, to, steps));
    }

    private Map<String, String> state() {
      return stateOf(operator.call(node -> SimulatedGateway.exportOf(node, partition)));
    }

    private long keptRevision() {
      return operator.call(node -> node.partition(partition).getEntry(Buffer.buffer("kept"))).revision();
    }

    private List<String> taskIds() {
      return operator.call(node -> node.partition(partition).tasks(null, 2)).stream().map(TaskInfo::id).toList();
    }

    private Map<String, String> stateWhen(Predicate<Map<String, String>> holds) {
      Map<String, String> state = state();
      for (; !holds.test(state); state = state()) {
        operator.sleep(200);
      }
      return state;
    }

    /** Makes the right write, whose timer the wrong one leaves alone, and then the wrong one. */
    private void writeBoth(long timerMs) {
      write(partition, Step.of("put", "kept", "right"), Step.of("put", "changed", "right"),
          new Step("put", "deleted", "right", Diaries.FAR_MS), new Step("set-timer", "kept", EFFECT, timerMs),
          new Step("set-timer", "cancelled", "right", Diaries.FAR_MS));
      past = state();
      keptRevision = keptRevision();
      operator.sleep(CLOCK_ERROR_MS); // so that the right write is earlier by the log's clock too
      wrongMs = write(partition, Step.of("put", "changed", "wrong"), Step.of("delete", "deleted", ""),
          Step.of("put", "added", "wrong"), Step.of("cancel-timer", "cancelled", ""),
          new Step("set-timer", "added", "wrong", Diaries.FAR_MS));
    }

    void run() {
      writeBoth(sequel == Sequel.FIRED_TIMER ? 2 * CLOCK_ERROR_MS : Diaries.FAR_MS);
      if (!past.containsKey(TIMER + "kept") || dueMs(past, "kept") <= wrongMs) {
        return; // a fault has let the timer run before the wrong write
      }
      switch (sequel) {
        case SENT_MESSAGE -> write(partition, Step.of("send", OTHER, EFFECT));
        case RECEIVED_MESSAGE -> write(OTHER, Step.of("send", partition, EFFECT));
        case ENDED_TASK -> write(partition, new Step("start-task", "task", EFFECT, 10));
        case OPEN_TASK -> {
          held = partition;
          write(partition, new Step("start-task", "task", EFFECT, 10));
        }
        case ERASURE -> operator.call(node -> node.admin().startErasure(partition));
        default -> { }
      }
      boolean isOpen = sequel == Sequel.OPEN_TASK;
      boolean hasEffect = !sequel.notUndone.isEmpty() && sequel != Sequel.SENT_MESSAGE && !isOpen;
      present = stateWhen(state -> state.containsKey(PENDING) == isOpen && state.containsKey(EFFECT) == hasEffect);
      List<String> tasks = taskIds();
      boolean noTimers = users.random().nextInt(sequel == Sequel.FIRED_TIMER ? 2 : 5) == 0;
      boolean force = users.random().nextBoolean() && (noTimers || sequel != Sequel.FIRED_TIMER);
      keepsTasks = isOpen && users.random().nextInt(3) == 0;
      boolean isCancelled = rewind(users.random().nextInt(10) == 0, force, noTimers) && isOpen && !keepsTasks;
      if (isCancelled) {
        present.remove(PENDING); // no undo starts a task
      }
      if (Files.exists(undo) && !gateway.hasFailed()) {
        undo();
      }
      if (isCancelled) {
        held = null;
        operator.sleep(2_000); // so that an attempt that still runs can end
        assertThat(state()).as("%s, whose task was cancelled", partition).doesNotContainKeys(PENDING, EFFECT);
      } else if (isOpen && (keepsTasks || !gateway.hasFailed())) { // a failed import may yet take effect
        assertThat(taskIds()).as("the open tasks of %s", partition).isEqualTo(tasks);
        held = null;
        assertThat(stateWhen(state -> !state.containsKey(PENDING))).as("the task's result").containsKey(EFFECT);
      }
    }

    private void interfere() {
      Step step = Step.of("put", sequel == Sequel.UNSEEN_WRITE ? "added" : "late", "wrong");
      if (sequel == Sequel.LATE_WRITE || sequel == Sequel.UNSEEN_WRITE || sequel == Sequel.RACING_WRITE) {
        operator.call(node -> {
          late = Vertx.currentContext().owner().timer(1 + users.random().nextInt(12))
              .compose(due -> send(node, partition, step));
          return sequel == Sequel.RACING_WRITE ? Future.succeededFuture() : late.otherwiseEmpty();
        });
      }
    }

    /** Runs the command, checks its plan and its outcome, and returns whether the partition has gone back. */
    private boolean rewind(boolean dryRun, boolean force, boolean noTimers) {
      List<String> flags = new ArrayList<>(List.of(partition, "--before", TimeFlag.text(wrongMs), "--undo",
          undo.toString(), "--dry-run=" + dryRun, "--force=" + force, "--no-timers=" + noTimers,
          "--keep-tasks=" + keepsTasks));
      Terminal result = Terminal.run(users, new RewindCommand(), command -> command.rewindThrough(gateway), flags);
      users.cluster().world().trace().add("run", "a rewind of " + partition + " after " + sequel
          + (result.failure().isEmpty() ? " ends" : " fails") + " with " + result.lines().size() + " lines");
      assertThat(result.toString()).as("what a rewind says").doesNotContain("a shard was split");
      Map<String, String> wanted = new TreeMap<>(past);
      wanted.keySet().removeIf(key -> noTimers && key.startsWith(TIMER));
      if (keepsTasks) {
        wanted.put(PENDING, "");
      }
      if (result.lines().isEmpty()) {
        assertThat(gateway.hasFailed() || result.failure().contains("cannot reach")
            || sequel == Sequel.ERASURE && result.failure().contains("was erased"))
            .as("a gap, a fault or an erasure explains %s", result).isTrue();
      } else if (checkPlan(result.lines().get(0), wanted, noTimers) && !force && !dryRun) {
        Probes.reached("a rewind is refused for what it cannot undo");
        assertThat(result.failure()).as("the refusal of a rewind").contains("or give --force");
      } else if (!dryRun) {
        return checkOutcome(result, wanted);
      }
      assertThat(state()).as("%s, which was not rewound", partition).isEqualTo(present);
      assertThat(undo).doesNotExist();
      return false;
    }

    /** Returns whether the plan needs {@code --force}. */
    private boolean checkPlan(JsonObject plan, Map<String, String> wanted, boolean noTimers) {
      assertThat(sequel).as("what has happened to a partition that has a plan").isNotEqualTo(Sequel.ERASURE);
      assertThat(plan.getJsonObject("changes").getJsonObject("counts").getMap()).as("the changes of %s", plan)
          .isEqualTo(changes(present, wanted));
      Map<String, Integer> expected = new TreeMap<>();
      sequel.notUndone.stream().filter(kind -> !noTimers || sequel != Sequel.FIRED_TIMER)
          .forEach(kind -> expected.put(kind, 1));
      JsonObject notUndone = plan.getJsonObject("notUndone").getJsonObject("counts");
      if (!notUndone.containsKey("unknown")) {
        assertThat(notUndone.getMap()).as("what %s cannot undo", plan).isEqualTo(expected);
      }
      return !notUndone.isEmpty();
    }

    private boolean checkOutcome(Terminal result, Map<String, String> wanted) {
      if (late != null) {
        operator.call(node -> late); // its failure ends the story
      }
      Map<String, String> state = state();
      if (late != null && sequel != Sequel.UNSEEN_WRITE) {
        assertThat(state.remove("late")).as("a write that has come after the plan").isNotNull();
      }
      boolean isRewound = result.lines().size() > 1;
      if (!isRewound && gateway.hasFailed()) {
        assertThat(state).as("%s, whose rewind has failed", partition).isIn(present, wanted);
        return false;
      }
      assertThat(state).as("%s after %s", partition, result).isEqualTo(isRewound ? wanted : present);
      assertThat(keptRevision()).as("the revision of an entry that the plan does not list").isEqualTo(keptRevision);
      Probes.reached("a partition is rewound", isRewound);
      Probes.reached("a write stops a rewind", !isRewound);
      rewound += isRewound ? 1 : 0;
      if (!isRewound) {
        assertThat(sequel).as("why a rewind has failed with \"%s\"", result.failure())
            .isIn(Sequel.LATE_WRITE, Sequel.RACING_WRITE);
        assertThat(result.failure()).contains("was written meanwhile");
      } else if (sequel == Sequel.UNSEEN_WRITE) {
        assertThat(result.toString()).containsAnyOf("other writes (1) came meanwhile", "the log was not checked");
      } else {
        assertThat(result.failure()).as("the failure of a complete rewind").isEmpty();
      }
      return isRewound;
    }

    private void undo() {
      try {
        ListStream<Buffer> lines = SimulatedGateway.read(undo);
        operator.call(node -> node.partition(partition).importFrom(lines));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      assertThat(state()).as("%s after the import of its undo file", partition).isEqualTo(present);
      assertThat(keptRevision()).as("the revision of an entry that is not undone").isEqualTo(keptRevision);
    }

    /** Returns whether a rewind succeeds, and checks that a timer which its plan does not list keeps its principal. */
    boolean keepsTimer() {
      writeBoth(10_000);
      present = state();
      boolean isRewound = rewind(false, false, false);
      if (isRewound) {
        assertThat(stateWhen(state -> state.containsKey(EFFECT))).as("the timer's turn").containsEntry(EFFECT, OWNER);
      }
      return isRewound;
    }
  }
}
