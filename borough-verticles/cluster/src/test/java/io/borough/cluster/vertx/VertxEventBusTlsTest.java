package io.borough.cluster.vertx;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusWithSSLTest;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.jupiter.api.Test;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;
import org.junit.runner.notification.Failure;

/**
 * Vert.x's {@link ClusteredEventBusWithSSLTest} on Borough. Each case takes about a second. A test of Jupiter runs
 * them, since only such a test can be of the long tier.
 */
@NodeTest
@LongTest
public class VertxEventBusTlsTest {
  /** The cases, for JUnit 4. */
  public static class Cases extends ClusteredEventBusWithSSLTest {
    @ClassRule
    @Rule
    public static final Managers MANAGERS = new Managers(1);

    @Override
    protected ClusterManager getClusterManager() {
      return MANAGERS.create();
    }
  }

  @Test
  void everyCasePasses() {
    Result result = JUnitCore.runClasses(Cases.class);
    assertThat(result.getFailures()).extracting(Failure::getTestHeader, Failure::getTrace).isEmpty();
    assertThat(result.getRunCount()).isPositive();
  }
}
