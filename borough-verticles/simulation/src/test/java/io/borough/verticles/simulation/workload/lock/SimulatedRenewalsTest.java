package io.borough.verticles.simulation.workload.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.cluster.FencedLock;
import io.borough.cluster.SharedDataOptions;
import io.borough.cluster.SimulatedSharedData;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client holds a lock whose lease it renews. */
@NodeTest
class SimulatedRenewalsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Buffer HOLDER = Buffer.buffer("holder");

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private SimulatedNode holder;
  private Partition partition;
  private FencedLock lock;

  @BeforeEach
  void acquire() {
    holder = scenario.cluster().start(1).addClient();
    Borough borough = scenario.borough(holder);
    partition = borough.partition(".shared/default/lock/renewed");
    SharedDataOptions options = new SharedDataOptions().setLease(Duration.ofSeconds(10));
    lock = scenario.await(
        holder.call(node -> SimulatedSharedData.create(holder.life(), node, options).fencedLock("renewed", HOUR)));
  }

  private void awaitRenewalAfter(long revision) {
    scenario.until(() -> scenario.await(partition.getEntry(HOLDER)).revision() > revision);
  }

  private void unlock() {
    scenario.await(holder.call(node -> lock.unlock()));
  }

  @Test
  void renewalsKeepALockAndItsToken() {
    long token = lock.token();
    awaitRenewalAfter(token);
    assertThat(lock.isHeld()).isTrue();
    assertThat(lock.token()).isEqualTo(token);
    unlock();
    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.lost().isComplete()).isFalse();
    assertThat(scenario.await(partition.get(HOLDER))).isNull();
  }

  /** The test's write stands for a renewal whose reply has never come. */
  @Test
  void aHolderKnowsItsEntryAtARevisionThatItHasNotHeardOf() {
    Buffer own = scenario.await(partition.get(HOLDER));
    awaitRenewalAfter(scenario.await(partition.put(HOLDER, own, HOUR)));
    assertThat(lock.isHeld()).isTrue();

    scenario.await(partition.put(HOLDER, own, HOUR));
    unlock();
    assertThat(scenario.await(partition.get(HOLDER))).isNull();
  }
}
