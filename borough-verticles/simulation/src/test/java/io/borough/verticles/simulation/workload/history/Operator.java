package io.borough.verticles.simulation.workload.history;

import io.borough.Borough;
import io.borough.impl.probe.Probes;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs code that blocks, such as a command, beside the faults and the other calls. That code has a thread of its own,
 * which runs only while the world's thread waits for it, so a seed still repeats its run.
 */
final class Operator {
  private final World world;
  private final SimulatedNode client;
  private final Semaphore operatorRuns = new Semaphore(0);
  private final Semaphore worldRuns = new Semaphore(0);
  private Runnable next; // what the world's thread does when it gets its turn

  Operator(Users users) {
    world = users.cluster().world();
    client = users.cluster().clients().get(1);
  }

  /** Begins a script, and completes when it has ended. What it throws fails the run. Thread: the world's. */
  Future<Void> begin(Runnable script) {
    Promise<Void> ended = Promise.promise();
    Probes.Observer observer = Probes.observer(); // a replayed store must have the limits of the nodes
    Thread thread = new Thread(() -> {
      Probes.observe(observer);
      try {
        script.run();
        next = ended::complete;
      } catch (Throwable failure) {
        next = () -> world.fail(failure);
      }
      worldRuns.release();
    }, "operator");
    thread.setDaemon(true);
    thread.start();
    awaitOperator();
    return ended.future();
  }

  private void awaitOperator() {
    worldRuns.acquireUninterruptibly();
    next.run();
  }

  /** Makes a call through a client, and returns its result or throws its failure. Thread: the script's. */
  <T> T call(Function<Borough, Future<T>> call) {
    return await(() -> client.call(call));
  }

  /** Lets the world's time pass. Thread: the script's. */
  void sleep(long ms) {
    await(() -> Future.<Void>future(due -> world.after(TimeUnit.MILLISECONDS.toNanos(ms), due::complete)));
  }

  private <T> T await(Supplier<Future<T>> work) {
    Promise<T> result = Promise.promise();
    next = () -> work.get().onComplete(done -> world.betweenTasks(() -> {
      result.handle(done);
      operatorRuns.release();
      awaitOperator();
    }));
    worldRuns.release();
    try {
      while (!operatorRuns.tryAcquire(1, TimeUnit.SECONDS)) {
        if (!client.isAlive()) {
          throw new IllegalStateException("the run has ended");
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    if (result.future().failed()) {
      throw result.future().cause() instanceof RuntimeException cause ? cause
          : new IllegalStateException(result.future().cause());
    }
    return result.future().result();
  }
}
