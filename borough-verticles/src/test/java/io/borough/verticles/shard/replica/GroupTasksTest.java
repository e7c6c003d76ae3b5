package io.borough.verticles.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.net.DedicatedThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A group whose disk hangs holds up no other. */
@UnitTest
class GroupTasksTest {
  private final Queue<Runnable> eventLoop = new ConcurrentLinkedQueue<>();
  private final ManualTicker ticker = new ManualTicker();
  private boolean hasThreads = true;
  private final GroupTasks tasks = new GroupTasks(eventLoop::add, ticker, (name, task) -> {
    if (!hasThreads) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    DedicatedThread.start(Thread::new, name, task);
  });
  private final CountDownLatch disk = new CountDownLatch(1);
  private final List<String> done = new ArrayList<>();
  private int late;

  @AfterEach
  void release() {
    disk.countDown();
  }

  private UUID hang(int number) {
    UUID group = new UUID(0, number);
    tasks.start(group, () -> {
      try {
        disk.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      return () -> done.add("late " + number);
    }, () -> late++);
    return group;
  }

  private void runOne() {
    await().until(() -> !eventLoop.isEmpty());
    eventLoop.remove().run();
  }

  @Test
  void aGroupThatHangsHoldsUpNoOther() {
    UUID hanging = hang(1);
    for (int number = 2; number < 9; number++) {
      UUID group = new UUID(0, number);
      tasks.start(group, () -> () -> done.add(tasks.isBusy(group) ? "busy" : "done"), () -> { });
    }
    while (done.size() < 7) {
      runOne();
    }
    assertThat(done).containsOnly("done");
    assertThat(tasks.isBusy(hanging)).isTrue();
  }

  @Test
  void aTaskThatGetsNoThreadWaitsForTheNextLook() {
    hasThreads = false;
    tasks.start(new UUID(0, 1), () -> () -> done.add("done"), () -> { });
    tasks.poll();
    assertThat(tasks.isBusy(new UUID(0, 1))).isTrue();
    hasThreads = true;
    tasks.poll();
    runOne();
    assertThat(done).containsExactly("done");
  }

  @Test
  void whenEveryRunningTaskHangsTheOthersWaitForTheLimitAndNoLonger() {
    for (int number = 0; number < GroupTasks.MAX_RUNNING; number++) {
      hang(number);
    }
    tasks.start(new UUID(1, 1), () -> () -> done.add("other"), () -> { });
    ticker.advanceNanos(GroupTasks.LIMIT_NANOS);
    tasks.poll();
    assertThat(late).isZero();
    ticker.advanceNanos(1);
    tasks.poll();
    assertThat(late).isEqualTo(GroupTasks.MAX_RUNNING);
    runOne();
    assertThat(done).containsExactly("other");
    disk.countDown();
    while (done.size() < 1 + GroupTasks.MAX_RUNNING) {
      runOne();
    }
    assertThat(tasks.isBusy(new UUID(0, 0))).isFalse();
    hang(0); // and tasks start at once again
    runOne();
    assertThat(done).hasSize(2 + GroupTasks.MAX_RUNNING);
  }
}
