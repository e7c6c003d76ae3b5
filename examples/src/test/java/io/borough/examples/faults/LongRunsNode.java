package io.borough.examples.faults;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import io.borough.workflows.Flow;
import io.borough.workflows.Step;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** A node of {@link LongRunsUnderKillsTest}. A folder is the outside world, which no kill makes forget anything. */
public final class LongRunsNode {
  static final String OUTSIDE = "OUTSIDE_FOLDER";
  static final String TALLY = "tally/items";
  static final int STAGES = 4;

  private static final int ITEMS_OF_CHILD = 50;
  private static final int OPEN_CHILDREN = 10;

  private LongRunsNode() {}

  /** What the tasks do, numbered from 1. Each series has a file, with the number and the task id of each attempt. */
  enum Series {
    ITEMS(5_000), MONTHS(2_000);

    final int count;

    Series(int count) {
      this.count = count;
    }

    /** Returns the first number that waits for a stage's gate. The last stage has only the last number. */
    int firstOf(int stage) {
      return stage * count / STAGES;
    }
  }

  interface Provider {
    void serve(Series series, int number) throws IOException, InterruptedException;
  }

  interface Job extends Workflow<Integer, Integer> {}

  interface Tally {
    Future<Integer> count(int item);

    @Shared
    Future<List<Integer>> countedOnce();
  }

  static final class JobActor extends WorkflowActor<Integer, Integer> implements Job {
    JobActor(WorkflowDeclaration<Integer, Integer> declaration) {
      super(declaration);
    }
  }

  static final class TallyActor extends ServiceActor implements Tally {
    private final Table<Integer, Integer> counts = declareTable("counts", Integer.class, Integer.class);

    @Override
    public Future<Integer> count(int item) {
      return counts.update(item, former -> former == null ? 1 : former + 1);
    }

    @Override
    public Future<List<Integer>> countedOnce() {
      return counts.scan().collect(Collectors.toList())
          .map(rows -> rows.stream().filter(row -> row.value() == 1).map(row -> row.key()).toList());
    }
  }

  public static void main(String[] arguments) {
    PreparedNode.runDeploying(LongRunsNode::deploy, arguments);
  }

  /** Returns the file whose creation lets the tasks of a stage end. */
  static Path gate(Path outside, int stage) {
    return outside.resolve("gate-" + stage);
  }

  private static Future<?> deploy(Borough node) {
    Path outside = Path.of(System.getenv(OUTSIDE));
    node.tasks(Provider.class, task -> (series, number) -> {
      Files.writeString(outside.resolve(series.name()), number + " " + task.id() + "\n", StandardOpenOption.APPEND);
      while (!Files.exists(gate(outside, number * STAGES / series.count))) {
        Thread.sleep(50);
      }
    }, new TaskOptions().setTimeoutMs(600_000));
    return Future.all(deployJob(node, "batch/*", LongRunsNode::batch), deployJob(node, "part/*", LongRunsNode::part),
        deployJob(node, "subscription/*", LongRunsNode::month),
        node.deployService(TALLY, Tally.class, TallyActor::new, new ActorOptions()));
  }

  private static Future<?> deployJob(Borough node, String pattern, BiFunction<Flow, Integer, Integer> method) {
    WorkflowDeclaration<Integer, Integer> job = WorkflowDeclaration.named(Integer.class, Integer.class, method);
    return node.deployService(pattern, Job.class, () -> new JobActor(job), new ActorOptions());
  }

  private static Integer batch(Flow flow, Integer items) {
    List<Step<Integer>> parts = new ArrayList<>();
    for (int first = 1; first <= items; first += ITEMS_OF_CHILD) {
      parts.add(flow.child("part-" + first, Job.class, "part/" + flow.id() + "-" + first, first));
      if (parts.size() % OPEN_CHILDREN == 0) {
        flow.awaitAll(parts);
      }
    }
    return parts.stream().mapToInt(Step::await).sum();
  }

  private static Integer part(Flow flow, Integer first) {
    int counted = 0;
    for (int next = first; next < first + ITEMS_OF_CHILD; next++) {
      int item = next;
      flow.runBlockingTask("serve-" + item, Provider.class, provider -> provider.serve(Series.ITEMS, item)).await();
      counted += flow.call("count-" + item, Tally.class, TALLY, tally -> tally.count(item)).await();
    }
    return counted;
  }

  private static Integer month(Flow flow, Integer month) {
    flow.runBlockingTask("charge", Provider.class, provider -> provider.serve(Series.MONTHS, month))
        .giveUpAfter(Duration.ofDays(1)).await();
    flow.sleep("month", Duration.ofMillis(1)).await();
    if (month == Series.MONTHS.count) {
      return month;
    }
    return flow.continueWith(month + 1);
  }
}
