package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

@UnitTest
class SerialExecutorTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();

  /** The executor of a group, or of all groups that are opened, would do nothing more until the process ends. */
  @Test
  void theTasksAfterAnErrorRun() {
    SerialExecutor executor = new SerialExecutor(pool::add);
    executor.execute(() -> {
      throw new StackOverflowError("thrown by the test");
    });
    executor.execute(() -> ran.add("next"));
    assertThat(pool).hasSize(1);
    pool.remove().run();
    executor.execute(() -> ran.add("last"));
    pool.remove().run();
    assertThat(ran).containsExactly("next", "last");
  }

  /** Callers fail what they wanted to do when the pool is shut down, and must do so here too. */
  @Test
  void aTaskWithoutAThreadIsRejectedAndTheNextOneRuns() {
    boolean[] outOfThreads = {true};
    SerialExecutor executor = new SerialExecutor(task -> {
      if (outOfThreads[0]) {
        throw new OutOfMemoryError("unable to create native thread");
      }
      pool.add(task);
    });
    assertThatThrownBy(() -> executor.execute(() -> ran.add("rejected")))
        .isInstanceOf(RejectedExecutionException.class);
    outOfThreads[0] = false;
    executor.execute(() -> ran.add("next"));
    pool.remove().run();
    assertThat(ran).containsExactly("next");
  }
}
