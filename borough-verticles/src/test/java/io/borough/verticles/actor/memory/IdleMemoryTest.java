package io.borough.verticles.actor.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Environment;
import io.borough.testing.UnitTest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Two deployments on a node that has the memory for eight idle actors. */
@UnitTest
class IdleMemoryTest {
  private static final int ACTOR_BYTES = 10_000;

  private final IdleMemory memory = new IdleMemory(new Environment() {
    @Override
    public long heapBytes() {
      return 8 * 8 * ACTOR_BYTES;
    }
  });
  private final Actors early = new Actors();
  private final Actors late = new Actors();
  private long nowNanos;

  private final class Actors implements IdleMemory.Holder {
    private final Deque<Long> since = new ArrayDeque<>();
    private boolean asked;

    Actors() {
      memory.add(this);
    }

    void rest(int count) {
      for (int i = 0; i < count; i++) {
        since.add(nowNanos++);
        memory.count(ACTOR_BYTES);
        memory.trim(this);
      }
    }

    @Override
    public OptionalLong oldestNanos() {
      return since.stream().mapToLong(Long::longValue).findFirst();
    }

    @Override
    public void evictOldest() {
      since.remove();
      memory.count(-ACTOR_BYTES);
    }

    @Override
    public void trimLater() {
      asked = true;
    }
  }

  @Test
  void theOldestActorsOfTheNodeAreEvictedByTheirOwnDeployment() {
    early.rest(8);
    assertThat(early.asked).isFalse();
    late.rest(2);
    assertThat(early.asked).isTrue();

    memory.trim(early);
    assertThat(early.since).hasSize(6);
    assertThat(late.since).hasSize(2);
  }

  @Test
  void aBlockedDeploymentLetsTheNodeExceedItsLimitByAQuarterAtMost() {
    early.rest(8);
    late.rest(100);
    assertThat(late.since).hasSize(2);
  }

  @Test
  void anActorAboveTheWholeLimitIsNotKept() {
    assertThat(memory.admits(8 * ACTOR_BYTES, 0)).isTrue();
    assertThat(memory.admits(8 * ACTOR_BYTES + 1, 0)).isFalse();
  }
}
