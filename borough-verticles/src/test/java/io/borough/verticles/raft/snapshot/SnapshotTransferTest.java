package io.borough.verticles.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.testing.UnitTest;
import io.borough.verticles.raft.snapshot.SnapshotTransfer.Prepared;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

@UnitTest
class SnapshotTransferTest {
  private final Semaphore turns = new Semaphore(1, true);

  private SnapshotTransfer begin(Callable<Prepared> preparation) {
    return SnapshotTransfer.begin("test", turns, transfer -> preparation.call(), () -> { });
  }

  private static Prepared ready() {
    return new Prepared("attempt", null, null);
  }

  /** Many at once would each be so slow that no follower hears its leader within an election timeout. */
  @Test
  void aTransferWaitsUntilAnotherHasEnded() {
    SnapshotTransfer first = begin(SnapshotTransferTest::ready);
    await().until(() -> first.prepared() != null);
    SnapshotTransfer second = begin(SnapshotTransferTest::ready);
    await().until(turns::hasQueuedThreads);
    assertThat(second.prepared()).isNull();
    first.end();
    first.end();
    await().until(() -> second.prepared() != null);
    second.end();
    assertThat(turns.availablePermits()).isEqualTo(1);
  }

  @Test
  void aTransferThatEndsInTheQueueOrFailsTakesNoTurnAway() {
    CountDownLatch forever = new CountDownLatch(1);
    SnapshotTransfer first = begin(() -> {
      forever.await();
      return ready();
    });
    await().until(() -> turns.availablePermits() == 0);
    SnapshotTransfer second = begin(SnapshotTransferTest::ready);
    await().until(turns::hasQueuedThreads);
    second.end();
    await().until(() -> !turns.hasQueuedThreads());
    first.end();
    SnapshotTransfer failed = begin(() -> {
      throw new IllegalStateException("thrown by the test");
    });
    await().until(failed::hasEnded);
    assertThat(turns.availablePermits()).isEqualTo(1);
    assertThat(second.prepared()).isNull();
  }
}
