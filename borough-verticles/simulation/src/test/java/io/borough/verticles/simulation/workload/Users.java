package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.history.Tallies;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Makes one workload's calls, each through a client or a data node that the seed chooses. Calls do not wait for one
 * another, so both sides of a cut stay busy. A failure that no fault explains fails the run.
 */
public final class Users {

  static final String BACKUPS = "backups";
  private static final int MAX_OPEN = 4; // of one activity at one node
  private static final int CALM_MS = 1_000; // an activity ends after the successes of this time
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int MAX_REFUSED_READS = 5;
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Set<ErrorCode> EXPLAINED = // besides an UnavailableException
      EnumSet.of(ErrorCode.TIMEOUT, ErrorCode.LEADERSHIP_LOST, ErrorCode.CONNECTION_LOST, ErrorCode.NOT_STARTED);

  private final SimulatedCluster cluster;
  private final World world;
  private final Random random;
  private final double lateShare;
  private final List<Activity> activities = new ArrayList<>();
  private final List<Future<?>> scripts = new ArrayList<>();
  private long ids;
  private boolean calm;

  /** One thing that a user does. */
  public interface Action {

    /**
     * Runs on a context of the node. If the node crashes, no future of that node completes.
     *
     * @param id unique among the workload's calls; the trace shows it with the result
     * @return a future that fails with an {@link AssertionError} if an invariant is broken
     */
    Future<?> run(Borough node, long id);
  }

  /** Creates users whose random numbers depend only on the seed and on a name. */
  public Users(SimulatedCluster cluster, String name) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.choices().of("users of " + name);
    this.lateShare = world.choices().oneOf("late futures of " + name, List.of(0.0, 0.1, 0.5, 1.0));
  }

  public SimulatedCluster cluster() {
    return cluster;
  }

  /** Returns the target of the run's backups, which exists only if the cluster has begun one. */
  public Path backupFolder() {
    return cluster.folder().resolve(BACKUPS);
  }

  public Random random() {
    return random;
  }

  public long nowMs() {
    return world.nowMs();
  }

  /** Chooses one of the last few elements. */
  public <T> T recent(List<T> all) {
    return all.get(all.size() - 1 - random.nextInt(Math.min(all.size(), 8)));
  }

  /** Returns the options of a request, whose deadline may be shorter or longer than a fault. */
  public RequestOptions deadline() {
    return new RequestOptions().setTimeoutMs(500L << random.nextInt(6));
  }

  /**
   * Returns a future as it is, or one that completes up to a few milliseconds after it, as the seed chooses. An
   * application's code calls this on its context.
   */
  public <T> Future<T> perhapsLater(Future<T> future) {
    Context context = Vertx.currentContext();
    if (random.nextDouble() >= lateShare) {
      return future;
    }
    int ms = random.nextBoolean() ? 0 : random.nextInt(4);
    return Future.future(later -> future.onComplete(result -> {
      if (ms == 0) {
        context.runOnContext(now -> later.handle(result));
      } else {
        context.owner().setTimer(ms, timer -> later.handle(result));
      }
    }));
  }

  /** Repeats an action until {@link #finish}. It may also fail with the given codes. */
  public Activity repeat(String name, int meanPauseMs, Action action, ErrorCode... allowed) {
    Activity activity = new Activity(name, meanPauseMs, action, List.of(allowed));
    activities.add(activity);
    activity.scheduleNext();
    return activity;
  }

  /** Lets {@link #finish} wait for a script, whose calls would disturb the checks of other workloads. */
  public void finishAfter(Future<?> script) {
    scripts.add(script);
  }

  /** Notes that the faults have ended. */
  void calm() {
    calm = true;
  }

  /** Ends the calls, once the faults have ended. Each activity must first succeed again, and each call must end. */
  void finish() {
    calm();
    for (Activity each : activities) {
      assertThat(world.runUntil(() -> each.owed <= 0, LIMIT))
          .as("%s succeeds without faults; its last failure: %s", each.name, each.lastFailure).isTrue();
    }
    for (Activity each : activities) {
      assertThat(world.runUntil(each.open::isEmpty, LIMIT)).as("every call of %s ends", each.name).isTrue();
    }
    scripts.forEach(cluster::await);
  }

  /**
   * Makes a call through a client, which never crashes, and runs the world until the call has succeeded. The work of a
   * resumed cluster may fill a small queue of reads for a moment, so a read that it refuses is repeated a few times.
   */
  public <T> T await(Function<Borough, Future<T>> call) {
    for (int refusals = 0; refusals < MAX_REFUSED_READS; refusals++) {
      try {
        return world.await(cluster.clients().get(0).call(call), LIMIT);
      } catch (UnavailableException e) {
        if (!e.getMessage().contains("reads are waiting already")) {
          throw e;
        }
        world.runFor(POLL);
      }
    }
    return world.await(cluster.clients().get(0).call(call), LIMIT);
  }

  /** Runs the world until some assertions hold. */
  public void eventually(Runnable assertions) {
    for (long endMs = nowMs() + LIMIT.toMillis(); nowMs() < endMs; world.runFor(POLL)) {
      if (catchThrowableOfType(AssertionError.class, assertions::run) == null) {
        return;
      }
    }
    assertions.run();
  }

  /** Waits until no timer, message or task is left for the partitions of a pattern. */
  public void awaitIdle(String pattern) {
    eventually(() -> assertThat(await(node -> node.admin().pending(pattern)).rows()).as("pending work").isEmpty());
  }

  /** Checks that the totals of a view of {@link Tallies} equal its rows, once no write comes between the reads. */
  public void awaitTotals(String view) {
    for (long endMs = nowMs() + LIMIT.toMillis(); !await((Borough node) -> Tallies.compare(node, view));) {
      assertThat(nowMs()).as("the time at which the view %s is still being written", view).isLessThan(endMs);
    }
  }

  /** An action that is repeated. */
  public final class Activity {

    private final String name;
    private final int meanPauseMs;
    private final Action action;
    private final List<SimulatedNode> open = new ArrayList<>(); // once for each call
    private Predicate<BoroughException> isAllowed;
    private int owed; // successes in the calm phase
    private Throwable lastFailure;

    private Activity(String name, int meanPauseMs, Action action, List<ErrorCode> allowed) {
      this.name = name;
      this.meanPauseMs = meanPauseMs;
      this.action = action;
      isAllowed = failure -> allowed.contains(failure.code());
      owed = Math.max(1, CALM_MS / meanPauseMs);
    }

    private void scheduleNext() {
      boolean burst = random.nextBoolean() && meanPauseMs < CALM_MS; // so that calls share pipelines and log entries
      int maxMs = burst ? 2 : meanPauseMs < CALM_MS ? 4 * meanPauseMs : 2 * meanPauseMs;
      within(maxMs, () -> {
        call();
        scheduleNext();
      });
    }

    /** Allows further failures. */
    public void allow(Predicate<BoroughException> further) {
      isAllowed = isAllowed.or(further);
    }

    /** Adds calls to the next milliseconds. */
    public void surge(int calls, int ms) {
      IntStream.range(0, calls).forEach(each -> within(ms, this::call));
    }

    private void within(int ms, Runnable task) {
      world.after(random.nextLong(TimeUnit.MILLISECONDS.toNanos(ms)), () -> {
        if (owed > 0) {
          task.run();
        }
      });
    }

    private void call() {
      List<SimulatedNode> nodes = new ArrayList<>(cluster.clients());
      nodes.addAll(cluster.running());
      SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
      if (Collections.frequency(open, node) == MAX_OPEN) {
        return;
      }
      long id = ++ids;
      String call = name + " " + id;
      boolean counts = calm;
      open.add(node);
      world.trace().add(node.name(), call + " begins");
      node.call(borough -> action.run(borough, id).map(result -> result == null ? "" : ": " + result))
          .onComplete(ended -> {
            open.remove(node);
            if (ended.succeeded()) {
              owed -= counts ? 1 : 0;
              world.trace().add(node.name(), call + " ends" + ended.result());
            } else {
              failed(node, call, ended.cause());
            }
          });
    }

    private void failed(SimulatedNode node, String call, Throwable cause) {
      lastFailure = cause;
      if (cause instanceof BoroughException failure && (failure instanceof UnavailableException
          || EXPLAINED.contains(failure.code()) || isAllowed.test(failure))) {
        world.trace().add(node.name(), call + " fails with " + failure.code());
      } else {
        world.fail(new AssertionError(call + " through " + node.name() + ": " + cause, cause));
      }
    }
  }
}
