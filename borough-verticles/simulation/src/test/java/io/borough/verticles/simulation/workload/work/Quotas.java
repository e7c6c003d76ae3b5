package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Task;
import io.borough.Turn;
import io.borough.error.RetryLater;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Turns start tasks a little faster than their rate allows. The nodes together keep to the rate and to the limit of
 * running attempts, through elections, crashes and splits. While they may not hear each other, each node does so alone.
 * After a {@link RetryLater} the node begins no attempt of that name. No task is lost to a limit.
 */
public final class Quotas implements Workload {

  private static final String PATTERN = "quota/*";
  private static final String RATED = "rated";
  private static final String NARROW = "narrow";
  private static final String BUSY = "busy";
  private static final int PARTITIONS = 12;
  private static final int RUNNING = 5;
  private static final long HOLD_MS = 400;
  private static final long SAMPLE_MS = 25;
  private static final long REUNION_MS = 5_000; // after a fault, until the nodes have heard each other again
  private static final Duration PROMPT = Duration.ofMillis(200);
  private static final int SLACK = 3; // attempts; a function is called a little after its attempt has taken a token

  private final Scripts scripts = new Scripts();
  private final Set<String> started = new HashSet<>(); // the keys of the tasks of confirmed turns
  private final Set<String> attempted = new HashSet<>();
  private final List<Watch> watches = new ArrayList<>();
  private Users users;
  private World world;
  private int perSecond;
  private double clusterTokens;
  private long apartUntilMs;

  @Override
  public void prepare(Users own) {
    users = own;
    world = own.cluster().world();
    perSecond = world.choices().oneOf("the rate of tasks", List.of(2, 20, 20));
    int nothing = scripts.add(script -> script, script -> turn -> Future.succeededFuture());
    scripts.onResults(result -> nothing);
    clusterTokens = perSecond;
    sample();
  }

  private void sample() {
    if (!users.cluster().network().deliversWithin(PROMPT)
        || users.cluster().nodes().stream().anyMatch(SimulatedNode::isPaused)) {
      apartUntilMs = world.nowMs() + REUNION_MS;
    }
    clusterTokens = areApart() ? perSecond : Math.min(perSecond, clusterTokens + perSecond * SAMPLE_MS / 1_000.0);
    watches.removeIf(watch -> !watch.lives());
    watches.forEach(Watch::earn);
    world.after(TimeUnit.MILLISECONDS.toNanos(SAMPLE_MS), this::sample);
  }

  private boolean areApart() {
    return world.nowMs() < apartUntilMs;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    Watch watch = new Watch(node, vertx);
    node.task(RATED, new TaskOptions().setClusterRate(perSecond * 60, Duration.ofMinutes(1)), noted(watch::rated));
    node.task(NARROW, new TaskOptions().setClusterRunning(RUNNING), noted(watch::narrow));
    node.task(BUSY, new TaskOptions().setMaxRunning(1), noted(watch::busy)); // so no attempt is under way at a failure
    watches.add(watch);
    clusterTokens = perSecond; // a node that starts may find no other that remembers the bucket
    return scripts.deploy(node, PATTERN, new ActorOptions());
  }

  private Function<Task, Future<Payload>> noted(Function<Task, Future<?>> function) {
    return task -> function.apply(task).onSuccess(ended -> attempted.add(task.key())).mapEmpty();
  }

  @Override
  public void start(Users own) {
    users.repeat("limited tasks", 400, (node, id) -> {
      List<String> names = IntStream.range(0, perSecond / 2 + 4)
          .mapToObj(index -> index == 0 ? BUSY : index < 4 ? NARROW : RATED).toList();
      String partition = "quota/" + users.random().nextInt(PARTITIONS);
      return scripts.request(node, partition, users.deadline(), turn -> startTasks(turn, id, names))
          .onSuccess(done -> IntStream.range(0, names.size()).forEach(index -> started.add(id + "." + index)));
    });
  }

  private static Future<Void> startTasks(Turn turn, long call, List<String> names) {
    for (int index = 0; index < names.size(); index++) {
      turn.startTask(call + "." + index, names.get(index), null);
    }
    return Future.succeededFuture();
  }

  @Override
  public String verify(Users own) {
    users.awaitIdle(PATTERN);
    assertThat(attempted).as("the tasks that have succeeded").containsAll(started);
    return attempted.size() + " tasks";
  }

  @Override
  public void verifyResumed(Restored restored) {
    restored.users().awaitIdle(PATTERN);
  }

  /** Watches one life of a node, with a bucket that is never emptier than the node's may be. */
  private final class Watch {
    private final Borough borough;
    private final Vertx vertx;
    private final SimulatedNode node; // null in a restored cluster
    private double tokens = perSecond;
    private int running;
    private long heldUntilMs;

    Watch(Borough borough, Vertx vertx) {
      this.borough = borough;
      this.vertx = vertx;
      this.node = users.cluster().nodes().stream().filter(each -> each.borough() == borough).findAny().orElse(null);
    }

    private boolean lives() {
      return node != null && node.isAlive() && node.borough() == borough;
    }

    /** A paused node notices nothing, and may then call the functions of attempts that began before the pause. */
    void earn() {
      tokens = Math.min(node.isPaused() ? Double.MAX_VALUE : perSecond, tokens + perSecond * SAMPLE_MS / 1_000.0);
    }

    Future<?> rated(Task task) {
      require(--tokens >= -SLACK, "alone exceeds the rate with " + task);
      require(!lives() || areApart() || --clusterTokens >= -SLACK, "exceeds the cluster's rate with " + task);
      return users.perhapsLater(Future.succeededFuture());
    }

    Future<?> narrow(Task task) {
      require(++running <= RUNNING, "alone exceeds clusterRunning with " + task);
      require(areApart() || watches.stream().filter(Watch::lives).mapToInt(each -> each.running).sum() <= RUNNING,
          "exceeds clusterRunning with " + task);
      return vertx.timer(200).andThen(ended -> running--);
    }

    Future<?> busy(Task task) {
      require(users.nowMs() >= heldUntilMs, "does not hold back " + task);
      if (task.attempt() > 1 || users.random().nextInt(4) > 0) {
        return Future.succeededFuture();
      }
      heldUntilMs = users.nowMs() + HOLD_MS;
      throw new RetryLater(Duration.ofMillis(HOLD_MS), "busy");
    }

    /** Fails the run from a function, whose own failure would only be retried. */
    private void require(boolean holds, String otherwise) {
      if (!holds && lives()) {
        world.fail(new AssertionError(node + " " + otherwise));
      }
    }
  }
}
