package io.borough.verticles.simulation.workload.workflow;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.RUNNING;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.impl.topology.RingSplit;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.UndoableStep;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Children beside erasures, splits and restores. */
@NodeTest
class SimulatedChildrenTest {
  private static final Signal<String> GO = Signal.of("go", String.class);
  private static final List<String> PARTS = IntStream.range(0, 16).mapToObj(number -> "part" + number).toList();
  private static final String PARENT = "parent";

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Map<String, String> effects = new LinkedHashMap<>(); // by the ids of their tasks
  private final List<String> attempts = new ArrayList<>();
  private SimulatedCluster cluster;
  private String backups;

  interface Works {
    Future<String> work(String what);
  }

  interface Job extends Workflow<String, String> {
    Future<Void> go();
  }

  /** The input names the partition, and says what the run does. */
  static final class JobActor extends WorkflowActor<String, String> implements Job {
    JobActor() {
      super(WorkflowDeclaration.named(String.class, String.class, JobActor::run).signals(GO));
    }

    static String run(Flow flow, String job) {
      if (job.equals(PARENT)) {
        return all(flow, PARTS.stream().map(part -> flow.child(part, Job.class, "job/" + part, part)).toList());
      }
      work(flow, "begin " + job).undo(works -> works.work("undo " + job)).await();
      flow.signal(GO).await();
      return work(flow, "end " + job).await();
    }

    private static UndoableStep<Works, String> work(Flow flow, String what) {
      return flow.callTask(what, Works.class, works -> works.work(what));
    }

    private static String all(Flow flow, List<? extends Step<String>> steps) {
      flow.awaitAll(steps);
      return steps.stream().map(Step::await).collect(Collectors.joining(","));
    }

    @Override
    public Future<Void> go() {
      return deliver(GO, "now");
    }
  }

  @BeforeEach
  void describe() {
    cluster = scenario.cluster();
    backups = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.setShards(1).getBackup().setTo(backups)).onStart(node -> {
      node.borough().tasks(Works.class, task -> what -> {
        effects.putIfAbsent(task.id(), what);
        attempts.add(what);
        return Future.succeededFuture(what);
      }, new TaskOptions());
      return node.borough().deployService("job/*", Job.class, JobActor::new, new ActorOptions());
    });
  }

  @Test
  void anErasedChildBlocksItsParentAndARetryStartsItWithItsFormerTaskIds() {
    blockByErasure();

    call(node -> Workflows.retry(node, "job/" + PARENT));

    scenario.until(() -> attempts.size() > PARTS.size());
    finish(PARTS);
    assertThat(attempts).filteredOn("begin part3"::equals).hasSize(2);
    assertEachEffectOnce("end ");
  }

  @Test
  void terminatingTheParentOfAnErasedChildCancelsTheOthersAndStoresNothingInTheErasedOne() {
    blockByErasure();

    call(node -> Workflows.terminate(node, "job/" + PARENT));

    assertThat(await(PARENT, FAILED).failure().reason()).isEqualTo("TERMINATED");
    PARTS.stream().filter(part -> !part.equals("part3")).forEach(part -> await(part, CANCELLED));
    scenario.until(() -> call(node -> node.partition("job/" + PARENT).outbox(null, 1)).isEmpty());
    assertThat(entriesOf("part3")).isEmpty();
  }

  private void blockByErasure() {
    startParent(1);
    call(node -> node.admin().startErasure("job/part3"));
    assertThat(await(PARENT, BLOCKED).blockedBy()).satisfies(cause -> {
      assertThat(cause.step()).isEqualTo("part3");
      assertThat(cause.message()).contains("WORK_LOST");
    });
  }

  @Test
  void childrenReportAcrossASplitAndAgainAfterARestore() throws IOException {
    startParent(3);
    Future<RingSplit> split = cluster.split(cluster.shardOf("job/" + PARENT));
    PARTS.subList(0, 3).forEach(this::go);
    assertThat(cluster.await(split).state()).isEqualTo(RingSplit.State.COMMITTED);
    cluster.awaitSettled();
    List<String> open = PARTS.subList(3, PARTS.size());
    assertThat(open.stream().map(part -> cluster.shardOf("job/" + part)).distinct()).hasSize(2);
    String backup = call(node -> node.admin().backup()).id();
    finish(open);

    restore(backup);

    cluster.runFor(Duration.ofSeconds(25)); // a checkup must find the children
    assertThat(status(PARENT).state()).isEqualTo(RUNNING);
    finish(open);
    assertThat(attempts).filteredOn("end part7"::equals).hasSize(2);
    assertEachEffectOnce("end ");
  }

  @Test
  void aRestoredParentCancelsItsChildrenAndEndsAfterTheirUndos() throws IOException {
    startParent(1);
    restore(call(node -> node.admin().backup()).id());

    call(node -> job(node, PARENT).cancel());

    await(PARENT, CANCELLED);
    assertEachEffectOnce("undo ");
  }

  private void restore(String backup) throws IOException {
    cluster = cluster.replace();
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", backups))) {
      Chain.Route route = Chain.Route.of(from.manifest(BackupId.parse(backup)));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
    }
    cluster.start(1);
    call(node -> node.admin().resume());
  }

  private void startParent(int nodes) {
    cluster.start(nodes);
    start(PARENT);
    awaitChildren();
  }

  private void awaitChildren() {
    cluster.runUntil("the children", () -> attempts.containsAll(ofParts("begin ")));
  }

  private void finish(List<String> parts) {
    parts.forEach(this::go);
    assertThat(await(PARENT, SUCCEEDED).result()).isEqualTo(String.join(",", ofParts("end ")));
  }

  private void assertEachEffectOnce(String last) {
    assertThat(effects.values()).containsExactlyInAnyOrderElementsOf(
        Stream.concat(ofParts("begin ").stream(), ofParts(last).stream()).toList());
  }

  private static List<String> ofParts(String prefix) {
    return PARTS.stream().map(part -> prefix + part).toList();
  }

  private void start(String job) {
    call(node -> job(node, job).start(job));
  }

  private void go(String job) {
    call(node -> job(node, job).go());
  }

  private WorkflowStatus<String> await(String job, WorkflowState state) {
    scenario.until(Duration.ofMinutes(2), () -> status(job).state() == state);
    return status(job);
  }

  private WorkflowStatus<String> status(String job) {
    return call(node -> job(node, job).status());
  }

  private List<Entry> entriesOf(String job) {
    return call(node -> node.partition("job/" + job).list(new ScanOptions()));
  }

  private static Job job(Borough node, String job) {
    return node.service(Job.class, "job/" + job);
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }
}
