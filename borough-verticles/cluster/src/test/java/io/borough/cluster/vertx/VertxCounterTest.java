package io.borough.cluster.vertx;

import io.borough.testing.NodeTest;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredSharedCounterTest;
import org.junit.ClassRule;
import org.junit.Rule;

/** Vert.x's {@link ClusteredSharedCounterTest} on Borough. */
@NodeTest
public class VertxCounterTest extends ClusteredSharedCounterTest {
  @ClassRule
  @Rule
  public static final Managers MANAGERS = new Managers(3);

  @Override
  protected ClusterManager getClusterManager() {
    return MANAGERS.create();
  }
}
