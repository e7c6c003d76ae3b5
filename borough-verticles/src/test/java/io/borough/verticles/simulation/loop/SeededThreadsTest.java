package io.borough.verticles.simulation.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.impl.async.Strands;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Borough's real strands run in a world: their tasks await on virtual time, and obey the seed, a pause and a kill. */
@UnitTest
class SeededThreadsTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final World world = new World(1);
  private final Life life = world.start("a");
  private final Vertx vertx = life.vertx();
  private final Context main = open(life);
  private final List<String> seen = new ArrayList<>();

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void anAwaitFollowsVirtualTimeAndKeepsItsProcessAndItsContext() {
    Context strand = Strands.beside(main);
    strand.runOnContext(now -> {
      see(catchThrowable(() -> vertx.timer(9_000).await(2, TimeUnit.SECONDS)).getClass().getSimpleName());
      vertx.timer(3_000).await();
      see(world.current() + " " + (Vertx.currentContext() == strand));
    });
    Strands.beside(main).runOnContext(now -> see("other"));
    world.runFor(DAY);

    assertThat(seen).containsExactly("other 0", "TimeoutException 2", "a true 5");
  }

  @Test
  void anInterruptEndsAnAwait() {
    main.runOnContext(now -> {
      Thread thread = Thread.currentThread();
      world.after(TimeUnit.SECONDS.toNanos(4), thread::interrupt);
      see(catchThrowable(Promise.promise().future()::await).getClass().getSimpleName());
    });
    world.runFor(DAY);

    assertThat(seen).containsExactly("InterruptedException 4");
  }

  @Test
  void aPausedProcessContinuesItsThreadsOnlyWhenItResumes() {
    main.runOnContext(now -> {
      vertx.timer(2_000).await();
      see("continued");
    });
    world.runFor(Duration.ofSeconds(1));
    life.pause();
    world.runFor(Duration.ofSeconds(6));
    life.resume();
    world.runFor(DAY);

    assertThat(seen).containsExactly("continued 7");
  }

  @Test
  void aKilledProcessRunsNoFinallyBlockAndItsThreadEndsWithTheWorld() throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    main.runOnContext(now -> {
      threads.add(Thread.currentThread());
      try {
        vertx.timer(2_000).await();
      } finally {
        see("finally");
      }
    });
    world.runFor(Duration.ofSeconds(1));
    life.kill();
    world.runFor(DAY);
    assertThat(seen).isEmpty();

    world.close();
    assertThat(threads.getFirst().join(Duration.ofMinutes(1))).isTrue();
  }

  @Test
  void closingStrandsEndsAnEndlessAwait() {
    Strands.beside(main).runOnContext(now -> {
      catchThrowable(Promise.promise().future()::await);
      seen.add("ended");
    });
    world.runFor(DAY);
    world.await(Strands.close(main), DAY);

    assertThat(seen).containsExactly("ended");
  }

  @Test
  void whatAThreadThrowsFailsTheRun() {
    main.runOnContext(now -> {
      vertx.timer(1).await();
      throw new IllegalStateException("planted");
    });

    assertThatThrownBy(() -> world.runFor(DAY)).hasMessageContaining("planted");
  }

  @Test
  void theSeedAloneDecidesTheOrderOfThreads() {
    assertThat(orderOf(2)).hasSize(200).isEqualTo(orderOf(2)).isNotEqualTo(orderOf(3));
  }

  private static List<String> orderOf(long seed) {
    List<String> order = new ArrayList<>();
    try (World other = new World(seed)) {
      Life process = other.start("b");
      for (Context each : List.of(open(process), open(process), open(process), open(process))) {
        each.runOnContext(now -> {
          String name = "from " + order.size();
          for (int i = 0; i < 50; i++) {
            order.add(name);
            process.vertx().timer(1).await();
          }
        });
      }
      other.runFor(DAY);
    }
    return order;
  }

  private static Context open(Life life) {
    Promise<Context> main = Promise.promise();
    life.vertx().deployVerticle(context -> {
      main.complete(Strands.create(context, life.ticker().environment(), DAY.toMillis()));
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD));
    return life.world().await(main.future(), DAY);
  }

  private void see(String what) {
    seen.add(what + " " + world.nowMs() / 1_000);
  }
}
