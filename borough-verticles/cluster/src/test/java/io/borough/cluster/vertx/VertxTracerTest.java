package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.tracing.ClusteredEventBusTracerTest;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link ClusteredEventBusTracerTest} on Borough. */
@NodeTest
public class VertxTracerTest extends ClusteredEventBusTracerTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(1);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }
}
