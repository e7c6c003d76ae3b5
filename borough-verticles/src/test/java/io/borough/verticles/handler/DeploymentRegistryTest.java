package io.borough.verticles.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import java.time.Duration;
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
}
