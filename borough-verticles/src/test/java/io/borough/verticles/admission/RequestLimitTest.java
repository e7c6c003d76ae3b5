package io.borough.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.MemoryPlan;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class RequestLimitTest {
  private static final MemoryPlan MEMORY = new MemoryPlan(256 << 20);

  private static int fill(RequestLimit.Count count) {
    int taken = 0;
    while (count.tryTake()) {
      taken++;
    }
    assertThat(count.hasRoom()).isFalse();
    return taken;
  }

  @Test
  void instancesShareRoomThatFollowsTheHeapAndEachKeepsItsOwn() {
    RequestLimit limit = RequestLimit.of(new BoroughOptions(new BoroughOptions(new JsonObject())), MEMORY);
    RequestLimit.Count first = limit.newCount();
    RequestLimit.Count second = limit.newCount();
    assertThat(List.of(fill(first), fill(second))).containsExactly(1_024 + 8_192, 1_024);
    first.release();
    assertThat(List.of(fill(second), fill(first))).containsExactly(1, 0);
  }

  @Test
  void aNumberThatWasSetIsFixedEvenIfItIsTheDefault() {
    for (BoroughOptions given : List.of(new BoroughOptions().setMaxRequestsInFlight(1_024),
        new BoroughOptions(JsonObject.of("maxRequestsInFlight", 1_024)))) {
      assertThat(fill(RequestLimit.of(new BoroughOptions(given), MEMORY).newCount())).isEqualTo(1_024);
    }
    assertThat(new ActorOptions(new ActorOptions().setMaxQueued(1_000)).hasMaxQueued()).isTrue();
    assertThat(new ActorOptions(new ActorOptions()).hasMaxQueued()).isFalse();
  }
}
