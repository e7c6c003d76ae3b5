package io.borough.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.MemoryPlan;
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
  void theDefaultMeansTheSameWhetherItIsSetOrLeftOut() {
    for (BoroughOptions given : List.of(new BoroughOptions(new BoroughOptions().toJson()),
        new BoroughOptions().setMaxRequestsInFlight(BoroughOptions.DEFAULT_MAX_REQUESTS_IN_FLIGHT))) {
      assertThat(fill(RequestLimit.of(given, MEMORY).newCount())).isEqualTo(1_024 + 8_192);
    }
  }

  @Test
  void anyOtherNumberIsFixed() {
    assertThat(fill(RequestLimit.of(new BoroughOptions().setMaxRequestsInFlight(1_024), MEMORY).newCount()))
        .isEqualTo(1_024);
  }
}
