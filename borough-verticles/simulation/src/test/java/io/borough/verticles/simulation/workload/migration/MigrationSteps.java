package io.borough.verticles.simulation.workload.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Migration;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.message.StatusMessages.Troubles;
import io.borough.info.MigrationReport;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.SweepOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.version.StepRows;
import io.borough.verticles.actor.version.StepSizes;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.migration.Recipes.Recipe;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Each of some {@link Recipes} has a partition, which migrates from version 0 to 2 in steps of few rows. A right one
 * leaves what one step would, whatever faults interrupt it, and calls the commit handlers of no rehearsal.
 *
 * <p>A wrong one closes its partition with the cause, and so does a version that is newer or unreadable. The status
 * names such a partition, and one whose migration does not end, until it is repaired. A sweep counts each as it is.
 */
public final class MigrationSteps implements Workload {

  private static final String PREFIX = "shop/";
  private static final String CLOSED = PREFIX + "closed";
  private static final int VERSION = 2;
  private static final int TURN_MS = 1_000;
  private static final String TOO_SLOW = "had not finished within its time";

  private final Map<Borough, Future<String>> oldCode = new IdentityHashMap<>();
  private final Map<String, Recipe> recipes = new TreeMap<>(); // by partition
  private final Map<String, Integer> commits = new TreeMap<>(); // of last steps, by partition and version
  private Users users;
  private Choices choices;
  private List<Recipe> right;
  private List<Recipe> wrong;
  private boolean upgraded;
  private long filledMs;

  private final class Actor extends Recipes.Shop {

    @Override
    protected Future<Boolean> migrateState(Migration step) {
      String partition = step.turn().partition();
      Recipe recipe = recipes.get(partition);
      boolean converts = step.from() == (recipe.isTyped() ? 0 : choices.of("version of " + partition).nextInt(VERSION));
      boolean shrinks = recipe.name().startsWith("too-");
      if (recipe.refusal() != null || !shrinks && choices.isOn("steps of " + partition, 0.8)) {
        useFewRows(step, Recipes.ROWS);
      }
      // After half of its time, the check of a last step leaves further rows to the next run.
      int ms = recipe.isTyped() && !converts ? TURN_MS / 2 + 5 : 1 + users.random().nextInt(20);
      return Vertx.currentContext().owner().timer(ms)
          .compose(later -> converts ? recipe.code().apply(step, this) : Future.succeededFuture(true))
          .map(Recipes.also(ended -> step.turn().onCommit(revision ->
              commits.merge(partition + " from " + step.from(), ended ? 1 : 0, Integer::sum))));
    }

    @Override
    long toss() {
      return 1 + users.random().nextLong(Long.MAX_VALUE - 1);
    }
  }

  /** Has a table of so many rows take several steps, as the test kit does, unless the run's steps are that small. */
  static void useFewRows(Migration step, int rows) {
    if (new StepSizes().of("").rows() >= rows) {
      ((StepRows) ((ReadableData) step.turn()).origin()).useFewRows();
    }
  }

  @Override
  public void prepare(Users users) {
    this.users = users;
    choices = users.cluster().world().choices();
    right = Recipes.right().stream().filter(each -> choices.isOn("migration " + each.name(), 0.6)).toList();
    wrong = Recipes.wrong().stream().filter(each -> choices.isOn("migration " + each.name(), 0.3)).toList();
    Stream.concat(right.stream(), wrong.stream()).forEach(each -> recipes.put(PREFIX + each.name(), each));
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    node.task(Recipes.TASK, new TaskOptions(), task -> Future.succeededFuture());
    if (upgraded) {
      return deployNew(node);
    }
    oldCode.put(node, node.deployActor(PREFIX + "*", Recipes.OldShop::new, new ActorOptions()));
    return oldCode.get(node);
  }

  private Future<String> deployNew(Borough node) {
    return node.deployActor(PREFIX + "*", Actor::new,
        new ActorOptions().setVersion(VERSION).setTurnTimeoutMs(TURN_MS).setMaxTasks(2).setMaxOutbox(2));
  }

  @Override
  public void start(Users users) {
    upgraded = true;
    for (SimulatedNode each : users.cluster().running()) {
      users.cluster().await(each.call(node ->
          oldCode.get(node).compose(each.vertx()::undeploy).compose(gone -> deployNew(node))));
    }
    right.forEach(this::fill);
    filledMs = users.nowMs();
    if (!right.isEmpty()) {
      users.repeat("shop", 1_500, (node, id) -> visit(node, right.get(users.random().nextInt(right.size()))));
    }
  }

  private void fill(Recipe recipe) {
    users.await(node -> {
      WriteBatch batch = node.partition(PREFIX + recipe.name()).batch();
      recipe.before().forEach((key, value) -> batch.put(Buffer.buffer(key), Buffer.buffer(value)));
      return batch.write();
    });
  }

  /** Faults may fail a step: by its time, or by its call to another partition. */
  private Future<String> visit(Borough node, Recipe recipe) {
    return node.request(PREFIX + recipe.name(), Payload.of(null), users.deadline()).map(recipe.name())
        .recover(cause -> Future.failedFuture(Failures.of(cause).code() == ErrorCode.ACTIVATION_FAILED
            && (cause.getMessage().contains(TOO_SLOW) || recipe.name().equals("call"))
            ? ErrorCode.UNAVAILABLE.failure(cause.getMessage()) : cause));
  }

  @Override
  public String verify(Users users) {
    // A failure that a fault has caused is remembered for a second, so the first sweep may still meet it.
    users.eventually(() -> assertThat(sweep(false).failures()).as("the failures of a sweep").isEmpty());
    checkRight(users);
    assertThat(commits).as("the commits of last steps").allSatisfy((step, count) -> assertThat(count).isLessThan(2));
    assertThat(stateOf(users, Recipes.LOG).keySet()).as("the totals in the log").isSubsetOf("" + Recipes.ROWS);

    users.cluster().awaitSettled();
    wrong.forEach(this::fill);
    assertThat(sweep(true).versions()).as("the counted versions").isEqualTo(versions(wrong.size()));
    MigrationReport report = sweep(false);
    assertThat(report.versions()).as("the versions after %s", report).isEqualTo(versions(0));
    assertThat(report.failed()).as("the failures of %s", report).isEqualTo(wrong.size());
    for (MigrationReport.Failure failure : report.failures()) {
      Recipe recipe = recipes.get(failure.partition());
      assertThat(failure.code()).as("%s", failure).isEqualTo(ErrorCode.ACTIVATION_FAILED);
      assertThat(failure.message()).contains(recipe.refusal());
      if (!recipe.isTyped()) {
        assertThat(stateOf(users, failure.partition())).as("what %s leaves", recipe.name()).isEqualTo(recipe.before());
      }
    }
    wrong.forEach(each -> users.await(node -> node.partition(PREFIX + each.name()).drop()
        .compose(dropped -> node.request(PREFIX + each.name(), Payload.of(null)))));
    checkClosed("{\"boroughVersion\":3}", ErrorCode.NO_HANDLER, Troubles::refusedVersions);
    checkClosed("{\"boroughVersion\":2,\"migrating\":{}}", ErrorCode.NO_HANDLER, Troubles::refusedVersions);
    checkClosed("no version", ErrorCode.ACTIVATION_FAILED, Troubles::failedMigrations);
    recipes.put(CLOSED, new Recipe("idle", null, null, "", (step, shop) -> Future.succeededFuture(false)));
    checkClosed("{\"boroughVersion\":0}", ErrorCode.ACTIVATION_FAILED, Troubles::failedMigrations);
    recipes.put(CLOSED, new Recipe("endless", null, null, "", (step, shop) -> shop.count().map(false)));
    checkClosed("{\"boroughVersion\":0}", ErrorCode.TIMEOUT, Troubles::failedMigrations);
    return right.size() + " right and " + wrong.size() + " wrong migrations";
  }

  private void checkRight(Users at) {
    at.awaitIdle(PREFIX + "*");
    for (Recipe each : right) {
      assertThat(stateOf(at, PREFIX + each.name())).as("what %s leaves", each.name()).isEqualTo(each.outcome());
    }
  }

  private Map<Integer, Long> versions(long unmigrated) {
    Map<Integer, Long> counts = new TreeMap<>(Map.of(0, unmigrated, VERSION, (long) right.size()));
    counts.values().removeIf(count -> count == 0);
    return counts;
  }

  private MigrationReport sweep(boolean countOnly) {
    return users.await(node ->
        node.admin().migrate(PREFIX + "*", new SweepOptions().setCountOnly(countOnly), report -> true));
  }

  private static Map<String, String> stateOf(Users at, String partition) {
    Map<String, String> state = new TreeMap<>();
    for (Entry entry : at.await(node -> node.partition(partition).list(new ScanOptions()))) {
      state.put(entry.key().toString(), entry.value() + (entry.expiresAt() == null ? "" : "~"));
    }
    state.remove(StoredVersion.KEY.toString());
    state.remove(":" + Recipes.RANDOM);
    return state;
  }

  /** The status forgets a partition when its leader changes, so the call is repeated. */
  private void checkClosed(String version, ErrorCode code, Function<Troubles, Affected> kind) {
    users.await(node -> node.partition(CLOSED).put(StoredVersion.KEY, Buffer.buffer(version)));
    users.eventually(() -> {
      BoroughException failure = users.await(node -> node.request(CLOSED, Payload.of(null),
          new RequestOptions().setTimeoutMs(100)).transform(ended ->
              Future.succeededFuture(ended.failed() ? Failures.of(ended.cause()) : null)));
      assertThat(failure).as("a call at %s", version).isNotNull().returns(code, BoroughException::code);
      assertThat(named(kind)).as("the status at %s", version).containsExactly(CLOSED);
    });
    users.await(node -> node.partition(CLOSED).drop().compose(dropped -> node.request(CLOSED, Payload.of(null))));
    assertThat(named(kind)).as("the status after a repair").isEmpty();
  }

  /** Returns the wrong partitions among the nodes' troubles of one kind. A split may leave a right one there. */
  private List<String> named(Function<Troubles, Affected> kind) {
    return users.cluster().running().stream().map(node -> users.cluster().await(node.call(its ->
            node.messenger().<StatusReply>request(node.messenger().busId(), new StatusRequest(), 5_000))))
        .flatMap(status -> kind.apply(status.troubles()).partitions().stream())
        .filter(partition -> partition.equals(CLOSED)
            || recipes.containsKey(partition) && recipes.get(partition).refusal() != null).toList();
  }

  @Override
  public void verifyResumed(Restored restored) {
    if (restored.fromMs() > filledMs) {
      right.forEach(each -> restored.users().await(node -> node.request(PREFIX + each.name(), Payload.of(null),
          new RequestOptions().setTimeoutMs(60_000))));
      checkRight(restored.users());
    }
  }
}
