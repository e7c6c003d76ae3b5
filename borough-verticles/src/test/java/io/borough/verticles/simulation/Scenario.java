package io.borough.verticles.simulation;

import io.borough.Borough;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.Waits;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.InvariantWatch;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Gives each test a simulated cluster without nodes, on the build's seed, and reports a failure as {@link Simulation}
 * does. A {@code NodeTest} has it in a field with {@code @RegisterExtension}. Its waits let virtual time pass.
 */
public final class Scenario implements Waits, BeforeEachCallback, AfterEachCallback, TestExecutionExceptionHandler,
    LifecycleMethodExecutionExceptionHandler {
  private static final Duration RESULT_LIMIT = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(5);

  private final Set<Context> callers = new HashSet<>();
  private World world;
  private SimulatedCluster cluster;
  private NodeLogs logs;
  private InvariantWatch watch;
  private String test;
  private String traceName;

  public SimulatedCluster cluster() {
    return cluster;
  }

  /** Waits until a node has started, and returns its API for calls from the test's thread. */
  public Borough borough(SimulatedNode node) {
    await(node.started());
    // Vert.x holds a thread's context weakly, so the garbage collector would otherwise change the run.
    callers.add(node.vertx().getOrCreateContext());
    return node.borough();
  }

  @Override
  public <T> T await(Future<T> future) {
    return world.await(future, RESULT_LIMIT);
  }

  @Override
  public void until(Duration limit, BooleanSupplier condition) {
    long endNanos = nanos() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (nanos() > endNanos) {
        throw new AssertionError("a condition is false after " + limit.toMillis() + " ms of virtual time");
      }
      world.runFor(POLL);
    }
  }

  @Override
  public Instant now() {
    return Life.EPOCH.plusMillis(world.nowMs());
  }

  @Override
  public long nanos() {
    return world.nanos();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    test = context.getRequiredTestClass().getSimpleName() + "#" + context.getRequiredTestMethod().getName();
    String invocation = context.getUniqueId().replaceFirst("[^#]*", "").replace("]", ""); // such as #2, or empty
    traceName = (test + invocation).replace('#', '-');
    world = new World(Seeds.forTest());
    cluster = new SimulatedCluster(world);
    logs = new NodeLogs(world);
    watch = new InvariantWatch(world);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    NodeLogs taken = logs;
    World ending = world;
    SimulatedCluster nodes = cluster;
    InvariantWatch watching = watch;
    try (watching; taken; ending; nodes) {
      if (context.getExecutionException().isEmpty()) {
        world.runFor(Duration.ZERO); // throws what the test's last step has caused
      }
    } catch (AssertionError failure) {
      handleTestExecutionException(context, failure);
    }
    if (Seeds.isRepetition()) {
      Simulation.writeTrace(traceName, cluster);
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
    throw Simulation.report(test, traceName, cluster, failure);
  }

  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) {
    handleTestExecutionException(context, failure);
  }

  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure) {
    handleTestExecutionException(context, failure);
  }
}
