package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusTest;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link ClusteredEventBusTest} on Borough. */
@NodeTest
public class VertxEventBusTest extends ClusteredEventBusTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(3);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }
}
