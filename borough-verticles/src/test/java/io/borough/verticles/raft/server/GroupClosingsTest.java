package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.testing.UnitTest;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A group whose disk hangs while it is closed. */
@UnitTest
class GroupClosingsTest {
  private static final UUID GROUP = new UUID(1, 1);

  private final AtomicInteger closed = new AtomicInteger();

  @Test
  void aGroupThatHangsHoldsUpNoOther() {
    GroupClosings closings = new GroupClosings(20);
    CountDownLatch disk = new CountDownLatch(1);
    assertThatThrownBy(() -> closings.close(GROUP, () -> {
      try {
        disk.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    })).isInstanceOf(StorageException.class).hasMessageContaining("does not close within");
    assertThatThrownBy(() -> closings.close(GROUP, closed::incrementAndGet)).hasMessageContaining("still being closed");
    new GroupClosings(60_000).close(new UUID(1, 2), closed::incrementAndGet);
    assertThat(closed).hasValue(1);
    disk.countDown();
    await().ignoreExceptions().untilAsserted(() -> closings.close(GROUP, () -> { }));
  }

  @Test
  void aGroupIsClosedLaterWhenThereWasNoThread() {
    AtomicBoolean outOfThreads = new AtomicBoolean(true);
    GroupClosings closings = new GroupClosings(60_000, task -> new Thread(task) {
      @Override
      public void start() {
        if (outOfThreads.get()) {
          throw new OutOfMemoryError("unable to create native thread");
        }
        super.start();
      }
    });
    assertThatThrownBy(() -> closings.close(GROUP, closed::incrementAndGet)).isInstanceOf(StorageException.class);
    outOfThreads.set(false);
    closings.close(GROUP, closed::incrementAndGet);
    assertThat(closed).hasValue(1);
  }

  @Test
  void aFailureIsTheCallers() {
    assertThatThrownBy(() -> new GroupClosings(60_000).close(GROUP, () -> {
      throw ErrorCode.STORAGE_FAILED.failure("bad");
    })).isInstanceOf(StorageException.class).hasMessageContaining("bad");
  }
}
