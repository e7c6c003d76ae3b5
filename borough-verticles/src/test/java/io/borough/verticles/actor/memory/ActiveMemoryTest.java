package io.borough.verticles.actor.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.MemoryPlan;
import io.borough.testing.UnitTest;
import io.borough.verticles.actor.memory.ActiveMemory.Load;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node whose actors with requests may have 100 kB of state. */
@UnitTest
class ActiveMemoryTest {
  private final ActiveMemory memory = new ActiveMemory(new MemoryPlan(800_000));
  private final List<String> reserved = new ArrayList<>();

  private Load load(String name, int bytes, int depth) {
    Load load = memory.newLoad(bytes);
    if (load.reserveOrQueue(depth, () -> reserved.add(name))) {
      reserved.add(name);
    }
    return load;
  }

  private ActorWeight loaded(int bytes) {
    ActorWeight actor = new ActorWeight(memory);
    actor.setValueBytes(bytes);
    return actor;
  }

  @Test
  void loadsGetTheirMemoryInTheirOrderWhenAnActorRests() {
    ActorWeight busy = loaded(80_000);
    load("large", 40_000, 0);
    load("would fit", 10_000, 0);
    load("too small to count", 1_000, 0);
    assertThat(reserved).containsExactly("too small to count");

    busy.rest();
    assertThat(reserved).containsExactly("too small to count", "large", "would fit");
  }

  @Test
  void aLoadThatGivesUpLetsTheNextOneGo() {
    loaded(80_000);
    Load large = load("large", 40_000, 0);
    load("small", 10_000, 0);
    large.close();
    assertThat(reserved).containsExactly("small");
  }

  @Test
  void aLoadForWhichATurnWaitsGoesFirstAndExceedsTheLimit() {
    loaded(100_000);
    load("of a caller", 40_000, 0);
    load("of a turn", 40_000, 1);
    load("of another turn", 40_000, 1);
    assertThat(reserved).containsExactly("of a turn");
  }

  @Test
  void turnsThatFillTheMemoryLeaveRoomForTheActorsThatTheyCall() {
    loaded(100_000);
    load("second", 50_000, 1);
    load("another second", 10_000, 1);
    Load third = load("third", 25_000, 2);
    load("another third", 25_000, 2);
    load("fourth", 25_000, 3).close();
    third.close();

    assertThat(reserved).containsExactly("second", "third", "fourth", "another third");
  }

  @Test
  void anActorAboveTheWholeLimitIsLoadedWhileOthersAreStopped() {
    loaded(50_000);
    ActorWeight huge = new ActorWeight(memory);
    huge.beginLoad(load("huge", 300_000, 0));
    assertThat(reserved).containsExactly("huge");
    assertThat(huge.tryRead(400_000)).isTrue();

    Load unexpected = load("unexpected", 0, 0);
    ActorWeight other = new ActorWeight(memory);
    other.beginLoad(unexpected);
    assertThat(other.tryRead(2_000)).isFalse();
    assertThat(unexpected.isStopped()).isTrue();
  }
}
