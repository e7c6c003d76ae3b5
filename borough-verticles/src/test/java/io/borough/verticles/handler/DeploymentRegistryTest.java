package io.borough.verticles.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.MembershipMessages.PatternVersion;
import io.borough.options.ActorOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class DeploymentRegistryTest {
  private final ManualTicker ticker = new ManualTicker();
  private final DeploymentRegistry registry = new DeploymentRegistry(ticker);

  /** A failure is stored with the timer, which then makes room for others; a refusal is not. */
  @Test
  void timersWhoseActorsTheNodeLacksFailWhenItsPatternsHaveSettled() {
    Deployment carts = registry.addActors("cart/*", () -> null, 1);
    assertThat(registry.findForTimers("cart/vip/x", "cart/*")).isSameAs(carts);
    assertThat(registry.findForTimers("cart/vip/x", "cart/vip/*")).isNull();
    assertThat(registry.findForTimers("room", null)).isNull();
    ticker.advance(Duration.ofMinutes(1));
    Deployment missing = registry.findForTimers("room", null);
    assertThat(missing).isNotNull().isNotSameAs(carts);
    assertThat(registry.findForTimers("cart/vip/x", "cart/vip/*")).isSameAs(missing);
    assertThat(registry.findForTimers("cart/vip/x", "cart/*")).isSameAs(carts);
  }

  // Leaderships follow the announced versions, and must not move to code that may be refused.
  @Test
  void theVersionOfHeldActorsIsAnnouncedWhenTheyAreReleased() {
    List<PatternVersion> announced = new ArrayList<>();
    registry.onChange((turns, handlers, versions) -> announced.addAll(versions));
    Deployment.Actors carts = registry.addHeldActors("cart/*", () -> null, new ActorOptions());
    registry.setVersion(carts, 2);
    assertThat(announced).isEmpty();

    registry.release(carts);

    assertThat(announced).containsExactly(new PatternVersion("cart/*", 2));
  }
}
